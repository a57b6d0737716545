package io.lograft.broker.sim.combined;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.TopicLink;
import io.lograft.model.InternalTopic;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.EndMirrorResponse;
import io.lograft.proto.v1.MirroredGroupLoss;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Compares a mirror with its source: its metadata all the time, and its records and offsets after the change-over. */
final class MirrorChecker {
    private static final long LOOK_MS = 100;

    /** A broker that was replaced while it was paused freezes too late, and needs a moment to notice. */
    private static final long UNMENTIONED_MS_MAX = 15_000;

    private final CombinedCluster cluster;
    private final CombinedRun run;
    private final MirrorSource source;
    private final CombinedClient client;
    private final Set<String> openAudits = new TreeSet<>();
    private final SortedMap<Long, String> copiedInput = new TreeMap<>();

    /** Where the stage's group and the queue continue. */
    private final SortedMap<String, Long> positions = new TreeMap<>();

    private boolean hasAuditBegun;
    private long mentionedAtMs;

    MirrorChecker(CombinedCluster cluster, MirrorSource source) {
        this.cluster = cluster;
        this.run = cluster.run();
        this.source = source;
        this.client = new CombinedClient(cluster);
    }

    void watch() {
        List<TopicLink> links = links();
        long writable = links.stream().filter(link -> !link.isReadOnly()).count();
        if (writable > 0 && writable < links.size()) {
            run.fail(Invariant.CHANGE_OVER_IS_WHOLE, links.toString());
        }
        if (writable > 0 || progress().frozen().containsAll(source.frozen) || mentionedAtMs == 0) {
            mentionedAtMs = run.world().nowMs();
        } else if (run.world().nowMs() - mentionedAtMs > UNMENTIONED_MS_MAX) {
            run.fail(Invariant.FREEZE_IS_STORED, source.frozen + " are read-only at the source, with " + progress());
        }
        cluster.after(LOOK_MS, this::watch);
    }

    /** True if nothing is left of the failed change-overs, or if one has succeeded without an answer. */
    boolean isUndone() {
        return progress().attempt().isEmpty()
                && links().stream().noneMatch(link -> link.state() == TopicLink.State.STOPPING)
                && (source.frozen.isEmpty() || links().stream().anyMatch(link -> !link.isReadOnly()));
    }

    /** Begins the final checks, and says which of them are still open. */
    Optional<SimulationFailure> audit(EndMirrorResponse ending) {
        if (!hasAuditBegun) {
            hasAuditBegun = true;
            boolean isPromoted = links().stream().anyMatch(link -> link.state() == TopicLink.State.PROMOTED);
            run.tally().count(isPromoted ? Tally.Event.MIRROR_PROMOTED : Tally.Event.MIRROR_FAILED_OVER);
            for (TopicPartition partition : source.partitions()) {
                if (isPromoted) {
                    requirePromoted(partition);
                }
                id(partition).ifPresent(id -> {
                    openAudits.add(partition.toString());
                    read(partition, id, 0, partition.equals(source.input) ? copiedInput : new TreeMap<>());
                });
            }
            openAudits.add(source.group);
            checkGroup(isPromoted, ending);
            id(source.input).ifPresent(id -> {
                openAudits.add(source.queue);
                checkQueue(id, isPromoted);
            });
        }
        if (openAudits.isEmpty()) {
            positions.forEach((group, offset) -> checkInput(group, offset, ending));
            positions.clear();
        }
        return openAudits.isEmpty()
                ? Optional.empty()
                : Optional.of(Invariant.NOTHING_HANGS.broken("the audit of the mirror waits for " + openAudits));
    }

    /** Each copied input has its result here, or can be read from this offset on. Any other must be counted. */
    private void checkInput(String group, long offset, EndMirrorResponse ending) {
        List<Long> open = LongStream.range(0, end(source.input))
                .filter(input -> !source.hasResult(input, end(source.output)))
                .boxed()
                .toList();
        List<Long> lost =
                open.stream().filter(input -> !copiedInput.containsKey(input)).toList();
        if (open.stream().anyMatch(input -> input < offset && copiedInput.containsKey(input))) {
            throw Invariant.NO_INPUT_SKIPPED_AFTER_FAILOVER.broken(
                    group + " continues at " + offset + ", and " + open + " have no result");
        }
        if (links().stream().anyMatch(link -> link.state() == TopicLink.State.PROMOTED)) {
            return;
        }
        if (source.removal != MirroredInput.PURGED_WITH_SHORT_DELAY
                && !source.skippedFrom.keySet().containsAll(lost)) {
            throw Invariant.OFFSETS_KEEP_THEIR_RECORDS.broken(
                    group + " continues at " + offset + ", and lacks " + lost);
        }
        if (open.stream()
                .anyMatch(input -> input < source.log(source.input).start() && copiedInput.containsKey(input))) {
            run.tally().count(Tally.Event.MIRRORED_INPUT_HELD);
        }
        // A mirror cannot know whether what the source had deleted before the first fetch is still needed.
        long lostCount = lost.stream()
                .filter(input -> source.skippedFrom.getOrDefault(input, -1L) != 0)
                .count();
        long namedCount = ending.getSkippedRecordsList().stream()
                .filter(loss -> loss.getGroup().equals(group))
                .mapToLong(MirroredGroupLoss::getRecordCount)
                .sum();
        if (namedCount > 0) {
            run.tally().count(Tally.Event.MIRRORED_GROUP_SKIPS_RECORDS);
        }
        if (namedCount < lostCount && ending.getNotesList().stream().noneMatch(note -> note.contains("NOT known"))) {
            throw Invariant.SKIPPED_RECORDS_ARE_NAMED.broken(
                    group + " at " + offset + " lacks " + lost + ", and is told " + namedCount);
        }
    }

    private void requirePromoted(TopicPartition partition) {
        long sourceEnd = source.log(partition).end();
        if (end(partition) != sourceEnd || !source.frozen.contains(partition.topic())) {
            run.fail(
                    Invariant.PROMOTION_LOSES_NOTHING,
                    partition + " ends at " + end(partition) + " here, and at " + sourceEnd + " at the source, where "
                            + source.frozen + " are read-only");
        }
    }

    private void read(TopicPartition partition, PartitionId id, long offset, SortedMap<Long, String> found) {
        long floor = cluster.image()
                .topic(id.topic())
                .orElseThrow()
                .growth()
                .gapsOf(id.partition())
                .floor();
        if (offset >= Math.max(end(partition), floor)) {
            if (offset < source.log(partition).end()) {
                run.fail(Invariant.FAILOVER_REUSES_NO_OFFSET, partition + " continues at " + offset);
            }
            openAudits.remove(partition.toString());
            // A later leader may bring back copied records that were not committed when the copy stopped.
            long copiedEnd = Math.max(end(partition), found.isEmpty() ? 0 : found.lastKey() + 1);
            SortedMap<Long, String> wanted = source.written(partition).headMap(copiedEnd);
            boolean isRemoved = partition.equals(source.input) && source.removal != MirroredInput.NOTHING;
            if (isRemoved && found.size() < wanted.size()) {
                run.tally().count(Tally.Event.MIRRORED_INPUT_REMOVED);
            }
            if (isRemoved ? !wanted.entrySet().containsAll(found.entrySet()) : !found.equals(wanted)) {
                run.fail(Invariant.COPY_EQUALS_SOURCE, partition + " has " + found + " instead of " + wanted);
            }
            return;
        }
        FetchStartPosition start = new FetchStartPosition(
                offset,
                cluster.leaderEpoch(id).orElseThrow(),
                -1,
                FetchStartPosition.Style.STREAM,
                Isolation.COMMITTED,
                "");
        client.<Fetched>toLeader(id, (broker, at) -> broker.fetch(id, start), reply -> {
            reply.ifPresent(fetched -> fetched.records().forEach(record -> found.put(record.offset(), record.value())));
            long next = reply.map(Fetched::nextOffset).orElse(offset);
            cluster.after(next > offset ? 0 : 200, () -> {
                if (next > offset) {
                    read(partition, id, next, found);
                } else {
                    readFromStart(partition, id, offset, found);
                }
            });
        });
    }

    /** Continues at the log start if the offset was deleted. */
    private void readFromStart(TopicPartition partition, PartitionId id, long offset, SortedMap<Long, String> found) {
        client.<OffsetLookupResult>toLeader(id, (broker, at) -> broker.start(id), reply -> {
            long start = reply.orElse(null) instanceof OffsetLookupResult.Found first ? first.offset() : 0;
            read(partition, id, Math.max(offset, start), found);
        });
    }

    private void checkGroup(boolean isPromoted, EndMirrorResponse ending) {
        GroupRequest.FetchOffsets request =
                new GroupRequest.FetchOffsets(source.group, GroupRequest.MemberRef.OUTSIDER);
        client.<GroupReply>toCoordinator(
                InternalTopic.OFFSETS,
                source.group,
                (broker, at) -> broker.groups().fetchOffsets(request, new CompletableFuture<>()),
                reply -> {
                    if (reply.orElse(null) instanceof GroupReply.Offsets found) {
                        openAudits.remove(source.group);
                        checkOffset(
                                id(source.input)
                                        .map(id -> found.offsets().get(id))
                                        .map(one -> one.offset()),
                                isPromoted,
                                ending);
                    } else {
                        cluster.after(200, () -> checkGroup(isPromoted, ending));
                    }
                });
    }

    private void checkQueue(PartitionId input, boolean isPromoted) {
        client.<QueueAdminResult>toLeader(
                input,
                (broker, at) ->
                        broker.queues().command(source.queue, input, new QueuePartitionAdminOperation.Describe()),
                reply -> {
                    if (reply.filter(report -> !report.error().isRetriable()).isEmpty()) {
                        cluster.after(200, () -> checkQueue(input, isPromoted));
                        return;
                    }
                    openAudits.remove(source.queue);
                    long start = Math.min(reply.get().status().getStartOffset(), end(source.input));
                    long wanted = source.committed().orElse(0L);
                    // A promotion holds nothing, so the standby's retention may have passed the queue since.
                    if (isPromoted && (source.removal == MirroredInput.EXPIRED ? start < wanted : start != wanted)) {
                        run.fail(
                                Invariant.PROMOTION_LOSES_NOTHING,
                                source.queue + " has " + reply.get() + ", and is at " + source.committed()
                                        + " at the source");
                    }
                    if (start >= 0) {
                        positions.put(source.queue, start);
                    }
                });
    }

    private void checkOffset(Optional<Long> offset, boolean isPromoted, EndMirrorResponse ending) {
        if (isPromoted && !offset.equals(source.committed())) {
            run.fail(
                    Invariant.PROMOTION_LOSES_NOTHING,
                    source.group + " is at " + offset + " here, and at " + source.committed() + " at the source");
        }
        if (ending.getGroupsAtRiskCount() > 0
                || ending.getNotesList().stream().anyMatch(note -> note.startsWith("these groups start again"))) {
            run.tally().count(Tally.Event.MIRRORED_GROUP_AT_RISK);
        }
        offset.ifPresent(present -> positions.put(source.group, present));
        if (offset.isPresent() && !offset.equals(source.committed())) {
            run.tally().count(Tally.Event.MIRRORED_OFFSET_HELD_BACK);
        }
    }

    /** Where the copied records end. */
    private long end(TopicPartition partition) {
        return id(partition)
                .flatMap(id -> cluster.image().mirrors().link(id.topic()))
                .map(link -> link.endOffsets().get(partition.partition()))
                .orElse(0L);
    }

    /** Empty if the source has died before the topic was created here. */
    private Optional<PartitionId> id(TopicPartition partition) {
        return cluster.image()
                .topic(partition.topic())
                .map(topic -> new PartitionId(topic.id(), partition.partition()));
    }

    private List<TopicLink> links() {
        return cluster.image().mirrors().linksOf(Mirroring.MIRROR);
    }

    private MirrorProgress progress() {
        return cluster.image().mirrors().progress(Mirroring.MIRROR);
    }
}
