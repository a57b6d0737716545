package io.lograft.broker.group.consumer;

import io.lograft.broker.group.ConsumerProtocolCodec;
import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupMemberSubscription;
import io.lograft.broker.group.GroupRecord.ConsumerMemberState;
import io.lograft.broker.group.GroupRecord.CurrentAssignment;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest.Heartbeat;
import io.lograft.broker.group.GroupRequest.Join;
import io.lograft.broker.group.GroupRequest.Leave;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.GroupRequest.Protocol;
import io.lograft.broker.group.GroupRequest.Sync;
import io.lograft.broker.group.JoinGroupValidator;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Handles the requests of classic-protocol members in a KIP-848 consumer group, during a protocol migration.
 *
 * <p>Such a member is reconciled only when it joins, because only JoinGroup reports the partitions that it still owns.
 * The join completes at once, with a new member epoch as the generation and without a leader. SyncGroup returns the
 * partitions that it may read. Heartbeat makes it rejoin if it has partitions to revoke or to take.
 */
final class ClassicMemberHandler {
    private final String groupId;
    private final ConsumerGroupReconciler membership;

    ClassicMemberHandler(String groupId, ConsumerGroupReconciler membership) {
        this.groupId = groupId;
        this.membership = membership;
    }

    void join(long requestId, Join request, GroupContext context) {
        GroupMemberIdentity given = request.identity();
        Optional<ConsumerGroupMember> former = given.memberId().isEmpty()
                ? membership.members().withInstance(given.instanceId())
                : membership.members().find(given.memberId());
        Optional<Refused> refusal = JoinGroupValidator.refusal(request, context.settings())
                // A join names no generation, so it may be of any.
                .or(() -> given.memberId().isEmpty()
                        ? Optional.empty()
                        : unknown(new MemberRef(given.memberId(), given.instanceId(), Integer.MAX_VALUE)))
                .or(() -> inconsistent(request, former, context.settings()))
                .or(() -> former.isPresent() ? Optional.empty() : full(context.settings()));
        if (refusal.isPresent()) {
            context.reply(requestId, refusal.get());
            return;
        }
        Protocol preferred = request.protocols().getFirst();
        ConsumerProtocolCodec.MemberMetadata offer =
                ConsumerProtocolCodec.decodeMetadata(preferred.metadata()).orElseThrow();
        Set<PartitionId> owned = ConsumerProtocolCodec.NamedPartition.resolve(offer.owned(), context.topics());
        if (!given.memberId().isEmpty() && membership.mayMeanFormerTopic(former.orElseThrow(), owned)) {
            // Only a member that has lost its partitions drops its positions in the former topic.
            String reason = "a topic of member '" + given.memberId() + "' was recreated or restored";
            membership.remove(new TreeMap<>(Map.of(given.memberId(), reason)), context);
            context.refuse(requestId, ErrorCode.UNKNOWN_MEMBER, reason);
            return;
        }
        ConsumerMemberState declared = declaredState(request, offer, former.map(ConsumerGroupMember::state), context);
        Optional<LongPollGroupHeartbeat> waiting =
                former.flatMap(member -> member.session().endWait());
        membership.joinClassic(declared, former, owned, context);
        ConsumerGroupMember member =
                membership.members().find(declared.identity().memberId()).orElseThrow();
        waiting.ifPresent(wait -> context.reply(
                wait.requestId(),
                ConsumerGroupHeartbeatHandler.fenced(former.orElseThrow().id(), given.instanceId(), member)));
        renewSession(member, context);
        member.session().classic().joined(stepDueMs(member, context));
        context.reply(
                requestId,
                new GroupReply.Joined(
                        member.state().memberEpoch(), preferred.name(), "", member.id(), List.of(), false));
    }

    private static ConsumerMemberState declaredState(
            Join request,
            ConsumerProtocolCodec.MemberMetadata offer,
            Optional<ConsumerMemberState> former,
            GroupContext context) {
        GroupMemberIdentity given = request.identity();
        boolean isNew = given.memberId().isEmpty();
        String id = isNew ? request.promisedId() : given.memberId();
        return new ConsumerMemberState(
                isNew
                        ? new GroupMemberIdentity(
                                id.isEmpty() ? context.newMemberId(given.clientId()) : id,
                                given.instanceId(),
                                given.clientId(),
                                given.clientHost())
                        : former.orElseThrow().identity(),
                JoinGroupValidator.resolved(request.timeouts(), context.settings()),
                new GroupMemberSubscription("", List.copyOf(offer.topics()), "", ""),
                former.map(ConsumerMemberState::memberEpoch).orElse(0),
                isNew ? context.wallMs() : former.orElseThrow().joinedAtMs(),
                former.map(ConsumerMemberState::holdings).orElse(CurrentAssignment.NONE),
                false,
                request.protocols());
    }

    /** The classic members keep a protocol in common, so that the group can become a classic one again. */
    private Optional<Refused> inconsistent(
            Join request, Optional<ConsumerGroupMember> former, GroupCoordinatorSettings settings) {
        if (!request.protocolType().equals(ConsumerProtocolCodec.PROTOCOL_TYPE)
                || ConsumerProtocolCodec.decodeMetadata(
                                request.protocols().getFirst().metadata())
                        .isEmpty()) {
            return Optional.of(new Refused(
                    ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                    "group '" + groupId
                            + "' has members that use the consumer protocol, so only consumers can join it"));
        }
        long bytes = Protocol.sizeBytes(request.protocols());
        if (bytes > settings.generationBytesMax()) {
            return Optional.of(new Refused(
                    ErrorCode.RECORD_TOO_LARGE,
                    "the subscription has " + bytes + " bytes, at most " + settings.generationBytesMax()
                            + " are allowed (message.max.bytes)"));
        }
        List<List<Protocol>> offers = new ArrayList<>(List.of(request.protocols()));
        membership.members().view().stream()
                .filter(member -> member.state().isClassic()
                        && former.filter(member::equals).isEmpty())
                .forEach(member -> offers.add(member.state().classicProtocols()));
        return Protocol.firstInCommon(offers).isPresent()
                ? Optional.empty()
                : Optional.of(new Refused(
                        ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
                        "none of the protocols "
                                + request.protocols().stream()
                                        .map(Protocol::name)
                                        .toList() + " is known to all other classic members of group '" + groupId
                                + "'"));
    }

    private Optional<Refused> full(GroupCoordinatorSettings settings) {
        return membership.members().count() < settings.membersMax()
                ? Optional.empty()
                : Optional.of(Refused.groupFull(groupId, settings.membersMax()));
    }

    GroupReply sync(Sync request, GroupContext context) {
        return serve(request.member(), context, member -> {
            member.session().classic().synced();
            return new GroupReply.Synced(ConsumerProtocolCodec.encodeAssignment(
                    member.assigned(), member.state().subscription().topics(), context.topics()));
        });
    }

    GroupReply heartbeat(Heartbeat request, GroupContext context) {
        return serve(request.member(), context, member -> {
            ClassicMemberDeadlines steps = member.session().classic();
            if (steps.isSyncPending() || !membership.canReconcile(member)) {
                steps.expectNoJoin();
                return GroupReply.Done.INSTANCE;
            }
            steps.expectJoin(stepDueMs(member, context));
            return new Refused(
                    ErrorCode.REBALANCE_IN_PROGRESS,
                    "the assignment of member '" + member.id() + "' of group '" + groupId + "' changes");
        });
    }

    private GroupReply serve(MemberRef ref, GroupContext context, Function<ConsumerGroupMember, GroupReply> response) {
        Optional<Refused> refusal = refusal(ref);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        ConsumerGroupMember member = membership.members().find(ref.memberId()).orElseThrow();
        renewSession(member, context);
        return response.apply(member);
    }

    /** Administrators remove members of both protocols with this request. */
    GroupReply leave(Leave request, GroupContext context) {
        MemberRef ref = request.member();
        Optional<ConsumerGroupMember> named = ref.instanceId().isEmpty()
                ? membership.members().find(ref.memberId())
                : membership.members().withInstance(ref.instanceId());
        if (named.isEmpty()) {
            return noMember(ref);
        }
        String id = named.get().id();
        if (!ref.memberId().isEmpty() && !ref.memberId().equals(id)) {
            return ConsumerGroupHeartbeatHandler.fenced(ref.memberId(), ref.instanceId(), named.get());
        }
        membership.remove(new TreeMap<>(Map.of(id, "member '" + id + "' left group '" + groupId + "'")), context);
        return GroupReply.Done.INSTANCE;
    }

    /** Returns an error unless these ids and this generation identify a classic member. */
    Optional<Refused> refusal(MemberRef ref) {
        return unknown(ref)
                .or(() -> membership
                        .members()
                        .find(ref.memberId())
                        .map(member -> member.state().memberEpoch())
                        .filter(epoch -> epoch != ref.generation())
                        .map(epoch -> new Refused(
                                ErrorCode.ILLEGAL_GENERATION,
                                "member '" + ref.memberId() + "' of group '" + groupId + "' is in generation " + epoch
                                        + ", not " + ref.generation())));
    }

    private Optional<Refused> unknown(MemberRef ref) {
        Optional<ConsumerGroupMember> holder = membership.members().withInstance(ref.instanceId());
        if (holder.isPresent() && !holder.get().id().equals(ref.memberId())) {
            return Optional.of(
                    mayBeSuccessor(ref, holder.get())
                            ? noMember(ref)
                            : ConsumerGroupHeartbeatHandler.fenced(ref.memberId(), ref.instanceId(), holder.get()));
        }
        boolean isKnown = membership
                .members()
                .find(ref.memberId())
                .filter(member ->
                        member.state().isClassic() && (ref.instanceId().isEmpty() || holder.isPresent()))
                .isPresent();
        return isKnown ? Optional.empty() : Optional.of(noMember(ref));
    }

    /**
     * A classic group writes a static member's successor only with the next assignment. So after a failover the holder
     * of an instance id may be the older of the two, and the newer one must not be fenced.
     */
    private static boolean mayBeSuccessor(MemberRef ref, ConsumerGroupMember holder) {
        return holder.state().isClassic()
                && !holder.session().classic().hasMadeContact()
                && ref.generation() >= holder.state().memberEpoch();
    }

    private Refused noMember(MemberRef ref) {
        String name = ref.memberId().isEmpty() ? "with the instance id '" + ref.instanceId() : "'" + ref.memberId();
        return new Refused(ErrorCode.UNKNOWN_MEMBER, "group '" + groupId + "' has no member " + name + "'");
    }

    private static void renewSession(ConsumerGroupMember member, GroupContext context) {
        member.session().restart(context.nowMs(), member.state().timeouts());
        member.session().classic().recordContact();
    }

    private static long stepDueMs(ConsumerGroupMember member, GroupContext context) {
        return context.nowMs() + member.state().timeouts().rebalanceMs();
    }
}
