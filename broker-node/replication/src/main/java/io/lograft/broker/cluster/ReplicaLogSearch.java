package io.lograft.broker.cluster;

import io.lograft.broker.cluster.LostReplicaFinder.Directory;
import io.lograft.broker.cluster.LostReplicaFinder.LogState;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MissingLog;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Looks for one replica's log in all directories of a starting broker, and words its report. The log says where it is,
 * and the assignment follows it. Does no I/O.
 *
 * <p>The log's <em>home</em> is the directory that the metadata assigns, or that had it before it went missing. For a
 * replica on which an election relies, the first matching row applies:
 *
 * <pre>
 * what is found                                            the report
 * nothing yet, because its home may be offline             none
 * the log in its home                                      doubtful
 * no trace in a home that the broker has had all along     doubtful and empty, because it never had a record
 * the log elsewhere, and its home confirms its end         doubtful, in that directory
 * any other log elsewhere, or the log in an outdated home  missing, with that log's end for an unclean election
 * no log that opens                                        missing
 * </pre>
 *
 * <p>A log is created durably, and listed, before its first record. Without the third row, a new topic would go offline
 * if all brokers died just after its creation. Any other replica only continues with the longest of its logs.
 *
 * <p>After a restore of the metadata, only the home counts, and a missing log is lost.
 */
final class ReplicaLogSearch {
    private final ClusterImage image;
    private final BrokerId self;
    private final PartitionId id;
    private final List<Directory> directories;
    private final PartitionImage partition;
    private final DirectoryId assigned;
    private final Optional<MissingLog> missing;
    private final boolean followsLog;

    /** The home. For a replica that has none yet, the directory with its log, or else all directories. */
    private final List<Directory> homes;

    ReplicaLogSearch(ClusterImage image, BrokerId self, PartitionId id, List<Directory> directories) {
        this.image = image;
        this.self = self;
        this.id = id;
        this.directories = directories;
        partition = image.hostedPartition(id).orElseThrow();
        assigned = partition.replica(self).orElseThrow().directory();
        missing = partition.missingLogOf(self);
        DirectoryId home = missing.map(MissingLog::directory).orElse(assigned);
        // A restored topic keeps its id, so a log without a home may be one of the deleted topic.
        followsLog = home.isAssigned() && !MetadataBackupRestorer.awaitsResume(image, partition);
        homes = home.isAssigned()
                ? directories.stream().filter(each -> each.id().equals(home)).toList()
                : directories.stream()
                        .filter(this::hasLog)
                        .findFirst()
                        .map(List::of)
                        .orElse(directories);
    }

    /** {@code isComplete}: all configured directories are usable. */
    Optional<LostReplica> report(boolean isComplete) {
        if (homes.isEmpty() && !isComplete) {
            return Optional.empty();
        }
        // The next leader is chosen from the reports, so an outdated one must be replaced.
        boolean hasReported =
                partition.reports().stream().anyMatch(report -> report.broker().equals(self));
        if (!hasReported && !partition.countsInElections(self)) {
            return longest(candidates())
                    .filter(best -> !best.id().equals(assigned))
                    .map(best -> report(LostReplica.Cause.RESTART, best, Optional.empty()));
        }
        if (homes.stream().anyMatch(this::hasLog)) {
            return Optional.of(reportOfLogIn(homes.getFirst()));
        }
        if (wasNeverCreated()) {
            // A log that cannot be read now is reported alike, so that any other log beats it.
            return Optional.of(LostReplica.withoutMissingLog(id, causeOf(mayLackTail()), -1, 0));
        }
        List<Directory> elsewhere = candidates();
        return longest(elsewhere.stream().filter(this::wasMovedTo).toList())
                .or(() -> longest(elsewhere))
                .map(this::reportOfLogIn)
                .or(() ->
                        Optional.of(new LostReplica(id, LostReplica.Cause.DISK, -1, 0, asMissing(), Optional.empty())));
    }

    private LostReplica reportOfLogIn(Directory source) {
        LogState log = source.recovered().get(id);
        if (log.lastEpoch() > partition.leaderEpoch()) {
            // Only a log without epoch marks opens with a damaged epoch, which would win any election.
            return LostReplica.withoutMissingLog(id, LostReplica.Cause.DISK, -1, 0);
        }
        boolean isRepaired = source.damaged().contains(id);
        if (isRepaired || isHomeOldCopy() || !(homes.contains(source) || wasMovedTo(source))) {
            return report(LostReplica.Cause.DISK, source, isRepaired ? Optional.empty() : asMissing());
        }
        boolean hadTail = Stream.concat(Stream.of(source), homes.stream())
                .anyMatch(each -> mayLackTail(each, log.mode() == FlushMode.OS));
        return report(causeOf(hadTail), source, Optional.empty());
    }

    private LostReplica report(LostReplica.Cause cause, Directory source, Optional<LostReplica.Missing> isMissing) {
        LogState log = source.recovered().get(id);
        return new LostReplica(
                id,
                cause,
                log.lastEpoch(),
                log.logEndOffset(),
                isMissing,
                Optional.of(source.id()).filter(found -> followsLog && !found.equals(assigned)));
    }

    private static LostReplica.Cause causeOf(boolean hadTail) {
        return hadTail ? LostReplica.Cause.UNFLUSHED_TAIL : LostReplica.Cause.RESTART;
    }

    /** The home records this start, so what it knows of a power cut must go into the report. */
    private Optional<LostReplica.Missing> asMissing() {
        boolean isOldCopy = isHomeOldCopy();
        return Optional.of(new LostReplica.Missing(isOldCopy, !isOldCopy && mayLackTail()))
                .filter(any -> followsLog);
    }

    private boolean mayLackTail() {
        return homes.stream().limit(1).anyMatch(home -> mayLackTail(home, partition.commitMode() == FlushMode.OS));
    }

    /**
     * Unflushed records can be committed with the commit mode QUORUM, and in a log with {@code flush.mode=os}. Such a log
     * has no buffer. But one whose {@code partition.metadata} was damaged has that mode too, so it proves nothing with QUORUM.
     */
    private boolean mayLackTail(Directory directory, boolean isOs) {
        boolean isQuorum = partition.commitMode() == FlushMode.QUORUM;
        return switch (directory.found().loss()) {
            case NONE -> false;
            case BUFFERED -> isQuorum;
            case ALL -> isQuorum || isOs;
        };
    }

    private boolean wasNeverCreated() {
        return missing.isEmpty()
                && homes.stream().noneMatch(home -> home.damaged().contains(id))
                && !homes.stream().allMatch(this::isStale);
    }

    private boolean isHomeOldCopy() {
        return homes.stream()
                .limit(1)
                .anyMatch(home -> missing.flatMap(MissingLog::original)
                        .map(original -> !original.contains(home.found().brokerEpoch()))
                        .orElseGet(() -> isStale(home) && !home.found().isNew()));
    }

    private boolean isStale(Directory directory) {
        return LostReplicaFinder.isStaleDirectory(image, self, directory.id(), directory.found());
    }

    /**
     * Returns true if the log in this directory is as good as it would be in its home: it has opened with the home's
     * checkpoints, or has all that they name. Without a word from the home, it may be an old copy of the folder.
     */
    private boolean wasMovedTo(Directory directory) {
        boolean hasArrived = directory.arrived().contains(id) && !isStale(directory);
        long end = directory.recovered().get(id).logEndOffset();
        return homes.stream()
                .flatMap(home -> Optional.ofNullable(home.missingEnds().get(id)).stream())
                .anyMatch(checkpointed -> hasArrived || checkpointed <= end);
    }

    /**
     * Returns the directories whose logs the replica could continue with. A log that does not open keeps its place,
     * because a repair may need it. A leftover from before an unclean election may have given-up records.
     */
    private List<Directory> candidates() {
        if (!followsLog || homes.stream().anyMatch(home -> home.unopened().contains(id))) {
            return List.of();
        }
        return directories.stream()
                .filter(each -> hasLog(each)
                        && (homes.contains(each)
                                || wasMovedTo(each)
                                || each.recovered().get(id).lastEpoch() >= partition.lastUncleanEpoch()))
                .toList();
    }

    /** Of equal logs, that in the home wins. */
    private Optional<Directory> longest(List<Directory> some) {
        return some.stream()
                .sorted(Comparator.comparing(each -> !homes.contains(each)))
                .reduce((best, next) -> endIn(next).isLongerThan(endIn(best)) ? next : best);
    }

    private ReplicaReport endIn(Directory directory) {
        LogState log = directory.recovered().get(id);
        return new ReplicaReport(
                self, LostReplica.Cause.RESTART, log.lastEpoch(), log.logEndOffset(), Optional.empty());
    }

    private boolean hasLog(Directory directory) {
        return directory.recovered().containsKey(id);
    }
}
