package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.Task;
import io.lograft.broker.mirror.FailoverGroupsAtRisk;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorOffsetSyncPhase;
import io.lograft.broker.mirror.MirrorTopicPlan;
import io.lograft.broker.mirror.check.CheckedTopics;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.control.MirrorOwnership;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.proto.v1.CopyStatus;
import io.lograft.proto.v1.UpkeepStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Periodically syncs a mirror's topics, group offsets, schemas, ACLs and users from the source. It runs on one broker
 * of the cluster. Owned by: the task of its own loop, except for the methods marked "any thread".
 */
final class MirrorMetadataSyncer {
    private static final int NOTES_MAX = 100;
    private static final String OFFSETS = "offsets";
    private static final String TOPICS = "topics";
    private static final String ACCESS = "access";

    /** A mirror that keeps up has reached a snapshot of the offsets after this time. */
    private static final long COMMIT_DELAY_MS = 400;

    /** Offsets that wait are looked at again this often. */
    private static final long COMMIT_RETRY_MS = 1_000;

    /** The groups, ACLs and brokers' settings are compared with the source's in every so many rounds of the topics. */
    private static final int ROUNDS_PER_COMPARISON = 10;

    private static final long NEVER = Long.MAX_VALUE;

    private record Offsets(OptionalLong readAtMs, int groupCount, List<String> notes) {}

    /** What the last round of the topics has found. A failover shows the findings, as it cannot ask the source. */
    private record Compared(
            long atMs,
            List<MirrorFinding> findings,
            SortedMap<String, MirrorTopicPlan.Skip> uncopied,
            Map<String, String> refusals) {}

    private final MirrorContext context;
    private final Mirror mirror;
    private final MirrorLoop loop;
    private final MirrorOffsetSync offsetSync;
    private volatile List<String> topicNotes = List.of();
    private volatile List<String> schemaNotes = List.of();
    private volatile List<String> readNotes = List.of();
    private volatile List<String> accessNotes = List.of();
    private volatile Map<String, String> refusedGroups = Map.of();
    private volatile Optional<Compared> compared = Optional.empty();
    private List<MirrorFinding> findingsOnClients = List.of();
    private int topicRoundCount;

    /** When each part was last copied in full, or else when this broker took over. */
    private final Map<String, Long> copiedAtMs = new ConcurrentSkipListMap<>();

    /** When the offsets were last read, and last committed as far as the records allow, without an error. */
    private volatile long lastReadMs;

    private volatile long lastCommitMs;

    private volatile Offsets offsets = new Offsets(OptionalLong.empty(), 0, List.of());

    /** The selected topics that the mirror is not going to create. No offset waits for them. */
    private Set<String> leftOut = Set.of();

    private CompletableFuture<?> schemaCopy = CompletableFuture.completedFuture(null);
    private long topicsAtMs;
    private long readAtMs;
    private long accessAtMs;
    private long commitAtMs = NEVER;

    MirrorMetadataSyncer(MirrorContext context, Mirror mirror) {
        this.context = context;
        this.mirror = mirror;
        MirrorTaskLoop task = new MirrorTaskLoop(context, "mirror-upkeep", mirror);
        this.loop = task.loop();
        this.offsetSync = new MirrorOffsetSync(context, mirror, loop, MirrorOffsetSyncPhase.REGULAR);
        this.topicsAtMs = nowMs();
        this.readAtMs = topicsAtMs;
        this.accessAtMs = topicsAtMs;
        this.lastReadMs = topicsAtMs;
        this.lastCommitMs = topicsAtMs;
        Stream.of(OFFSETS, TOPICS, ACCESS).forEach(part -> copiedAtMs.put(part, topicsAtMs));
        task.execute(this::run);
    }

    MirrorLoop loop() {
        return loop;
    }

    /** Returns the status of the syncs. Callable from any thread. */
    UpkeepStatus status() {
        Offsets last = offsets;
        UpkeepStatus.Builder status = UpkeepStatus.newBuilder()
                .setGroupCount(last.groupCount())
                .addAllNotes(Stream.of(accessNotes, readNotes, last.notes(), schemaNotes, topicNotes)
                        .flatMap(List::stream)
                        .limit(NOTES_MAX)
                        .toList());
        last.readAtMs().ifPresent(atMs -> status.setOffsetsAgeMs(nowMs() - atMs));
        compared.ifPresent(known -> status.addAllFindings(MirrorCheck.messages(known.findings()))
                .setFindingsAgeMs(nowMs() - known.atMs())
                .putAllRefusedTopics(known.refusals()));
        return status.putAllRefusedGroups(refusedGroups).build();
    }

    /** Returns the selected topics that are not copied until the operator acts. Any thread. */
    SortedMap<String, MirrorTopicPlan.Skip> uncopiedTopics() {
        return compared.map(Compared::uncopied).orElse(Collections.emptySortedMap());
    }

    /** The age of each part that is copied. Any thread. */
    SortedMap<String, Long> agesMs() {
        SortedMap<String, Long> ages = new TreeMap<>();
        copiedAtMs.forEach((part, atMs) -> ages.put(part, nowMs() - atMs));
        return ages;
    }

    /**
     * Returns for how long each part has not been synced without an error. Offsets that only wait for their records count as
     * synced, because their age is the mirror's lag. Any thread.
     */
    SortedMap<String, Long> sinceSuccessMs() {
        SortedMap<String, Long> durations = agesMs();
        durations.put(OFFSETS, nowMs() - Math.min(lastReadMs, lastCommitMs));
        return durations;
    }

    private void run() {
        while (true) {
            // The one that is overdue the longest comes first, so that a slow source holds none of them up for ever.
            long dueMs = Math.min(Math.min(commitAtMs, accessAtMs), Math.min(topicsAtMs, readAtMs));
            Task.sleep(dueMs - nowMs());
            if (dueMs == accessAtMs) {
                copyAccess();
            } else if (dueMs == topicsAtMs) {
                copySchemas();
                copyTopics();
            } else if (dueMs == commitAtMs) {
                commitOffsets();
            } else {
                readOffsets();
            }
        }
    }

    /** Brings the schemas that no copied record uses yet. It runs beside the rest, which a slow registry must not delay. */
    private void copySchemas() {
        Optional<MirrorSchemaCopier> schemas = context.sources().schemas(mirror.source());
        if (schemas.isPresent() && schemaCopy.isDone()) {
            schemaCopy = schemas.get()
                    .copyAll()
                    .exceptionally(failure -> List.of(MirrorFailures.of(failure).getMessage()))
                    .thenAccept(notes -> schemaNotes = notes);
        }
    }

    private void copyAccess() {
        try {
            MirrorAclSync.follow(context, mirror, loop);
            accessNotes = List.of();
            copiedAtMs.put(ACCESS, nowMs());
        } catch (RuntimeException failure) {
            accessNotes = failed("changes of ACLs and users are not all copied now", failure);
        }
        accessAtMs = nowMs() + context.settings().topicsInterval().toMillis();
    }

    private void copyTopics() {
        try {
            MirrorTopicSync sync = MirrorTopicSync.read(
                    context, mirror, loop.source(), await(loop.source().view()));
            await(new SchemaIdPause(context).beginIfSchemasStayBehind(mirror, sync.view()));
            SortedMap<String, String> refusals = sync.apply();
            topicNotes = sync.notes(refusals);
            leftOut = sync.leftOut();
            if (refusals.isEmpty()) {
                copiedAtMs.put(TOPICS, nowMs());
            }
            if (sync.createsTopics()
                    && !MirrorOwnership.promotedTopics(context.image(), mirror.name())
                            .isEmpty()) {
                // Some ACLs for prefixes are then copied topic by topic.
                copyAccess();
            }
            compare(sync, refusals);
        } catch (RuntimeException failure) {
            topicNotes = failed("new topics and settings are not copied now", failure);
        }
        topicsAtMs = nowMs() + context.settings().topicsInterval().toMillis();
    }

    private void compare(MirrorTopicSync sync, SortedMap<String, String> refusals) {
        CheckedTopics topics = CheckedTopics.of(context.image(), mirror, List.of());
        MirrorComparison comparison = new MirrorComparison(context, topics, loop.source(), sync);
        // A comparison that has failed, as while the brokers start, is repeated in the next round.
        boolean isIncomplete = findingsOnClients.stream()
                .anyMatch(finding -> finding.subjects().equals(List.of(MirrorComparison.GROUPS)));
        if (topicRoundCount++ % ROUNDS_PER_COMPARISON == 0 || isIncomplete) {
            findingsOnClients = comparison.ofClients(refusedGroups);
        }
        List<MirrorFinding> findings = new ArrayList<>(comparison.ofTopics(refusals));
        findings.addAll(findingsOnClients);
        findings.addAll(comparison.ofSchemas(schemaNotes));
        compared = Optional.of(new Compared(nowMs(), findings, sync.uncopied(refusals), first(refusals)));
    }

    private static Map<String, String> first(SortedMap<String, String> refusals) {
        return refusals.entrySet().stream()
                .limit(NOTES_MAX)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private void readOffsets() {
        try {
            offsetSync.read(this::isOrWillBeMirrored);
            readNotes = List.of();
            lastReadMs = nowMs();
            commitAtMs = Math.min(commitAtMs, nowMs() + COMMIT_DELAY_MS);
        } catch (RuntimeException failure) {
            readNotes = failed("the groups' offsets are not copied now", failure);
        }
        readAtMs = nowMs() + context.settings().offsetsInterval().toMillis();
    }

    private boolean isOrWillBeMirrored(String name) {
        ClusterImage image = context.image();
        return image.topic(name)
                .map(topic -> image.mirrors()
                        .readOnlyLink(topic.id())
                        .filter(link -> link.mirror().equals(mirror.name()))
                        .isPresent())
                .orElse(!leftOut.contains(name));
    }

    private void commitOffsets() {
        try {
            commitOffsets(await(MirrorStatusSnapshot.of(context, mirror.name())).partitions());
            lastCommitMs = nowMs();
        } catch (RuntimeException failure) {
            List<String> notes = failed("the groups' offsets are not copied now", failure);
            offsets = new Offsets(offsets.readAtMs(), offsets.groupCount(), notes);
            commitAtMs = nowMs() + COMMIT_RETRY_MS;
        }
    }

    private void commitOffsets(List<CopyStatus> copies) {
        MirrorOffsetSync.Outcome outcome = offsetSync.commitReached(copies);
        FailoverGroupsAtRisk atRisk = offsetSync.groupsAtRisk(copies);
        commitAtMs = outcome.behind().isEmpty() && outcome.readAtMs().isPresent() ? NEVER : nowMs() + COMMIT_RETRY_MS;
        if (outcome.readAtMs().isEmpty()) {
            // Only offsets that have passed the barrier prove that a group is safe again.
            context.image().mirrors().progress(mirror.name()).groupsAtRisk().forEach(atRisk::add);
        }
        refusedGroups = first(outcome.refusals());
        publish(outcome, atRisk);
        store(atRisk.byGroup());
    }

    private void publish(MirrorOffsetSync.Outcome outcome, FailoverGroupsAtRisk atRisk) {
        Offsets last = outcome.readAtMs().isPresent()
                ? new Offsets(outcome.readAtMs(), outcome.groupCount(), List.of())
                : offsets;
        outcome.readAtMs().ifPresent(atMs -> copiedAtMs.put(OFFSETS, atMs));
        List<String> notes = new ArrayList<>(outcome.notes());
        boolean isLate = last.readAtMs().isEmpty()
                || nowMs() - last.readAtMs().getAsLong()
                        > 2 * context.settings().offsetsInterval().toMillis();
        if (isLate && !outcome.behind().isEmpty()) {
            notes.add("the groups' newer offsets wait until the records before them are copied in "
                    + Amount.some(outcome.behind()));
        }
        if (isLate && !outcome.gaps().isEmpty()) {
            notes.add("the groups' newer offsets are left out, because the source may have deleted their records before"
                    + " they were copied in " + Amount.some(outcome.gaps())
                    + ". Let the mirror catch up, or give these topics a mirror of their own");
        }
        List<String> groups = atRisk.byGroup().keySet().stream()
                .map(TopicNameAndConfigValidator::abbreviate)
                .toList();
        if (!groups.isEmpty()) {
            notes.add("these groups have no offsets here that agree with the copied records, so they start at the first"
                    + " record after a failover: " + Amount.some(groups));
        }
        offsets = new Offsets(last.readAtMs(), last.groupCount(), notes);
    }

    private void store(SortedMap<String, List<String>> atRisk) {
        if (!context.image().mirrors().progress(mirror.name()).groupsAtRisk().equals(atRisk)) {
            await(context.metadata().change(new MirrorChange.NameGroupsAtRisk(mirror.name(), atRisk)));
        }
    }

    /** Returns the note on a failure. The next sync connects again. */
    private List<String> failed(String consequence, RuntimeException failure) {
        loop.disconnect();
        return List.of(consequence + ": " + MirrorFailures.of(failure).getMessage());
    }

    private long nowMs() {
        return context.clock().nowMs();
    }
}
