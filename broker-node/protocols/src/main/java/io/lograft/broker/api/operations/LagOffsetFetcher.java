package io.lograft.broker.api.operations;

import io.lograft.broker.api.metadata.LocalPartitionOffsetLookup;
import io.lograft.broker.monitoring.GroupLagCalculator;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.ListOffsetsResponse;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.OffsetAnswer;
import io.lograft.proto.v1.OffsetQuery;
import io.lograft.wire.WireBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches from partition leaders the offsets and record ages from which consumer lag is computed. Queries all leaders
 * in parallel, each in chunks. Blocking and thread-safe.
 */
public record LagOffsetFetcher(ClusterState state, LocalPartitionOffsetLookup local, PeerCalls peers)
        implements GroupLagCalculator.Leaders {
    private static final Logger LOG = LoggerFactory.getLogger(LagOffsetFetcher.class);
    /** Queries share the leader's loops with records, and must not fill their mailboxes. */
    private static final int QUERIES_PER_REQUEST = 500;

    @Override
    public Map<PartitionId, GroupLagCalculator.Ends> ends(Set<PartitionId> partitions) {
        Map<PartitionId, GroupLagCalculator.Ends> ends = new HashMap<>();
        queryLeaders(
                        partitions,
                        partition -> partition,
                        partition -> query(partition).setLatest(true).build())
                .forEach((partition, end) -> ends.put(
                        partition, new GroupLagCalculator.Ends(end.getOffset(), end.getOffset() + end.getHeldCount())));
        return ends;
    }

    /** Returns the log start offsets of the partitions whose leaders have answered. */
    public Map<PartitionId, Long> starts(Set<PartitionId> partitions) {
        Map<PartitionId, Long> starts = new HashMap<>();
        queryLeaders(
                        partitions,
                        partition -> partition,
                        partition -> query(partition).setEarliest(true).build())
                .forEach((partition, response) -> starts.put(partition, response.getOffset()));
        return starts;
    }

    @Override
    public Map<GroupLagCalculator.OffsetInPartition, GroupLagCalculator.Unread> unread(
            Set<GroupLagCalculator.OffsetInPartition> positions) {
        Map<GroupLagCalculator.OffsetInPartition, GroupLagCalculator.Unread> unread = new HashMap<>();
        queryLeaders(
                        positions,
                        GroupLagCalculator.OffsetInPartition::partition,
                        position -> query(position.partition())
                                .setAgeOfOffset(position.offset())
                                .build())
                .forEach((position, response) ->
                        unread.put(position, new GroupLagCalculator.Unread(response.getOffset(), response.getAgeMs())));
        return unread;
    }

    private static OffsetQuery.Builder query(PartitionId partition) {
        return OffsetQuery.newBuilder()
                .setTopicId(WireBytes.topicId(partition.topic()))
                .setPartition(partition.partition())
                .setCurrentLeaderEpoch(-1);
    }

    private <K> Map<K, OffsetAnswer> queryLeaders(
            Set<K> keys, Function<K, PartitionId> partitionOf, Function<K, OffsetQuery> queryOf) {
        ClusterImage image = state.image();
        Map<BrokerId, List<K>> byLeader = new HashMap<>();
        keys.forEach(key -> image.partition(partitionOf.apply(key))
                .filter(PartitionImage::hasLeader)
                .ifPresent(partition -> byLeader.computeIfAbsent(
                                new BrokerId(partition.leader()), first -> new ArrayList<>())
                        .add(key)));
        Map<K, OffsetAnswer> responses = new ConcurrentHashMap<>();
        CompletableFuture<Void> over = new CompletableFuture<Void>()
                .completeOnTimeout(null, PeerCalls.DEFAULT_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        List<CompletableFuture<Void>> leaders = new ArrayList<>();
        byLeader.forEach((leader, requested) -> {
            CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
            for (List<K> chunk : requested.stream()
                    .gather(Gatherers.windowFixed(QUERIES_PER_REQUEST))
                    .toList()) {
                done = done.thenCompose(before -> over.isDone()
                        ? over
                        : queryLeader(leader, chunk.stream().map(queryOf).toList())
                                .thenAccept(found -> collect(chunk, found, responses)));
            }
            leaders.add(done);
        });
        CompletableFuture.allOf(leaders.toArray(CompletableFuture[]::new)).whenComplete((all, failure) -> {
            if (failure != null) {
                LOG.debug("the lag does not include the partitions of one leader: {}", failure.toString());
            }
            over.complete(null);
        });
        over.join();
        return responses;
    }

    private CompletableFuture<List<OffsetAnswer>> queryLeader(BrokerId leader, List<OffsetQuery> queries) {
        if (!leader.equals(state.self())) {
            return peers.call(
                            leader,
                            MetadataServiceGrpc.getListOffsetsMethod(),
                            ListOffsetsRequest.newBuilder()
                                    .addAllQueries(queries)
                                    .build())
                    .thenApply(ListOffsetsResponse::getAnswersList);
        }
        List<CompletableFuture<OffsetAnswer>> found =
                queries.stream().map(local::find).toList();
        return CompletableFuture.allOf(found.toArray(CompletableFuture[]::new))
                .thenApply(all -> found.stream().map(CompletableFuture::join).toList());
    }

    private static <K> void collect(List<K> requested, List<OffsetAnswer> found, Map<K, OffsetAnswer> responses) {
        for (int i = 0; i < requested.size(); i++) {
            if (!found.get(i).hasFailure()) {
                responses.put(requested.get(i), found.get(i));
            }
        }
    }
}
