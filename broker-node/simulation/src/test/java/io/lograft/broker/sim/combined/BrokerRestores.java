package io.lograft.broker.sim.combined;

import io.lograft.broker.app.CoordinatedOffsets;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.group.runtime.GroupCoordinators;
import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.Backups;
import io.lograft.broker.remote.restore.BucketReader;
import io.lograft.broker.remote.restore.ClusterRestore;
import io.lograft.broker.remote.restore.OffsetDelivery;
import io.lograft.broker.remote.restore.RestoreContext;
import io.lograft.broker.remote.restore.TakenOverKeys;
import io.lograft.broker.remote.restore.TopicRestore;
import io.lograft.broker.remote.store.StoreCalls;
import io.lograft.broker.service.offset.OffsetFinding;
import io.lograft.broker.sim.SimProcess;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.proto.v1.RestoreClusterResponse;
import io.lograft.proto.v1.RestoreTopicResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The product's backups and restores in one process, wired as in a broker, but with short intervals. */
final class BrokerRestores {
    static final String URL = "s3://sim";

    private static final long BACKUP_INTERVAL_MS = 1_000;
    private static final long ANSWERS_WITHIN_MS = 50;
    private static final long LOOK_MS = 2_000;

    private final CombinedCluster cluster;
    private final SimProcess process;
    private final BrokerSession session;
    private final TopicRestore topics;
    private final ClusterRestore clusters;

    BrokerRestores(CombinedCluster cluster, CombinedBroker broker, GroupCoordinators groups, EventLoop loop) {
        this.cluster = cluster;
        this.process = broker.process();
        this.session = process.member().session();
        CombinedRun run = cluster.run();
        Executor work = process.threads().workers("restore", 2);
        StoreCalls store = run.bucket().callsOf(process);
        new Backups(
                        new BackupContext(process.brokerId(), session::image, store, loop, work),
                        new CoordinatedOffsets(groups::snapshots, broker.queues()::snapshots, session::image),
                        this::highWatermarks)
                .start(BACKUP_INTERVAL_MS);
        RestoreContext context = new RestoreContext(
                session::image,
                session::submit,
                BucketReader.patient(
                        run.mistake().forRestores(store, run.objects()), RestoreContext.pauses(loop, work)),
                loop,
                work,
                run.world()::nextLong);
        topics = new TopicRestore(context);
        clusters = new ClusterRestore(
                context,
                Optional.of(URL),
                new OffsetDelivery(broker.shareGroups(), process.member().peers(), context),
                (schemas, jumpCount) -> CompletableFuture.completedFuture(null));
        TakenOverKeys takenOver = new TakenOverKeys(
                context, process.brokerId(), run.remoteSettings().topicDeleteDelayMs());
        loop.scheduleEvery(LOOK_MS, takenOver::sweepIfDue);
        loop.scheduleEvery(LOOK_MS, () -> clusters.continueIfAbandoned(process.brokerId()));
    }

    /** Stands in for a broker's question to the leaders, which blocks. A leader that is slow to answer is left out. */
    private CompletableFuture<Map<PartitionId, Long>> highWatermarks(Set<PartitionId> partitions) {
        Map<PartitionId, Long> ends = new TreeMap<>();
        for (PartitionId partition : new TreeSet<>(partitions)) {
            Optional<PartitionImage> known = session.image().partition(partition);
            known.map(image -> cluster.sim().process(image.leader())).ifPresent(leader -> {
                int epoch = known.orElseThrow().leaderEpoch();
                var unused = cluster.broker(leader).end(partition, epoch).thenAccept(finding -> {
                    if (finding instanceof OffsetFinding.Found found) {
                        ends.put(partition, found.offset());
                    }
                });
            });
        }
        CompletableFuture<Map<PartitionId, Long>> answered = new CompletableFuture<>();
        cluster.after(ANSWERS_WITHIN_MS, () -> process.serve(() -> answered.complete(new TreeMap<>(ends))));
        return answered;
    }

    CompletableFuture<RestoreTopicResponse> restoreTopic(String name, TopicId id, String newName) {
        return topics.restore(name, Optional.of(id), newName);
    }

    CompletableFuture<RestoreClusterResponse> restoreCluster(RestoreClusterRequest request) {
        return clusters.run(request, entries -> session.submit(new MetadataCommand.AlterAccess(entries, List.of())));
    }
}
