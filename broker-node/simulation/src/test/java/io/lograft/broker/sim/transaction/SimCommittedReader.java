package io.lograft.broker.sim.transaction;

import io.lograft.broker.service.read.AbortedBatches;
import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimFront;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchHeader;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads the committed records of one partition, with reads of any size. Now and then it goes back, so that it also
 * meets compacted files, objects of different leaders, and a warm cache. It filters each response both as gRPC's front
 * does and as Kafka's consumer does.
 */
final class SimCommittedReader {
    private final SimCluster cluster;
    private final SimWorld world;
    private final PartitionId partition;
    private long position;

    SimCommittedReader(SimCluster cluster, PartitionId partition) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.partition = partition;
        world.after(world.between(0, 100), this::poll);
    }

    boolean isAtEnd() {
        return position >= cluster.checker().committedEnd(partition);
    }

    void rewind() {
        position = 0;
    }

    private void poll() {
        PartitionImage image = cluster.partitionImage(partition).orElse(null);
        if (image == null) {
            return;
        }
        if (!cluster.isHealed() && world.chance(0.02)) {
            position = world.between(0, (int) position);
        }
        SimProcess process = cluster.process(
                world.chance(cluster.readsFromFollowers() ? 0.2 : 0.9)
                        ? image.leader()
                        : world.between(1, cluster.size()));
        if (process != null && process.isAlive() && !process.isPaused() && process.replica(partition) != null) {
            List<Integer> readSizes = Stream.generate(() -> 1 << world.between(0, 16))
                    .limit(world.between(1, 3))
                    .toList();
            take(process.front().fetchCommitted(partition, position, readSizes));
        }
        world.after(world.between(5, 150), this::poll);
    }

    private void take(SimFront.Response fetched) {
        fetched.refusal().ifPresent(refused -> {
            if (refused.code() == ErrorCode.STORAGE_ERROR && refused.logEndOffset() < 0) {
                throw Invariant.R6.broken("a reader at " + position + " is told " + refused);
            }
            if (refused.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
                position = refused.logStartOffset();
            }
        });
        for (SimBatch batch : SimBatch.decode(fetched.slices())) {
            check(batch, fetched.aborted().covers(batch.header()));
            position = batch.header().nextOffset();
        }
        filterAsKafkasConsumer(fetched.aborted().listIn(fetched.slices()));
    }

    /** Ignores a producer's batches from a listed one up to its next abort marker in the same response. */
    private void filterAsKafkasConsumer(AbortedBatches.Listing response) {
        Set<Long> abortedProducers = new HashSet<>();
        for (SimBatch batch : SimBatch.decode(response.slices())) {
            BatchHeader header = batch.header();
            if (response.firstBatches().contains(header)) {
                abortedProducers.add(header.producerId());
            }
            check(batch, abortedProducers.contains(header.producerId()));
            if (header.isControl() && header.recordCount() > 0 && batch.markerOutcome() == Outcome.ABORT) {
                abortedProducers.remove(header.producerId());
            }
        }
    }

    private void check(SimBatch batch, boolean isIgnored) {
        cluster.transactionChecker().read(partition, batch, isIgnored);
        cluster.tiering().ifPresent(tiering -> tiering.checker().readCommitted(partition, batch, isIgnored));
    }
}
