package io.lograft.client.group;

import io.lograft.client.LograftException;
import io.lograft.client.core.ClusterView;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.OffsetLookup;
import io.lograft.client.transport.Session;
import io.lograft.client.transport.group.CoordinatorClient;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.CommitOffsetsResponse;
import io.lograft.proto.v1.DeleteGroupsRequest;
import io.lograft.proto.v1.DeleteGroupsResponse;
import io.lograft.proto.v1.DeleteOffsetsRequest;
import io.lograft.proto.v1.DeleteOffsetsResponse;
import io.lograft.proto.v1.DescribeGroupsRequest;
import io.lograft.proto.v1.DescribeGroupsResponse;
import io.lograft.proto.v1.FetchOffsetsRequest;
import io.lograft.proto.v1.FetchOffsetsResponse;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.proto.v1.ListGroupsRequest;
import io.lograft.proto.v1.ListGroupsResponse;
import io.lograft.proto.v1.TopicPartitions;
import io.lograft.wire.WireBytes;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Admin API for consumer groups. It finds their coordinators, and retries retriable errors until the request timeout.
 *
 * <pre>{@code
 * Groups groups = cluster.admin().groups();
 * groups.describe("billing").partitions().forEach(System.out::println);
 * List<OffsetMove> moves = groups.plan("billing", OffsetTarget.earliest(), groups.committed("billing").keySet());
 * groups.alter("billing", Map.of(moves.get(0).topicPartition(), moves.get(0).after()));
 * }</pre>
 *
 * <p>Thread-safe and stateless; it need not be closed. Blocking methods throw {@link LograftException}, and futures
 * fail with it.
 */
public final class Groups {
    /** A partition without a leader is not waited for longer than this; its numbers are left out then. */
    private static final long OFFSETS_MS_MAX = 5_000;

    /** How many groups are asked about at once. */
    private static final int GROUPS_AT_A_TIME = 100;

    /** The generation for commits by a non-member. */
    private static final int FROM_OUTSIDE = -1;

    private final Session session;
    private final long timeoutMs;

    /** Creates the admin API for groups. It is for internal use; applications call {@code Admin.groups()} instead. */
    public Groups(Session session, Duration timeout) {
        this.session = session;
        this.timeoutMs = timeout.toMillis();
    }

    /** Returns all groups, ordered by id. A group whose coordinator is changing may be missing. */
    public List<GroupListing> list() {
        return join(listAsync());
    }

    /** Lists all groups asynchronously. See {@link #list}. */
    public CompletableFuture<List<GroupListing>> listAsync() {
        ClientRpcSender.Request<ListGroupsRequest, ListGroupsResponse> rpc = new ClientRpcSender.Request<>(
                GroupServiceGrpc.getListGroupsMethod(), ListGroupsRequest.getDefaultInstance(), response -> null);
        return session.calls().everyBroker(rpc, timeoutMs).thenApply(reply -> {
            Map<String, GroupListing> groups = new TreeMap<>();
            responseOf(reply)
                    .forEach((broker, response) -> response.getGroupsList()
                            .forEach(group -> groups.put(group.getGroupId(), GroupReplies.listing(broker, group))));
            return List.copyOf(groups.values());
        });
    }

    /**
     * Returns the total lag of each group in records. A group's value is empty if it could not be determined in time.
     */
    public Map<String, OptionalLong> lags(Collection<String> groupIds) {
        return join(lagsAsync(groupIds));
    }

    /** Computes the lag of groups asynchronously. See {@link #lags}. */
    public CompletableFuture<Map<String, OptionalLong>> lagsAsync(Collection<String> groupIds) {
        long offsetsMs = Math.min(timeoutMs, OFFSETS_MS_MAX);
        return inWaves(groupIds, groupId -> committedAsync(groupId, offsetsMs).exceptionally(unknown -> null))
                .thenCompose(committed -> {
                    Map<TopicPartition, OffsetLookup.Spec> starts = new HashMap<>();
                    Map<TopicPartition, OffsetLookup.Spec> ends = new HashMap<>();
                    committed.values().stream()
                            .filter(Objects::nonNull)
                            .flatMap(offsets -> offsets.keySet().stream())
                            .forEach(partition -> {
                                starts.put(partition, new OffsetLookup.Earliest());
                                ends.put(partition, new OffsetLookup.Latest());
                            });
                    return session.offsets()
                            .lookUpEach(starts, offsetsMs)
                            .thenCombine(
                                    session.offsets().lookUpEach(ends, offsetsMs),
                                    (first, last) -> inWaves(
                                            committed.keySet(),
                                            groupId -> lag(committed.get(groupId), first.found(), last.found())))
                            .thenCompose(lags -> lags);
                });
    }

    /** Counts from the next record, as {@link #describe} does: markers before it are no lag. */
    private CompletableFuture<OptionalLong> lag(
            Map<TopicPartition, Long> committed,
            Map<TopicPartition, OffsetLookup.Result> starts,
            Map<TopicPartition, OffsetLookup.Result> ends) {
        ClusterView view = session.metadata().view();
        OptionalLong atMost = GroupProgress.lag(view, committed, starts, ends);
        if (atMost.orElse(0) == 0) {
            return CompletableFuture.completedFuture(atMost);
        }
        return nextRecords(new GroupProgress(committed, Map.of(), view), ends).thenApply(next -> {
            Map<TopicPartition, OffsetLookup.Result> from = new HashMap<>(next.found());
            committed.keySet().forEach(partition -> from.putIfAbsent(partition, starts.get(partition)));
            return GroupProgress.lag(view, committed, from, ends);
        });
    }

    private CompletableFuture<OffsetLookup.Results> nextRecords(
            GroupProgress progress, Map<TopicPartition, OffsetLookup.Result> ends) {
        Map<TopicPartition, OffsetLookup.Spec> ages = new HashMap<>();
        progress.behind(ends).forEach((partition, offset) -> ages.put(partition, new OffsetLookup.AgeOf(offset)));
        return session.offsets().lookUpEach(ages, Math.min(timeoutMs, OFFSETS_MS_MAX));
    }

    /** Runs a query for each group, with limited concurrency. */
    private static <T> CompletableFuture<Map<String, T>> inWaves(
            Collection<String> groupIds, Function<String, CompletableFuture<T>> question) {
        Map<String, CompletableFuture<T>> answers = new TreeMap<>();
        CompletableFuture<?> before = CompletableFuture.completedFuture(null);
        for (String groupId : groupIds) {
            answers.put(groupId, before.thenCompose(done -> question.apply(groupId)));
            if (answers.size() % GROUPS_AT_A_TIME == 0) {
                before = CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new));
            }
        }
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenApply(all -> {
                    Map<String, T> found = new TreeMap<>();
                    answers.forEach((groupId, response) -> found.put(groupId, response.join()));
                    return found;
                });
    }

    /** Describes a group, its members and its lag. Throws with UNKNOWN_GROUP if it does not exist. */
    public GroupDescription describe(String groupId) {
        return join(describeAsync(groupId));
    }

    /** Describes a group asynchronously. See {@link #describe}. */
    public CompletableFuture<GroupDescription> describeAsync(String groupId) {
        ClientRpcSender.Request<DescribeGroupsRequest, DescribeGroupsResponse> rpc = new ClientRpcSender.Request<>(
                GroupServiceGrpc.getDescribeGroupsMethod(),
                DescribeGroupsRequest.newBuilder().addGroupIds(groupId).build(),
                response -> GroupReplies.firstFailure(response.getGroupsList()));
        CompletableFuture<io.lograft.proto.v1.GroupDescription> described = CoordinatorClient.ofGroup(session, groupId)
                .callAsAdmin(rpc, timeoutMs)
                .thenApply(reply -> responseOf(reply).getGroups(0));
        CompletableFuture<Map<TopicPartition, Long>> committed = committedAsync(groupId);
        CompletableFuture<ClusterView> view = view();
        return CompletableFuture.allOf(described, committed, view)
                .thenCompose(all ->
                        measured(described.join(), GroupProgress.of(described.join(), committed.join(), view.join())));
    }

    private CompletableFuture<GroupDescription> measured(
            io.lograft.proto.v1.GroupDescription group, GroupProgress progress) {
        Map<TopicPartition, OffsetLookup.Spec> ends = new HashMap<>();
        progress.partitions().forEach(partition -> ends.put(partition, new OffsetLookup.Latest()));
        long offsetsMs = Math.min(timeoutMs, OFFSETS_MS_MAX);
        return session.offsets()
                .lookUpEach(ends, offsetsMs)
                .thenCompose(latest -> nextRecords(progress, latest.found())
                        .thenApply(age -> GroupReplies.description(group, progress, latest.found(), age.found())));
    }

    /** Returns a group's committed offsets in existing topics, or an empty map if the group does not exist. */
    public Map<TopicPartition, Long> committed(String groupId) {
        return join(committedAsync(groupId));
    }

    /** Fetches a group's committed offsets asynchronously. See {@link #committed}. */
    public CompletableFuture<Map<TopicPartition, Long>> committedAsync(String groupId) {
        return committedAsync(groupId, timeoutMs);
    }

    private CompletableFuture<Map<TopicPartition, Long>> committedAsync(String groupId, long withinMs) {
        ClientRpcSender.Request<FetchOffsetsRequest, FetchOffsetsResponse> rpc = new ClientRpcSender.Request<>(
                GroupServiceGrpc.getFetchOffsetsMethod(),
                FetchOffsetsRequest.newBuilder().setGroupId(groupId).build(),
                response -> null);
        return CoordinatorClient.ofGroup(session, groupId)
                .callAsAdmin(rpc, withinMs)
                .thenApply(Groups::responseOf)
                .thenCombine(view(), GroupReplies::committed);
    }

    /**
     * Computes an offset reset for these partitions, without applying it. A target outside a log is clamped to its
     * start or end. A shift omits partitions without a committed offset. Throws with UNKNOWN_TOPIC or UNKNOWN_PARTITION
     * if a partition does not exist.
     */
    public List<OffsetMove> plan(String groupId, OffsetTarget target, Collection<TopicPartition> partitions) {
        return join(planAsync(groupId, target, partitions));
    }

    /** Computes an offset reset asynchronously. See {@link #plan(String, OffsetTarget, Collection)}. */
    public CompletableFuture<List<OffsetMove>> planAsync(
            String groupId, OffsetTarget target, Collection<TopicPartition> partitions) {
        return plan(committedAsync(groupId), target, partitions);
    }

    /** Computes an offset reset from these positions instead of a group's committed offsets. */
    public List<OffsetMove> planFrom(
            Map<TopicPartition, Long> positions, OffsetTarget target, Collection<TopicPartition> partitions) {
        return join(plan(CompletableFuture.completedFuture(positions), target, partitions));
    }

    private CompletableFuture<List<OffsetMove>> plan(
            CompletableFuture<Map<TopicPartition, Long>> committed,
            OffsetTarget target,
            Collection<TopicPartition> partitions) {
        CompletableFuture<Map<TopicPartition, OffsetLookup.Result>> starts =
                lookUpOffsets(partitions, new OffsetLookup.Earliest());
        // A group that reads uncommitted records may be anywhere up to the high watermark.
        boolean isByNumber = target.kind() == OffsetTarget.Kind.OFFSET || target.kind() == OffsetTarget.Kind.SHIFT;
        CompletableFuture<Map<TopicPartition, OffsetLookup.Result>> ends = lookUpOffsets(
                partitions, new OffsetLookup.Latest(isByNumber ? Isolation.UNCOMMITTED : Isolation.COMMITTED));
        CompletableFuture<Map<TopicPartition, OffsetLookup.Result>> times = target.kind() == OffsetTarget.Kind.TIMESTAMP
                ? lookUpOffsets(partitions, new OffsetLookup.AtOrAfter(target.value()))
                : CompletableFuture.completedFuture(Map.of());
        return CompletableFuture.allOf(committed, starts, ends, times)
                .thenApply(all -> partitions.stream()
                        .distinct()
                        .sorted()
                        .filter(partition -> target.kind() != OffsetTarget.Kind.SHIFT
                                || committed.join().containsKey(partition))
                        .map(partition -> {
                            Long before = committed.join().get(partition);
                            long logStart = starts.join().get(partition).offset();
                            long logEnd = ends.join().get(partition).offset();
                            OffsetLookup.Result found = times.join().get(partition);
                            long wanted = target.in(
                                    logStart,
                                    logEnd,
                                    before == null ? logStart : before,
                                    found == null ? -1 : found.offset());
                            if (target.kind() == OffsetTarget.Kind.SHIFT && wanted >= 0) {
                                wanted = session.metadata()
                                        .view()
                                        .gapsOf(partition)
                                        .shifted(before, target.value());
                            }
                            return OffsetMove.to(partition, before, wanted, logStart, logEnd);
                        })
                        .toList());
    }

    private CompletableFuture<Map<TopicPartition, OffsetLookup.Result>> lookUpOffsets(
            Collection<TopicPartition> partitions, OffsetLookup.Spec spec) {
        Map<TopicPartition, OffsetLookup.Spec> questions = new HashMap<>();
        partitions.forEach(partition -> questions.put(partition, spec));
        return view().thenCompose(view -> {
            partitions.forEach(partition -> GroupProgress.topic(view, partition));
            return session.offsets().lookUpAll(questions, timeoutMs).thenApply(Groups::responseOf);
        });
    }

    /**
     * Sets a group's committed offsets in these partitions, and creates the group if necessary. Throws with
     * GROUP_NOT_EMPTY while it has members.
     */
    public void alter(String groupId, Map<TopicPartition, Long> offsets) {
        join(alterAsync(groupId, offsets));
    }

    /** Sets a group's committed offsets asynchronously. See {@link #alter}. */
    public CompletableFuture<Void> alterAsync(String groupId, Map<TopicPartition, Long> offsets) {
        List<TopicPartition> partitions = offsets.keySet().stream().sorted().toList();
        return view().thenCompose(view -> {
                    CommitOffsetsRequest.Builder request = CommitOffsetsRequest.newBuilder()
                            .setGroupId(groupId)
                            .setGenerationId(FROM_OUTSIDE);
                    partitions.forEach(partition -> request.addOffsets(GroupReplies.commit(
                            GroupProgress.topic(view, partition).id(), partition, offsets.get(partition))));
                    ClientRpcSender.Request<CommitOffsetsRequest, CommitOffsetsResponse> rpc =
                            new ClientRpcSender.Request<>(
                                    GroupServiceGrpc.getCommitOffsetsMethod(),
                                    request.build(),
                                    response -> GroupReplies.firstFailure(partitions, response));
                    return CoordinatorClient.ofGroup(session, groupId).callAsAdmin(rpc, timeoutMs);
                })
                .thenApply(Groups::responseOf)
                .thenApply(response -> null);
    }

    /**
     * Deletes a group with its offsets. Throws with GROUP_NOT_EMPTY while it has members, with UNKNOWN_GROUP where
     * there is none.
     */
    public void delete(String groupId) {
        join(deleteAsync(groupId));
    }

    /** Deletes a group asynchronously. See {@link #delete}. */
    public CompletableFuture<Void> deleteAsync(String groupId) {
        ClientRpcSender.Request<DeleteGroupsRequest, DeleteGroupsResponse> rpc = new ClientRpcSender.Request<>(
                GroupServiceGrpc.getDeleteGroupsMethod(),
                DeleteGroupsRequest.newBuilder().addGroupIds(groupId).build(),
                response -> GroupReplies.firstFailure(response.getResultsList()),
                ErrorCode.UNKNOWN_GROUP);
        return CoordinatorClient.ofGroup(session, groupId)
                .callAsAdmin(rpc, timeoutMs)
                .thenApply(Groups::responseOf)
                .thenApply(response -> null);
    }

    /**
     * Deletes a group's committed offsets in these partitions. Throws if a member subscribes to one of the topics, but
     * still deletes the offsets in the others.
     */
    public void deleteOffsets(String groupId, Collection<TopicPartition> partitions) {
        join(view().thenCompose(view -> {
                    DeleteOffsetsRequest.Builder request =
                            DeleteOffsetsRequest.newBuilder().setGroupId(groupId);
                    partitions.stream()
                            .collect(Collectors.groupingBy(partition ->
                                    GroupProgress.topic(view, partition).id()))
                            .forEach((topic, its) -> request.addPartitions(TopicPartitions.newBuilder()
                                    .setTopicId(WireBytes.topicId(topic))
                                    .addAllPartitions(its.stream()
                                            .map(TopicPartition::partition)
                                            .toList())));
                    ClientRpcSender.Request<DeleteOffsetsRequest, DeleteOffsetsResponse> rpc =
                            new ClientRpcSender.Request<>(
                                    GroupServiceGrpc.getDeleteOffsetsMethod(),
                                    request.build(),
                                    response -> null,
                                    ErrorCode.UNKNOWN_GROUP);
                    return CoordinatorClient.ofGroup(session, groupId).callAsAdmin(rpc, timeoutMs);
                })
                .thenApply(Groups::responseOf));
    }

    private CompletableFuture<ClusterView> view() {
        return session.metadata().await(view -> !view.isEmpty(), timeoutMs).thenApply(Groups::responseOf);
    }

    private static <R> R responseOf(ClientRpcSender.Reply<R> reply) {
        if (reply.failure() != null) {
            throw new LograftException(reply.failure());
        }
        return reply.response();
    }

    private static <T> T join(CompletableFuture<T> future) {
        try {
            return future.join();
        } catch (CompletionException e) {
            if (FutureErrors.unwrap(e) instanceof LograftException failure) {
                throw new LograftException(failure.failure(), failure);
            }
            throw e;
        }
    }
}
