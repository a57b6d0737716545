package io.lograft.broker.sim.combined;

import io.grpc.BindableService;
import io.lograft.broker.api.remote.BackupServiceApi;
import io.lograft.broker.api.remote.RestorePointPeerClient;
import io.lograft.broker.app.remote.wiring.OffsetBackupCollector;
import io.lograft.broker.app.remote.wiring.PagedOffsetCollector;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.ClusterBackupRuntime;
import io.lograft.broker.remote.backup.RestorePointWriter;
import io.lograft.broker.remote.backup.SchemaBackupWriter;
import io.lograft.broker.remote.restore.ClusterRestore;
import io.lograft.broker.remote.restore.CoordinatorOffsetRestorer;
import io.lograft.broker.remote.restore.FormerClusterObjectCleaner;
import io.lograft.broker.remote.restore.RestoreBucketLister;
import io.lograft.broker.remote.restore.RestoreContext;
import io.lograft.broker.remote.restore.TopicRestore;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.SpillBuffer;
import io.lograft.broker.schema.registry.SchemaRegistryImage;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.proto.v1.RestoreClusterResponse;
import io.lograft.proto.v1.RestoreTopicResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The product's backups and restores in one process, wired as in a broker, but with short intervals. */
final class BrokerRestores {
    static final String URL = "s3://sim";

    private static final long BACKUP_INTERVAL_MS = 1_000;

    /** A sweep that the lost cluster's lease refuses is repeated only after a minute, which a run would have to simulate. */
    private static final long LEASE_MS = 10_000;

    private final BindableService service;
    private final RestorePointWriter points;
    private final SimProcess process;
    private final BrokerSession session;
    private final TopicRestore topics;
    private final ClusterRestore clusters;

    BrokerRestores(CombinedCluster cluster, CombinedBroker broker, GroupCoordinatorRuntime groups, EventLoop loop) {

        this.process = broker.process();
        this.session = process.member().session();
        CombinedRun run = cluster.run();
        Executor work = process.threads().workers("restore", 2);
        AsyncObjectStore store = broker.store();
        BackupContext backing =
                new BackupContext(process.brokerId(), session::image, store, loop, work, broker.tasks());
        OffsetBackupCollector coordinated = new OffsetBackupCollector(broker.queues()::snapshots, session::image);
        PeerCalls peers = process.member().peers();
        SchemaBackupWriter<SchemaRegistryImage> schemas = run.schemas().series(cluster, backing);
        schemas.start();
        ClusterBackupRuntime backups = new ClusterBackupRuntime(
                backing,
                new RestorePointWriter.PointSources(
                        session::barrier,
                        (leader, asked) -> new RestorePointPeerClient(peers)
                                .query(leader, run.mistake().forLeaders(asked))
                                .thenApply(answers -> run.mistake().forPoints(answers, session.image())),
                        schemas,
                        () -> new SpillBuffer(List::of)),
                BACKUP_INTERVAL_MS);
        backups.start();
        points = backups.points();
        service = new BackupServiceApi(
                process.brokerId(),
                broker.ledParts(new PagedOffsetCollector(groups, coordinated)),
                Optional.of(backups.points()),
                peers);
        EventLoop restoreLoop = process.threads().taskLoop("restore-tasks", loop.clock());
        RestoreContext context = new RestoreContext(
                session::image,
                session::submit,
                RestoreBucketLister.retrying(run.mistake().forRestores(store, run.objects()), restoreLoop::delay),
                restoreLoop,
                run.world()::nextLong);
        CoordinatorOffsetRestorer offsets = new CoordinatorOffsetRestorer(
                broker.shareGroups(), process.member().peers(), context);
        topics = new TopicRestore(context, offsets);
        clusters = new ClusterRestore(
                context,
                Optional.of(URL),
                cluster.sim().cleanup(),
                offsets,
                (saved, jumpCount) -> run.schemas().restore(cluster, broker, saved, jumpCount));
        broker.tasks()
                .start(new FormerClusterObjectCleaner(
                        context, run.remoteSettings().topicDeleteDelayMs() + LEASE_MS));
        broker.tasks().start(clusters.continuation());
    }

    RestorePointWriter points() {
        return points;
    }

    BindableService service() {
        return service;
    }

    CompletableFuture<RestoreTopicResponse> restoreTopic(String name, TopicId id, String newName) {
        return topics.restore(name, Optional.of(id), newName);
    }

    CompletableFuture<RestoreClusterResponse> restoreCluster(RestoreClusterRequest request) {
        return clusters.run(request, entries -> session.submit(new MetadataCommand.AlterAccess(entries, List.of())));
    }
}
