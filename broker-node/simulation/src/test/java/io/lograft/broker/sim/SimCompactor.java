package io.lograft.broker.sim;

import io.lograft.broker.log.Compaction;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.compact.CompactionKeyHasher;
import io.lograft.broker.log.compact.CompactionPolicy;
import io.lograft.broker.log.compact.OffsetMap;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.replica.runtime.ReplicaFileMaintenance;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.sim.world.SimWorld;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Stands in for the thread of a broker's compactor, which blocks and so cannot run in virtual time. It has the real
 * {@link Compaction} plan, rewrite and record in three steps. Between the steps the replica appends, truncates, starts
 * over or stops. Within a step the disk may fill up, fail or lose power.
 */
final class SimCompactor {
    private static final int BUFFER_BYTES = 512;

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimProcess process;

    SimCompactor(SimCluster cluster, SimProcess process) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.process = process;
    }

    /** Looks at one replica after the other, for as long as the process lives. */
    void begin() {
        world.after(world.between(20, 400), () -> {
            List<ReplicaRuntime> replicas = replicas();
            if (!replicas.isEmpty()) {
                new Run(replicas.get(world.between(0, replicas.size() - 1))).plan();
            } else if (process.isAlive()) {
                begin();
            }
        });
    }

    private List<ReplicaRuntime> replicas() {
        if (cluster.tenant().isEmpty()) {
            return process.replicas().stream().map(ReplicaWatch::runtime).toList();
        }
        return process.member().registry().all().stream()
                .filter(replica -> process.isAlive()
                        && replica.log()
                                .compactionPlan(replica.view().highWatermark(), 0)
                                .isPresent())
                .sorted(Comparator.comparing(ReplicaRuntime::id))
                .toList();
    }

    /** One compaction of one replica. */
    private final class Run implements Compaction.Host {
        private final String replica;
        private final Optional<ReplicaWatch> watch;
        private final ReplicaRuntime partition;
        private Compaction compaction;
        private Compaction.Result result;
        private IOException failedSwap;

        Run(ReplicaRuntime partition) {
            this.replica = process.id() + "/" + cluster.nameOf(partition.id());
            this.watch = Optional.ofNullable(process.replica(partition.id()));
            this.partition = partition;
        }

        void plan() {
            step(this::plan, () -> step(this::rewrite, () -> step(this::record, SimCompactor.this::begin)));
        }

        /** Runs a step as the log's owner. The next step follows a little later if it returns true. */
        private void step(ReplicaFileMaintenance.LogWork<Boolean> work, Runnable next) {
            partition
                    .storage()
                    .withLogOnDisk(work)
                    .whenComplete((continues, failure) -> world.after(
                            world.between(0, 150), Boolean.TRUE.equals(continues) ? next : SimCompactor.this::begin));
        }

        private boolean plan(PartitionLog log, long highWatermark) {
            boolean ignoresCommits = cluster.mutation() == Mutation.COMPACTED_ABOVE_HIGH_WATERMARK;
            Optional<CompactionPolicy.Plan> due = log.compactionPlan(
                            ignoresCommits ? log.logEndOffset() : highWatermark, wallMs())
                    .filter(plan -> plan.isDue() && !partition.storage().areFilesHeld());
            if (due.isEmpty()) {
                return false;
            }
            world.trace(() -> replica + " begins a compaction: " + due.get());
            // A small map makes the compaction stop within a segment.
            long mapBytes = OffsetMap.bytesFor(world.chance(0.3) ? world.between(5, 100) : 10_000);
            CompactionKeyHasher hasher = new CompactionKeyHasher(world.nextLong(), world.nextLong());
            compaction = log.beginCompaction(
                    due.get(), wallMs(), new Compaction.Context(mapBytes, BUFFER_BYTES, this, hasher));
            long end = due.get().end();
            cluster.tenant()
                    .ifPresentOrElse(
                            tenant -> tenant.compacts(partition.id(), end),
                            () -> cluster.compactions().compacts(partition.id(), end));
            return true;
        }

        private boolean rewrite(PartitionLog log, long highWatermark) throws IOException {
            try {
                result = compaction.run();
            } catch (ClosedChannelException | DiskFullException givenUp) {
                world.trace(() -> replica + " gives its compaction up: " + givenUp);
                return false;
            } catch (IOException failed) {
                if (failedSwap != null) {
                    // In a broker the replica reports the failure of a swap.
                    throw failedSwap;
                }
                partition.readFailed(failed);
                return false;
            }
            world.trace(() -> replica + " has compacted: " + result);
            watch.ifPresent(ReplicaWatch::verifyRecords);
            return result.isDone();
        }

        private boolean record(PartitionLog log, long highWatermark) throws IOException {
            log.compacted(result);
            return true;
        }

        @Override
        public boolean throttle(long bytes) {
            return true;
        }

        @Override
        public void takeRoom(int bytes) throws IOException {
            if (!partition.storage().diskBudget().takeForCompaction(bytes)) {
                throw new DiskFullException("no room in the reserve", null);
            }
        }

        @Override
        public boolean replace(Compaction.Replacement replacement) throws IOException {
            try {
                return !partition.storage().areFilesHeld() && partition.log().replace(replacement, wallMs());
            } catch (IOException failed) {
                failedSwap = failed;
                throw failed;
            }
        }

        private long wallMs() {
            return process.member().clocks().wallMs();
        }
    }
}
