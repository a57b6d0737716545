package io.lograft.broker.host.repair;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.directory.SetAsideLogs;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.Deletion;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides how long a log is kept on which no replica runs. Pure. The first matching row applies:
 *
 * <pre>
 * the log is        because                          and                                      so it is
 * KEPT              its records were given up        (always)                                 left to an operator
 * DAMAGED           an empty log has replaced it     an unclean election followed its records KEPT
 * any other                                          deletions are paused                     left as it is
 * DAMAGED, REMOVED  (REMOVED: the replica has moved) the metadata lacks its partition         UNCLAIMED
 *                                                    otherwise                                deleted after a review
 * UNCLAIMED         the metadata merely lacks it     its delay has not ended                  left as it is
 *                                                    the metadata lacks its partition         deleted
 *                                                    its partition has no leader              left as it is
 *                                                    an unclean election has replaced it      KEPT
 *                                                    otherwise                                REMOVED
 * </pre>
 *
 * <p>If the broker sees the deletion of a topic, it deletes all its logs but the KEPT ones at once. A {@link
 * SetAsideLogReview} finds out whether another replica needs the records of a log.
 */
public final class SetAsideLogPolicy {
    /** What happens to a log next. */
    public sealed interface Step {
        record Wait() implements Step {}

        record Review(PartitionImage partition) implements Step {}

        record Become(LogFolder.State state) implements Step {}

        record Delete() implements Step {}
    }

    private SetAsideLogPolicy() {}

    /**
     * Returns the next step for a log of this broker.
     *
     * @param expiredUpToMs the delay has ended for the logs that have been unclaimed since this time or longer
     */
    public static Step next(SetAsideLogs.Log log, ClusterImage image, BrokerId self, long expiredUpToMs) {
        Optional<PartitionImage> partition = image.hostedPartition(log.id());
        boolean precedesUncleanElection = partition
                .filter(known -> log.lastEpoch() < known.lastUncleanEpoch())
                .isPresent();
        LogFolder.State state = log.folder().state();
        if (state == LogFolder.State.DAMAGED && precedesUncleanElection) {
            return new Step.Become(LogFolder.State.KEPT);
        }
        if (state == LogFolder.State.KEPT || isPaused(image)) {
            return new Step.Wait();
        }
        if (state != LogFolder.State.UNCLAIMED) {
            return partition.<Step>map(Step.Review::new).orElseGet(() -> new Step.Become(LogFolder.State.UNCLAIMED));
        }
        if (Duration.ofSeconds(log.folder().number() + 1).toMillis() > expiredUpToMs) {
            return new Step.Wait();
        }
        if (partition.isEmpty()) {
            return new Step.Delete();
        }
        if (!partition.get().hasLeader()) {
            return new Step.Wait();
        }
        // A restore begins an unclean epoch too, and leaves the topic's former logs behind on purpose.
        boolean wasReplaced = precedesUncleanElection
                && log.lastEpoch() >= 0
                && partition.get().isReplica(self)
                && !wasRestored(log, image);
        return new Step.Become(wasReplaced ? LogFolder.State.KEPT : LogFolder.State.REMOVED);
    }

    /** Returns true if a restore of the metadata has brought an unclaimed log's partition back, for its election. */
    public static boolean isClaimedAgain(SetAsideLogs.Log log, ClusterImage image) {
        return log.folder().state() == LogFolder.State.UNCLAIMED
                && image.hostedPartition(log.id())
                        .filter(partition -> MetadataBackupRestorer.awaitsResume(image, partition))
                        .isPresent();
    }

    /**
     * Returns true if elections rely on a replica in the place of an unclaimed log, as after a start with an old copy of the
     * metadata. A restored topic keeps its id, so only a log with records from after the restore is its own.
     */
    public static boolean isReliedOn(SetAsideLogs.Log log, ClusterImage image, ReplicaAssignment place) {
        return log.folder().state() == LogFolder.State.UNCLAIMED
                && image.hostedPartition(log.id())
                        .filter(partition ->
                                partition.replicas().contains(place) && partition.countsInElections(place.broker()))
                        .filter(partition ->
                                !wasRestored(log, image) || log.lastEpoch() >= partition.lastUncleanEpoch())
                        .isPresent();
    }

    private static boolean wasRestored(SetAsideLogs.Log log, ClusterImage image) {
        return image.hostedTopic(log.id().topic()).orElseThrow().growth().resumedMs() != 0;
    }

    private static boolean isPaused(ClusterImage image) {
        return !image.deletionGate().allows(Deletion.UNUSED_LOGS);
    }
}
