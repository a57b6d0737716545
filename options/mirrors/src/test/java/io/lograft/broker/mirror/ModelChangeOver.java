package io.lograft.broker.mirror;

import static io.lograft.broker.concurrent.Task.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A mirror of the topics "a" and "b", on the real rules of the metadata, with a source and leaders in memory. */
final class ModelChangeOver {
    static final String MIRROR = "old";
    static final List<String> TOPICS = List.of("a", "b");
    static final long END = 7;
    static final long WALL_MS = 1_800_000_000_000L;
    private static final int STEPS_MAX = 2_000;
    private static final List<EventLoop> LOOPS = new ArrayList<>();

    /** The source's topics that are read-only. */
    final SortedSet<String> frozen = new TreeSet<>();

    final List<String> copied = new ArrayList<>(TOPICS);
    final SortedMap<String, String> skipped = new TreeMap<>();
    boolean isTransactionOpen;
    boolean isSourceDown;
    boolean isQuorumDown;
    boolean mayAlter = true;
    long sourceEnd = END;
    int schemaJumpCount;
    int dueSchemaJumpCount;
    boolean isRegistryDown;
    Map<String, String> refusedGroups = Map.of();
    Map<String, String> checkedRefusals = Map.of();
    Set<String> accepted = Set.of();

    /** Empty if the mirror has not compared the clusters by itself. */
    Optional<List<MirrorFinding>> findings = Optional.of(List.of());

    long start;
    Set<String> copiedGroups = Set.of();
    Set<String> runningGroups = Set.of();
    final SortedMap<String, SortedMap<TopicPartition, Long>> rewound = new TreeMap<>();

    /** Empty while the coordinators here do not answer. */
    Set<String> groupsInTransactions = Set.of();

    Optional<MirrorLocalOffsets> groups = Optional.of(MirrorLocalOffsets.NONE);

    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private long nowMs;
    private long lastId;

    ModelChangeOver() {
        this(Mirror.Selection.ALL);
    }

    ModelChangeOver(Mirror.Selection selection) {
        this(selection, "http://registry");
    }

    ModelChangeOver(Mirror.Selection selection, String registryUrl) {
        change(new MirrorChange.Define(new Mirror(
                MIRROR,
                new Mirror.Source("source:9092", "", "source", registryUrl),
                selection,
                0,
                false,
                Mirror.State.RUNNING)));
        for (String name : TOPICS) {
            TopicId id = new TopicId(1, name.charAt(0));
            change(new MirrorChange.LinkNew(
                    TopicLink.of(id, MIRROR, new TopicLink.Origin(id, List.of("source"))),
                    new MetadataCommand.CreateTopic(
                            id, name, 1, 2, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false, false)));
        }
    }

    /** The kinds of {@link ChangeOverActions}. */
    enum Action {
        SLEEP,
        STORE,
        COMPLETE,
        SYNC_TOPICS,
        PROGRESS,
        SOURCE_ACCESS,
        SET_READ_ONLY,
        SOURCE_ENDS,
        COPY_OFFSETS,
        LOCAL_STARTS,
        LOCAL_GROUPS,
        REWIND,
        CHECK,
        PAUSE_SCHEMA_IDS,
        SKIP_SCHEMA_IDS
    }

    /** One task, which waits before and after each action. So a test can leave it there, as a broker that dies does. */
    final class Run {
        private final EventLoop loop =
                EventLoop.withoutThread("model", Clock.SYSTEM, () -> {}).allowTasks();
        private final CompletableFuture<List<String>> notes;
        private CompletableFuture<Void> turn;
        private Action next;

        private Run(Function<ChangeOverActions, List<String>> procedure) {
            LOOPS.add(loop);
            notes = new TaskQueue(loop, 1).supply(() -> procedure.apply(new Actions(this)));
            loop.runBatch();
        }

        private <T> T perform(Action action, Supplier<T> work) {
            next = action;
            awaitTurn();
            try {
                return work.get();
            } finally {
                awaitTurn();
            }
        }

        private void awaitTurn() {
            turn = new CompletableFuture<>();
            await(turn);
        }

        private void giveTurn() {
            turn.complete(null);
            loop.runBatch();
        }

        /** Carries out the next action, and does not tell the procedure. */
        void act() {
            giveTurn();
            metadata.check();
        }

        void step() {
            act();
            giveTurn();
        }

        /** Carries out the next action, and tells the procedure that it has failed. A sleep cannot fail. */
        void stepWithLostAnswer() {
            act();
            if (next != Action.SLEEP) {
                turn.completeExceptionally(new RequestFailedException(ErrorCode.OUTCOME_UNKNOWN, "lost"));
            }
            giveTurn();
        }

        boolean isOver() {
            return notes.isDone();
        }

        /** Stops before the first such action. */
        Run until(Action action) {
            runUntil(() -> next == action);
            assertThat(notes).as("the run before " + action).isNotDone();
            return this;
        }

        private void runUntil(BooleanSupplier isThere) {
            for (int step = 0; !isOver() && !isThere.getAsBoolean(); step++) {
                if (step > STEPS_MAX) {
                    throw new AssertionError("the run does not end");
                }
                step();
            }
        }

        List<String> notes() {
            runUntil(() -> false);
            if (notes.isCompletedExceptionally()) {
                throw FutureErrors.unchecked(notes.exceptionNow());
            }
            return notes.resultNow();
        }

        RequestFailedException failure() {
            runUntil(() -> false);
            return (RequestFailedException) notes.exceptionNow();
        }
    }

    /** Ends the tasks of the runs that tests have left. */
    static void endRuns() {
        LOOPS.forEach(EventLoop::close);
        LOOPS.clear();
    }

    void pauseDeletions() {
        metadata.submit(new MetadataCommand.AlterSettings(
                        SettingsOwner.ALL_BROKERS,
                        new TreeMap<>(Map.of("deletions.paused", "true")),
                        new TreeSet<>(),
                        false))
                .join();
    }

    Run promote(String... topics) {
        return run(false, topics);
    }

    Run failOver(String... topics) {
        return run(true, topics);
    }

    private Run run(boolean isFailover, String... topics) {
        ChangeOverRequest request =
                new ChangeOverRequest(MIRROR, List.of(topics), isFailover, accepted, nowMs + 10_000);
        return new Run(actions -> new MirrorChangeOver(actions, request, ++lastId, FuzzedBroker.SELF)
                .run()
                .notes());
    }

    Run undo() {
        return new Run(actions -> {
            MirrorChangeOverUndo.ofAbandoned(actions, progress(), ++lastId, FuzzedBroker.OTHER);
            return List.of();
        });
    }

    /** What the cluster does by itself after a broker has died. */
    void recover() {
        if (progress().attempt().isPresent()) {
            undo().notes();
        }
    }

    private final class Actions implements ChangeOverActions {
        private final Run run;

        Actions(Run run) {
            this.run = run;
        }

        @Override
        public ClusterImage image() {
            return metadata.image();
        }

        @Override
        public long nowMs() {
            return nowMs;
        }

        @Override
        public long wallMs() {
            return WALL_MS + nowMs;
        }

        @Override
        public void sleep(long ms) {
            run.perform(Action.SLEEP, () -> nowMs += ms);
        }

        @Override
        public void showWait(String reason) {
            assertThat(reason).isNotBlank();
        }

        @Override
        public void submit(MirrorChange change) {
            run.perform(change instanceof MirrorChange.Complete ? Action.COMPLETE : Action.STORE, () -> {
                MirrorFailures.check(
                        isQuorumDown
                                ? MetadataCommandReply.refused(ErrorCode.OUTCOME_UNKNOWN, "no controller")
                                : change(change));
                return null;
            });
        }

        @Override
        public SyncedTopics syncTopics() {
            return atSource(
                    Action.SYNC_TOPICS,
                    () -> new SyncedTopics(
                            copied.stream()
                                    .filter(name ->
                                            !TOPICS.contains(name) || link(name).isReadOnly())
                                    .toList(),
                            skipped,
                            List.of(),
                            List.of()));
        }

        @Override
        public Progress progress() {
            return run.perform(
                    Action.PROGRESS,
                    () -> new Progress(
                            TOPICS.stream().map(ModelChangeOver.this::report).toList(), true));
        }

        @Override
        public SortedMap<String, Access> sourceAccess(SortedSet<String> topics) {
            return atSource(Action.SOURCE_ACCESS, () -> {
                SortedMap<String, Access> access = new TreeMap<>();
                topics.forEach(topic -> access.put(topic, frozen.contains(topic) ? Access.READ_ONLY : Access.WRITABLE));
                return access;
            });
        }

        @Override
        public SortedMap<String, String> setReadOnly(SortedSet<String> topics, boolean isReadOnly) {
            return atSource(Action.SET_READ_ONLY, () -> {
                SortedMap<String, String> refusals = new TreeMap<>();
                if (!mayAlter) {
                    topics.forEach(topic -> refusals.put(topic, "no right to alter " + topic));
                } else if (isReadOnly) {
                    frozen.addAll(topics);
                } else {
                    frozen.removeAll(topics);
                }
                return refusals;
            });
        }

        @Override
        public SourceEnds sourceEnds(SortedSet<String> topics) {
            return atSource(
                    Action.SOURCE_ENDS,
                    () -> new SourceEnds(ends(topics, isTransactionOpen ? 0 : sourceEnd), ends(topics, sourceEnd)));
        }

        @Override
        public CopiedOffsets copyOffsets(SortedSet<String> topics) {
            return atSource(
                    Action.COPY_OFFSETS,
                    () -> new CopiedOffsets(Optional.empty(), copiedGroups, refusedGroups, List.of()));
        }

        @Override
        public SortedMap<TopicPartition, Long> localStarts(SortedSet<String> topics) {
            return run.perform(Action.LOCAL_STARTS, () -> ends(topics, start));
        }

        @Override
        public MirrorLocalOffsets localGroups(SortedSet<String> topics) {
            return run.perform(
                    Action.LOCAL_GROUPS,
                    () -> groups.orElseThrow(
                            () -> new RequestFailedException(ErrorCode.COORDINATOR_NOT_AVAILABLE, "no coordinator")));
        }

        @Override
        public void rewind(String group, SortedMap<TopicPartition, Long> offsets) {
            run.perform(Action.REWIND, () -> {
                if (runningGroups.contains(group)) {
                    throw new RequestFailedException(ErrorCode.GROUP_NOT_EMPTY, "it has members");
                }
                groups = groups.map(here -> afterRewind(here, group, offsets));
                return rewound.put(group, offsets);
            });
        }

        /** A coordinator ignores the rewind if the group has committed here, also in an open transaction. */
        private MirrorLocalOffsets afterRewind(
                MirrorLocalOffsets here, String group, Map<TopicPartition, Long> starts) {
            List<MirrorLocalOffsets.Offset> offsets = new ArrayList<>(here.offsets());
            starts.forEach((partition, start) -> {
                Predicate<MirrorLocalOffsets.Offset> isSame = one ->
                        one.group().name().equals(group) && one.partition().equals(partition);
                if (!groupsInTransactions.contains(group)
                        && offsets.stream().filter(isSame).noneMatch(MirrorLocalOffsets.Offset::isOwn)) {
                    offsets.removeIf(isSame);
                    offsets.add(new MirrorLocalOffsets.Offset(
                            new MirrorLocalOffsets.Group(group, false, false), partition, start, 0, false));
                }
            });
            return new MirrorLocalOffsets(offsets, here.starts());
        }

        @Override
        public List<MirrorFinding> check(List<String> topics, Map<String, String> refusals, long limitMs) {
            checkedRefusals = refusals;
            return atSource(Action.CHECK, () -> findings.orElse(List.of()));
        }

        @Override
        public Optional<List<MirrorFinding>> lastFindings() {
            return findings;
        }

        @Override
        public void pauseSchemaIds(int jumpCount) {
            run.perform(Action.PAUSE_SCHEMA_IDS, () -> dueSchemaJumpCount = jumpCount);
        }

        @Override
        public void skipSchemaIds(int jumpCount) {
            run.perform(Action.SKIP_SCHEMA_IDS, () -> {
                if (isRegistryDown) {
                    throw new RequestFailedException(ErrorCode.UNAVAILABLE, "__schemas has no leader");
                }
                return schemaJumpCount += jumpCount;
            });
        }

        private <T> T atSource(Action action, Supplier<T> work) {
            return run.perform(action, () -> {
                if (isSourceDown) {
                    throw MirrorFailures.ofSource("the source is down");
                }
                return work.get();
            });
        }
    }

    MetadataCommandReply change(MirrorChange change) {
        return submit(new MetadataCommand.AlterMirror(change));
    }

    MetadataCommandReply submit(MetadataCommand command) {
        return metadata.submit(command).join();
    }

    private CopyStatus report(String topic) {
        String state = link(topic).state() == TopicLink.State.MIRRORING ? MirrorCopies.MIRRORING : MirrorCopies.STOPPED;
        return MirrorCopies.status(new TopicPartition(topic, 0), state)
                .setEndOffset(END)
                .setSourceEndOffset(sourceEnd)
                .setLagMs(0)
                .build();
    }

    private static SortedMap<TopicPartition, Long> ends(SortedSet<String> topics, long end) {
        SortedMap<TopicPartition, Long> ends = new TreeMap<>();
        topics.forEach(topic -> ends.put(new TopicPartition(topic, 0), end));
        return ends;
    }

    ClusterImage image() {
        return metadata.image();
    }

    MirrorProgress progress() {
        return image().mirrors().progress(MIRROR);
    }

    TopicLink link(String topic) {
        return image().mirrors().link(image().topic(topic).orElseThrow().id()).orElseThrow();
    }

    List<TopicLink.State> states() {
        return TOPICS.stream().map(topic -> link(topic).state()).toList();
    }

    Mirror.State mirrorState() {
        return image().mirrors().named(MIRROR).orElseThrow().state();
    }
}
