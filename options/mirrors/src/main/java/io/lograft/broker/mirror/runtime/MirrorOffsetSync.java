package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.mirror.FailoverGroupsAtRisk;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorHoldPlanner;
import io.lograft.broker.mirror.MirrorLocalOffsets;
import io.lograft.broker.mirror.MirrorNameFilter;
import io.lograft.broker.mirror.MirrorOffsetBarrier;
import io.lograft.broker.mirror.MirrorOffsetBarrier.Snapshot;
import io.lograft.broker.mirror.MirrorOffsetCommitPolicy;
import io.lograft.broker.mirror.MirrorOffsetCommitPolicy.LocalOffset;
import io.lograft.broker.mirror.MirrorOffsetSyncPhase;
import io.lograft.broker.mirror.MirroredQueueSyncPlan;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterClient.Edge;
import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.broker.mirror.SourceClusterClient.Position;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Copies committed group offsets and queue start offsets from a mirror's source cluster. {@link MirrorOffsetBarrier}
 * holds each offset back until the records written before it are mirrored too. A method throws if a retry may copy
 * more offsets.
 *
 * <p>Owned by: the task of its loop.
 */
final class MirrorOffsetSync {

    /**
     * The outcome of one sync.
     *
     * @param readAtMs when the copied offsets were read; empty if all snapshots are still waiting
     * @param groupCount the groups that have offsets for mirrored partitions
     * @param activeAtSource those of them that have members at the source
     * @param copiedGroups those of them that have the source's offsets here. It is exact only in the first sync
     * @param behind the partitions that the newest snapshot waits for
     * @param gaps see {@link MirrorOffsetBarrier#gaps}
     * @param notes sentences about offsets and queues that are not copied
     * @param refusals why the offsets of these groups and queues cannot be copied until the operator acts
     */
    record Outcome(
            OptionalLong readAtMs,
            int groupCount,
            List<String> activeAtSource,
            Set<String> copiedGroups,
            List<TopicPartition> behind,
            List<TopicPartition> gaps,
            List<String> notes,
            SortedMap<String, String> refusals) {}

    private final MirrorContext context;
    private final Mirror mirror;
    private final MirrorLoop loop;
    private final MirrorOffsetSyncPhase copy;
    private final MirrorQueueSync queueSync;
    private final MirrorOffsetCommitPolicy policy;
    private final MirrorOffsetBarrier barrier = new MirrorOffsetBarrier();
    private final MirrorHoldPlanner holds = new MirrorHoldPlanner();
    private List<String> notesOnSource = List.of();

    MirrorOffsetSync(MirrorContext context, Mirror mirror, MirrorLoop loop, MirrorOffsetSyncPhase copy) {
        this.context = context;
        this.mirror = mirror;
        this.loop = loop;
        this.copy = copy;
        this.policy = new MirrorOffsetCommitPolicy(context.settings().offsetsRetention());
        this.queueSync = new MirrorQueueSync(context, mirror.name(), copy);
    }

    /** The selected groups of all the source's brokers. */
    static SortedMap<String, GroupState> groups(Mirror mirror, SourceClusterClient source, SourceClusterMetadata view) {
        MirrorNameFilter filter = new MirrorNameFilter(mirror.selection());
        SortedMap<String, GroupState> groups = new TreeMap<>();
        Map<Integer, Map<String, GroupState>> queues = new TreeMap<>();
        await(Futures.byKey(view.brokers(), broker -> source.groups(broker, filter::selectsGroup)))
                .forEach((broker, found) -> found.forEach((name, group) -> {
                    boolean isQueue = group.kind() == GroupState.Kind.QUEUE;
                    (isQueue ? queues.computeIfAbsent(broker, first -> new TreeMap<>()) : groups).put(name, group);
                }));
        // A redrive lowers a queue's start and then commits its position in a group, so the queues come last.
        await(Futures.byKey(queues.keySet(), broker -> source.queues(broker, queues.get(broker))))
                .values()
                .forEach(found -> groups.putAll(found));
        return groups;
    }

    /** Sentences about the groups that cannot be copied. */
    static List<String> notesOn(SortedMap<String, GroupState> groups) {
        List<String> forbidden = groups.keySet().stream()
                .filter(name -> groups.get(name).kind() == GroupState.Kind.FORBIDDEN)
                .map(TopicNameAndConfigValidator::abbreviate)
                .toList();
        return forbidden.isEmpty()
                ? List.of()
                : List.of("offsets are not copied for groups that the mirror's user may not describe at the source: "
                        + Amount.some(forbidden));
    }

    /**
     * Reads the starts of the selected topics that are wanted, then the groups, and then the ends. That includes topics
     * that are not here yet.
     */
    void read(Predicate<String> isWanted) {
        SourceClusterClient source = loop.source();
        long startMs = nowMs();
        Edges starts = edges(source, isWanted, Edge.LOG_START);
        SortedMap<String, GroupState> groups = withFinishedJobs(groups(mirror, source, starts.view()), starts);
        // The second view comes after the groups, so that it has every partition that they have written to.
        Edges ends = edges(source, isWanted, Edge.HIGH_WATERMARK);
        starts.topicIds().forEach((name, id) -> {
            if (!id.equals(ends.topicIds().getOrDefault(name, id))) {
                throw MirrorFailures.ofSource("topic " + name + " was just recreated at the source");
            }
        });
        notesOnSource = notesOn(groups);
        barrier.add(new Snapshot(startMs, groups, starts.offsets(), ends.offsets(), ends.topicIds()));
    }

    /**
     * Kafka's offset of a share group stays before the jobs that were acknowledged last. If a queue still has no lag after
     * the stable offsets were read, it has finished all below them.
     */
    private SortedMap<String, GroupState> withFinishedJobs(SortedMap<String, GroupState> groups, Edges starts) {
        Set<String> topics = groups.values().stream()
                .flatMap(group -> group.drained().stream())
                .map(TopicPartition::topic)
                .filter(starts.topicIds()::containsKey)
                .collect(Collectors.toSet());
        if (topics.isEmpty()) {
            return groups;
        }
        Map<TopicPartition, Long> stable = new MirrorSourceTopicAdmin(mirror, loop.source(), topics)
                .offsets(starts.view(), Edge.LAST_STABLE_OFFSET);
        if (groups.values().stream()
                .allMatch(group -> group.advancedTo(stable).offsets().equals(group.offsets()))) {
            return groups;
        }
        SortedMap<String, GroupState> later = groups(mirror, loop.source(), starts.view());
        later.replaceAll((name, group) -> group.advancedTo(stable));
        return later;
    }

    private record Edges(
            SourceClusterMetadata view, Map<String, TopicId> topicIds, SortedMap<TopicPartition, Long> offsets) {}

    private Edges edges(SourceClusterClient source, Predicate<String> isWanted, Edge edge) {
        MirrorNameFilter filter = new MirrorNameFilter(mirror.selection());
        SourceClusterMetadata view = await(source.view()).checkedFor(mirror);
        SortedMap<String, TopicId> ids = new TreeMap<>();
        view.topics().values().stream()
                .filter(topic -> filter.selectsTopic(topic) && isWanted.test(topic.name()))
                .forEach(topic -> ids.put(topic.name(), topic.id()));
        return new Edges(view, ids, new MirrorSourceTopicAdmin(mirror, source, ids.keySet()).offsets(view, edge));
    }

    /** Commits the offsets of the newest snapshot that these copies have reached, and then moves the holds to them. */
    Outcome commitReached(List<CopyStatus> reports) {
        ClusterImage image = context.image();
        MirrorOffsetBarrier.Copies reported = MirrorOffsetBarrier.copies(image, reports);
        // The last snapshot is read after the copies have stopped, so it is newer than all their gaps.
        MirrorOffsetBarrier.Copies copies = copy == MirrorOffsetSyncPhase.LAST ? reported.withoutGaps() : reported;
        policy.useTopics(image.mirrors().linksOf(mirror.name()).stream()
                .collect(Collectors.toMap(
                        link -> image.topic(link.topic()).orElseThrow().name(), TopicLink::topic)));
        Optional<Snapshot> reached = barrier.reached(copies);
        List<TopicPartition> behind =
                barrier.waiting().map(snapshot -> snapshot.behind(copies)).orElse(List.of());
        List<String> notes = new ArrayList<>(notesOnSource);
        SortedMap<String, MirroredQueueSyncPlan> queues = MirroredQueueSyncPlan.all(image, barrier, copies);
        SortedMap<String, Runnable> commits = new TreeMap<>();
        List<String> activeAtSource = new ArrayList<>();
        Set<String> keptOwn = new HashSet<>();
        SortedSet<String> moved = new TreeSet<>();
        reached.ifPresent(snapshot -> {
            Map<TopicPartition, Long> ends = copies.endsFor(snapshot);
            snapshot.groups().forEach((name, group) -> {
                boolean isCopied =
                        !Collections.disjoint(ends.keySet(), group.offsets().keySet());
                if (isCopied && group.kind() == GroupState.Kind.CONSUMERS) {
                    commits.put(
                            name,
                            () -> commit(
                                    image,
                                    name,
                                    policy.due(name, group.offsets(), ends, nowMs()),
                                    snapshot.atMs(),
                                    keptOwn));
                }
                if (isCopied && group.hasMembers()) {
                    activeAtSource.add(name);
                }
            });
            policy.retain(commits.keySet());
        });
        queues.forEach((name, queue) -> {
            commits.put(name, () -> {
                if (!queueSync.copy(name, queue)) {
                    moved.add(name);
                }
            });
            notes.addAll(queue.notes());
        });
        SortedMap<String, RequestFailedException> refusals = tryEach(commits, (name, commit) -> commit.run());
        moved.addAll(commits.keySet().stream().filter(policy::hasMoved).toList());
        notes.addAll(notesOnRefusals(refusals, moved));
        Set<String> copied = new TreeSet<>(commits.keySet());
        copied.removeIf(name -> refusals.containsKey(name) || keptOwn.contains(name) || moved.contains(name));
        Outcome outcome = new Outcome(
                reached.stream().mapToLong(Snapshot::atMs).findFirst(),
                commits.size(),
                activeAtSource,
                copied,
                behind,
                barrier.gaps(),
                notes,
                refusals.entrySet().stream()
                        .filter(refusal -> refusal.getValue().code() != ErrorCode.GROUP_NOT_EMPTY)
                        .collect(Collectors.toMap(
                                Map.Entry::getKey,
                                refusal -> refusal.getValue().getMessage(),
                                (one, other) -> one,
                                TreeMap::new)));
        moveHolds(image, reached, copies);
        return outcome;
    }

    private void moveHolds(ClusterImage image, Optional<Snapshot> copied, MirrorOffsetBarrier.Copies copies) {
        long delayMs = context.deletionDelayMs();
        if (delayMs == 0) {
            return;
        }
        await(context.metadata()
                .changeAll(copied.map(snapshot -> holds.afterCopy(image, snapshot, barrier.waiting(), delayMs, nowMs()))
                        .or(() -> barrier.overtaken(copies)
                                .map(snapshot -> MirrorHoldPlanner.afterOvertaking(image, snapshot)))
                        .orElse(List.of())));
    }

    /** Adds the group to {@code keptOwn} if one of its offsets here is not replaced. */
    private void commit(
            ClusterImage image, String group, Map<TopicPartition, Position> due, long readAtMs, Set<String> keptOwn) {
        if (due.isEmpty()) {
            return;
        }
        Map<TopicPartition, LocalOffset> here = committed(image, group);
        // No other broker copies offsets after the last snapshot.
        long newerThanMs = copy == MirrorOffsetSyncPhase.LAST ? Long.MAX_VALUE : readAtMs;
        Map<TopicPartition, Position> commits = policy.commits(group, due, here, newerThanMs, nowMs());
        if (commits.size() < due.size()) {
            keptOwn.add(group);
        }
        Map<PartitionId, Position> offsets = new LinkedHashMap<>();
        commits.forEach((partition, position) -> offsets.put(
                new PartitionId(image.topic(partition.topic()).orElseThrow().id(), partition.partition()), position));
        copy.requireAllowed(offsets.keySet(), context.image());
        if (!offsets.isEmpty()) {
            // The coordinator decides again, because a consumer may commit meanwhile.
            await(context.peers().commit(group, offsets, CommittedOffset.MIRRORED_UNLESS_OWN));
        }
        policy.done(group, due, nowMs());
    }

    private Map<TopicPartition, LocalOffset> committed(ClusterImage image, String group) {
        Map<TopicPartition, LocalOffset> offsets = new HashMap<>();
        await(context.peers().committed(group))
                .forEach((partition, offset) -> image.topic(partition.topic())
                        .ifPresent(
                                topic -> offsets.put(new TopicPartition(topic.name(), partition.partition()), offset)));
        return offsets;
    }

    /** A promotion says by itself which groups have moved. */
    private List<String> notesOnRefusals(SortedMap<String, RequestFailedException> refusals, SortedSet<String> moved) {
        List<String> notes = new ArrayList<>();
        SortedSet<String> runningHere = new TreeSet<>(moved);
        refusals.forEach((group, refused) -> {
            if (refused.code() == ErrorCode.GROUP_NOT_EMPTY) {
                runningHere.add(group);
            } else {
                notes.add("offsets of group " + TopicNameAndConfigValidator.abbreviate(group) + " are not copied: "
                        + refused.getMessage());
            }
        });
        if (copy == MirrorOffsetSyncPhase.REGULAR) {
            MirrorLocalOffsets.noteOn(
                            runningHere,
                            "these groups have members here or have moved here, and keep their own offsets")
                    .ifPresent(notes::add);
        }
        return notes;
    }

    /** The groups that could skip records if the mirror failed over now. To be called after {@link #commitReached}. */
    FailoverGroupsAtRisk groupsAtRisk(List<CopyStatus> reports) {
        ClusterImage image = context.image();
        FailoverGroupsAtRisk atRisk = new FailoverGroupsAtRisk();
        barrier.overtaken(MirrorOffsetBarrier.copies(image, reports))
                .ifPresent(snapshot ->
                        consumers(snapshot).keySet().forEach(group -> atRisk.add(snapshot, group, any -> true)));
        barrier.waiting()
                .ifPresent(waiting -> tryEach(consumers(waiting), (name, group) -> {
                    // The policy's memory spares most of the calls.
                    boolean hasAll = group.offsets().keySet().stream()
                            .allMatch(partition ->
                                    !waiting.ends().containsKey(partition) || policy.hasHandled(name, partition));
                    if (!hasAll) {
                        Map<TopicPartition, LocalOffset> here = committed(image, name);
                        atRisk.add(waiting, name, partition -> !here.containsKey(partition));
                    }
                }));
        return atRisk;
    }

    /** A queue is never at risk, because {@link MirroredQueueSyncPlan} rewinds it. */
    private static SortedMap<String, GroupState> consumers(Snapshot snapshot) {
        SortedMap<String, GroupState> groups = new TreeMap<>(snapshot.groups());
        groups.values().removeIf(group -> group.kind() != GroupState.Kind.CONSUMERS);
        return groups;
    }

    /** Runs the action for each group. Returns the permanent refusals, or throws at the end if any was retriable. */
    private static <T> SortedMap<String, RequestFailedException> tryEach(
            SortedMap<String, T> groups, BiConsumer<String, T> action) {
        SortedMap<String, RequestFailedException> refusals = new TreeMap<>();
        groups.forEach((name, group) -> {
            try {
                action.accept(name, group);
            } catch (RuntimeException failure) {
                refusals.put(name, MirrorFailures.of(failure));
            }
        });
        for (RequestFailedException refused : refusals.values()) {
            if (refused.code().isRetriable()) {
                throw refused;
            }
        }
        return refusals;
    }

    private long nowMs() {
        return context.clock().nowMs();
    }
}
