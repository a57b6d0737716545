package io.lograft.broker.mirror.runtime;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.mirror.FailoverGroupsAtRisk;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorNameFilter;
import io.lograft.broker.mirror.MirrorOffsetBarrier;
import io.lograft.broker.mirror.MirrorOffsetBarrier.Snapshot;
import io.lograft.broker.mirror.MirrorOffsetCommitPolicy;
import io.lograft.broker.mirror.MirrorOffsetSyncPhase;
import io.lograft.broker.mirror.MirrorPartitionReport;
import io.lograft.broker.mirror.MirroredQueueSyncPlan;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.broker.mirror.SourceClusterClient.Position;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Copies committed group offsets and queue start offsets from a mirror's source cluster. {@link MirrorOffsetBarrier}
 * holds each offset back until the records written before it are mirrored too. A returned future fails if a retry may
 * copy more offsets.
 *
 * <p>Owned by: its event loop, on which the futures also complete.
 */
final class MirrorOffsetSync {

    /**
     * The outcome of one sync.
     *
     * @param readAtMs when the copied offsets were read; empty if all snapshots are still waiting
     * @param groupCount the groups that have offsets for mirrored partitions
     * @param activeAtSource those of them that have members at the source
     * @param behind the partitions that the newest snapshot waits for
     * @param notes sentences about offsets and queues that are not copied
     */
    record Outcome(
            OptionalLong readAtMs,
            int groupCount,
            List<String> activeAtSource,
            List<TopicPartition> behind,
            List<String> notes) {}

    private final MirrorContext context;
    private final Mirror mirror;
    private final MirrorLoop loop;
    private final MirrorOffsetSyncPhase copy;
    private final MirrorQueueSync queueSync;
    private final MirrorOffsetCommitPolicy policy = new MirrorOffsetCommitPolicy();
    private final MirrorOffsetBarrier barrier = new MirrorOffsetBarrier();
    private List<String> notesOnSource = List.of();

    MirrorOffsetSync(MirrorContext context, Mirror mirror, MirrorLoop loop, MirrorOffsetSyncPhase copy) {
        this.context = context;
        this.mirror = mirror;
        this.loop = loop;
        this.copy = copy;
        this.queueSync = new MirrorQueueSync(context, mirror.name(), loop, copy);
    }

    /** The selected groups of all the source's brokers. */
    static CompletableFuture<SortedMap<String, GroupState>> groups(
            Mirror mirror, SourceClusterClient source, SourceClusterMetadata view) {
        MirrorNameFilter filter = new MirrorNameFilter(mirror.selection());
        SortedMap<String, GroupState> groups = new TreeMap<>();
        Map<Integer, Map<String, GroupState>> queues = new TreeMap<>();
        return Futures.all(view.brokers().stream()
                        .map(broker -> source.groups(broker, filter::selectsGroup)
                                .thenAccept(found -> found.forEach((name, group) -> {
                                    boolean isQueue = group.kind() == GroupState.Kind.QUEUE;
                                    (isQueue ? queues.computeIfAbsent(broker, first -> new TreeMap<>()) : groups)
                                            .put(name, group);
                                })))
                        .toList())
                // A redrive lowers a queue's start and then commits its position in a group, so the queues come last.
                .thenCompose(listed -> Futures.all(queues.keySet().stream()
                        .map(broker -> source.queues(broker, queues.get(broker)))
                        .toList()))
                .thenApply(described -> {
                    described.forEach(found -> groups.putAll(found));
                    return groups;
                });
    }

    /** Sentences about the groups that cannot be copied. */
    static List<String> notesOn(MirrorContext context, SortedMap<String, GroupState> groups) {
        List<String> notes = new ArrayList<>();
        // A worker that comes here after a promotion would otherwise create its queue again, and repeat all its work.
        names(groups, GroupState.Kind.QUEUE)
                .filter(queues -> !context.image().supports(Feature.STANDBY_MIRRORS))
                .ifPresent(queues -> notes.add("the source's queues (share groups) are not copied: " + queues
                        + ". That needs metadata version " + Feature.STANDBY_MIRRORS.version()));
        names(groups, GroupState.Kind.FORBIDDEN)
                .ifPresent(forbidden -> notes.add(
                        "offsets are not copied for groups that the mirror's user may not describe at the source: "
                                + forbidden));
        return notes;
    }

    private static Optional<String> names(SortedMap<String, GroupState> groups, GroupState.Kind kind) {
        List<String> names = groups.keySet().stream()
                .filter(name -> groups.get(name).kind() == kind)
                .map(TopicNameAndConfigValidator::abbreviate)
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(Amount.some(names));
    }

    /** Reads the groups, and then the ends of the selected topics that are wanted, also of those that are not here yet. */
    CompletableFuture<Void> read(Predicate<String> isWanted) {
        SourceClusterClient source = loop.source();
        MirrorNameFilter filter = new MirrorNameFilter(mirror.selection());
        long startMs = context.clock().nowMs();
        return source.view(List.of())
                .thenCompose(brokers -> groups(mirror, source, brokers.checkedFor(mirror)))
                // The view comes after the groups, so that it has every partition that they have written to.
                .thenCompose(groups -> source.view().thenCompose(view -> {
                    SortedMap<String, TopicId> ids = new TreeMap<>();
                    view.checkedFor(mirror).topics().values().stream()
                            .filter(topic -> filter.selectsTopic(topic) && isWanted.test(topic.name()))
                            .forEach(topic -> ids.put(topic.name(), topic.id()));
                    return new MirrorSourceTopicAdmin(mirror, source, ids.keySet())
                            .offsets(view, SourceClusterClient.Edge.HIGH_WATERMARK)
                            .thenAccept(ends -> {
                                notesOnSource = notesOn(context, groups);
                                barrier.add(new Snapshot(startMs, groups, ends, ids));
                            });
                }));
    }

    /** Commits the offsets of the newest snapshot that these copies have reached. */
    CompletableFuture<Outcome> commitReached(List<MirrorPartitionReport> reports) {
        ClusterImage image = context.image();
        MirrorOffsetBarrier.Copies copies = MirrorOffsetBarrier.copies(image, reports);
        Optional<Snapshot> reached = barrier.reached(copies);
        List<TopicPartition> behind =
                barrier.waiting().map(snapshot -> snapshot.behind(copies)).orElse(List.of());
        List<String> notes = new ArrayList<>(notesOnSource);
        SortedMap<String, MirroredQueueSyncPlan> queues = context.image().supports(Feature.STANDBY_MIRRORS)
                ? MirroredQueueSyncPlan.all(image, barrier, copies)
                : new TreeMap<>();
        SortedMap<String, Supplier<CompletableFuture<Void>>> commits = new TreeMap<>();
        List<String> activeAtSource = new ArrayList<>();
        reached.ifPresent(snapshot -> {
            Map<TopicPartition, Long> ends = copies.endsFor(snapshot);
            snapshot.groups().forEach((name, group) -> {
                boolean isCopied =
                        !Collections.disjoint(ends.keySet(), group.offsets().keySet());
                if (isCopied && group.kind() == GroupState.Kind.CONSUMERS) {
                    commits.put(name, () -> commit(image, name, policy.due(name, group.offsets(), ends, nowMs())));
                }
                if (isCopied && group.hasMembers()) {
                    activeAtSource.add(name);
                }
            });
            policy.retain(commits.keySet());
        });
        queues.forEach((name, queue) -> {
            commits.put(name, () -> queueSync.copy(name, queue));
            notes.addAll(queue.notes());
        });
        return forEach(commits, (name, commit) -> commit.get()).thenApply(refusals -> {
            notes.addAll(notesOnRefusals(refusals));
            return new Outcome(
                    reached.stream().mapToLong(Snapshot::atMs).findFirst(),
                    commits.size(),
                    activeAtSource,
                    behind,
                    notes);
        });
    }

    private CompletableFuture<Void> commit(ClusterImage image, String group, Map<TopicPartition, Position> due) {
        if (due.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return committed(image, group)
                .thenCompose(here -> {
                    Map<PartitionId, Position> offsets = new LinkedHashMap<>();
                    policy.commits(group, due, here)
                            .forEach((partition, position) -> offsets.put(
                                    new PartitionId(
                                            image.topic(partition.topic())
                                                    .orElseThrow()
                                                    .id(),
                                            partition.partition()),
                                    position));
                    copy.requireAllowed(offsets.keySet(), context.image());
                    return offsets.isEmpty()
                            ? CompletableFuture.<Void>completedFuture(null)
                            : context.peers().commit(group, offsets);
                })
                .thenRunAsync(() -> policy.done(group, due, nowMs()), loop);
    }

    private CompletableFuture<Map<TopicPartition, Long>> committed(ClusterImage image, String group) {
        return context.peers()
                .committed(group)
                .thenApplyAsync(
                        byId -> {
                            Map<TopicPartition, Long> offsets = new HashMap<>();
                            byId.forEach((partition, offset) -> image.topic(partition.topic())
                                    .ifPresent(topic -> offsets.put(
                                            new TopicPartition(topic.name(), partition.partition()), offset)));
                            return offsets;
                        },
                        loop);
    }

    private static List<String> notesOnRefusals(SortedMap<String, RequestFailedException> refusals) {
        List<String> notes = new ArrayList<>();
        List<String> activeHere = new ArrayList<>();
        refusals.forEach((group, refused) -> {
            if (refused.code() == ErrorCode.GROUP_NOT_EMPTY) {
                activeHere.add(group);
            } else {
                notes.add("offsets of group " + TopicNameAndConfigValidator.abbreviate(group) + " are not copied: "
                        + refused.getMessage());
            }
        });
        if (!activeHere.isEmpty()) {
            notes.add("offsets are not copied for groups that have members here: " + Amount.some(activeHere));
        }
        return notes;
    }

    /** The groups that could skip records if the mirror failed over now. To be called after {@link #commitReached}. */
    CompletableFuture<FailoverGroupsAtRisk> groupsAtRisk(List<MirrorPartitionReport> reports) {
        ClusterImage image = context.image();
        FailoverGroupsAtRisk atRisk = new FailoverGroupsAtRisk();
        barrier.overtaken(MirrorOffsetBarrier.copies(image, reports))
                .ifPresent(snapshot ->
                        consumers(snapshot).keySet().forEach(group -> atRisk.add(snapshot, group, any -> true)));
        Optional<Snapshot> waiting = barrier.waiting();
        if (waiting.isEmpty()) {
            return CompletableFuture.completedFuture(atRisk);
        }
        return forEach(consumers(waiting.get()), (name, group) -> {
                    // The policy's memory spares most of the calls.
                    boolean hasAll = group.offsets().keySet().stream()
                            .allMatch(partition ->
                                    !waiting.get().ends().containsKey(partition) || policy.hasHandled(name, partition));
                    return hasAll
                            ? CompletableFuture.completedFuture(null)
                            : committed(image, name)
                                    .thenAccept(here ->
                                            atRisk.add(waiting.get(), name, partition -> !here.containsKey(partition)));
                })
                .thenApply(refusals -> atRisk);
    }

    /** A queue is never at risk, because {@link MirroredQueueSyncPlan} rewinds it. */
    private static SortedMap<String, GroupState> consumers(Snapshot snapshot) {
        SortedMap<String, GroupState> groups = new TreeMap<>(snapshot.groups());
        groups.values().removeIf(group -> group.kind() != GroupState.Kind.CONSUMERS);
        return groups;
    }

    /**
     * Runs the action for each group in turn. Returns the permanent refusals, or fails at the end if any was retriable.
     */
    private <T> CompletableFuture<SortedMap<String, RequestFailedException>> forEach(
            SortedMap<String, T> groups, BiFunction<String, T, CompletableFuture<Void>> action) {
        SortedMap<String, RequestFailedException> refusals = new TreeMap<>();
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (Map.Entry<String, T> group : groups.entrySet()) {
            done = done.thenCompose(before -> action.apply(group.getKey(), group.getValue()))
                    .handleAsync(
                            (nothing, failure) -> {
                                if (failure != null) {
                                    refusals.put(group.getKey(), MirrorFailures.of(failure));
                                }
                                return null;
                            },
                            loop);
        }
        return done.thenApply(all -> {
            for (RequestFailedException refused : refusals.values()) {
                if (refused.code().isRetriable()) {
                    throw refused;
                }
            }
            return refusals;
        });
    }

    private long nowMs() {
        return context.clock().nowMs();
    }
}
