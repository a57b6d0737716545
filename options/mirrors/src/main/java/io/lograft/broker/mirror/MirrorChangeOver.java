package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.invariant.Check;
import io.lograft.broker.mirror.ChangeOverActions.Access;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorProgress.Step;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.MirrorCommandHandler;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.Deletion;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Makes a mirror's topics (read-only copies from a source cluster) writable. This change-over is either a planned
 * promotion, which first catches up with the source, or a failover, which does not contact the source. {@link #run} has
 * its steps.
 *
 * <p>Each change is persisted before it is made, and the completion is one entry of the metadata log. So if the broker
 * dies, either all topics are writable, or the metadata holds all that {@link MirrorChangeOverUndo} needs to roll the
 * attempt back. A step that is blocked or fails is retried until the deadline, and then the attempt is rolled back too.
 *
 * <p>It acts and waits only through {@link ChangeOverActions}. Owned by: its task.
 */
public final class MirrorChangeOver {
    /** A source is made read-only only once the copy is this close, so that its producers are not refused for long. */
    private static final long CLOSE_MS = 5_000;

    /** The outcome of the last command is asked for this long, even past the deadline. */
    private static final long COMPLETE_MS = 30_000;

    /** The check gets this long even if the earlier steps have used up the time. */
    private static final long CHECK_MS_MIN = 5_000;

    private static final long SPREAD_MS = 5_000;
    private static final long FOLLOW_DELETIONS_MS = 10_000;
    private static final long READ_GROUPS_MS = 10_000;

    /**
     * These topics have become writable, and the groups stood at these offsets then.
     *
     * @param safeGroups the groups at risk that are rewound, or need not be
     */
    public record Outcome(
            SortedSet<String> topics, List<String> notes, MirrorLocalOffsets groups, Set<String> safeGroups) {}

    private final ChangeOverActions actions;
    private final ChangeOverRequest request;
    private final ChangeOverRetries retries;
    private final Mirror mirror;
    private final ChangeOverMetadataBuilder log;
    private final MirrorSourceQuiescenceCheck quiescence = new MirrorSourceQuiescenceCheck();
    private final Set<String> notes = new LinkedHashSet<>();

    /** The source's topics that this attempt makes read-only, and those that were read-only already. */
    private final SortedSet<String> frozen = new TreeSet<>();

    private final SortedSet<String> foundFrozen = new TreeSet<>();
    private final SortedSet<String> open = new TreeSet<>();
    private SortedMap<String, TopicId> topics;
    private List<CopyStatus> copies = List.of();
    private Set<String> copiedGroups = Set.of();
    private boolean hasBegun;
    private boolean mayHaveFrozen;

    /** Throws {@link RequestFailedException} for a request that cannot work. The id is random, and not 0. */
    public MirrorChangeOver(ChangeOverActions actions, ChangeOverRequest request, long id, BrokerId self) {
        ClusterImage image = actions.image();
        this.actions = actions;
        this.request = request;
        this.retries = new ChangeOverRetries(actions, request, this::checkStillPossible);
        this.mirror = image.mirrors()
                .named(request.mirror())
                .orElseThrow(() -> MirrorFailures.of(MirrorCommandHandler.unknown(request.mirror())));
        this.log = new ChangeOverMetadataBuilder(mirror.name(), id, self.value());
        this.topics = chosen(image);
        boolean isRunning = mirror.state() == Mirror.State.RUNNING;
        if (!request.isFailover() && !isRunning && !topics.isEmpty()) {
            throw new RequestFailedException(
                    ErrorCode.UNSAFE_CHANGE, "mirror " + mirror.name() + " is paused; resume it first");
        }
    }

    /** Runs the change-over. If it throws {@link RequestFailedException}, it has tried once to undo its changes. */
    public Outcome run() {
        if (topics.isEmpty() && (!request.endsMirror() || mirror.state() == Mirror.State.ENDED)) {
            return rewindGroupsAndReport();
        }
        boolean asksSource = !request.isFailover() && mirror.state() == Mirror.State.RUNNING;
        try {
            if (asksSource) {
                createNewestTopics();
                store(Step.CATCHING_UP);
                retries.waitWhile(this::copyFarBehind);
                freezeSource();
                retries.waitWhile(() -> sourceStillMoving().or(this::copyBehind));
            }
            store(Step.STOPPING);
            retries.waitWhile(this::copyStillRunning);
            if (asksSource) {
                Map<String, String> refusedGroups = copyOffsetsAndAcls();
                awaitDeletions();
                List<MirrorFinding> accepted = checkClusters(refusedGroups);
                checkSourceUnchanged();
                notes.addAll(schemaIds().beforePromotion(accepted));
            } else if (request.isFailover()) {
                notes.addAll(schemaIds().beforeFailover());
            }
        } catch (RequestFailedException failure) {
            throw hasBegun ? undo(failure) : failure;
        }
        makeWritable();
        awaitLeaders();
        return rewindGroupsAndReport();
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
            if (link.isReadOnly() && (request.endsMirror() || request.topics().contains(name))) {
                chosen.put(name, link.topic());
            }
        });
        return chosen;
    }

    private void checkStillPossible() {
        ClusterImage image = actions.image();
        if (hasBegun && log.isReplaced(image)) {
            throw new RequestFailedException(
                    ErrorCode.UNSAFE_CHANGE,
                    "another promotion or failover of mirror " + mirror.name() + " has taken over, or this broker was"
                            + " taken for dead; see \"lograft mirror describe\"");
        }
        if (hasBegun && !request.isFailover()) {
            ChangeOverRequest.failureIn(image, topics.keySet()).ifPresent(reason -> {
                throw request.refusal(reason);
            });
        }
    }

    /** A source that cannot be reached at the beginning refuses the request at once. */
    private void createNewestTopics() {
        ChangeOverActions.SyncedTopics synced = retries.call(actions::syncTopics, ErrorCode::isRetriable);
        topics = chosen(actions.image());
        checkAllMirrored(synced);
    }

    private void checkAllMirrored(ChangeOverActions.SyncedTopics synced) {
        request.refusalOf(synced, topics.keySet()).ifPresent(reason -> {
            throw request.refusal(reason);
        });
        notes.addAll(synced.notes());
        synced.skipped().forEach((name, reason) -> {
            if (!topics.containsKey(name)) {
                // The reason ends with a cure that needs the mirror.
                notes.add("topic " + name + " was NOT promoted, and the source may have records of it that are missing"
                        + " here" + (request.endsMirror() ? "" : ". It is not mirrored: " + reason));
            }
        });
    }

    /** Stores the step in the metadata. The first one takes the place of any other attempt, and may lose a race for it. */
    private void store(Step step) {
        boolean mayLoseRace = !hasBegun;
        retries.run(
                () -> actions.submit(log.step(
                        step,
                        hasBegun
                                ? log.id()
                                : actions.image()
                                        .mirrors()
                                        .progress(mirror.name())
                                        .attemptId(),
                        topics.values(),
                        step == Step.FREEZING ? frozen : new TreeSet<>())),
                code -> ChangeOverRetries.mayPass(code) || (mayLoseRace && code == ErrorCode.UNSAFE_CHANGE));
        hasBegun = true;
        checkStillPossible();
    }

    /** Updates {@link #copies}, and returns true if every live broker has answered from the newest metadata. */
    private boolean collectProgress() {
        ChangeOverActions.Progress progress = retries.call(actions::progress);
        copies = progress.copies().stream()
                .filter(copy -> topics.containsKey(copy.getTopic()))
                .toList();
        return progress.isCurrent();
    }

    private Optional<String> copyFarBehind() {
        collectProgress();
        // A throttled mirror pauses after each large batch.
        long lagMsMax = mirror.throttleBytesPerSecond() > 0 ? 2 * CLOSE_MS : CLOSE_MS;
        return copies.stream()
                .filter(copy -> !copy.getState().equals(MirrorCopies.MIRRORING) || copy.getLagMs() > lagMsMax)
                .findFirst()
                .map(copy -> copy.getState().equals(MirrorCopies.MIRRORING)
                        ? MirrorCopies.withNote(
                                copy,
                                MirrorCopies.partition(copy) + " is " + Amount.ofSeconds(copy.getLagMs() / 1_000)
                                        + " behind the source")
                        : MirrorCopies.described(copy));
    }

    /** Makes the source's topics read-only where that is possible. Their names are stored first. */
    private void freezeSource() {
        retries.call(() -> actions.sourceAccess(names())).forEach((topic, access) -> {
            switch (access) {
                case WRITABLE -> frozen.add(topic);
                case READ_ONLY -> foundFrozen.add(topic);
                case NOT_SETTABLE, UNKNOWN -> open.add(topic);
            }
        });
        store(Step.FREEZING);
        mayHaveFrozen = true;
        SortedMap<String, String> refusals = retries.call(() -> actions.setReadOnly(new TreeSet<>(frozen), true));
        notes.addAll(refusals.values());
        open.addAll(refusals.keySet());
    }

    private Optional<String> sourceStillMoving() {
        ChangeOverActions.SourceEnds ends = retries.call(() -> actions.sourceEnds(names()));
        return quiescence.check(ends, actions.nowMs());
    }

    private Optional<String> copyBehind() {
        collectProgress();
        return quiescence.notReached(copies);
    }

    /** The end offsets are exact only once all leaders have stopped. */
    private Optional<String> copyStillRunning() {
        boolean isCurrent = collectProgress();
        return copies.stream()
                .filter(copy -> !copy.getState().equals(MirrorCopies.STOPPED))
                .findFirst()
                .map(MirrorCopies::described)
                .or(() -> isCurrent
                        ? Optional.empty()
                        : Optional.of("a broker here does not answer, or is behind the metadata"));
    }

    /** Returns the groups whose offsets are not copied, with the reasons. */
    private Map<String, String> copyOffsetsAndAcls() {
        ChangeOverActions.CopiedOffsets copied = retries.call(() -> actions.copyOffsets(names()));
        retries.requireNone(copied.blockedReason());
        notes.addAll(copied.notes());
        copiedGroups = copied.groups();
        return copied.refusals();
    }

    /** Waits a while until the copies have deleted what they held for the former offsets. */
    private void awaitDeletions() {
        long endMs = actions.nowMs() + (areDeletionsAllowed() ? FOLLOW_DELETIONS_MS : 0);
        if (undeleted(Map.of()).isEmpty()) {
            return;
        }
        for (List<TopicPartition> left = undeleted(starts()); !left.isEmpty(); left = undeleted(starts())) {
            if (actions.nowMs() >= endMs) {
                notes.add("records that the source has deleted may still be here, in " + Amount.some(left)
                        + (areDeletionsAllowed() ? "" : ", because deletions are paused"));
                return;
            }
            retries.pause();
        }
    }

    private boolean areDeletionsAllowed() {
        return actions.image().deletionGate().allows(Deletion.BY_AGE);
    }

    /** A start that cannot be read counts as 0. */
    private Map<TopicPartition, Long> starts() {
        return retries.call(() -> {
            try {
                return actions.localStarts(names());
            } catch (RequestFailedException unknown) {
                return Map.of();
            }
        });
    }

    private List<TopicPartition> undeleted(Map<TopicPartition, Long> starts) {
        ClusterImage image = actions.image();
        return copies.stream()
                .map(MirrorCopies::partition)
                .filter(partition -> starts.getOrDefault(partition, 0L)
                        < MirrorHoldPlanner.releasedStart(
                                image, new PartitionId(topics.get(partition.topic()), partition.partition())))
                .toList();
    }

    /**
     * Gives the attempt up at a serious finding that the request does not accept, and returns the other findings. An
     * incomplete comparison is repeated until the deadline.
     */
    private List<MirrorFinding> checkClusters(Map<String, String> refusedGroups) {
        while (true) {
            List<MirrorFinding> findings = retries.call(() -> actions.check(
                    request.topics(), refusedGroups, Math.max(CHECK_MS_MIN, request.deadlineMs() - actions.nowMs())));
            Optional<String> refusal = request.refusalOf(findings);
            if (!request.needsAnotherCheck(findings)) {
                retries.requireNone(refusal);
                return findings;
            }
            retries.pauseUnlessLate(refusal.orElseThrow());
        }
    }

    /** Gives the attempt up if the source has changed while the copy stopped. */
    private void checkSourceUnchanged() {
        checkAllMirrored(retries.call(actions::syncTopics));
        // The undo of an earlier attempt may reach the source late.
        SortedMap<String, Access> access = retries.call(() -> actions.sourceAccess(names()));
        List<String> thawed = access.keySet().stream()
                .filter(topic -> access.get(topic) == Access.WRITABLE && !open.contains(topic))
                .toList();
        if (!thawed.isEmpty()) {
            throw request.refusal("read.only was removed from " + Amount.some(thawed) + " at the source meanwhile");
        }
        retries.requireNone(sourceStillMoving().or(() -> quiescence.notReached(copies)));
    }

    /** Its outcome may be unknown, so it decides itself whether a failure is undone. */
    private void makeWritable() {
        Check.that(hasBegun, "a change-over changes topics before it has stored a step");
        notes.addAll(completion().notesOnWhatIsLeft(open));
        long endMs = Math.max(request.deadlineMs(), actions.nowMs() + COMPLETE_MS);
        while (true) {
            try {
                ChangeOverCompletion completion = completion();
                actions.submit(log.complete(
                        request.goal(),
                        completion.endOffsets(),
                        request.endsMirror(),
                        completion.farSourceEnds(),
                        actions.image().supports(Feature.EARLIEST_RESET) ? actions.wallMs() : 0));
                return;
            } catch (RequestFailedException failure) {
                if (!ChangeOverRetries.mayPass(failure.code())) {
                    throw undo(failure);
                }
                // The topics may be writable, so the source must stay as it is.
                if (actions.nowMs() >= endMs) {
                    throw unknownOutcome(failure);
                }
                actions.sleep(ChangeOverRetries.POLL_MS);
            }
        }
    }

    /** Waits a moment until the leaders know, because Kafka's producers do not retry a refusal. */
    private void awaitLeaders() {
        long endMs = actions.nowMs() + SPREAD_MS;
        while (isAnyLeaderBehind() && actions.nowMs() < endMs) {
            actions.sleep(ChangeOverRetries.POLL_MS);
        }
    }

    private boolean isAnyLeaderBehind() {
        try {
            return !actions.progress().isCurrent();
        } catch (RequestFailedException unknown) {
            // The topics are writable, so nothing may fail or delay the command any more.
            return false;
        }
    }

    private Outcome rewindGroupsAndReport() {
        MirrorLocalOffsets groups = readGroups().orElse(MirrorLocalOffsets.NONE);
        if (topics.isEmpty()) {
            notes.add("no topic was read-only any more");
        }
        FailoverGroupRewind.Result rewound =
                new FailoverGroupRewind(actions, request).run(groups, names(), this::readGroups);
        notes.addAll(rewound.notes());
        return new Outcome(names(), List.copyOf(notes), groups, rewound.safeGroups());
    }

    /** Reads the offsets here, or returns empty if that keeps failing. It comes last, so that a missing coordinator cannot hold a failover up. */
    private Optional<MirrorLocalOffsets> readGroups() {
        long endMs = actions.nowMs() + READ_GROUPS_MS;
        while (true) {
            try {
                MirrorLocalOffsets groups =
                        actions.localGroups(request.topicsIn(actions.image(), link -> !link.isReadOnly()));
                if (!request.isFailover() && !topics.isEmpty()) {
                    notes.addAll(groups.notesAfterPromotion(topics.keySet(), copiedGroups));
                }
                return Optional.of(groups);
            } catch (RequestFailedException failure) {
                if (actions.nowMs() >= endMs) {
                    notes.add("it is NOT known whether groups skip deleted records: " + failure.getMessage()
                            + ". Repeat the command before they start");
                    return Optional.empty();
                }
                actions.sleep(ChangeOverRetries.POLL_MS);
            }
        }
    }

    /** Tries once to roll the attempt back, and returns the failure with what is left at the source. */
    private RequestFailedException undo(RequestFailedException failure) {
        ClusterImage image = actions.image();
        foundFrozen.removeAll(image.mirrors().progress(mirror.name()).frozen());
        RequestFailedException cause = foundFrozen.isEmpty() || log.isReplaced(image)
                ? failure
                : failure.and("These topics had read.only=true at the source already, and keep it: "
                        + Amount.some(List.copyOf(foundFrozen)));
        return MirrorChangeOverUndo.tryOnce(actions, cause, log, topics.values(), mayHaveFrozen ? frozen : Set.of());
    }

    private SortedSet<String> names() {
        return new TreeSet<>(topics.keySet());
    }

    private ChangeOverSchemaIds schemaIds() {
        return new ChangeOverSchemaIds(actions, retries, mirror, topics.values());
    }

    private ChangeOverCompletion completion() {
        return new ChangeOverCompletion(actions.image(), request, topics, copies);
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
