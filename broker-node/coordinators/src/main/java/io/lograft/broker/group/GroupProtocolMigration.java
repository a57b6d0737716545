package io.lograft.broker.group;

import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest.ConsumerHeartbeat;
import io.lograft.broker.group.GroupRequest.Join;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when a group that has members migrates between the classic and the consumer (KIP-848) protocol. The group is
 * upgraded when the first member that uses the consumer protocol joins, and downgraded when the last such member
 * leaves. {@link GroupProtocolConverter} builds the {@code __consumer_offsets} records that store the migrated group.
 *
 * <p>Owned by: the group coordinator's event loop for the group's partition of that topic.
 */
final class GroupProtocolMigration {
    private static final String FORBIDDEN = "group.consumer.migration.policy does not allow both protocols in it";

    private final Map<String, Group> groups;
    private final GroupShard.GroupFactory factory;

    GroupProtocolMigration(Map<String, Group> groups, GroupShard.GroupFactory factory) {
        this.groups = groups;
        this.factory = factory;
    }

    /**
     * Admits or refuses a request whose protocol differs from that of its non-empty group. If it is admitted, the group
     * is a consumer group afterwards, which serves both protocols.
     */
    Optional<Refused> admit(GroupRequest request, GroupContext context) {
        Group group = groups.get(request.groupId());
        if (request instanceof ConsumerHeartbeat heartbeat) {
            return upgrade(group, heartbeat, context);
        }
        if (!(request instanceof Join join) || !join.identity().memberId().isEmpty()) {
            return Optional.empty();
        }
        return context.settings().migration() == GroupMigrationPolicy.DISABLED
                ? inconsistent(request, group, FORBIDDEN)
                : Optional.empty();
    }

    /** Everything is checked first, or each retry of a member that cannot join would rebalance the group. */
    private Optional<Refused> upgrade(Group group, ConsumerHeartbeat request, GroupContext context) {
        String groupId = request.groupId();
        if (request.memberEpoch() != ConsumerHeartbeat.JOINING) {
            return Optional.of(formerMember(group.describe(), request.identity()));
        }
        if (!context.settings().migration().allowsUpgrade()) {
            return inconsistent(request, group, FORBIDDEN);
        }
        Optional<Refused> refusal = factory.create(groupId, GroupKind.CONSUMER)
                .refusalToJoin(request, context.settings())
                .or(() -> refusalIfFullOrRebalancing(group.describe(), request, context.settings()));
        if (refusal.isPresent()) {
            return refusal;
        }
        return switch (GroupProtocolConverter.upgrade(
                (GroupRecord.ClassicGroup) group.snapshot(context).getFirst(), context)) {
            case GroupProtocolConverter.Upgrade.Impossible impossible ->
                inconsistent(request, group, "it cannot change while it has members: " + impossible.reason());
            case GroupProtocolConverter.Upgrade.Possible possible -> {
                change(groupId, possible.records(), context);
                yield Optional.empty();
            }
        };
    }

    /** The group became a classic one when this member was removed or replaced. */
    private static Refused formerMember(GroupOverview group, GroupMemberIdentity identity) {
        return hasInstanceOf(group, identity)
                ? new Refused(
                        ErrorCode.FENCED_INSTANCE_ID,
                        "instance id '" + identity.instanceId() + "' was taken over by a newer member")
                : new Refused(
                        ErrorCode.UNKNOWN_MEMBER,
                        "group '" + group.groupId() + "' has no member '" + identity.memberId() + "'");
    }

    private static boolean hasInstanceOf(GroupOverview group, GroupMemberIdentity identity) {
        return identity.isStatic()
                && group.members().stream()
                        .anyMatch(member -> member.identity().instanceId().equals(identity.instanceId()));
    }

    /** During a rebalance the coordinator does not know which member reads which partition. */
    private static Optional<Refused> refusalIfFullOrRebalancing(
            GroupOverview group, ConsumerHeartbeat request, GroupCoordinatorSettings settings) {
        if (!hasInstanceOf(group, request.identity()) && group.members().size() >= settings.membersMax()) {
            return Optional.of(Refused.groupFull(group.groupId(), settings.membersMax()));
        }
        return group.isStable()
                ? Optional.empty()
                : Optional.of(new Refused(
                        ErrorCode.BUSY,
                        "group '" + group.groupId() + "' changes its protocol after its rebalance: try again"));
    }

    /** To be called after the members of a group may have changed. */
    void downgradeIfDue(String groupId, GroupContext context) {
        Group group = groups.get(groupId);
        if (group != null
                && group.kind() == GroupKind.CONSUMER
                && context.settings().migration().allowsDowngrade()) {
            GroupProtocolConverter.downgrade(group.snapshot(context), context)
                    .ifPresent(records -> change(groupId, records, context));
        }
    }

    /** The new group begins as it would at another coordinator. */
    private void change(String groupId, List<GroupRecord> records, GroupContext context) {
        context.append(records);
        groups.get(groupId).loaded(context);
    }

    private static Optional<Refused> inconsistent(GroupRequest request, Group group, String reason) {
        return Optional.of(new Refused(
                ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                "group '" + request.groupId() + "' has members that use the " + group.kind() + " protocol, and "
                        + reason));
    }
}
