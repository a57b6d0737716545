package io.lograft.broker.group.runtime;

import io.lograft.broker.budget.GroupCoordinatorMemoryBudget;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.coordinator.CoordinatorRuntime;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.GroupOffsetsPage;
import io.lograft.broker.group.GroupOffsetsSummary;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.group.OffsetCommitTransactionId;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs this broker's group coordinators, one for each {@code __consumer_offsets} partition that the broker leads. It
 * routes requests and metadata changes to these coordinators. Thread-safe.
 */
public final class GroupCoordinatorRuntime implements LocalReplicaRegistry.Watcher {
    private final CoordinatorRuntime<GroupShardAdapter, GroupRequest, GroupReply> runtime;
    private final Supplier<ClusterImage> image;
    private final GroupCoordinatorSettings settings;
    private final GroupShard.GroupFactory factory;
    private final BiPredicate<String, String> maySee;
    private final KnownLogStarts logStarts = new KnownLogStarts();
    private volatile TransactionOutcomeResolver resolver = TransactionOutcomeResolver.NONE;

    /**
     * Creates the runtime on these loops; {@code image} supplies this broker's latest metadata.
     *
     * @param isClockSound false while the wall clock is unreliable, so that nothing may expire
     * @param maySee tests whether a principal's pattern subscription may match a topic
     */
    public GroupCoordinatorRuntime(
            EventLoopGroup loops,
            BooleanSupplier isClockSound,
            Supplier<ClusterImage> image,
            GroupCoordinatorSettings settings,
            GroupShard.GroupFactory factory,
            BiPredicate<String, String> maySee,
            GroupCoordinatorMemoryBudget budget) {
        this.image = image;
        this.settings = settings;
        this.factory = factory;
        this.maySee = maySee;
        this.runtime = new CoordinatorRuntime<>(
                GroupShardAdapter.KIND,
                (partition, inbox) -> new GroupShardAdapter(newShard(), inbox, this::resolve, budget),
                loops,
                isClockSound,
                image);
    }

    private GroupShard newShard() {
        return new GroupShard(
                settings,
                factory,
                new GroupCoordinatorTopicSnapshot(image.get(), image, maySee, logStarts),
                clientId -> (clientId.isEmpty() ? "member" : clientId) + "-" + UUID.randomUUID());
    }

    /** Connects the coordinators of transactions, which are made later because they send markers to groups. */
    public void resolveWith(TransactionOutcomeResolver transactions) {
        resolver = transactions;
    }

    private void resolve(String groupId, OffsetCommitTransactionId transaction, Consumer<Boolean> ended) {
        resolver.resolve(groupId, transaction, ended);
    }

    /** Unused offsets expire only while the broker keeps refreshing these. */
    public KnownLogStarts logStarts() {
        return logStarts;
    }

    public GroupCoordinatorSettings settings() {
        return settings;
    }

    @Override
    public void added(ReplicaRuntime partition) {
        runtime.added(partition);
    }

    @Override
    public void removed(ReplicaRuntime partition) {
        runtime.removed(partition);
    }

    /** Notifies the groups of topics and partitions that were added or removed. Runs on the metadata loop. */
    public void imageChanged(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        if (records.isEmpty() || CoordinatorRuntime.concernsTopics(before, now, records.get())) {
            GroupCoordinatorTopicView catalog = new GroupCoordinatorTopicSnapshot(now, image, maySee, logStarts);
            runtime.topicsChanged((core, turn) -> core.topicsChanged(catalog, turn));
            if (before.topics().stream()
                    .anyMatch(topic -> now.isCutToUploadsSince(topic.id(), topic.restoredEpoch()))) {
                // A commit that waits until the topic is restored would count for the new records at its offsets.
                runtime.refuseEarlyRequests();
            }
        }
    }

    /**
     * Routes a group request to its coordinator shard, or refuses it if this broker is not the group's coordinator. See
     * {@link CoordinatorRuntime#handle}.
     */
    public CompletableFuture<GroupReply> handle(GroupRequest request, CompletableFuture<Void> gone) {
        return runtime.handle(request, gone);
    }

    /**
     * Handles a group query, but never responds from a leader epoch older than the one in this broker's metadata. See
     * {@link CoordinatorRuntime#handleAsOfNow}.
     */
    public CompletableFuture<GroupReply> handleAsOfNow(GroupRequest request, CompletableFuture<Void> gone) {
        return runtime.handleAsOfNow(request, gone);
    }

    /** All groups that are coordinated here, by id. Fails as {@link CoordinatorRuntime#collect} does. */
    public CompletableFuture<List<GroupOverview>> list() {
        return runtime.collect(GroupShardAdapter::list)
                .thenApply(groups -> groups.stream()
                        .sorted(Comparator.comparing(GroupOverview::groupId))
                        .toList());
    }

    /** The same groups as {@link #list}, by the shards that are active here. */
    public CompletableFuture<List<CoordinatorRuntime.Snapshot<GroupOverview>>> listByShard() {
        return runtime.collectByShard(GroupShardAdapter::list);
    }

    /** Returns one page of a shard's offsets for a restore point, or no snapshot if the shard is not active here. */
    public CompletableFuture<List<CoordinatorRuntime.Snapshot<GroupOffsetsPage>>> offsetsPage(
            int partition, String fromGroup, long bytesMax) {
        return runtime.snapshots(
                shard -> shard == partition, core -> List.of(core.offsetsPageForBackup(fromGroup, bytesMax)));
    }

    /** Returns the group offsets for metrics. Skips shards that are loading or busy. */
    public CompletableFuture<List<GroupOffsetsSummary>> offsetSummaries(long wallMs, long withinMs) {
        return runtime.sample(core -> core.offsetSummaries(wallMs), withinMs);
    }
}
