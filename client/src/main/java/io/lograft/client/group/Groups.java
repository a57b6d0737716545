package io.lograft.client.group;

import io.lograft.client.LograftException;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.ListOffsetsClient;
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
import java.util.ArrayList;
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
 * groups.alter("billing", Map.of(moves.getFirst().topicPartition(), moves.getFirst().after()));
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
                            .forEach(group ->
                                    groups.put(group.getGroupId(), GroupAdminProtoConverter.listing(broker, group))));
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
        return inWaves(
                        groupIds,
                        groupId -> committedAsync(CoordinatorClient.ofGroup(session, groupId), groupId, offsetsMs)
                                .exceptionally(unknown -> null))
                .thenCompose(committed -> {
                    Map<TopicPartition, ListOffsetsClient.Spec> starts = new HashMap<>();
                    Map<TopicPartition, ListOffsetsClient.Spec> ends = new HashMap<>();
                    committed.values().stream()
                            .filter(Objects::nonNull)
                            .flatMap(offsets -> offsets.keySet().stream())
                            .forEach(partition -> {
                                starts.put(partition, new ListOffsetsClient.Earliest());
                                ends.put(partition, new ListOffsetsClient.Latest(Isolation.COMMITTED));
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
            Map<TopicPartition, ListOffsetsClient.Result> starts,
            Map<TopicPartition, ListOffsetsClient.Result> ends) {
        ClientMetadataSnapshot view = session.metadata().view();
        OptionalLong atMost = GroupOffsetsAndOwners.lag(view, committed, starts, ends);
        if (atMost.orElse(0) == 0) {
            return CompletableFuture.completedFuture(atMost);
        }
        return nextRecords(new GroupOffsetsAndOwners(committed, Map.of(), view), ends)
                .thenApply(next -> {
                    Map<TopicPartition, ListOffsetsClient.Result> from = new HashMap<>(next.found());
                    committed.keySet().forEach(partition -> from.putIfAbsent(partition, starts.get(partition)));
                    return GroupOffsetsAndOwners.lag(view, committed, from, ends);
                });
    }

    private CompletableFuture<ListOffsetsClient.Results> nextRecords(
            GroupOffsetsAndOwners progress, Map<TopicPartition, ListOffsetsClient.Result> ends) {
        Map<TopicPartition, ListOffsetsClient.Spec> ages = new HashMap<>();
        progress.behind(ends).forEach((partition, offset) -> ages.put(partition, new ListOffsetsClient.AgeOf(offset)));
        return session.offsets().lookUpEach(ages, Math.min(timeoutMs, OFFSETS_MS_MAX));
    }

    /** Runs a query for each group, with limited concurrency. */
    private static <T> CompletableFuture<Map<String, T>> inWaves(
            Collection<String> groupIds, Function<String, CompletableFuture<T>> question) {
        Map<String, CompletableFuture<T>> responses = new TreeMap<>();
        CompletableFuture<?> before = CompletableFuture.completedFuture(null);
        List<CompletableFuture<T>> wave = new ArrayList<>();
        for (String groupId : groupIds) {
            wave.add(before.thenCompose(done -> question.apply(groupId)));
            responses.put(groupId, wave.getLast());
            if (wave.size() == GROUPS_AT_A_TIME) {
                before = CompletableFuture.allOf(wave.toArray(CompletableFuture[]::new));
                wave.clear();
            }
        }
        return CompletableFuture.allOf(responses.values().toArray(CompletableFuture[]::new))
                .thenApply(all -> {
                    Map<String, T> found = new TreeMap<>();
                    responses.forEach((groupId, response) -> found.put(groupId, response.join()));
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
                response -> GroupAdminProtoConverter.firstFailure(response.getGroupsList()));
        CoordinatorClient coordinator = CoordinatorClient.ofGroup(session, groupId);
        CompletableFuture<io.lograft.proto.v1.GroupDescription> described = coordinator
                .callAsAdmin(rpc, timeoutMs)
                .thenApply(reply -> responseOf(reply).getGroups(0));
        CompletableFuture<Map<TopicPartition, Long>> committed = committedAsync(coordinator, groupId, timeoutMs);
        CompletableFuture<ClientMetadataSnapshot> view = view();
        return CompletableFuture.allOf(described, committed, view)
                .thenCompose(all -> measured(
                        described.join(), GroupOffsetsAndOwners.of(described.join(), committed.join(), view.join())));
    }

    private CompletableFuture<GroupDescription> measured(
            io.lograft.proto.v1.GroupDescription group, GroupOffsetsAndOwners progress) {
        Map<TopicPartition, ListOffsetsClient.Spec> ends = new HashMap<>();
        progress.partitions()
                .forEach(partition -> ends.put(partition, new ListOffsetsClient.Latest(Isolation.COMMITTED)));
        long offsetsMs = Math.min(timeoutMs, OFFSETS_MS_MAX);
        return session.offsets()
                .lookUpEach(ends, offsetsMs)
                .thenCompose(latest -> nextRecords(progress, latest.found())
                        .thenApply(age ->
                                GroupAdminProtoConverter.description(group, progress, latest.found(), age.found())));
    }

    /** Returns a group's committed offsets in existing topics, or an empty map if the group does not exist. */
    public Map<TopicPartition, Long> committed(String groupId) {
        return join(committedAsync(groupId));
    }

    /** Fetches a group's committed offsets asynchronously. See {@link #committed}. */
    public CompletableFuture<Map<TopicPartition, Long>> committedAsync(String groupId) {
        return committedAsync(CoordinatorClient.ofGroup(session, groupId), groupId, timeoutMs);
    }

    private CompletableFuture<Map<TopicPartition, Long>> committedAsync(
            CoordinatorClient coordinator, String groupId, long withinMs) {
        ClientRpcSender.Request<FetchOffsetsRequest, FetchOffsetsResponse> rpc = new ClientRpcSender.Request<>(
                GroupServiceGrpc.getFetchOffsetsMethod(),
                FetchOffsetsRequest.newBuilder().setGroupId(groupId).build(),
                response -> null);
        return coordinator
                .callAsAdmin(rpc, withinMs)
                .thenApply(Groups::responseOf)
                .thenCombine(view(), GroupAdminProtoConverter::committed);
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
        CompletableFuture<Map<TopicPartition, ListOffsetsClient.Result>> starts =
                lookUpOffsets(partitions, new ListOffsetsClient.Earliest());
        // A group that reads uncommitted records may be anywhere up to the high watermark.
        boolean isByNumber = target.kind() == OffsetTarget.Kind.OFFSET || target.kind() == OffsetTarget.Kind.SHIFT;
        CompletableFuture<Map<TopicPartition, ListOffsetsClient.Result>> ends = lookUpOffsets(
                partitions, new ListOffsetsClient.Latest(isByNumber ? Isolation.UNCOMMITTED : Isolation.COMMITTED));
        CompletableFuture<Map<TopicPartition, ListOffsetsClient.Result>> times = target.kind()
                        == OffsetTarget.Kind.TIMESTAMP
                ? lookUpOffsets(partitions, new ListOffsetsClient.AtOrAfter(target.value(), Isolation.COMMITTED))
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
                            ListOffsetsClient.Result found = times.join().get(partition);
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

    private CompletableFuture<Map<TopicPartition, ListOffsetsClient.Result>> lookUpOffsets(
            Collection<TopicPartition> partitions, ListOffsetsClient.Spec spec) {
        Map<TopicPartition, ListOffsetsClient.Spec> questions = new HashMap<>();
        partitions.forEach(partition -> questions.put(partition, spec));
        return view().thenCompose(view -> {
            partitions.forEach(partition -> GroupOffsetsAndOwners.topic(view, partition));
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
                    partitions.forEach(partition -> request.addOffsets(GroupAdminProtoConverter.commit(
                            GroupOffsetsAndOwners.topic(view, partition).id(), partition, offsets.get(partition))));
                    ClientRpcSender.Request<CommitOffsetsRequest, CommitOffsetsResponse> rpc =
                            new ClientRpcSender.Request<>(
                                    GroupServiceGrpc.getCommitOffsetsMethod(),
                                    request.build(),
                                    response -> GroupAdminProtoConverter.firstFailure(partitions, response));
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
                response -> GroupAdminProtoConverter.firstFailure(response.getResultsList()),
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
                                    GroupOffsetsAndOwners.topic(view, partition).id()))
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

    private CompletableFuture<ClientMetadataSnapshot> view() {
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
