package io.lograft.broker.service;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.metrics.ReplicaTrafficMeter;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.RemoteLogConfigAndRange;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.DeletionHold;
import io.lograft.model.ErrorCode;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Describes the replicas that run in this broker, whether they lead or follow. Safe for use by several threads. */
public final class LocalReplicaDescriber {
    private final LocalReplicaRegistry partitions;
    private final PartitionLeaderLookup leaderLookup;

    /** The bounds and the size of a replica's log. */
    public record Extent(long logStartOffset, long logEndOffset, long sizeBytes) {}

    /** A replica that leads; its log starts where it starts for readers. */
    public record Leader(
            TopicPartition name,
            Extent log,
            long highWatermark,
            long lastStableOffset,
            ReplicaTrafficMeter traffic,
            OffsetGaps gaps) {}

    /** The end offset and size of a partition's data in remote storage, and the start offset of its local log. */
    public record Uploaded(long localStartOffset, long endOffset, long sizeBytes) {}

    /** What compaction may have removed from a log, as in its {@link CompactionCheckpoint}. */
    public record Compacted(long cleanedTo, long tombstonesGoneBelow, long tombstoneMs) {}

    /** A {@link DeletionHold} as clients see it. */
    public record Hold(String reason, long fromOffset, long untilMs, String description) {}

    /** Where a producer stands in a replica; see {@link PartitionProducerStatus} for the fields. */
    public record KnownProducer(
            long id, short epoch, int lastSequence, long timestampMs, int markerNumber, long openOffset) {}

    /**
     * The producers that a replica remembers.
     *
     * @param code NONE, BUSY, or that of a replica's absence
     */
    public record KnownProducers(ErrorCode code, List<KnownProducer> producers) {}

    public LocalReplicaDescriber(LocalReplicaRegistry partitions, PartitionLeaderLookup leaderLookup) {
        this.partitions = partitions;
        this.leaderLookup = leaderLookup;
    }

    /** Returns the bounds and size of the local replica, or empty if there is none. */
    public Optional<Extent> extent(PartitionId id) {
        return partitions
                .find(id)
                .map(ReplicaRuntime::log)
                .map(log -> new Extent(log.logStartOffset(), log.logEndOffset(), log.sizeBytes()));
    }

    /** Describes the partition, or returns empty if this broker does not lead it. */
    public Optional<Leader> leader(PartitionId id) {
        return partitions.find(id).flatMap(LocalReplicaDescriber::asLeader);
    }

    /** Returns what delays the deletions of a partition that this broker leads. */
    public List<Hold> deletionHolds(PartitionId id) {
        return partitions
                .find(id)
                .map(partition -> partition.storage().deletionHolds().stream()
                        .map(hold -> new Hold(hold.reason().name(), hold.fromOffset(), hold.untilMs(), hold.describe()))
                        .toList())
                .orElse(List.of());
    }

    /** Returns the uploaded range, or empty if there is no local replica or no manifest. */
    public Optional<Uploaded> uploaded(PartitionId id) {
        return partitions.find(id).flatMap(partition -> {
            RemoteLogConfigAndRange remote = partition.remote().spec();
            long localStart =
                    Math.max(partition.log().logStartOffset(), partition.log().firstOffset());
            return remote.hasManifest()
                    ? Optional.of(new Uploaded(localStart, remote.endOffset(), remote.sizeBytes()))
                    : Optional.empty();
        });
    }

    /** Returns empty if there is no local replica, or if it was never compacted. */
    public Optional<Compacted> compacted(PartitionId id) {
        return partitions.find(id).map(ReplicaRuntime::log).flatMap(log -> {
            CompactionCheckpoint checkpoint = log.compactionCheckpoint();
            return checkpoint.equals(CompactionCheckpoint.NOTHING)
                    ? Optional.empty()
                    : Optional.of(
                            new Compacted(checkpoint.cleanedTo(), checkpoint.tombstonesGoneBelow(), log.tombstoneMs()));
        });
    }

    public List<Leader> leaders() {
        return partitions.all().stream()
                .filter(partition -> !partition.isSealed())
                .flatMap(partition -> asLeader(partition).stream())
                .toList();
    }

    private static Optional<Leader> asLeader(ReplicaRuntime partition) {
        ReplicaReadBounds view = partition.view();
        if (!view.isLeader()) {
            return Optional.empty();
        }
        Extent log = new Extent(
                view.logStartOffset(),
                partition.log().logEndOffset(),
                partition.log().sizeBytes());
        return Optional.of(new Leader(
                partition.topicPartition(),
                log,
                view.highWatermark(),
                view.lastStableOffset(),
                partition.traffic(),
                partition.gaps()));
    }

    /** Lists the local replica's producers. The future completes normally, on any thread. */
    public CompletableFuture<KnownProducers> producers(PartitionId id) {
        CompletableFuture<KnownProducers> known = new CompletableFuture<>();
        Optional<ReplicaRuntime> replica = partitions.find(id);
        if (replica.isEmpty()) {
            known.complete(new KnownProducers(leaderLookup.notLeaderError(id).code(), List.of()));
        } else if (!replica.get().queries().producers(statuses -> known.complete(listed(statuses)))) {
            known.complete(new KnownProducers(ErrorCode.BUSY, List.of()));
        }
        return known;
    }

    private static KnownProducers listed(List<PartitionProducerStatus> statuses) {
        return new KnownProducers(
                ErrorCode.NONE,
                statuses.stream()
                        .map(status -> new KnownProducer(
                                status.producerId(),
                                status.epoch(),
                                status.lastSequence(),
                                status.timestampMs(),
                                status.markerNumber(),
                                status.openOffset()))
                        .toList());
    }
}
