package io.lograft.broker.group.consumer;

import io.lograft.broker.group.GroupMemberSubscription;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupRequest.ConsumerHeartbeat;
import io.lograft.broker.group.GroupRequest.ConsumerHeartbeat.Part;
import io.lograft.model.PartitionId;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;

/**
 * Fills in the fields that a KIP-848 consumer heartbeat omits as unchanged. They come from the member's last heartbeat
 * or, at a new coordinator, from its durable state. The reader of a pattern is always the sender of the newest
 * heartbeat, whose token may have other groups by now.
 */
final class ConsumerHeartbeatFieldFiller {
    private ConsumerHeartbeatFieldFiller() {}

    static ConsumerHeartbeat complete(ConsumerHeartbeat request, ConsumerGroupMember member) {
        if (request.unchanged().isEmpty() || request.memberEpoch() == ConsumerHeartbeat.JOINING) {
            return request;
        }
        ConsumerHeartbeat before = member.lastHeartbeat().orElseGet(() -> implied(request.groupId(), member));
        Function<Part, ConsumerHeartbeat> source = part -> request.unchanged().contains(part) ? before : request;
        String pattern = source.apply(Part.PATTERN).subscription().pattern();
        return new ConsumerHeartbeat(
                request.groupId(),
                source.apply(Part.INSTANCE_ID).identity(),
                request.memberEpoch(),
                new GroupMemberTimeouts(
                        request.timeouts().sessionMs(),
                        source.apply(Part.REBALANCE_TIMEOUT).timeouts().rebalanceMs()),
                new GroupMemberSubscription(
                        source.apply(Part.ASSIGNOR).subscription().assignor(),
                        source.apply(Part.TOPICS).subscription().topics(),
                        pattern,
                        pattern.isEmpty() ? "" : request.subscription().reader()),
                source.apply(Part.OWNED).owned(),
                request.maxWaitMs(),
                Set.of());
    }

    /** Derives a heartbeat from the durable state. The member owns revoked partitions until it reports otherwise. */
    private static ConsumerHeartbeat implied(String groupId, ConsumerGroupMember member) {
        Set<PartitionId> owned = new HashSet<>(member.assigned());
        owned.addAll(member.revoking());
        var state = member.state();
        return new ConsumerHeartbeat(
                groupId,
                state.identity(),
                state.memberEpoch(),
                state.timeouts(),
                state.subscription(),
                owned,
                0,
                Set.of());
    }
}
