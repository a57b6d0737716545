package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.invariant.Check;
import io.lograft.broker.mirror.MirrorChangeOverEvent.Access;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorProgress.Step;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.MirrorCommandHandler;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.Deletion;
import io.lograft.model.ErrorCode;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The state machine that makes a mirror's topics (read-only copies from a source cluster) writable. This change-over is
 * either a planned promotion, which first catches up with the source, or a failover, which does not contact the source.
 *
 * <p>A failover runs only these {@link Phase}s: stop copying (STOP), wait until all leaders have stopped (SETTLE), skip
 * the schema ids that the source may have assigned (SKIP_IDS), make the topics writable (COMPLETE), wait until the
 * leaders know it (SPREAD), and find the groups that skip records (READ_GROUPS). A promotion runs every phase of the enum in order, except SKIP_IDS.
 *
 * <p>Each change is persisted before it is made, and COMPLETE is one entry of the metadata log. So if the broker dies,
 * either all topics are writable, or the metadata holds all that {@link MirrorChangeOverUndoCore} needs to roll the attempt
 * back. A phase that is blocked or fails is retried until the deadline, and then the attempt is rolled back too.
 *
 * <p>Does no I/O. Owned by: the caller that executes its steps.
 */
public final class MirrorChangeOverCore implements ChangeOverProcedure {
    static final long POLL_MS = 200;

    /** A source is made read-only only once the copy is this close, so that its producers are not refused for long. */
    private static final long CLOSE_MS = 5_000;

    /** The outcome of the last command is asked for this long, even past the deadline. */
    private static final long COMPLETE_MS = 30_000;

    private static final long SPREAD_MS = 5_000;
    private static final long FOLLOW_DELETIONS_MS = 10_000;
    private static final long READ_GROUPS_MS = 10_000;

    /**
     * An operator's request to promote or fail over a mirror's topics.
     *
     * @param topics empty for all of the mirror's topics, which ends the mirror
     */
    public record Request(String mirror, List<String> topics, boolean isFailover, long deadlineMs) {
        public TopicLink.State goal() {
            return isFailover ? TopicLink.State.FAILED_OVER : TopicLink.State.PROMOTED;
        }

        public RequestFailedException unknownTopic(String name) {
            return new RequestFailedException(
                    ErrorCode.UNKNOWN_TOPIC,
                    "mirror " + mirror + " has no topic '" + TopicNameAndConfigValidator.abbreviate(name) + "'");
        }

        /** Returns the names of those of the request's topics whose links are wanted. */
        public SortedSet<String> topicsIn(ClusterImage image, Predicate<TopicLink> isWanted) {
            return image.mirrors().linksOf(mirror).stream()
                    .filter(isWanted)
                    .map(link -> image.topic(link.topic()).orElseThrow().name())
                    .filter(name -> topics.isEmpty() || topics.contains(name))
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private enum Phase {
        /** Creates the source's newest topics here. */
        SYNC,
        /** Stores the attempt, in place of any other. */
        BEGIN,
        /** Waits until the copy is close to the source. */
        APPROACH,
        /** Asks which topics can be made read-only at the source. */
        INSPECT,
        /** Stores their names. */
        ANNOUNCE,
        FREEZE,
        /** Waits until the source's end offsets stop moving. */
        WATCH,
        /** Returns to WATCH unless the copy has reached the source's ends. */
        COMPARE,
        /** Stores the step that stops the copying. */
        STOP,
        /** Waits until all leaders have stopped, so that the end offsets are exact. */
        SETTLE,
        COPY_OFFSETS,
        /** Waits a while until the copies have deleted what they held for the former offsets. */
        FOLLOW_DELETIONS,
        /** These three fail if the source has changed while the copy stopped. */
        RECHECK_TOPICS,
        RECHECK_FREEZE,
        RECHECK_ENDS,
        /** Skips the schema ids that the source may have given, before this cluster gives any. */
        SKIP_IDS,
        COMPLETE,
        /** Waits a moment until the leaders know, because Kafka's producers do not retry a refusal. */
        SPREAD,
        /** Reads the offsets here. It comes last, so that a missing coordinator cannot hold a failover up. */
        READ_GROUPS
    }

    private final Request request;
    private final Mirror mirror;
    private final ChangeOverMetadataBuilder log;
    private final MirrorSourceQuiescenceCheck quiescence = new MirrorSourceQuiescenceCheck();
    private final Set<String> notes = new LinkedHashSet<>();

    /** The source's topics that this attempt makes read-only, and those that were read-only already. */
    private final SortedSet<String> frozen = new TreeSet<>();

    private final SortedSet<String> foundFrozen = new TreeSet<>();
    private final SortedSet<String> open = new TreeSet<>();
    private SortedMap<String, TopicId> topics;
    private List<MirrorPartitionReport> copies = List.of();
    private Set<String> copiedGroups = Set.of();
    private Phase phase;
    private boolean isResultPending;
    private boolean hasBegun;
    private long phaseEndMs;

    /** Null unless the attempt has failed. */
    private MirrorChangeOverUndoCore undo;

    /** Throws {@link RequestFailedException} for a request that cannot work. The id is random, and not 0. */
    public MirrorChangeOverCore(Request request, ClusterImage image, long id, BrokerId self) {
        this.request = request;
        this.mirror = image.mirrors()
                .named(request.mirror())
                .orElseThrow(() -> MirrorFailures.of(MirrorCommandHandler.unknown(request.mirror())));
        this.log = ChangeOverMetadataBuilder.of(image, mirror.name(), id, self.value());
        this.topics = chosen(image);
        boolean isRunning = mirror.state() == Mirror.State.RUNNING;
        if (!request.isFailover() && !isRunning && !topics.isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.UNSAFE_CHANGE, "mirror " + mirror.name() + " is paused; resume it first");
        }
        this.phase = request.isFailover() || !isRunning ? Phase.STOP : Phase.SYNC;
    }

    /** The topics of the request that are still read-only. */
    private SortedMap<String, TopicId> chosen(ClusterImage image) {
        SortedMap<String, TopicLink> links = new TreeMap<>();
        image.mirrors()
                .linksOf(mirror.name())
                .forEach(link ->
                        links.put(image.topic(link.topic()).orElseThrow().name(), link));
        for (String name : request.topics()) {
            if (!links.containsKey(name)) {
                throw request.unknownTopic(name);
            }
        }
        SortedMap<String, TopicId> chosen = new TreeMap<>();
        links.forEach((name, link) -> {
            if (link.isReadOnly() && (endsMirror() || request.topics().contains(name))) {
                chosen.put(name, link.topic());
            }
        });
        return chosen;
    }

    @Override
    public MirrorChangeOverEffect on(MirrorChangeOverEvent event, ClusterImage image, long nowMs) {
        if (undo != null) {
            return undo.on(event, image, nowMs);
        }
        try {
            if (phase.compareTo(Phase.COMPLETE) < 0) {
                checkStillPossible(image);
            }
            if (isResultPending) {
                return onResult(event, image, nowMs);
            }
            boolean hasNothingToDo =
                    !hasBegun && topics.isEmpty() && (!endsMirror() || mirror.state() == Mirror.State.ENDED);
            return hasNothingToDo && phase != Phase.READ_GROUPS ? readGroups(image, nowMs) : enterPhase(phase, image);
        } catch (RequestFailedException failure) {
            return giveUp(failure, image, nowMs);
        }
    }

    private void checkStillPossible(ClusterImage image) {
        if (hasBegun && log.isReplaced(image)) {
            throw new RequestFailedException(
                    ErrorCode.UNSAFE_CHANGE,
                    "another promotion or failover of mirror " + mirror.name() + " has taken over, or this broker was"
                            + " taken for dead; see \"lograft mirror describe\"");
        }
        if (hasBegun && !request.isFailover()) {
            topics.forEach((name, id) -> image.mirrors()
                    .link(id)
                    .ifPresent(link -> link.findings().failures().forEach((partition, reason) -> {
                        throw refusal(name + "-" + partition + " has failed: " + reason);
                    })));
        }
    }

    private MirrorChangeOverEffect enterPhase(Phase next, ClusterImage image) {
        Check.that(
                hasBegun || (next != Phase.FREEZE && next != Phase.COMPLETE),
                "a change-over changes topics before it has stored a step");
        phase = next;
        isResultPending = true;
        SortedSet<String> names = new TreeSet<>(topics.keySet());
        return switch (phase) {
            case SYNC, RECHECK_TOPICS -> new MirrorChangeOverEffect.SyncTopics();
            case BEGIN -> step(Step.CATCHING_UP, image);
            case APPROACH, COMPARE, SETTLE, SPREAD -> new MirrorChangeOverEffect.CollectProgress();
            case INSPECT, RECHECK_FREEZE -> new MirrorChangeOverEffect.ReadAccess(names);
            case ANNOUNCE -> step(Step.FREEZING, image);
            case FREEZE -> new MirrorChangeOverEffect.SetReadOnly(new TreeSet<>(frozen), true);
            case WATCH, RECHECK_ENDS -> new MirrorChangeOverEffect.ReadEnds(names);
            case STOP -> step(Step.STOPPING, image);
            case COPY_OFFSETS -> new MirrorChangeOverEffect.CopyOffsets(names);
            case FOLLOW_DELETIONS -> new MirrorChangeOverEffect.ReadStarts(names);
            case READ_GROUPS ->
                new MirrorChangeOverEffect.ReadGroups(request.topicsIn(image, link -> !link.isReadOnly()));
            case SKIP_IDS -> new MirrorChangeOverEffect.SkipSchemaIds(1 + jumpsOfSource(image));
            case COMPLETE ->
                log.complete(
                        request.goal(), byTopic(MirrorPartitionReport::endOffset), endsMirror(), farSourceEnds(image));
        };
    }

    private MirrorChangeOverEffect step(Step step, ClusterImage image) {
        long replaced =
                hasBegun ? log.id() : image.mirrors().progress(mirror.name()).attemptId();
        return log.step(step, replaced, topics.values(), step == Step.FREEZING ? frozen : new TreeSet<>());
    }

    private MirrorChangeOverEffect onResult(MirrorChangeOverEvent event, ClusterImage image, long nowMs) {
        return switch (event) {
            case MirrorChangeOverEvent.Failed(RequestFailedException error) -> onFailure(error, image, nowMs);
            case MirrorChangeOverEvent.TopicsSynced synced -> synced(synced, image);
            case MirrorChangeOverEvent.Done done when phase == Phase.SKIP_IDS -> complete(image, nowMs);
            case MirrorChangeOverEvent.Done done -> stored(image, nowMs);
            case MirrorChangeOverEvent.ProgressCollected collected -> onProgress(collected, image, nowMs);
            case MirrorChangeOverEvent.AccessRead read when phase == Phase.INSPECT -> inspected(read, image);
            case MirrorChangeOverEvent.AccessRead read -> {
                checkStillFrozen(read);
                yield enterPhase(Phase.RECHECK_ENDS, image);
            }
            case MirrorChangeOverEvent.Altered altered -> {
                notes.addAll(altered.refusals().values());
                open.addAll(altered.refusals().keySet());
                yield enterPhase(Phase.WATCH, image);
            }
            case MirrorChangeOverEvent.EndsRead ends
            when phase == Phase.WATCH ->
                advanceUnlessBlocked(quiescence.check(ends, nowMs), Phase.COMPARE, image, nowMs);
            case MirrorChangeOverEvent.EndsRead ends -> {
                quiescence
                        .check(ends, nowMs)
                        .or(() -> quiescence.notReached(copies))
                        .ifPresent(blockedReason -> {
                            throw refusal(blockedReason);
                        });
                yield complete(image, nowMs);
            }
            case MirrorChangeOverEvent.OffsetsCopied copied -> {
                copied.blockedReason().ifPresent(blockedReason -> {
                    throw refusal(blockedReason);
                });
                notes.addAll(copied.notes());
                copiedGroups = copied.groups();
                phaseEndMs = image.deletionGate().allows(Deletion.BY_AGE) ? nowMs + FOLLOW_DELETIONS_MS : nowMs;
                yield enterPhase(
                        undeleted(Map.of(), image).isEmpty() ? Phase.RECHECK_TOPICS : Phase.FOLLOW_DELETIONS, image);
            }
            case MirrorChangeOverEvent.StartsRead read -> onStarts(read.starts(), image, nowMs);
            case MirrorChangeOverEvent.GroupsRead read -> {
                if (!request.isFailover() && !topics.isEmpty()) {
                    notes.addAll(read.groups().notesAfterPromotion(topics.keySet(), copiedGroups));
                }
                yield succeed(read.groups());
            }
        };
    }

    private MirrorChangeOverEffect onStarts(Map<TopicPartition, Long> starts, ClusterImage image, long nowMs) {
        List<TopicPartition> left = undeleted(starts, image);
        if (!left.isEmpty()) {
            if (nowMs < phaseEndMs) {
                return retryLater();
            }
            notes.add("records that the source has deleted may still be here, in " + Amount.some(left)
                    + (image.deletionGate().allows(Deletion.BY_AGE) ? "" : ", because deletions are paused"));
        }
        return enterPhase(Phase.RECHECK_TOPICS, image);
    }

    private List<TopicPartition> undeleted(Map<TopicPartition, Long> starts, ClusterImage image) {
        return copies.stream()
                .map(MirrorPartitionReport::partition)
                .filter(partition -> starts.getOrDefault(partition, 0L)
                        < MirrorHoldPlanner.releasedStart(
                                image, new PartitionId(topics.get(partition.topic()), partition.partition())))
                .toList();
    }

    private MirrorChangeOverEffect readGroups(ClusterImage image, long nowMs) {
        phaseEndMs = nowMs + READ_GROUPS_MS;
        return enterPhase(Phase.READ_GROUPS, image);
    }

    private MirrorChangeOverEffect onFailure(RequestFailedException error, ClusterImage image, long nowMs) {
        if (phase == Phase.FOLLOW_DELETIONS) {
            return onStarts(Map.of(), image, nowMs);
        }
        if (phase == Phase.SPREAD) {
            return readGroups(image, nowMs);
        }
        if (phase == Phase.READ_GROUPS) {
            if (nowMs < phaseEndMs) {
                return retryLater();
            }
            notes.add("it is NOT known whether groups skip deleted records: " + error.getMessage()
                    + ". Repeat the command before they start");
            return succeed(MirrorLocalOffsets.NONE);
        }
        if (phase == Phase.COMPLETE && error.code().isRetriable()) {
            // The topics may be writable, so the source must stay as it is.
            return nowMs < phaseEndMs ? retryLater() : new MirrorChangeOverEffect.Fail(unknownOutcome(error));
        }
        boolean hasLostRace = !hasBegun && log.isStored() && error.code() == ErrorCode.UNSAFE_CHANGE;
        boolean isTransient = error.code().isRetriable()
                || hasLostRace
                || (error.code() == ErrorCode.MIRROR_SOURCE_FAILED && phase != Phase.SYNC);
        if (!isTransient) {
            throw error;
        }
        return waitFor(error.getMessage(), nowMs);
    }

    private MirrorChangeOverEffect synced(MirrorChangeOverEvent.TopicsSynced synced, ClusterImage image) {
        if (phase == Phase.SYNC) {
            topics = chosen(image);
        }
        // An ended mirror would never copy a topic that could not be created here, or is newer than the request.
        List<String> left = synced.copied().stream()
                .filter(name -> !topics.containsKey(name))
                .toList();
        if (endsMirror() && !left.isEmpty()) {
            throw refusal("these topics of the source are not mirrored yet: " + Amount.some(left)
                    + ". See \"lograft mirror describe\" and try again, or name the other topics with --topic");
        }
        notes.addAll(synced.notes());
        synced.skipped().forEach((name, reason) -> {
            if (!topics.containsKey(name)) {
                notes.add("topic " + name + " was NOT promoted, and the source may have records of it that are missing"
                        + " here. It is not mirrored: " + reason);
            }
        });
        return enterPhase(phase == Phase.SYNC ? Phase.BEGIN : Phase.RECHECK_FREEZE, image);
    }

    private MirrorChangeOverEffect stored(ClusterImage image, long nowMs) {
        hasBegun = true;
        if (phase == Phase.COMPLETE) {
            phaseEndMs = nowMs + SPREAD_MS;
        } else {
            checkStillPossible(image);
        }
        Phase next = switch (phase) {
            case BEGIN -> Phase.APPROACH;
            case ANNOUNCE -> Phase.FREEZE;
            case STOP -> Phase.SETTLE;
            case COMPLETE -> Phase.SPREAD;
            default -> throw new IllegalStateException(phase + " stores nothing");
        };
        return enterPhase(next, image);
    }

    private MirrorChangeOverEffect onProgress(
            MirrorChangeOverEvent.ProgressCollected collected, ClusterImage image, long nowMs) {
        if (phase == Phase.SPREAD) {
            return collected.isCurrent() || nowMs >= phaseEndMs ? readGroups(image, nowMs) : retryLater();
        }
        copies = collected.copies().stream()
                .filter(copy -> topics.containsKey(copy.partition().topic()))
                .toList();
        if (phase == Phase.APPROACH) {
            return advanceUnlessBlocked(notClose(), Phase.INSPECT, image, nowMs);
        }
        if (phase == Phase.COMPARE) {
            phase = Phase.WATCH;
            return advanceUnlessBlocked(quiescence.notReached(copies), Phase.STOP, image, nowMs);
        }
        Optional<String> blockedReason = notStopped(collected);
        if (jumps(image) && !mirror.source().registryUrl().isEmpty()) {
            return advanceUnlessBlocked(blockedReason, Phase.SKIP_IDS, image, nowMs);
        }
        boolean needsSource = !request.isFailover() && mirror.state() == Mirror.State.RUNNING;
        return blockedReason.isPresent() || needsSource
                ? advanceUnlessBlocked(blockedReason, Phase.COPY_OFFSETS, image, nowMs)
                : complete(image, nowMs);
    }

    private Optional<String> notClose() {
        // A throttled mirror pauses after each large batch.
        long lagMsMax = mirror.throttleBytesPerSecond() > 0 ? 2 * CLOSE_MS : CLOSE_MS;
        return copies.stream()
                .filter(copy -> !copy.state().equals(MirrorPartitionReport.MIRRORING) || copy.lagMs() > lagMsMax)
                .findFirst()
                .map(copy -> copy.state().equals(MirrorPartitionReport.MIRRORING)
                        ? copy.withNote(copy.partition() + " is " + Amount.ofSeconds(copy.lagMs() / 1_000)
                                + " behind the source")
                        : copy.described());
    }

    private Optional<String> notStopped(MirrorChangeOverEvent.ProgressCollected collected) {
        return copies.stream()
                .filter(copy -> !copy.state().equals(MirrorPartitionReport.STOPPED))
                .findFirst()
                .map(MirrorPartitionReport::described)
                .or(() -> collected.isCurrent()
                        ? Optional.empty()
                        : Optional.of("a broker here does not answer, or is behind the metadata"));
    }

    private MirrorChangeOverEffect inspected(MirrorChangeOverEvent.AccessRead read, ClusterImage image) {
        read.topics().forEach((topic, access) -> {
            switch (access) {
                case WRITABLE -> frozen.add(topic);
                case READ_ONLY -> foundFrozen.add(topic);
                case NOT_SETTABLE, UNKNOWN -> open.add(topic);
            }
        });
        return enterPhase(Phase.ANNOUNCE, image);
    }

    /** The undo of an earlier attempt may reach the source late. */
    private void checkStillFrozen(MirrorChangeOverEvent.AccessRead read) {
        List<String> thawed = read.topics().keySet().stream()
                .filter(topic -> read.topics().get(topic) == Access.WRITABLE && !open.contains(topic))
                .toList();
        if (!thawed.isEmpty()) {
            throw refusal("read.only was removed from " + Amount.some(thawed) + " at the source meanwhile");
        }
    }

    private MirrorChangeOverEffect complete(ClusterImage image, long nowMs) {
        phaseEndMs = Math.max(request.deadlineMs(), nowMs + COMPLETE_MS);
        if (!open.isEmpty()) {
            notes.add("the source still accepts records for " + Amount.some(List.copyOf(open))
                    + ". Those that are written there from now on are not copied");
        }
        if (request.isFailover() && !topics.isEmpty()) {
            notes.add("the source was not asked. What it accepted after the end offsets is missing here, and a"
                    + " transaction may be here only in part");
            notes.add(
                    jumps(image)
                            ? "new records get offsets far above the end offsets, so these partitions reuse no offset of the source"
                            : "below metadata version " + Feature.OFFSET_JUMPS.version()
                                    + ", the offsets and schema ids of the missing records are used again");
        }
        // A promotion is expected to leave its own topics read-only. The rest stays only if the mirror ends.
        List<String> left = image.mirrors().progress(mirror.name()).frozen().stream()
                .filter(topic -> topics.containsKey(topic) ? request.isFailover() : endsMirror())
                .toList();
        if (!left.isEmpty()) {
            notes.add("an earlier promotion may have left read.only=true on these topics of the source: "
                    + Amount.some(left));
        }
        return enterPhase(Phase.COMPLETE, image);
    }

    private boolean jumps(ClusterImage image) {
        return request.isFailover() && image.supports(Feature.OFFSET_JUMPS);
    }

    /** The source's schema ids have jumped with its offsets, and no schema from after that need have been copied. */
    private int jumpsOfSource(ClusterImage image) {
        return topics.values().stream()
                .flatMap(id -> image.topic(id).stream())
                .mapToInt(topic -> topic.growth().gapsOf(0).bounds().size() / 2)
                .max()
                .orElse(0);
    }

    /** The topics whose jump would be the same are left out, which keeps the command small. */
    private SortedMap<TopicId, List<Long>> farSourceEnds(ClusterImage image) {
        SortedMap<TopicId, List<Long>> ends = byTopic(MirrorPartitionReport::sourceEndOffset);
        ends.keySet()
                .retainAll(copies.stream()
                        .filter(copy -> jumps(image)
                                && copy.sourceEndOffset() / OffsetGaps.STEP > copy.endOffset() / OffsetGaps.STEP)
                        .map(copy -> topics.get(copy.partition().topic()))
                        .toList());
        return ends;
    }

    private SortedMap<TopicId, List<Long>> byTopic(ToLongFunction<MirrorPartitionReport> offset) {
        SortedMap<TopicId, List<Long>> ends = new TreeMap<>();
        topics.values().forEach(id -> ends.put(id, new ArrayList<>()));
        copies.forEach(copy -> ends.get(topics.get(copy.partition().topic())).add(offset.applyAsLong(copy)));
        return ends;
    }

    private MirrorChangeOverEffect succeed(MirrorLocalOffsets groups) {
        if (topics.isEmpty()) {
            notes.add("no topic was read-only any more");
        }
        return new MirrorChangeOverEffect.Succeed(new TreeSet<>(topics.keySet()), List.copyOf(notes), groups);
    }

    private MirrorChangeOverEffect advanceUnlessBlocked(
            Optional<String> blockedReason, Phase next, ClusterImage image, long nowMs) {
        return blockedReason.isPresent() ? waitFor(blockedReason.get(), nowMs) : enterPhase(next, image);
    }

    private MirrorChangeOverEffect waitFor(String blockedReason, long nowMs) {
        if (nowMs >= request.deadlineMs()) {
            throw refusal(blockedReason);
        }
        return retryLater();
    }

    private MirrorChangeOverEffect retryLater() {
        isResultPending = false;
        return new MirrorChangeOverEffect.Wait(POLL_MS);
    }

    private MirrorChangeOverEffect giveUp(RequestFailedException failure, ClusterImage image, long nowMs) {
        // Without stored steps, a refused completion may have made some topics writable.
        if (!hasBegun || (phase == Phase.COMPLETE && !log.isStored())) {
            return new MirrorChangeOverEffect.Fail(failure);
        }
        foundFrozen.removeAll(image.mirrors().progress(mirror.name()).frozen());
        RequestFailedException cause = foundFrozen.isEmpty() || log.isReplaced(image)
                ? failure
                : failure.and("These topics had read.only=true at the source already, and keep it: "
                        + Amount.some(List.copyOf(foundFrozen)));
        undo = MirrorChangeOverUndoCore.after(
                cause, log, topics.values(), phase.compareTo(Phase.FREEZE) < 0 ? Set.of() : frozen);
        return undo.on(new MirrorChangeOverEvent.Done(), image, nowMs);
    }

    private boolean endsMirror() {
        return request.topics().isEmpty();
    }

    private RequestFailedException refusal(String blockedReason) {
        return new RequestFailedException(
                ErrorCode.UNSAFE_CHANGE,
                "no topic of mirror " + mirror.name() + " was made writable, because " + blockedReason);
    }

    private RequestFailedException unknownOutcome(RequestFailedException error) {
        RequestFailedException unknown = new RequestFailedException(
                ErrorCode.OUTCOME_UNKNOWN,
                "it is not known whether the topics of mirror " + mirror.name() + " have become writable: "
                        + error.getMessage() + ". Repeat the command");
        return frozen.isEmpty()
                ? unknown
                : unknown.and("These topics have read.only=true at the source: " + Amount.some(List.copyOf(frozen)));
    }
}
