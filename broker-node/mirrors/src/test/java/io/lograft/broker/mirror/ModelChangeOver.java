package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.mirror.MirrorChangeOverEvent.Access;
import io.lograft.metadata.command.Feature;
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
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** A mirror of the topics "a" and "b", on the real rules of the metadata, with a source and leaders in memory. */
final class ModelChangeOver {
    static final String MIRROR = "old";
    static final List<String> TOPICS = List.of("a", "b");
    static final long END = 7;
    private static final int STEPS_MAX = 2_000;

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
    long start;
    Set<String> copiedGroups = Set.of();

    /** Empty while the coordinators here do not answer. */
    Optional<MirrorLocalOffsets> groups = Optional.of(MirrorLocalOffsets.NONE);

    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private long nowMs;
    private long lastId;

    ModelChangeOver(int metadataVersion) {
        metadata.submit(new MetadataCommand.RaiseMetadataVersion(metadataVersion))
                .join();
        change(new MirrorChange.Define(new Mirror(
                MIRROR,
                new Mirror.Source(
                        "source:9092",
                        "",
                        "source",
                        Feature.OFFSET_JUMPS.isSupportedAt(metadataVersion) ? "http://registry" : ""),
                Mirror.Selection.ALL,
                0,
                false,
                Mirror.State.RUNNING)));
        for (String name : TOPICS) {
            TopicId id = new TopicId(1, name.charAt(0));
            change(new MirrorChange.LinkNew(
                    TopicLink.of(id, MIRROR, new TopicLink.Origin(id, List.of("source"))),
                    new MetadataCommand.CreateTopic(
                            id, name, 1, 2, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false)));
        }
    }

    /** One run of a core, which a test can leave at any step, as a broker that dies does. */
    final class Run {
        private final ChangeOverProcedure core;
        private MirrorChangeOverEffect effect;

        private Run(ChangeOverProcedure core) {
            this.core = core;
            on(new MirrorChangeOverEvent.Done());
        }

        void on(MirrorChangeOverEvent event) {
            effect = core.on(event, image(), nowMs);
        }

        /** Carries out the next effect, and does not tell the core. */
        MirrorChangeOverEvent act() {
            MirrorChangeOverEvent event = carryOut(effect);
            metadata.check();
            return event;
        }

        boolean isOver() {
            return effect instanceof MirrorChangeOverEffect.Succeed || effect instanceof MirrorChangeOverEffect.Fail;
        }

        /** Stops before the first such effect. */
        Run until(Predicate<MirrorChangeOverEffect> isNext) {
            for (int step = 0; !isNext.test(effect); step++) {
                if (step > STEPS_MAX) {
                    throw new AssertionError("the run does not end");
                }
                on(act());
            }
            return this;
        }

        List<String> notes() {
            until(any -> isOver());
            if (effect instanceof MirrorChangeOverEffect.Fail(RequestFailedException cause)) {
                throw cause;
            }
            return ((MirrorChangeOverEffect.Succeed) effect).notes();
        }

        RequestFailedException failure() {
            until(any -> isOver());
            return ((MirrorChangeOverEffect.Fail) effect).cause();
        }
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
        MirrorChangeOverCore.Request request =
                new MirrorChangeOverCore.Request(MIRROR, List.of(topics), isFailover, nowMs + 10_000);
        return new Run(new MirrorChangeOverCore(request, image(), ++lastId, FuzzedBroker.SELF));
    }

    Run undo() {
        return new Run(MirrorChangeOverUndoCore.ofAbandoned(progress(), ++lastId, FuzzedBroker.OTHER));
    }

    /** What the cluster does by itself after a broker has died. */
    void recover() {
        if (progress().attempt().isPresent()) {
            var unused = undo().notes();
        }
    }

    private MirrorChangeOverEvent carryOut(MirrorChangeOverEffect effect) {
        return switch (effect) {
            case MirrorChangeOverEffect.Wait(long ms) -> {
                nowMs += ms;
                yield new MirrorChangeOverEvent.Done();
            }
            case MirrorChangeOverEffect.Submit submit -> submit(submit.changes());
            case MirrorChangeOverEffect.CollectProgress survey ->
                new MirrorChangeOverEvent.ProgressCollected(
                        TOPICS.stream().map(this::report).toList(), true);
            case MirrorChangeOverEffect.SkipSchemaIds(int count) -> {
                schemaJumpCount += count;
                yield new MirrorChangeOverEvent.Done();
            }
            case MirrorChangeOverEffect.ReadStarts read ->
                new MirrorChangeOverEvent.StartsRead(ends(read.topics(), start));
            case MirrorChangeOverEffect.ReadGroups read ->
                groups.<MirrorChangeOverEvent>map(MirrorChangeOverEvent.GroupsRead::new)
                        .orElse(new MirrorChangeOverEvent.Failed(
                                new RequestFailedException(ErrorCode.COORDINATOR_NOT_AVAILABLE, "no coordinator")));
            case MirrorChangeOverEffect.Succeed over -> throw new AssertionError(over);
            case MirrorChangeOverEffect.Fail over -> throw new AssertionError(over);
            case MirrorChangeOverEffect any
            when isSourceDown -> new MirrorChangeOverEvent.Failed(MirrorFailures.ofSource("the source is down"));
            case MirrorChangeOverEffect.SyncTopics sync ->
                new MirrorChangeOverEvent.TopicsSynced(
                        copied.stream()
                                .filter(name ->
                                        !TOPICS.contains(name) || link(name).isReadOnly())
                                .toList(),
                        skipped,
                        List.of());
            case MirrorChangeOverEffect.CopyOffsets copy ->
                new MirrorChangeOverEvent.OffsetsCopied(Optional.empty(), copiedGroups, List.of());
            case MirrorChangeOverEffect.ReadAccess read -> {
                SortedMap<String, Access> access = new TreeMap<>();
                read.topics()
                        .forEach(topic ->
                                access.put(topic, frozen.contains(topic) ? Access.READ_ONLY : Access.WRITABLE));
                yield new MirrorChangeOverEvent.AccessRead(access);
            }
            case MirrorChangeOverEffect.SetReadOnly set -> alter(set);
            case MirrorChangeOverEffect.ReadEnds read ->
                new MirrorChangeOverEvent.EndsRead(
                        ends(read.topics(), isTransactionOpen ? 0 : sourceEnd), ends(read.topics(), sourceEnd));
        };
    }

    private MirrorChangeOverEvent alter(MirrorChangeOverEffect.SetReadOnly set) {
        SortedMap<String, String> refusals = new TreeMap<>();
        if (!mayAlter) {
            set.topics().forEach(topic -> refusals.put(topic, "no right to alter " + topic));
        } else if (set.isReadOnly()) {
            frozen.addAll(set.topics());
        } else {
            frozen.removeAll(set.topics());
        }
        return new MirrorChangeOverEvent.Altered(refusals);
    }

    private MirrorChangeOverEvent submit(List<MirrorChange> changes) {
        for (MirrorChange change : changes) {
            MetadataCommandReply reply = isQuorumDown
                    ? MetadataCommandReply.refused(ErrorCode.OUTCOME_UNKNOWN, "no controller")
                    : change(change);
            if (!reply.isOk()) {
                return new MirrorChangeOverEvent.Failed(MirrorFailures.of(reply));
            }
        }
        return new MirrorChangeOverEvent.Done();
    }

    MetadataCommandReply change(MirrorChange change) {
        return submit(new MetadataCommand.AlterMirror(change));
    }

    MetadataCommandReply submit(MetadataCommand command) {
        if (command.neededVersion() > image().metadataVersion()) {
            throw new AssertionError(command + " needs a later metadata version");
        }
        return metadata.submit(command).join();
    }

    private MirrorPartitionReport report(String topic) {
        String state = link(topic).state() == TopicLink.State.MIRRORING
                ? MirrorPartitionReport.MIRRORING
                : MirrorPartitionReport.STOPPED;
        return new MirrorPartitionReport(new TopicPartition(topic, 0), state, END, sourceEnd, 0, "", 0);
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
