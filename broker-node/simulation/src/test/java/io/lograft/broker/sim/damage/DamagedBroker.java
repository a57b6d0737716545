package io.lograft.broker.sim.damage;

import io.lograft.broker.app.member.MetadataImageLookup;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.Pacer;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.remote.RemoteLogLimits;
import io.lograft.broker.remote.read.RemoteLogReader;
import io.lograft.broker.remote.runtime.RemoteLogScheduler;
import io.lograft.broker.remote.runtime.RemoteStorageContext;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.RemoteTransferRateLimiter;
import io.lograft.broker.remote.task.ClusterTaskRunner;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.ProduceBatchDispatcher;
import io.lograft.broker.service.ProduceBatchDispatcherFixture;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.read.FetchBatchSource;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchOffsetValidator;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.tiering.SimBucket;
import io.lograft.broker.sim.tiering.SimTiering;
import io.lograft.broker.sim.transaction.SimTransactionHost;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The services for clients in one process, wired as in a broker. */
final class DamagedBroker {
    private static final long CACHE_BYTES = 4 << 20;
    private static final RemoteLogScheduler.Settings UPLOADS = new RemoteLogScheduler.Settings(
            new RemoteLogLimits(3_000, 4, 1_000, 10_000, 4), Long.MAX_VALUE, 0, 86_400_000);

    private final DamagedCluster cluster;
    private final SimProcess process;
    private final ProduceBatchDispatcher.Environment intakes;
    private final PartitionFetchCursorFactory reader;
    private final SimTransactionHost transactions;
    private Optional<ReplicaRuntime> replica = Optional.empty();

    DamagedBroker(DamagedCluster cluster, SimProcess process, Optional<SimBucket> bucket) {
        this.cluster = cluster;
        this.process = process;
        BrokerSession session = process.member().session();
        LocalReplicaRegistry registry = process.member().registry();
        MetadataImageLookup facts = new MetadataImageLookup(session::image);
        FreshMetadataBarrier barrier = () -> session.barrier().thenAccept(index -> {});
        FetchBatchSource source = bucket.map(store -> startUploads(cluster.world(), store.callsOf(process)))
                .orElseGet(cluster.mistake()::localSource);
        intakes = ProduceBatchDispatcherFixture.environment(
                registry,
                facts,
                process.threads().loops("codec", 1, process.machine().clock()));
        reader = new PartitionFetchCursorFactory(
                registry,
                facts,
                new FetchOffsetValidator(facts, barrier),
                new LeaderOffsetLookup(registry, facts, barrier, Runnable::run),
                () -> source,
                FetchBufferPool.unpooled());
        transactions = new SimTransactionHost(cluster.machines(), process);
    }

    private FetchBatchSource startUploads(SimWorld world, AsyncObjectStore store) {
        BrokerSession session = process.member().session();
        EventLoop loop = process.threads().taskLoop("remote", process.machine().clock());
        RemoteStorageContext context = new RemoteStorageContext(
                () -> new BrokerRef(process.brokerId(), session.brokerEpoch()),
                session::image,
                session::submit,
                process.member().registry(),
                store,
                loop,
                process.threads().workers("upload-read", 4),
                world::nextLong);
        RemoteLogScheduler uploads =
                new RemoteLogScheduler(context, UPLOADS, partition -> StateMachineInterceptor.none());
        uploads.start(new ClusterTaskRunner(process.brokerId(), session::image, loop, BrokerMetrics.NONE));
        RemoteLogReader remote = new RemoteLogReader(
                store,
                SimTiering.readerSizes(process, CACHE_BYTES),
                new RemoteTransferRateLimiter(Pacer.UNLIMITED),
                loop,
                uploads::reportLostObject);
        process.member().repairs().readBucketBy(remote.repairs()::read);
        return remote;
    }

    SimProcess process() {
        return process;
    }

    SimTransactionHost transactions() {
        return transactions;
    }

    CompletableFuture<ProduceOutcome> produce(PartitionId partition, ByteBuffer batch, ProduceOptions options) {
        CompletableFuture<ProduceOutcome> answer = new CompletableFuture<>();
        new ProduceBatchDispatcher(intakes, 0, () -> {})
                .accept(
                        partition,
                        batch,
                        options,
                        (outcome, appendTimeMs) -> { // A leader that is deposed in the same turn never shows this high
                            // watermark.
                            if (outcome instanceof ProduceOutcome.Acknowledged done) {
                                cluster.committed()
                                        .commitBelow(done.baseOffset() + 1, cluster.disk(process.brokerId()));
                            }
                            answer.complete(outcome);
                        });
        return answer;
    }

    /** Shows the oracle what this replica of the users' partition commits. */
    void observe(ReplicaRuntime started) {
        replica = Optional.of(started);
        started.watch(this::observeCommits);
    }

    /** Updates the oracle. Clients may see a new high watermark before the replica's watchers do. */
    void observeCommits() {
        replica.ifPresent(last -> cluster.committed().changed(last, cluster.disk(process.brokerId())));
    }

    PartitionFetchCursor openCursor(long offset) {
        return reader.open(
                DamagedCluster.EVENTS,
                new FetchStartPosition(offset, -1, -1, FetchStartPosition.Style.STREAM, Isolation.COMMITTED, ""),
                Tenant.UNKNOWN,
                process.fetchLoop(),
                () -> {});
    }

    @Override
    public String toString() {
        return "broker " + process.id();
    }
}
