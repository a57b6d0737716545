package io.lograft.broker.group.classic;

import io.lograft.broker.group.GroupRecord.ClassicGeneration;
import io.lograft.broker.group.GroupRecord.ClassicMemberState;
import io.lograft.broker.group.GroupReply.JoinedMember;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest.Protocol;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The members of a classic group in join order, with their leader and an index by instance id.
 *
 * <p>Owned by: the event loop of the group's coordinator.
 */
final class ClassicMembers {
    private final String groupId;
    private final Map<String, ClassicMember> byId = new LinkedHashMap<>();
    private final Map<String, String> idByInstance = new HashMap<>();
    private String leaderId = "";

    ClassicMembers(String groupId) {
        this.groupId = groupId;
    }

    int size() {
        return byId.size();
    }

    boolean isEmpty() {
        return byId.isEmpty();
    }

    /** Returns a view of the members in join order. */
    Collection<ClassicMember> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    /** Returns all members except the given one. */
    List<ClassicMember> othersThan(Optional<ClassicMember> one) {
        return byId.values().stream()
                .filter(member -> one.isEmpty() || member != one.get())
                .toList();
    }

    Optional<ClassicMember> find(String memberId) {
        return Optional.ofNullable(byId.get(memberId));
    }

    Optional<ClassicMember> findStatic(String instanceId) {
        return Optional.ofNullable(idByInstance.get(instanceId)).map(byId::get);
    }

    Optional<ClassicMember> waitingWith(long requestId) {
        return byId.values().stream()
                .filter(member -> member.waitsWith(requestId))
                .findFirst();
    }

    /** Returns an error unless these ids identify a current member. */
    Optional<Refused> refusal(String memberId, String instanceId) {
        if (instanceId.isEmpty() ? byId.containsKey(memberId) : memberId.equals(idByInstance.get(instanceId))) {
            return Optional.empty();
        }
        if (!instanceId.isEmpty() && idByInstance.containsKey(instanceId)) {
            return Optional.of(new Refused(
                    ErrorCode.FENCED_INSTANCE_ID,
                    "instance id '" + instanceId + "' of group '" + groupId + "' is held by a newer member than '"
                            + memberId + "'"));
        }
        String instance = instanceId.isEmpty() ? "" : " with the instance id '" + instanceId + "'";
        return Optional.of(new Refused(
                ErrorCode.UNKNOWN_MEMBER, "group '" + groupId + "' has no member '" + memberId + "'" + instance));
    }

    /**
     * Checks like {@link #refusal}, for a member that may be newer than the known holder of its instance id. A
     * replacement is persisted only with the next assignment, so a new coordinator may know only the former member. The
     * newer one is therefore reported as unknown rather than fenced, and rejoins without a member id.
     */
    Optional<Refused> refusalOfNewer(String memberId, String instanceId) {
        return refusal(memberId, instanceId)
                .map(refused -> refused.code() != ErrorCode.FENCED_INSTANCE_ID
                        ? refused
                        : new Refused(
                                ErrorCode.UNKNOWN_MEMBER,
                                "group '" + groupId + "' has no member '" + memberId + "' at its new coordinator"));
    }

    /** Adds a member. The first member becomes the leader. */
    void add(ClassicMember member) {
        byId.put(member.id(), member);
        if (member.isStatic()) {
            idByInstance.put(member.identity().instanceId(), member.id());
        }
        if (leaderId.isEmpty()) {
            leaderId = member.id();
        }
    }

    void remove(ClassicMember member) {
        byId.remove(member.id());
        idByInstance.remove(member.identity().instanceId(), member.id());
        if (leads(member)) {
            leaderId = byId.isEmpty() ? "" : byId.keySet().iterator().next();
        }
    }

    /** Replaces a member. The successor inherits its position, assignment and leadership. */
    void replace(ClassicMember former, ClassicMember successor) {
        successor.assign(former.assignment());
        boolean led = leads(former);
        List<ClassicMember> order = new ArrayList<>(byId.values());
        order.set(order.indexOf(former), successor);
        byId.clear();
        idByInstance.clear();
        order.forEach(this::add);
        if (led) {
            leaderId = successor.id();
        }
    }

    // ---- the leader

    /** Returns the leader's id, which is empty if the group has no members. */
    String leaderId() {
        return leaderId;
    }

    boolean leads(ClassicMember member) {
        return member.id().equals(leaderId);
    }

    /** Keeps the leader if it has rejoined, and otherwise elects the first member that has. */
    void electAmongJoined() {
        if (find(leaderId).filter(ClassicMember::waitsForJoin).isEmpty()) {
            leaderId = byId.values().stream()
                    .filter(ClassicMember::waitsForJoin)
                    .findFirst()
                    .orElseThrow()
                    .id();
        }
    }

    // ---- common protocols

    /** Returns the names of the offered protocols that all these members support. */
    static Set<String> common(Collection<ClassicMember> members, List<Protocol> offer) {
        Set<String> names = new HashSet<>();
        offer.forEach(protocol -> names.add(protocol.name()));
        for (ClassicMember member : members) {
            names.removeIf(name -> member.metadata(name).isEmpty());
        }
        return names;
    }

    /**
     * Selects the group's protocol. Each member votes for the first of its protocols that all support, and the first
     * member's preference breaks a tie.
     */
    static String vote(List<List<Protocol>> offers) {
        Set<String> candidates = new HashSet<>();
        offers.getFirst().forEach(protocol -> candidates.add(protocol.name()));
        for (List<Protocol> offer : offers) {
            candidates.removeIf(name -> ClassicMember.metadata(offer, name).isEmpty());
        }
        Map<String, Integer> votes = new HashMap<>();
        for (List<Protocol> offer : offers) {
            offer.stream()
                    .map(Protocol::name)
                    .filter(candidates::contains)
                    .findFirst()
                    .ifPresent(name -> votes.merge(name, 1, Integer::sum));
        }
        int most = votes.values().stream().max(Integer::compare).orElseThrow();
        return offers.getFirst().stream()
                .map(Protocol::name)
                .filter(name -> votes.getOrDefault(name, 0) == most)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the longest rebalance timeout of any member. */
    int rebalanceMsMax() {
        return byId.values().stream()
                .mapToInt(member -> member.timeouts().rebalanceMs())
                .max()
                .orElse(0);
    }

    // ---- generations

    List<JoinedMember> joined(String protocolName) {
        return byId.values().stream()
                .map(member -> new JoinedMember(
                        member.id(),
                        member.identity().instanceId(),
                        member.metadata(protocolName).orElseThrow()))
                .toList();
    }

    /** The members as they are to be written, each with its part of these assignments. */
    List<ClassicMemberState> states(Map<String, OpaqueBytes> assignments) {
        return byId.values().stream()
                .map(member -> new ClassicMemberState(
                        member.identity(),
                        member.timeouts(),
                        member.protocols(),
                        assignments.getOrDefault(member.id(), OpaqueBytes.EMPTY),
                        member.joinedAtMs(),
                        0))
                .toList();
    }

    /** The current assignments, by member id. */
    Map<String, OpaqueBytes> assignments() {
        Map<String, OpaqueBytes> assignments = new HashMap<>();
        byId.values().forEach(member -> assignments.put(member.id(), member.assignment()));
        return assignments;
    }

    /**
     * Replaces the members by those of the generation. Where the generation was decided here they are the same ones,
     * and their requests wait on.
     */
    void replay(ClassicGeneration generation) {
        List<ClassicMember> members = new ArrayList<>();
        for (ClassicMemberState state : generation.members()) {
            ClassicMember member = find(state.identity().memberId())
                    .orElseGet(() -> new ClassicMember(
                            state.identity(), state.joinedAtMs(), state.timeouts(), state.protocols()));
            // The record may have fewer protocols than the member has offered here.
            if (!member.hasMadeContact()) {
                member.updateProtocols(state.timeouts(), state.protocols());
            }
            member.assign(state.assignment());
            member.keepConsumerEpoch(state.consumerEpoch());
            members.add(member);
        }
        byId.clear();
        idByInstance.clear();
        members.forEach(this::add);
        leaderId = generation.leaderId();
    }
}
