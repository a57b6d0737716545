package io.lograft.broker.remote.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.lograft.broker.log.retention.RestorePointNeeds;
import io.lograft.broker.remote.point.RestorePointBuilder.PartitionQuery;
import io.lograft.broker.remote.point.RestorePointBuilder.PartitionResponse;
import io.lograft.broker.remote.runtime.RemoteLogScheduler;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.InternalTopic;
import io.lograft.model.Isolation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Serves the queries of the broker that is writing a restore point (a backup of group and queue offsets that is
 * consistent with the records in remote storage). For the partitions that this broker leads, it returns committed
 * offsets and end offsets, triggers uploads, and passes on what a saved point needs. Thread-safe.
 */
public record RestorePointQueryHandler(
        Supplier<ClusterImage> image,
        CoordinatorOffsetSource coordinators,
        LeaderOffsetLookup offsets,
        LocalReplicaRegistry replicas,
        RemoteLogScheduler uploads) {
    /** Queries share the partition loops with records, and must not fill their mailboxes. */
    private static final int QUERY_BATCH_SIZE = 500;

    /** Handles the queries. Omits partitions that are not ready here in the requested leader epoch. */
    public CompletableFuture<List<PartitionResponse>> handle(List<PartitionQuery> queries) {
        for (PartitionQuery query : queries) {
            query.saved()
                    .ifPresent(needs -> replicas.find(query.partition())
                            .ifPresent(replica -> replica.remote()
                                    .uploads()
                                    .restorePointSaved(
                                            query.leaderEpoch(),
                                            new RestorePointNeeds(needs.startOffset(), needs.unreadFrom()))));
        }
        Map<Boolean, List<PartitionQuery>> isOfCoordinator = queries.stream()
                .filter(query -> query.saved().isEmpty())
                .collect(Collectors.partitioningBy(query -> kindOf(query).isPresent()));
        CompletableFuture<List<PartitionResponse>> all = positions(isOfCoordinator.get(true));
        for (List<PartitionQuery> portion : isOfCoordinator.get(false).stream()
                .gather(Gatherers.windowFixed(QUERY_BATCH_SIZE))
                .toList()) {
            all = all.thenCompose(before -> {
                var ends = portion.stream().map(this::end).toList();
                return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new))
                        .thenApply(done -> Stream.concat(
                                        before.stream(), ends.stream().flatMap(end -> end.join().stream()))
                                .toList());
            });
        }
        return all;
    }

    private Optional<InternalTopic> kindOf(PartitionQuery query) {
        return image.get().topic(query.partition().topic()).flatMap(TopicImage::internalTopic);
    }

    private CompletableFuture<List<PartitionResponse>> positions(List<PartitionQuery> queries) {
        Map<Boolean, List<PartitionQuery>> isOfGroups = queries.stream()
                .collect(Collectors.partitioningBy(query -> kindOf(query).equals(Optional.of(InternalTopic.OFFSETS))));
        CompletableFuture<List<PartitionResponse>> all = queuePositions(isOfGroups.get(false));
        for (PartitionQuery query : isOfGroups.get(true)) {
            all = all.thenCombine(
                    coordinators.groups(query.partition().partition(), query.groups()),
                    (before, page) -> Stream.concat(
                                    before.stream(),
                                    page.flatMap(found -> response(query, found.shard(), found.nextGroup())).stream())
                            .toList());
        }
        return all;
    }

    private CompletableFuture<List<PartitionResponse>> queuePositions(List<PartitionQuery> queries) {
        return queries.isEmpty()
                ? completedFuture(List.of())
                : coordinators
                        .queues()
                        .thenApply(shards -> queries.stream()
                                .filter(query -> kindOf(query).equals(Optional.of(InternalTopic.QUEUES)))
                                .flatMap(query -> shards.stream()
                                        .flatMap(shard -> response(query, shard, Optional.empty()).stream()))
                                .toList());
    }

    /** Returns empty unless the shard is the one that is asked for, in the requested leader epoch. */
    private static Optional<PartitionResponse> response(
            PartitionQuery query, GroupOffsetsForBackup shard, Optional<String> nextGroup) {
        return shard.partition() == query.partition().partition() && shard.leaderEpoch() == query.leaderEpoch()
                ? Optional.of(
                        new PartitionResponse(query.partition(), shard.offsets(), shard.pending(), 0, 0, 0, nextGroup))
                : Optional.empty();
    }

    /** A new leader's view may lag behind what was acknowledged, so the end is asked for as a client does. */
    private CompletableFuture<Optional<PartitionResponse>> end(PartitionQuery query) {
        return offsets.find(new OffsetLookupQuery(
                        query.partition(),
                        query.leaderEpoch(),
                        new OffsetLookupQuery.Position.Latest(),
                        Isolation.UNCOMMITTED))
                // The topic may be a coordinators' one, of which this broker has only just heard.
                .thenApply(finding -> finding instanceof OffsetLookupResult.Found end
                                && kindOf(query).isEmpty()
                        ? replicas.find(query.partition()).map(replica -> upload(query, replica.view(), end.offset()))
                        : Optional.empty());
    }

    /** It waits for open transactions first, so that a point costs one upload and not many small ones. */
    private PartitionResponse upload(PartitionQuery query, ReplicaReadBounds view, long highWatermark) {
        if (query.uploadBelow() > 0 && query.uploadBelow() <= view.lastStableOffset()) {
            uploads.uploadNow(query.partition(), query.uploadBelow());
        }
        return new PartitionResponse(
                query.partition(),
                List.of(),
                Set.of(),
                view.logStartOffset(),
                view.lastStableOffset(),
                highWatermark,
                Optional.empty());
    }
}
