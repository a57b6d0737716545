package io.lograft.broker.sim.transaction;

import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimFront;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;

/** Reads the committed records of one partition. Now and then it goes back, so that it also meets compacted files. */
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
            take(process.front().fetchCommitted(partition, position));
        }
        world.after(world.between(5, 150), this::poll);
    }

    private void take(SimFront.Fetched fetched) {
        fetched.refusal().ifPresent(refused -> {
            if (refused.code() == ErrorCode.STORAGE_ERROR && refused.logEndOffset() < 0) {
                throw Invariant.R6.broken("a reader at " + position + " is told " + refused);
            }
            if (refused.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
                position = refused.logStartOffset();
            }
        });
        for (SimBatch batch : fetched.batches()) {
            cluster.transactionChecker()
                    .read(partition, batch, fetched.aborted().covers(batch.header()));
            position = batch.header().nextOffset();
        }
    }
}
