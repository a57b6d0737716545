package io.lograft.broker.app.services;

import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.LeaderReadinessGate;
import io.lograft.broker.service.LeaderReadinessTracker;
import io.lograft.broker.service.LocalReplicaDescriber;
import io.lograft.broker.service.ProduceBatchDispatcher;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.service.ProduceSchemaValidation;
import io.lograft.broker.service.RecordDeletionService;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.offset.RemoteTimestampLookup;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchOffsetValidator;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import java.util.function.Supplier;

/** Creates the services that write and read this broker's partitions. All protocols share one instance. */
public final class ProduceAndFetchServices {
    private static final long PRODUCE_IN_FLIGHT_BYTES = 64L << 20;
    private static final long PRODUCE_TIMEOUT_MS = 30_000;
    private static final long PRODUCE_TIMEOUT_MS_MAX = 300_000;

    private final FreshMetadataBarrier barrier;
    private final LocalReplicaDescriber replicas;
    private final LeaderReadinessGate leaderWaits;
    private final ProduceBatchDispatcher.Environment intakes;
    private final ProduceLimits limits;
    private final LeaderOffsetLookup offsets;
    private final PartitionFetchCursorFactory reader;
    private final RecordDeletionService deletions;

    public ProduceAndFetchServices(
            GrpcServiceFactory.Parts parts,
            GrpcServiceFactory.Threads threads,
            Supplier<FetchBatchSource> batches,
            Supplier<RemoteTimestampLookup> times,
            Supplier<ProduceSchemaValidation> schemas) {
        BrokerSession session = parts.session();
        ClusterState state = parts.state();
        barrier = new ReplicaPollingLeadershipBarrier(
                session::barrier, state, ReplicaPollingLeadershipBarrier.over(parts.peers()), threads.metadata());
        replicas = new LocalReplicaDescriber(parts.registry(), parts.metadata());
        leaderWaits = LeaderReadinessTracker.attach(state, parts.registry(), barrier, threads.metadata());
        intakes = new ProduceBatchDispatcher.Environment(parts.registry(), parts.metadata(), threads.codec(), schemas);
        limits = new ProduceLimits(
                parts.config().storage().produce().batchBytesMax(),
                PRODUCE_IN_FLIGHT_BYTES,
                PRODUCE_TIMEOUT_MS,
                PRODUCE_TIMEOUT_MS_MAX);
        offsets = new LeaderOffsetLookup(
                parts.registry(),
                parts.metadata(),
                barrier,
                partition -> partition.diskThreads().searches(),
                times);
        reader = new PartitionFetchCursorFactory(
                parts.registry(),
                parts.metadata(),
                new FetchOffsetValidator(parts.metadata(), barrier),
                offsets,
                batches,
                new FetchBufferPool(parts.config().heap().plan().bytes(MemoryBudgetCategory.READ_CACHE)));
        deletions = new RecordDeletionService(state, parts.registry(), parts.metadata(), barrier);
    }

    public FreshMetadataBarrier barrier() {
        return barrier;
    }

    public LocalReplicaDescriber replicas() {
        return replicas;
    }

    public LeaderReadinessGate leaderWaits() {
        return leaderWaits;
    }

    public ProduceBatchDispatcher.Environment intakes() {
        return intakes;
    }

    public ProduceLimits limits() {
        return limits;
    }

    public LeaderOffsetLookup offsets() {
        return offsets;
    }

    public PartitionFetchCursorFactory reader() {
        return reader;
    }

    public RecordDeletionService deletions() {
        return deletions;
    }
}
