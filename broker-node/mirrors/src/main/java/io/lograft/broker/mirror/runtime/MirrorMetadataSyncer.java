package io.lograft.broker.mirror.runtime;

import io.lograft.broker.mirror.FailoverGroupsAtRisk;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorOffsetSyncPhase;
import io.lograft.broker.mirror.MirrorPartitionReport;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.proto.v1.UpkeepStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Periodically syncs a mirror's topics, group offsets, schemas, ACLs and users from the source. It runs on one broker
 * of the cluster. Owned by: its own loop, except for the methods marked "any thread".
 */
final class MirrorMetadataSyncer implements MirrorLoop.Work {
    private static final int NOTES_MAX = 100;
    private static final String OFFSETS = "offsets";
    private static final String TOPICS = "topics";
    private static final String ACCESS = "access";

    /** A mirror that keeps up has reached a snapshot of the offsets after this time. */
    private static final long COMMIT_DELAY_MS = 400;

    /** Offsets that wait are looked at again this often. */
    private static final long COMMIT_RETRY_MS = 1_000;

    private static final long NEVER = Long.MAX_VALUE;

    private record Offsets(OptionalLong readAtMs, int groupCount, List<String> notes) {}

    private final MirrorContext context;
    private final Mirror mirror;
    private final MirrorLoop loop;
    private final MirrorOffsetSync offsetSync;
    private volatile List<String> topicNotes = List.of();
    private volatile List<String> schemaNotes = List.of();
    private volatile List<String> readNotes = List.of();
    private volatile List<String> accessNotes = List.of();

    /** When each part was last copied in full, or else when this broker took over. */
    private final Map<String, Long> copiedAtMs = new ConcurrentSkipListMap<>();

    /** When the offsets were last read, and last committed as far as the records allow, without an error. */
    private volatile long lastReadMs;

    private volatile long lastCommitMs;

    private volatile Offsets offsets = new Offsets(OptionalLong.empty(), 0, List.of());

    /** The selected topics that the mirror is not going to create. No offset waits for them. */
    private Set<String> leftOut = Set.of();

    private boolean isBusy;
    private CompletableFuture<?> schemaCopy = CompletableFuture.completedFuture(null);
    private long topicsAtMs;
    private long readAtMs;
    private long accessAtMs;
    private long commitAtMs = NEVER;

    MirrorMetadataSyncer(MirrorContext context, Mirror mirror) {
        this.context = context;
        this.mirror = mirror;
        this.loop = context.loop("mirror-upkeep", mirror, this);
        this.offsetSync = new MirrorOffsetSync(context, mirror, loop, MirrorOffsetSyncPhase.REGULAR);
        this.topicsAtMs = nowMs();
        this.readAtMs = topicsAtMs;
        this.accessAtMs = topicsAtMs;
        this.lastReadMs = topicsAtMs;
        this.lastCommitMs = topicsAtMs;
        Stream.of(OFFSETS, TOPICS, ACCESS).forEach(part -> copiedAtMs.put(part, topicsAtMs));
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
        return status.build();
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

    @Override
    public long turn() {
        // The one that is overdue the longest comes first, so that a slow source holds none of them up for ever.
        long dueMs = Math.min(Math.min(commitAtMs, accessAtMs), Math.min(topicsAtMs, readAtMs));
        if (!isBusy && nowMs() >= dueMs) {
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
        return MirrorLoop.TURN_MS;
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
        start(
                () -> MirrorAclSync.follow(context, mirror, loop).thenRun(() -> {
                    accessNotes = List.of();
                    copiedAtMs.put(ACCESS, nowMs());
                }),
                error -> accessNotes = List.of("changes of ACLs and users are not all copied now: " + error),
                () -> accessAtMs = nowMs() + context.settings().topicsInterval().toMillis());
    }

    private void copyTopics() {
        start(
                () -> {
                    SourceClusterClient source = loop.source();
                    return source.view()
                            .thenCompose(view -> MirrorTopicSync.read(context, mirror, source, view))
                            .thenCompose(sync -> sync.apply()
                                    .thenAcceptAsync(
                                            refusals -> {
                                                topicNotes = sync.notes(refusals);
                                                leftOut = sync.leftOut();
                                                if (refusals.isEmpty()) {
                                                    copiedAtMs.put(TOPICS, nowMs());
                                                }
                                            },
                                            loop));
                },
                error -> topicNotes = List.of("new topics and settings are not copied now: " + error),
                () -> topicsAtMs = nowMs() + context.settings().topicsInterval().toMillis());
    }

    private void readOffsets() {
        start(
                () -> offsetSync.read(this::isOrWillBeMirrored).thenRun(() -> {
                    readNotes = List.of();
                    lastReadMs = nowMs();
                    commitAtMs = Math.min(commitAtMs, nowMs() + COMMIT_DELAY_MS);
                }),
                error -> readNotes = List.of("the groups' offsets are not copied now: " + error),
                () -> readAtMs = nowMs() + context.settings().offsetsInterval().toMillis());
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
        start(
                () -> MirrorStatusSnapshot.of(context, mirror.name())
                        .thenComposeAsync(collected -> commitOffsets(collected.copies()), loop)
                        .thenRun(() -> lastCommitMs = nowMs()),
                error -> {
                    List<String> notes = List.of("the groups' offsets are not copied now: " + error);
                    offsets = new Offsets(offsets.readAtMs(), offsets.groupCount(), notes);
                    commitAtMs = nowMs() + COMMIT_RETRY_MS;
                },
                () -> {});
    }

    private CompletableFuture<Void> commitOffsets(List<MirrorPartitionReport> copies) {
        return offsetSync
                .commitReached(copies)
                .thenCompose(outcome -> offsetSync.groupsAtRisk(copies).thenCompose(atRisk -> {
                    commitAtMs =
                            outcome.behind().isEmpty() && outcome.readAtMs().isPresent()
                                    ? NEVER
                                    : nowMs() + COMMIT_RETRY_MS;
                    if (outcome.readAtMs().isEmpty()) {
                        // Only offsets that have passed the barrier prove that a group is safe again.
                        context.image()
                                .mirrors()
                                .progress(mirror.name())
                                .groupsAtRisk()
                                .forEach(atRisk::add);
                    }
                    publish(outcome, atRisk);
                    return store(atRisk.byGroup());
                }));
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
            notes.add("these groups have no offsets here that agree with the copied records, and must be reset after a"
                    + " failover: " + Amount.some(groups));
        }
        offsets = new Offsets(last.readAtMs(), last.groupCount(), notes);
    }

    private CompletableFuture<Void> store(SortedMap<String, List<String>> atRisk) {
        ClusterImage image = context.image();
        return !image.supports(Feature.MIRROR_PROGRESS)
                        || image.mirrors()
                                .progress(mirror.name())
                                .groupsAtRisk()
                                .equals(atRisk)
                ? CompletableFuture.completedFuture(null)
                : context.metadata().change(new MirrorChange.NameGroupsAtRisk(mirror.name(), atRisk));
    }

    private void start(Supplier<CompletableFuture<Void>> work, Consumer<String> onError, Runnable atEnd) {
        isBusy = true;
        var unused = CompletableFuture.completedFuture(null)
                .thenCompose(now -> work.get())
                .whenComplete((done, failure) -> loop.execute(() -> {
                    isBusy = false;
                    if (failure != null) {
                        onError.accept(MirrorFailures.of(failure).getMessage());
                        loop.disconnect();
                    }
                    atEnd.run();
                }));
    }

    private long nowMs() {
        return context.clock().nowMs();
    }
}
