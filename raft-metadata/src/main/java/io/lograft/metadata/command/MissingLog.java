package io.lograft.metadata.command;

import io.lograft.model.BrokerId;
import java.util.Optional;

/**
 * What the metadata keeps about a replica's log that its broker has not found, or could not open. A wrong {@code log.dirs}
 * or a moved folder can be put right, and the log then counts in elections again. That is safe because no record is
 * committed meanwhile, and no other log takes its place. Both end with the next ISR proposal, which proves a live leader.
 *
 * @param directory the log directory that had it
 * @param cause a returning log counts with this cause at best
 * @param lastRecordEpoch with {@code logEndOffset}, the end that it counts with at most
 * @param original present once an old copy has stood in for the directory
 */
public record MissingLog(
        DirectoryId directory,
        LostReplica.Cause cause,
        int lastRecordEpoch,
        long logEndOffset,
        Optional<OriginalEpochs> original) {
    /** The broker epochs that the directory can have recorded, but not its old copy. That gets later ones once it is used. */
    public record OriginalEpochs(long from, long below) {
        public boolean contains(long brokerEpoch) {
            return from <= brokerEpoch && brokerEpoch < below;
        }
    }

    /** Returns what is known of the log itself. */
    ReplicaReport asReportOf(BrokerId broker) {
        return new ReplicaReport(broker, cause, lastRecordEpoch, logEndOffset, Optional.empty());
    }
}
