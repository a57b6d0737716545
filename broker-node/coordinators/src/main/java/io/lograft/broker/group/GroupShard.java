package io.lograft.broker.group;

import io.lograft.broker.group.GroupRecord.ClassicGroup;
import io.lograft.broker.group.GroupRecord.ConsumerGroup;
import io.lograft.broker.group.GroupRecord.ConsumerMember;
import io.lograft.broker.group.GroupRecord.GroupRemoved;
import io.lograft.broker.group.GroupRecord.Offset;
import io.lograft.broker.group.GroupRequest.CommitOffsets;
import io.lograft.broker.group.GroupRequest.Delete;
import io.lograft.broker.group.GroupRequest.DeleteOffsets;
import io.lograft.broker.group.GroupRequest.Describe;
import io.lograft.broker.group.GroupRequest.FetchOffsets;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.model.ErrorCode;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/**
 * The group coordinator's pure state machine for all groups of one partition of {@code __consumer_offsets}, like
 * Kafka's {@code GroupCoordinatorShard}.
 *
 * <p>Every record of the partition is {@linkplain #replay replayed}, {@link #loaded} is called once, and then requests
 * are handled. Handling a request changes the in-memory state at once, and yields records to write. The runtime that
 * does the I/O responds only when these records are committed, and discards the shard if the write fails.
 *
 * <p>Owned by: the shard's loop.
 */
public final class GroupShard {
    private static final int GROUP_ID_LENGTH_MAX = 249;
    private static final int GROUP_BYTES = 1_000;
    /** A tick visits all groups, so the next tick is delayed by one millisecond for every this many groups. */
    private static final int GROUPS_PER_PAUSE_MS = 100;

    private final GroupCoordinatorSettings settings;
    private final GroupFactory factory;
    private final UnaryOperator<String> memberIds;
    private final SortedMap<String, Group> groups = new TreeMap<>();
    private final CommittedOffsets offsets = new CommittedOffsets();
    private final PendingTransactionalOffsets pending = new PendingTransactionalOffsets();
    private final GroupTransactionMarkerHandler markers = new GroupTransactionMarkerHandler(pending);

    /** The records of output topics that the log still has. The next tick removes them. */
    private final SortedSet<String> groupsWithOutputs = new TreeSet<>();

    private final DelayedOffsetRequests held = new DelayedOffsetRequests(pending);
    private final GroupMemberHeapEstimator memberSizes = new GroupMemberHeapEstimator();
    private final GroupExpiry expiry;
    private final GroupProtocolMigration migration;
    private final GroupQueryHandler views;
    private final GroupDeletionHandler deletions;

    private GroupCoordinatorTopicView topics;
    private long pausedUntilMs = Long.MIN_VALUE;

    /** Creates empty groups of any kind. */
    public interface GroupFactory {
        Group create(String groupId, GroupKind kind);
    }

    /** Creates a shard without groups; {@code memberIds} makes a random member id out of a client's name. */
    public GroupShard(
            GroupCoordinatorSettings settings,
            GroupFactory factory,
            GroupCoordinatorTopicView topics,
            UnaryOperator<String> memberIds) {
        this.settings = settings;
        this.factory = factory;
        this.topics = topics;
        this.memberIds = memberIds;
        this.expiry =
                new GroupExpiry(settings, Collections.unmodifiableSortedMap(groups), offsets, pending, this::sizeBytes);
        Map<String, Group> byId = Collections.unmodifiableMap(groups);
        this.migration = new GroupProtocolMigration(byId, factory);
        this.views = new GroupQueryHandler(byId, offsets, pending);
        this.deletions = new GroupDeletionHandler(byId, offsets, pending, expiry, views);
    }

    /** Applies a record that was loaded from the partition. */
    public void replay(GroupRecord record) {
        replay(record, GroupExpiry.BEFORE_LOADING);
    }

    private void replay(GroupRecord record, long decidedMs) {
        expiry.noteRecord(record, decidedMs);
        memberSizes.replay(record);
        switch (record) {
            case ClassicGroup classic ->
                groupOf(classic.groupId(), GroupKind.CLASSIC).replay(classic);
            case ConsumerGroup consumer ->
                groupOf(consumer.groupId(), GroupKind.CONSUMER).replay(consumer);
            case ConsumerMember member ->
                groupOf(member.groupId(), GroupKind.CONSUMER).replay(member);
            case GroupRecord.OfShareGroup share ->
                groupOf(share.groupId(), GroupKind.SHARE).replay(share);
            case GroupRemoved removed ->
                groups.computeIfPresent(
                        removed.groupId(), (id, group) -> group.kind() == removed.kind() ? null : group);
            case Offset offset -> offsets.replay(offset, decidedMs);
            case GroupRecord.PendingOffset offset -> pending.replay(offset, decidedMs);
            case GroupRecord.Outputs written -> {
                if (written.topics().isEmpty()) {
                    groupsWithOutputs.remove(written.groupId());
                } else {
                    groupsWithOutputs.add(written.groupId());
                }
            }
            case GroupRecord.TransactionEnded marker -> markers.replay(marker, decidedMs);
        }
    }

    private Group groupOf(String groupId, GroupKind kind) {
        Group known = groups.get(groupId);
        if (known == null || known.kind() != kind) {
            known = factory.create(groupId, kind);
            groups.put(groupId, known);
        }
        return known;
    }

    /** Starts serving, after all records have been replayed. */
    public void loaded(Clocks now, List<GroupEffect> effects) {
        CallContext context = new CallContext(now, effects);
        for (String groupId : List.copyOf(groups.keySet())) {
            groups.get(groupId).loaded(context);
            migration.downgradeIfDue(groupId, context);
        }
        context.append(offsets.lowerOffsetsOfDeletedTopics(topics));
        expiry.start(now);
        markers.start(now.nowMs());
    }

    /** Returns an error if a group with members or transactions cannot have this id. */
    public static Optional<GroupReply.Refused> checkId(String groupId) {
        return groupId.isEmpty() || groupId.length() > GROUP_ID_LENGTH_MAX
                ? Optional.of(new GroupReply.Refused(
                        ErrorCode.INVALID_GROUP_ID,
                        "a group id has 1 to " + GROUP_ID_LENGTH_MAX + " characters, this one " + groupId.length()))
                : Optional.empty();
    }

    /**
     * Returns true for a request about the group without a name, which has offsets but never members. Kafka's consumers
     * up to 2.1 use it if they have no {@code group.id}.
     */
    private static boolean isForUnnamedGroup(GroupRequest request) {
        return request.groupId().isEmpty()
                && switch (request) {
                    case CommitOffsets _, FetchOffsets _, GroupRequest.FetchStableOffsets _, DeleteOffsets _ -> true;
                    case Describe _, Delete _ -> true;
                    default -> false;
                };
    }

    /** An estimate of the heap that the groups, their members and their offsets take. */
    public long sizeBytes() {
        return (long) GROUP_BYTES * groups.size() + memberSizes.sizeBytes() + offsets.sizeBytes();
    }

    public GroupMemoryGrowth growthBy(GroupRequest request) {
        boolean adds = switch (request) {
            case CommitOffsets commit -> offsets.growsBy(commit);
            case GroupRequest.CommitInTransaction commit -> offsets.growsBy(commit.commit());
            case GroupRequest.Join join -> join.identity().memberId().isEmpty();
            case GroupRequest.ConsumerHeartbeat heartbeat -> heartbeat.memberEpoch() == 0;
            case GroupRequest.ShareHeartbeat heartbeat -> heartbeat.memberEpoch() == 0;
            case GroupRequest.ChangeShareGroup change ->
                change.step() == GroupRequest.ChangeShareGroup.Step.CREATE && !isShareGroup(change.groupId());
            default -> false;
        };
        if (!adds) {
            return GroupMemoryGrowth.NONE;
        }
        return views.exists(request.groupId()) ? GroupMemoryGrowth.MEMBER_OR_OFFSET : GroupMemoryGrowth.NEW_GROUP;
    }

    /** Handles a request, and adds the resulting appends and replies to {@code effects}. */
    public void handle(long requestId, GroupRequest request, Clocks now, List<GroupEffect> effects) {
        CallContext context = new CallContext(now, effects);
        Optional<GroupReply.Refused> badId = checkId(request.groupId());
        if (badId.isPresent() && !isForUnnamedGroup(request)) {
            context.reply(requestId, badId.get());
            return;
        }
        if (!held.hold(requestId, request, now.nowMs())) {
            decide(requestId, request, context);
        }
        if (context.hasAppended) {
            releaseHeld(context);
        }
    }

    private void releaseHeld(CallContext context) {
        held.release(context.nowMs()).forEach(waited -> decide(waited.requestId(), waited.request(), context));
    }

    private void decide(long requestId, GroupRequest request, CallContext context) {
        if (isShareGroup(request.groupId()) && isForConsumerGroups(request)) {
            context.refuse(
                    requestId,
                    ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                    "'" + request.groupId() + "' is a queue (a share group), not a consumer group");
            return;
        }
        if (topics.isUnconfirmed() && isForMembership(request)) {
            context.refuse(
                    requestId,
                    ErrorCode.COORDINATOR_NOT_AVAILABLE,
                    "groups and queues wait, because the metadata may be older than the logs; see lograft cluster health");
            return;
        }
        List<String> changelogs =
                isOfStreamsMember(request) ? topics.unconfirmedChangelogs(request.groupId()) : List.of();
        if (!changelogs.isEmpty()) {
            // A restore of files brings members back. They must give up their tasks, and then wait in their next join.
            ErrorCode code = request instanceof GroupRequest.Join ? ErrorCode.BUSY : ErrorCode.UNKNOWN_MEMBER;
            context.refuse(requestId, code, "this application " + StreamsChangelogs.reason(changelogs));
            return;
        }
        switch (request) {
            case GroupRequest.ToShareGroup share -> dispatchToShareGroup(requestId, share, context);
            case CommitOffsets commit ->
                context.reply(
                        requestId,
                        OffsetCommitHandler.commit(commit, groups.get(commit.groupId()), offsets, pending, context));
            case GroupRequest.CommitInTransaction commit ->
                context.reply(
                        requestId, OffsetCommitHandler.commit(commit, groups.get(commit.groupId()), markers, context));
            case GroupRequest.EndTransaction marker -> context.reply(requestId, end(marker, context));
            case FetchOffsets fetch ->
                context.reply(
                        requestId,
                        refusalToFetch(fetch.groupId(), fetch.member())
                                .orElseGet(() -> new GroupReply.Offsets(
                                        views.visibleOffsets(fetch.groupId(), topics), Set.of(), Map.of())));
            case GroupRequest.FetchStableOffsets fetch ->
                context.reply(
                        requestId,
                        refusalToFetch(fetch.groupId(), fetch.member())
                                .orElseGet(() -> views.stableOffsets(fetch, topics)));
            case DeleteOffsets deletion -> context.reply(requestId, deletions.deleteOffsets(deletion, context));
            case Describe describe -> context.reply(requestId, describe(describe.groupId(), context));
            case Delete delete -> context.reply(requestId, deletions.delete(delete.groupId(), context));
            case GroupRequest.ConsumerHeartbeat heartbeat ->
                dispatch(requestId, heartbeat, GroupKind.CONSUMER, context);
            case GroupRequest.Join join -> dispatch(requestId, join, GroupKind.CLASSIC, context);
            case GroupRequest.Sync sync -> dispatch(requestId, sync, GroupKind.CLASSIC, context);
            case GroupRequest.Heartbeat heartbeat -> dispatch(requestId, heartbeat, GroupKind.CLASSIC, context);
            case GroupRequest.Leave leave -> dispatch(requestId, leave, GroupKind.CLASSIC, context);
        }
    }

    private Optional<GroupReply> refusalToFetch(String groupId, GroupRequest.MemberRef member) {
        return Optional.ofNullable(groups.get(groupId))
                .filter(_ -> !member.isOutsider())
                .flatMap(group -> group.refusalToFetchOffsets(member));
    }

    /** Returns true for the requests by which a member joins or stays. Members from before a restore lose their place. */
    private static boolean isForMembership(GroupRequest request) {
        return switch (request) {
            case GroupRequest.Join _, GroupRequest.Sync _, GroupRequest.Heartbeat _ -> true;
            case GroupRequest.ConsumerHeartbeat heartbeat -> heartbeat.memberEpoch() >= 0;
            case GroupRequest.ShareHeartbeat heartbeat -> heartbeat.memberEpoch() >= 0;
            default -> false;
        };
    }

    /** Returns true for the requests by which a member of a Kafka Streams application joins, stays or commits. */
    private boolean isOfStreamsMember(GroupRequest request) {
        return switch (request) {
            case GroupRequest.Join join ->
                join.protocols().stream().anyMatch(protocol -> protocol.name().equals(StreamsChangelogs.ASSIGNOR));
            case GroupRequest.Sync _, GroupRequest.Heartbeat _ -> hasStreamsMembers(request.groupId());
            case CommitOffsets commit -> !commit.member().isOutsider() && hasStreamsMembers(commit.groupId());
            case GroupRequest.CommitInTransaction commit -> hasStreamsMembers(commit.groupId());
            default -> false;
        };
    }

    private boolean hasStreamsMembers(String groupId) {
        Group group = groups.get(groupId);
        return group != null && !group.isEmpty() && group.protocolName().equals(StreamsChangelogs.ASSIGNOR);
    }

    private boolean isShareGroup(String groupId) {
        Group group = groups.get(groupId);
        return group != null && group.kind() == GroupKind.SHARE;
    }

    /**
     * Returns true for requests that a share group refuses. A plain deletion is one, because it would leave the queue's
     * state behind.
     */
    private static boolean isForConsumerGroups(GroupRequest request) {
        return !(request instanceof GroupRequest.ToShareGroup
                || request instanceof Describe
                || request instanceof FetchOffsets
                || request instanceof GroupRequest.FetchStableOffsets
                || request instanceof GroupRequest.EndTransaction);
    }

    /** Even an empty consumer group keeps its name, because its offsets would be lost otherwise. */
    private void dispatchToShareGroup(long requestId, GroupRequest.ToShareGroup request, CallContext context) {
        String groupId = request.groupId();
        if (isShareGroup(groupId)) {
            groups.get(groupId).handle(requestId, request, context);
        } else if (views.exists(groupId)) {
            context.reply(requestId, GroupReply.Refused.noShareGroup(groupId));
        } else {
            Group created = factory.create(groupId, GroupKind.SHARE);
            groups.put(groupId, created);
            created.handle(requestId, request, context);
            if (!context.hasAppended) {
                groups.remove(groupId);
            }
        }
    }

    private GroupReply end(GroupRequest.EndTransaction marker, CallContext context) {
        context.append(markers.end(marker).stream()
                .map(record -> record instanceof Offset offset ? CommittedOffsets.lowered(offset, topics) : record)
                .toList());
        return GroupReply.Done.INSTANCE;
    }

    private void dispatch(long requestId, GroupRequest request, GroupKind protocol, CallContext context) {
        Group group = groups.get(request.groupId());
        if (group == null || group.isEmpty()) {
            dispatchToEmpty(requestId, request, protocol, context);
            return;
        }
        Optional<GroupReply.Refused> refusal =
                group.kind() == protocol ? Optional.empty() : migration.admit(request, context);
        if (refusal.isPresent()) {
            context.reply(requestId, refusal.get());
            return;
        }
        groups.get(request.groupId()).handle(requestId, request, context);
        if (context.hasAppended) {
            migration.downgradeIfDue(request.groupId(), context);
        }
    }

    /** A group without members takes the protocol of its first member. */
    private void dispatchToEmpty(long requestId, GroupRequest request, GroupKind kind, CallContext context) {
        Group group = groups.get(request.groupId());
        // A group that only answers with a refusal leaves nothing durable, and is forgotten if no member joined.
        boolean isKnown = group != null && group.kind() == kind;
        Group addressed = isKnown ? group : factory.create(request.groupId(), kind);
        groups.put(request.groupId(), addressed);
        addressed.handle(requestId, request, context);
        if (!isKnown && addressed.isEmpty() && addressed.nextDeadlineMs() == Long.MAX_VALUE) {
            restore(request.groupId(), group);
        }
    }

    private void restore(String groupId, Group former) {
        if (former == null) {
            groups.remove(groupId);
        } else {
            groups.put(groupId, former);
        }
    }

    private GroupReply describe(String groupId, CallContext context) {
        return views.exists(groupId)
                ? new GroupReply.Described(views.overview(groupId))
                : expiry.unknown(groupId, context);
    }

    /** The coordinator of a transaction has answered {@link GroupEffect.Resolve}: the transaction has ended. */
    public void resolved(GroupRequest.EndTransaction marker, Clocks now, List<GroupEffect> effects) {
        CallContext context = new CallContext(now, effects);
        end(marker, context);
        releaseHeld(context);
    }

    /** The connection of this request is gone, so no client waits for its answer. */
    public void abandoned(String groupId, long requestId, Clocks now, List<GroupEffect> effects) {
        Group group = groups.get(groupId);
        if (group != null) {
            group.abandoned(requestId, new CallContext(now, effects));
        }
    }

    /** Updates groups and offsets after topics or partitions were added or removed. */
    public void topicsChanged(GroupCoordinatorTopicView now, Clocks clocks, List<GroupEffect> effects) {
        topics = now;
        CallContext context = new CallContext(clocks, effects);
        for (Group group : List.copyOf(groups.values())) {
            group.topicsChanged(context);
        }
        context.append(offsets.removalOfDeleted(now));
        context.append(offsets.lowerOffsetsOfDeletedTopics(now));
        // The transaction may commit its output, and a restored topic must not be read again from an older offset.
        context.append(pending.all()
                .filter(entry -> !now.exists(entry.partition().topic())
                        && now.restorableEnd(entry.partition()).isEmpty())
                .map(PendingTransactionalOffsets.Entry::removal)
                .toList());
        releaseHeld(context);
    }

    /** When {@link #tick} is due for this group; Long.MAX_VALUE for never. */
    public long nextDeadlineMs(String groupId) {
        Group group = groups.get(groupId);
        return Math.min(transactionsDueMs(), group == null ? Long.MAX_VALUE : dueMsOf(group));
    }

    private long dueMsOf(Group group) {
        return Math.max(pausedUntilMs, group.nextDeadlineMs());
    }

    private long transactionsDueMs() {
        return Math.min(held.dueMs(), markers.dueMs());
    }

    /** When {@link #tick} is due; walks over all groups. */
    public long nextDeadlineMs() {
        long dueMs = Math.min(expiry.dueMs(), transactionsDueMs());
        for (Group group : groups.values()) {
            dueMs = Math.min(dueMs, dueMsOf(group));
        }
        return dueMs;
    }

    /** Lets the next check for unused offsets free this much, even by removing those whose records still exist. */
    public void wantToFree(long bytes) {
        expiry.wantToFree(bytes);
    }

    /** Handles due deadlines, such as the expiry of members and offsets. */
    public void tick(Clocks now, List<GroupEffect> effects) {
        CallContext context = new CallContext(now, effects);
        for (String groupId : List.copyOf(groups.keySet())) {
            Group group = groups.get(groupId);
            if (group.nextDeadlineMs() <= now.nowMs()) {
                group.tick(context);
                migration.downgradeIfDue(groupId, context);
            }
        }
        pausedUntilMs = now.nowMs() + groups.size() / GROUPS_PER_PAUSE_MS;
        expiry.tick(now, context);
        context.append(groupsWithOutputs.stream()
                .<GroupRecord>map(groupId -> new GroupRecord.Outputs(groupId, new TreeSet<>()))
                .toList());
        List<GroupEffect.Resolve> queries = markers.tick(context);
        effects.addAll(queries);
        releaseHeld(context);
    }

    /** All groups here that have members or offsets, by id. */
    public Collection<GroupOverview> list() {
        return views.list();
    }

    /** Returns the committed offsets for metrics, without share groups and groups that are abandoned at this time. */
    public Collection<GroupOffsetsSummary> offsetSummaries(long wallMs) {
        return views.offsetSummaries(topics).stream()
                .filter(group -> !expiry.isAbandoned(group.groupId(), wallMs))
                .toList();
    }

    /** Returns a page of the offsets for a backup. It ends with the group with which it reaches {@code bytesMax}. */
    public GroupOffsetsPage offsetsPageForBackup(String fromGroup, long bytesMax) {
        return views.offsetsPageForBackup(fromGroup, bytesMax, topics);
    }

    /**
     * The monotonic time and the wall-clock time of one call.
     *
     * @param isWallSound false while the wall clock is unreliable, so that nothing may expire
     */
    public record Clocks(long nowMs, long wallMs, boolean isWallSound) {}

    /** Collects the effects of one call. */
    private final class CallContext implements GroupContext {
        private final Clocks now;
        private final List<GroupEffect> effects;
        private boolean hasAppended;

        CallContext(Clocks now, List<GroupEffect> effects) {
            this.now = now;
            this.effects = effects;
        }

        @Override
        public long nowMs() {
            return now.nowMs();
        }

        @Override
        public long wallMs() {
            return now.wallMs();
        }

        @Override
        public GroupCoordinatorSettings settings() {
            return settings;
        }

        @Override
        public GroupCoordinatorTopicView topics() {
            return topics;
        }

        @Override
        public void append(List<GroupRecord> records) {
            if (!records.isEmpty()) {
                records.forEach(record -> replay(record, now.nowMs()));
                effects.add(new GroupEffect.Append(records));
                hasAppended = true;
            }
        }

        @Override
        public void reply(long requestId, GroupReply reply) {
            effects.add(new GroupEffect.Reply(requestId, reply));
        }

        @Override
        public String newMemberId(String clientId) {
            return memberIds.apply(clientId);
        }
    }
}
