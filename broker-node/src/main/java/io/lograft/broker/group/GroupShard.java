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
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * All groups of one partition of {@code __consumer_offsets}, at its leader. First every record of the partition is
 * {@linkplain #replay replayed}, then {@link #loaded} is called once, and from then on requests are decided. A decision
 * counts at once; the shell answers only when it is committed, and throws the shard away where it cannot be.
 *
 * <p>Owned by: the shard's loop.
 */
public final class GroupShard {
    private static final int GROUP_ID_LENGTH_MAX = 249;

    private final GroupSettings settings;
    private final GroupFactory factory;
    private final UnaryOperator<String> memberIds;
    private final SortedMap<String, Group> groups = new TreeMap<>();
    private final CommittedOffsets offsets = new CommittedOffsets();
    private final GroupExpiry expiry;
    private final GroupMigration migration;

    private TopicCatalog topics;

    /** Makes groups of either kind, without members. */
    public interface GroupFactory {
        Group create(String groupId, GroupKind kind);
    }

    /** Creates a shard without groups; {@code memberIds} makes a random member id out of a client's name. */
    public GroupShard(
            GroupSettings settings, GroupFactory factory, TopicCatalog topics, UnaryOperator<String> memberIds) {
        this.settings = settings;
        this.factory = factory;
        this.topics = topics;
        this.memberIds = memberIds;
        this.expiry = new GroupExpiry(settings, Collections.unmodifiableSortedMap(groups), offsets);
        this.migration = new GroupMigration(Collections.unmodifiableMap(groups), factory);
    }

    /** Takes over a record of the partition. */
    public void replay(GroupRecord record) {
        replay(record, GroupExpiry.BEFORE_LOADING);
    }

    private void replay(GroupRecord record, long decidedMs) {
        expiry.noteRecord(record, decidedMs);
        switch (record) {
            case ClassicGroup classic ->
                groupOf(classic.groupId(), GroupKind.CLASSIC).replay(classic);
            case ConsumerGroup consumer ->
                groupOf(consumer.groupId(), GroupKind.CONSUMER).replay(consumer);
            case ConsumerMember member ->
                groupOf(member.groupId(), GroupKind.CONSUMER).replay(member);
            case GroupRemoved removed ->
                groups.computeIfPresent(
                        removed.groupId(), (id, group) -> group.kind() == removed.kind() ? null : group);
            case Offset offset -> offsets.replay(offset, decidedMs);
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

    /** All was replayed. */
    public void loaded(Clocks now, List<GroupEffect> effects) {
        Turn turn = new Turn(now, effects);
        for (String groupId : List.copyOf(groups.keySet())) {
            groups.get(groupId).loaded(turn);
            migration.downgradeIfDue(groupId, turn);
        }
        expiry.start(now);
    }

    /** Decides about a request. */
    public void handle(long requestId, GroupRequest request, Clocks now, List<GroupEffect> effects) {
        Turn turn = new Turn(now, effects);
        if (request.groupId().isEmpty() || request.groupId().length() > GROUP_ID_LENGTH_MAX) {
            turn.refuse(
                    requestId,
                    ErrorCode.INVALID_GROUP_ID,
                    "a group id has 1 to " + GROUP_ID_LENGTH_MAX + " characters, this one "
                            + request.groupId().length());
            return;
        }
        switch (request) {
            case CommitOffsets commit ->
                turn.reply(requestId, CommitHandler.commit(commit, groups.get(commit.groupId()), turn));
            case FetchOffsets fetch -> turn.reply(requestId, new GroupReply.Offsets(offsets.of(fetch.groupId())));
            case DeleteOffsets deletion -> turn.reply(requestId, deleteOffsets(deletion, turn));
            case Describe describe -> turn.reply(requestId, describe(describe.groupId(), turn));
            case Delete delete -> turn.reply(requestId, delete(delete.groupId(), turn));
            case GroupRequest.ConsumerHeartbeat heartbeat -> dispatch(requestId, heartbeat, GroupKind.CONSUMER, turn);
            case GroupRequest.Join join -> dispatch(requestId, join, GroupKind.CLASSIC, turn);
            case GroupRequest.Sync sync -> dispatch(requestId, sync, GroupKind.CLASSIC, turn);
            case GroupRequest.Heartbeat heartbeat -> dispatch(requestId, heartbeat, GroupKind.CLASSIC, turn);
            case GroupRequest.Leave leave -> dispatch(requestId, leave, GroupKind.CLASSIC, turn);
        }
    }

    private void dispatch(long requestId, GroupRequest request, GroupKind protocol, Turn turn) {
        Group group = groups.get(request.groupId());
        if (group == null || group.isEmpty()) {
            dispatchToEmpty(requestId, request, protocol, turn);
            return;
        }
        Optional<GroupReply.Refused> refusal =
                group.kind() == protocol ? Optional.empty() : migration.admit(request, turn);
        if (refusal.isPresent()) {
            turn.reply(requestId, refusal.get());
            return;
        }
        groups.get(request.groupId()).handle(requestId, request, turn);
        if (turn.hasAppended) {
            migration.downgradeIfDue(request.groupId(), turn);
        }
    }

    /** A group without members takes the protocol of its first member. */
    private void dispatchToEmpty(long requestId, GroupRequest request, GroupKind kind, Turn turn) {
        Group group = groups.get(request.groupId());
        // A group that only answers with a refusal leaves nothing durable, and is forgotten if no member joined.
        boolean isKnown = group != null && group.kind() == kind;
        Group addressed = isKnown ? group : factory.create(request.groupId(), kind);
        groups.put(request.groupId(), addressed);
        addressed.handle(requestId, request, turn);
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

    private GroupReply describe(String groupId, Turn turn) {
        Group group = groups.get(groupId);
        if (group != null) {
            return new GroupReply.Described(group.describe());
        }
        return offsets.hasAny(groupId)
                ? new GroupReply.Described(withOffsetsOnly(groupId))
                : expiry.unknown(groupId, turn);
    }

    private static GroupOverview withOffsetsOnly(String groupId) {
        return new GroupOverview(groupId, GroupKind.CONSUMER, "Empty", "consumer", 0, "", List.of());
    }

    private GroupReply delete(String groupId, Turn turn) {
        Group group = groups.get(groupId);
        if (group == null && !offsets.hasAny(groupId)) {
            return expiry.unknown(groupId, turn);
        }
        if (group != null && !group.isEmpty()) {
            return new GroupReply.Refused(
                    ErrorCode.GROUP_NOT_EMPTY,
                    "group '" + groupId + "' has "
                            + Amount.of(group.describe().members().size(), "member"));
        }
        turn.append(expiry.removal(groupId));
        return GroupReply.Done.INSTANCE;
    }

    private GroupReply deleteOffsets(DeleteOffsets request, Turn turn) {
        Group group = groups.get(request.groupId());
        if (group == null && !offsets.hasAny(request.groupId())) {
            return expiry.unknown(request.groupId(), turn);
        }
        Predicate<PartitionId> isRead =
                partition -> group != null && !group.isEmpty() && group.mayRead(partition.topic(), topics);
        turn.append(offsets.removalOf(request.groupId(), isRead.negate().and(request.partitions()::contains)));
        return new GroupReply.Committed(request.partitions().stream()
                .map(partition -> isRead.test(partition)
                        ? new GroupReply.CommitResult(
                                partition,
                                ErrorCode.GROUP_NOT_EMPTY,
                                "members of group '" + request.groupId() + "' read the topic: stop them first",
                                Optional.of(RefusalReason.TOPIC_SUBSCRIBED))
                        : new GroupReply.CommitResult(partition, ErrorCode.NONE, ""))
                .toList());
    }

    /** The connection of this request is gone, so no client waits for its answer. */
    public void abandoned(String groupId, long requestId, Clocks now, List<GroupEffect> effects) {
        Group group = groups.get(groupId);
        if (group != null) {
            group.abandoned(requestId, new Turn(now, effects));
        }
    }

    /** Topics or partitions came or went. */
    public void topicsChanged(TopicCatalog now, Clocks clocks, List<GroupEffect> effects) {
        topics = now;
        Turn turn = new Turn(clocks, effects);
        for (Group group : List.copyOf(groups.values())) {
            group.topicsChanged(turn);
        }
        turn.append(offsets.removalOfTopics(id -> !now.exists(id)));
    }

    /** When {@link #tick} is due for this group; Long.MAX_VALUE for never. */
    public long nextDeadlineMs(String groupId) {
        Group group = groups.get(groupId);
        return group == null ? Long.MAX_VALUE : group.nextDeadlineMs();
    }

    /** When {@link #tick} is due; walks over all groups. */
    public long nextDeadlineMs() {
        long dueMs = expiry.dueMs();
        for (Group group : groups.values()) {
            dueMs = Math.min(dueMs, group.nextDeadlineMs());
        }
        return dueMs;
    }

    /** Time has passed: members and offsets may have expired. */
    public void tick(Clocks now, List<GroupEffect> effects) {
        Turn turn = new Turn(now, effects);
        for (String groupId : List.copyOf(groups.keySet())) {
            Group group = groups.get(groupId);
            if (group.nextDeadlineMs() <= now.nowMs()) {
                group.tick(turn);
                migration.downgradeIfDue(groupId, turn);
            }
        }
        expiry.tick(now, turn);
    }

    /** All groups here that have members or offsets, by id. */
    public Collection<GroupOverview> list() {
        SortedMap<String, GroupOverview> listed = new TreeMap<>();
        for (String groupId : offsets.groups()) {
            listed.put(groupId, withOffsetsOnly(groupId));
        }
        groups.forEach((groupId, group) -> listed.put(groupId, group.describe()));
        return listed.values();
    }

    /** The same groups with their positions. */
    public Collection<GroupStanding> standings() {
        return list().stream()
                .map(group -> new GroupStanding(
                        group.groupId(),
                        group.members().size(),
                        CommittedOffset.positions(offsets.of(group.groupId()))))
                .toList();
    }

    /**
     * The time of one call: monotonic for deadlines, and as the wall clock has it.
     *
     * @param isWallSound false while the latter may be wrong, so that nothing is forgotten for its age
     */
    public record Clocks(long nowMs, long wallMs, boolean isWallSound) {}

    /** Collects the effects of one call. */
    private final class Turn implements GroupContext {
        private final Clocks now;
        private final List<GroupEffect> effects;
        private boolean hasAppended;

        Turn(Clocks now, List<GroupEffect> effects) {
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
        public GroupSettings settings() {
            return settings;
        }

        @Override
        public TopicCatalog topics() {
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
