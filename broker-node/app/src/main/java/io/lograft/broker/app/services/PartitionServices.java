package io.lograft.broker.app.services;

import io.lograft.broker.budget.MemoryUse;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.remote.read.RemoteReads;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.LeaderDeletions;
import io.lograft.broker.service.LeaderWaits;
import io.lograft.broker.service.LeadershipBarrier;
import io.lograft.broker.service.LocalReplicas;
import io.lograft.broker.service.NewLeaders;
import io.lograft.broker.service.ProduceIntake;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.service.SchemaValidation;
import io.lograft.broker.service.offset.LeaderOffsets;
import io.lograft.broker.service.read.PartitionReader;
import io.lograft.broker.service.read.ReadBuffers;
import io.lograft.broker.service.read.ReadJudge;
import java.util.function.Supplier;

/** Creates the services that write and read this broker's partitions. All protocols share one instance. */
public final class PartitionServices {
    private static final long PRODUCE_IN_FLIGHT_BYTES = 64L << 20;
    private static final long PRODUCE_TIMEOUT_MS = 30_000;
    private static final long PRODUCE_TIMEOUT_MS_MAX = 300_000;
    private static final long READ_CACHE_BYTES_MIN = 8L << 20;

    private final LeadershipBarrier barrier;
    private final LocalReplicas replicas;
    private final LeaderWaits leaderWaits;
    private final ProduceIntake.Environment intakes;
    private final ProduceLimits limits;
    private final LeaderOffsets offsets;
    private final PartitionReader reader;
    private final LeaderDeletions deletions;

    public PartitionServices(
            NodeServices.Parts parts,
            NodeServices.Threads threads,
            RemoteReads remote,
            Supplier<SchemaValidation> schemas) {
        BrokerSession session = parts.session();
        ClusterState state = parts.state();
        barrier = new WitnessedBarrier(
                () -> session.barrier().thenAccept(index -> {}), state, WitnessedBarrier.over(parts.peers()));
        replicas = new LocalReplicas(parts.registry(), parts.facts());
        leaderWaits = NewLeaders.attach(state, parts.registry(), barrier, threads.metadata());
        intakes = new ProduceIntake.Environment(parts.registry(), parts.facts(), threads.codec(), schemas);
        limits = new ProduceLimits(
                parts.config().storage().produce().batchBytesMax(),
                PRODUCE_IN_FLIGHT_BYTES,
                PRODUCE_TIMEOUT_MS,
                PRODUCE_TIMEOUT_MS_MAX);
        offsets = new LeaderOffsets(
                parts.registry(),
                parts.facts(),
                barrier,
                partition -> partition.diskThreads().searches(),
                remote.times());
        reader = new PartitionReader(
                parts.registry(),
                parts.facts(),
                new ReadJudge(parts.facts(), barrier),
                offsets,
                remote,
                new ReadBuffers(READ_CACHE_BYTES_MIN + MemoryUse.READ_CACHE.bytesOfThisProcess()));
        deletions = new LeaderDeletions(state, parts.registry(), parts.facts(), barrier);
    }

    LeadershipBarrier barrier() {
        return barrier;
    }

    public LocalReplicas replicas() {
        return replicas;
    }

    public LeaderWaits leaderWaits() {
        return leaderWaits;
    }

    public ProduceIntake.Environment intakes() {
        return intakes;
    }

    public ProduceLimits limits() {
        return limits;
    }

    public LeaderOffsets offsets() {
        return offsets;
    }

    public PartitionReader reader() {
        return reader;
    }

    public LeaderDeletions deletions() {
        return deletions;
    }
}
