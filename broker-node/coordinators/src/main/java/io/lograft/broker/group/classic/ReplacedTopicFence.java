package io.lograft.broker.group.classic;

import io.lograft.broker.group.ConsumerProtocolCodec;
import io.lograft.broker.group.ConsumerProtocolCodec.NamedPartition;
import io.lograft.broker.group.GroupContext;
import io.lograft.broker.group.GroupCoordinatorTopicView;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Removes the members of a classic group that read a topic whose name has passed to another id or incarnation. Such a
 * member knows its position only by the name, so it would skip records of the new topic, and commit that offset. A
 * removed member drops its positions, joins again, and continues at the committed offsets.
 *
 * <p>A running coordinator removes no member for a deletion alone, because commits fail while the name is unknown. Two
 * cases remove members without need, at the cost of a rebalance. A new coordinator has only a hash, so it removes all
 * readers if any of their topics was deleted since the generation was stored. And a topic that was assigned before the
 * coordinator knew of its creation counts as replaced.
 *
 * <p>Owned by: the event loop of the group's coordinator.
 */
final class ReplacedTopicFence {
    private static final long HASH_FACTOR = 0x9E37_79B9_7F4A_7C15L;

    private final ClassicMembers members;
    private final ClassicRebalanceCore rebalance;

    /** The topics as they were when the group last looked; null before its first request. */
    private GroupCoordinatorTopicView known;

    ReplacedTopicFence(ClassicMembers members, ClassicRebalanceCore rebalance) {
        this.members = members;
        this.rebalance = rebalance;
    }

    /** Records the topics with which a request is handled. */
    void see(GroupContext context) {
        known = context.topics();
    }

    /** Removes all readers if their topics have changed since the generation was stored. The hash cannot say which. */
    void loaded(long storedHash, GroupContext context) {
        see(context);
        if (storedHash != 0 && storedHash != hash(members, rebalance, members.assignments(), context)) {
            removeReadersOf(name -> true, context);
        }
    }

    void topicsChanged(GroupContext context) {
        GroupCoordinatorTopicView before = known;
        see(context);
        if (before != null) {
            removeReadersOf(name -> isReplaced(before.find(name), known.find(name)), context);
        }
    }

    private static boolean isReplaced(
            Optional<GroupCoordinatorTopicView.Topic> before, Optional<GroupCoordinatorTopicView.Topic> now) {
        return now.isPresent()
                && before.filter(topic -> topic.id().equals(now.get().id())
                                && topic.incarnation() == now.get().incarnation())
                        .isEmpty();
    }

    private void removeReadersOf(Predicate<String> isReplaced, GroupContext context) {
        List<ClassicMember> readers = members.all().stream()
                .filter(member -> topicsOf(member, member.assignment(), rebalance).stream()
                        .anyMatch(isReplaced))
                .toList();
        for (ClassicMember member : readers) {
            members.remove(member);
            member.refuseWaiting(
                    ErrorCode.UNKNOWN_MEMBER,
                    "a topic of member '" + member.id() + "' was recreated or restored",
                    context);
        }
        if (!readers.isEmpty()) {
            rebalance.membersRemoved(context);
        }
    }

    /** Returns the hash of the topics that the members read with these assignments; 0 if they read none. */
    static long hash(
            ClassicMembers members,
            ClassicRebalanceCore rebalance,
            Map<String, OpaqueBytes> assignments,
            GroupContext context) {
        NavigableSet<String> names = new TreeSet<>();
        for (ClassicMember member : members.all()) {
            names.addAll(topicsOf(member, assignments.getOrDefault(member.id(), OpaqueBytes.EMPTY), rebalance));
        }
        long hash = 0;
        for (String name : names) {
            long ofTopic = context.topics()
                    .find(name)
                    .map(topic ->
                            (topic.id().high() * HASH_FACTOR + topic.id().low()) * HASH_FACTOR + topic.incarnation())
                    .orElse(-1L);
            hash = hash * HASH_FACTOR + ofTopic;
        }
        return hash;
    }

    /** A cooperative member also has positions in the partitions that it owned when it joined. */
    private static NavigableSet<String> topicsOf(
            ClassicMember member, OpaqueBytes assignment, ClassicRebalanceCore rebalance) {
        NavigableSet<String> names = new TreeSet<>();
        if (rebalance.protocolType().equals(ConsumerProtocolCodec.PROTOCOL_TYPE)) {
            ConsumerProtocolCodec.decodeAssignment(assignment)
                    .ifPresent(share -> share.partitions().stream()
                            .map(NamedPartition::topic)
                            .forEach(names::add));
            member.metadata(rebalance.protocolName())
                    .flatMap(ConsumerProtocolCodec::decodeMetadata)
                    .ifPresent(offer ->
                            offer.owned().stream().map(NamedPartition::topic).forEach(names::add));
        }
        return names;
    }
}
