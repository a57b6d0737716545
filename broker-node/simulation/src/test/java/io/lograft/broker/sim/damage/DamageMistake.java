package io.lograft.broker.sim.damage;

import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.RepairMistakes;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.directory.InventoryFile;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.model.BrokerId;
import io.lograft.record.BatchRewriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/** Deliberate mistakes in the handling of damage, planted at the edges of the real code. Each must break the invariant that it names. */
enum DamageMistake {
    NONE(null),
    /** A reader gets an empty batch for a damaged offset. */
    SERVED_AS_EMPTY_BATCH(Invariant.DAMAGE_NOT_SKIPPED),
    /** Producer states that were computed without a damaged range are not replayed after its repair. */
    PRODUCER_REPLAY_SKIPPED(Invariant.R7),
    /** A damaged replica is deleted and copied again, although its source is damaged too. */
    REPLICA_GIVEN_UP_TOO_EARLY(Invariant.LAST_COPY_KEPT),
    /** A rebuilt segment never replaces the damaged one. */
    SEGMENTS_NOT_REPLACED(Invariant.DAMAGE_HEALS),
    /** Giving up a range also deletes the records before it. */
    TOO_MUCH_GIVEN_UP(Invariant.DAMAGE_NOT_SKIPPED),
    /** A start takes the end of the segments for the end of the log, whatever the other files say. */
    DOUBTFUL_END_TRUSTED(Invariant.P6);

    private final Invariant breaks;

    DamageMistake(Invariant breaks) {
        this.breaks = breaks;
    }

    Invariant breaks() {
        return breaks;
    }

    FetchBatchSource localSource() {
        return this == SERVED_AS_EMPTY_BATCH ? new SkippingSource() : FetchBatchSource.LOCAL;
    }

    /** Makes the mistake again and again, for as long as the replica runs. */
    void plantIn(DamagedCluster cluster, SimProcess process, ReplicaRuntime replica) {
        if (!process.isAlive() || replica.isStopped()) {
            return;
        }
        switch (this) {
            case PRODUCER_REPLAY_SKIPPED ->
                replica.storage().withLog((log, highWatermark) -> {
                    RepairMistakes.forgetGaps(log);
                    return log;
                });
            case SEGMENTS_NOT_REPLACED -> replica.storage().holdFiles(true);
            case REPLICA_GIVEN_UP_TOO_EARLY -> {
                if (!replica.view().isLeader()
                        && !replica.log().damage().ranges().isEmpty()) {
                    cluster.world().after(0, () -> {
                        process.machine().crash();
                        cluster.disk(process.brokerId()).disk().wipe();
                        process.machine().start();
                    });
                }
            }
            default -> {
                return;
            }
        }
        cluster.world().after(50, () -> plantIn(cluster, process, replica));
    }

    void afterGiveUp(DamagedCluster cluster, DamagedRange range) {
        if (this == TOO_MUCH_GIVEN_UP) {
            cluster.replica(new BrokerId(cluster.image(DamagedCluster.EVENTS).leader()), DamagedCluster.EVENTS)
                    .orElseThrow()
                    .advanceStart(range.endOffset());
        }
    }

    void beforeStartWithDoubtfulEnd(ObservedDisk disk) {
        if (this == DOUBTFUL_END_TRUSTED) {
            Stream.concat(
                            disk.paths("").stream().filter(path -> path.startsWith(InventoryFile.NAME)),
                            disk.paths(DamagedCluster.EVENTS_NAME).stream()
                                    .filter(path -> !path.endsWith(".log") && !path.endsWith(".metadata")))
                    .forEach(path -> disk.suffer(FileDamage.deletion(path)));
        }
    }

    private static final class SkippingSource implements FetchBatchSource {
        @Override
        public FetchBatchSource local() {
            return this;
        }

        @Override
        public LogReadResult read(
                ReplicaRuntime partition, long offset, LogReadSizeLimit size, long limit, SegmentReadCache.Loan memory)
                throws IOException {
            return readCommitted(partition, offset, size, limit, memory).read();
        }

        @Override
        public ReadCommittedResult readCommitted(
                ReplicaRuntime partition, long offset, LogReadSizeLimit size, long limit, SegmentReadCache.Loan memory)
                throws IOException {
            try {
                return LOCAL.readCommitted(partition, offset, size, limit, memory);
            } catch (CorruptLogException damage) {
                int epoch = partition.log().epochs().stream()
                        .filter(start -> start.startOffset() <= offset)
                        .toList()
                        .getLast()
                        .epoch();
                ByteBuffer empty = BatchRewriter.filler(offset, offset, epoch);
                return new ReadCommittedResult(
                        new LogReadResult.Batches(List.of(empty), offset + 1, empty.remaining()), List.of());
            }
        }
    }
}
