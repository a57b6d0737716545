package io.lograft.metadata.control;

import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorHold;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.MirrorTopicSelector;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Handles the metadata commands that create, change and delete mirrors and topic links. A link ties a local topic to
 * the mirror that copies records into it.
 */
public final class MirrorCommandHandler {
    /** Each mirror takes a thread on each broker. */
    public static final int MIRRORS_MAX = 32;

    private static final int NAME_CHARS_MAX = 100;
    private static final MetadataCommandResult NOTHING_TO_DO =
            new MetadataCommandResult(List.of(), MetadataCommandReply.OK);

    private MirrorCommandHandler() {}

    static MetadataCommandResult decide(ClusterImage image, MirrorChange change) {
        return switch (change) {
            case MirrorChange.Define(Mirror mirror) -> define(image, mirror);
            case MirrorChange.Switch(String name, Mirror.State state) ->
                ofMirror(image, name, mirror -> switchTo(image, mirror, state));
            case MirrorChange.Remove(String name) -> ofMirror(image, name, mirror -> remove(image, mirror));
            case MirrorChange.LinkNew link ->
                ofMirror(image, link.link().mirror(), mirror -> linkNew(image, mirror, link));
            case MirrorChange.LinkExisting(TopicLink link) ->
                ofMirror(image, link.mirror(), mirror -> linkExisting(image, link));
            case MirrorChange.Grow(MetadataCommand.AddPartitions add) -> grow(image, add);
            case MirrorChange.Advance advance -> ofLink(image, advance.topic(), link -> advance(image, link, advance));
            case MirrorChange.Fail(PartitionId partition, String reason) ->
                ofLink(image, partition.topic(), link -> fail(link, partition.partition(), reason));
            case MirrorChange.Skip(PartitionId partition, TopicLink.Gap gap) ->
                ofLink(image, partition.topic(), link -> skip(link, partition.partition(), gap));
            case MirrorChange.MoveHolds move -> ofLink(image, move.topic(), link -> moveHolds(link, move.holds()));
            case MirrorChange.ProgressChange step ->
                ofMirror(image, step.mirror(), mirror -> MirrorChangeOverHandler.decide(image, mirror, step));
            case MirrorChange.SetThrottle(String name, long rate) ->
                ofMirror(image, name, mirror -> throttle(mirror, rate));
            case MirrorChange.FollowAccess follow ->
                ofMirror(image, follow.mirror().name(), mirror -> MirrorAccessHandler.follow(image, mirror, follow));
            case MirrorChange.CopyAccess copy ->
                ofMirror(image, copy.mirror(), mirror -> MirrorAccessHandler.copy(image, mirror, copy));
            case MirrorChange.Select select ->
                ofMirror(image, select.mirror(), mirror -> select(image, mirror, select));
            case MirrorChange.Configure(MetadataCommand.AlterTopic settings) -> configure(image, settings);
            case MirrorChange.CopyGaps copy -> ofLink(image, copy.topic(), link -> copyGaps(image, link, copy.gaps()));
            case MirrorChange.CaughtUp report ->
                ofLink(
                        image,
                        report.topic(),
                        link -> link.isReadOnly()
                                ? put(link.with(link.findings().caughtUp(report.wallMs())))
                                : NOTHING_TO_DO);
        };
    }

    /** Returns a refusal if the mirror cannot be created. An identical existing mirror is not an error. */
    public static Optional<MetadataCommandReply> check(ClusterImage image, Mirror mirror) {
        String name = mirror.name();
        if (name.length() > NAME_CHARS_MAX
                || TopicNameAndConfigValidator.checkName(name).isPresent()) {
            return refusal(
                    ErrorCode.INVALID_REQUEST,
                    "'" + TopicNameAndConfigValidator.abbreviate(name) + "' is not a valid name of a mirror: 1 to "
                            + NAME_CHARS_MAX + " of ASCII letters, digits, '.', '_' and '-'");
        }
        if (mirror.source().clusterId().equals(image.clusterId())) {
            return refusal(
                    ErrorCode.INVALID_REQUEST,
                    mirror.source().address() + " belongs to this cluster, and a cluster cannot mirror itself");
        }

        Optional<Mirror> present = image.mirrors().named(name);
        if (present.isPresent() && !present.get().equals(mirror)) {
            return refusal(
                    ErrorCode.MIRROR_ALREADY_EXISTS,
                    "mirror " + name + " exists, with the source "
                            + present.get().source().address()
                            + "; choose another name, or if it has ended, run: "
                            + ShellCommand.lograft("mirror delete").argument(name));
        }
        if (present.isEmpty() && image.mirrors().all().size() >= MIRRORS_MAX) {
            return refusal(ErrorCode.POLICY_VIOLATION, "a cluster has at most " + MIRRORS_MAX + " mirrors");
        }
        return Optional.empty();
    }

    /** Returns the error reply for an unknown mirror name. */
    public static MetadataCommandReply unknown(String name) {
        return MetadataCommandReply.refused(
                ErrorCode.UNKNOWN_MIRROR,
                "no mirror has the name '" + TopicNameAndConfigValidator.abbreviate(name) + "'");
    }

    /** The refusal of a client's request for more partitions, if the topic is mirrored. */
    static Optional<MetadataCommandResult> checkNotMirrored(ClusterImage image, String topicName) {
        return image.topic(topicName)
                .flatMap(topic -> image.mirrors().readOnlyLink(topic.id()))
                .map(link -> MetadataCommandResult.refused(ErrorCode.TOPIC_READ_ONLY, link.refusalToWrite(topicName)));
    }

    /**
     * Returns a refusal if a client changes a mirrored topic's cleanup policy. The mirror would undo the change, but
     * until then the copy could drop records that the source keeps. The receiving broker calls this, because the
     * mirror's own changes use the same command.
     */
    public static Optional<MetadataCommandReply> checkKeepsPolicy(
            ClusterImage image, MetadataCommand.AlterTopic change) {
        String key = RetentionSettingTable.CLEANUP_POLICY.topicKey();
        return image.topic(change.name())
                .filter(topic -> change.set().containsKey(key)
                        ? !change.set().get(key).equals(topic.configs().get(key))
                        : change.remove().contains(key) && topic.configs().containsKey(key))
                .flatMap(topic -> image.mirrors().readOnlyLink(topic.id()))
                .map(link -> MetadataCommandReply.refused(
                        ErrorCode.TOPIC_READ_ONLY,
                        "topic " + change.name() + " gets its " + key + " from mirror " + link.mirror()
                                + "; change it at the source, or promote the topic first"));
    }

    private static MetadataCommandResult define(ClusterImage image, Mirror mirror) {
        return check(image, mirror)
                .map(refusal -> new MetadataCommandResult(List.of(), refusal))
                .orElseGet(() -> {
                    List<MetadataRecord> records = new ArrayList<>(List.of(new MetadataRecord.MirrorRecord(mirror)));
                    if (image.mirrors().named(mirror.name()).isEmpty()) {
                        records.addAll(allowPauseOfSchemaIds(image));
                    }
                    return done(records);
                });
    }

    /** An operator who has ended a pause has done that for the mirrors of that time, and not for a new one. */
    private static List<MetadataRecord> allowPauseOfSchemaIds(ClusterImage image) {
        if (!image.supports(Feature.PAUSED_SCHEMA_IDS)
                || !image.dueSchemaIdJumps().equals(Optional.of(0))) {
            return List.of();
        }
        SortedSet<String> removed = new TreeSet<>(List.of(OperationsSettingTable.SCHEMA_IDS_PAUSED.key()));
        return DynamicSettings.alter(
                        image,
                        new MetadataCommand.AlterSettings(SettingsOwner.ALL_BROKERS, new TreeMap<>(), removed, false),
                        PartitionChangeBuilder::new)
                .records();
    }

    private static MetadataCommandResult switchTo(ClusterImage image, Mirror mirror, Mirror.State state) {
        if (state == Mirror.State.ENDED
                && !MirrorOwnership.mirroredTopics(image, mirror.name()).isEmpty()) {
            return stillCopies(image, mirror);
        }
        if (mirror.state() == Mirror.State.ENDED && state != Mirror.State.ENDED) {
            return hasEnded(mirror);
        }
        List<MetadataRecord> records = new ArrayList<>();
        if (mirror.state() != state) {
            records.add(new MetadataRecord.MirrorRecord(mirror.withState(state)));
        }
        for (TopicLink link : image.mirrors().linksOf(mirror.name())) {
            TopicLink retried = link.withState(TopicLink.State.MIRRORING, List.of())
                    .with(link.findings().withFailures(new TreeMap<>()));
            if (state == Mirror.State.RUNNING && link.isReadOnly() && !retried.equals(link)) {
                records.add(new MetadataRecord.LinkRecord(retried));
            }
        }
        return done(records);
    }

    static MetadataCommandResult hasEnded(Mirror mirror) {
        return MetadataCommandResult.refused(
                ErrorCode.INVALID_REQUEST, "mirror " + mirror.name() + " has ended; create a new one");
    }

    private static MetadataCommandResult throttle(Mirror mirror, long bytesPerSecond) {
        if (bytesPerSecond < 0) {
            return MetadataCommandResult.refused(ErrorCode.INVALID_REQUEST, "the throttle must not be negative");
        }
        return mirror.state() == Mirror.State.ENDED
                ? hasEnded(mirror)
                : done(List.of(new MetadataRecord.MirrorRecord(mirror.throttledTo(bytesPerSecond))));
    }

    private static MetadataCommandResult select(ClusterImage image, Mirror mirror, MirrorChange.Select change) {
        Mirror changed = mirror.with(mirror.selection().with(change.included(), change.excluded()));
        MirrorTopicSelector selector = new MirrorTopicSelector(changed.selection());
        List<String> lost = MirrorOwnership.mirroredTopics(image, mirror.name()).stream()
                .filter(name -> !selector.selects(name))
                .toList();
        if (!lost.isEmpty()) {
            return MetadataCommandResult.refused(
                    ErrorCode.UNSAFE_CHANGE,
                    "mirror " + mirror.name() + " copies these topics already: " + Amount.some(lost)
                            + ". Keep them with \""
                            + ShellCommand.lograft("mirror promote")
                                    .argument(mirror.name())
                                    .option("--topic", "NAME") + "\", or pause"
                            + " the mirror and delete them first");
        }
        MirrorProgress progress = image.mirrors().progress(mirror.name());
        SortedSet<String> stillOwn = new TreeSet<>(progress.deletedTopics());
        if (!change.included().isEmpty()) {
            stillOwn.removeIf(
                    new MirrorTopicSelector(new Mirror.Selection(change.included(), List.of(), List.of()))::selects);
        }
        return mirror.state() == Mirror.State.ENDED
                ? hasEnded(mirror)
                : done(List.of(
                        new MetadataRecord.MirrorRecord(changed),
                        new MetadataRecord.MirrorProgressRecord(progress.withDeletedTopics(stillOwn))));
    }

    private static MetadataCommandResult configure(ClusterImage image, MetadataCommand.AlterTopic settings) {
        return image.topic(settings.name())
                .flatMap(topic -> image.mirrors().readOnlyLink(topic.id()))
                .map(link -> AlterTopicSettingsHandler.alter(image, settings, PartitionChangeBuilder::new))
                .orElse(NOTHING_TO_DO);
    }

    private static MetadataCommandResult remove(ClusterImage image, Mirror mirror) {
        if (!MirrorOwnership.mirroredTopics(image, mirror.name()).isEmpty()) {
            return stillCopies(image, mirror);
        }
        List<String> frozen =
                List.copyOf(image.mirrors().progress(mirror.name()).frozen());
        if (!frozen.isEmpty()) {
            return MetadataCommandResult.refused(
                    ErrorCode.UNSAFE_CHANGE,
                    "a promotion of mirror " + mirror.name()
                            + " has left read.only=true on these topics of the source: "
                            + Amount.some(frozen) + ". Wait until the mirror has removed it, or give up on the source"
                            + " with \"lograft mirror failover\"");
        }
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.RemoveMirrorRecord(mirror.name()));
        image.mirrors()
                .linksOf(mirror.name())
                .forEach(link -> records.add(new MetadataRecord.LinkRecord(link.withoutMirror())));
        return done(records);
    }

    private static MetadataCommandResult stillCopies(ClusterImage image, Mirror mirror) {
        return MetadataCommandResult.refused(
                ErrorCode.UNSAFE_CHANGE,
                "mirror " + mirror.name() + " still has read-only topics: "
                        + Amount.some(List.copyOf(MirrorOwnership.mirroredTopics(image, mirror.name())))
                        + ". Keep them with \"lograft mirror promote\" or \"lograft mirror failover\", or pause the"
                        + " mirror and delete them");
    }

    private static MetadataCommandResult linkNew(ClusterImage image, Mirror mirror, MirrorChange.LinkNew change) {
        // The broker that asks may not know yet that the mirror was paused or has ended.
        if (mirror.state() != Mirror.State.RUNNING) {
            return MetadataCommandResult.refused(
                    ErrorCode.INVALID_REQUEST, "mirror " + mirror.name() + " is not running");
        }
        MetadataCommandResult created = MirrorOwnership.checkStillKept(
                        image, mirror, change.topic().name())
                .orElseGet(() -> TopicMetadataCommandHandler.create(image, change.topic()));
        return created.records().isEmpty() ? created : withLink(created, change.link());
    }

    private static MetadataCommandResult linkExisting(ClusterImage image, TopicLink link) {
        if (image.mirrors().link(link.topic()).equals(Optional.of(link))) {
            return NOTHING_TO_DO;
        }
        Optional<TopicImage> topic = image.topic(link.topic())
                .filter(found ->
                        TopicSettingTable.READ_ONLY.ofTopic(found.configs()).orElse(false))
                .filter(found -> !found.internal()
                        && image.mirrors().readOnlyLink(found.id()).isEmpty());
        if (topic.isEmpty()) {
            return MetadataCommandResult.refused(
                    ErrorCode.UNSAFE_CHANGE,
                    "a mirror takes over a topic only if it has read.only=true and no other mirror");
        }
        SortedSet<String> removed = new TreeSet<>(Set.of(TopicSettingTable.READ_ONLY.topicKey()));
        return withLink(
                AlterTopicSettingsHandler.alter(
                        image,
                        new MetadataCommand.AlterTopic(topic.get().name(), new TreeMap<>(), removed, false),
                        PartitionChangeBuilder::new),
                link);
    }

    /** The link comes first, so that no reader of single records sees the topic writable. */
    private static MetadataCommandResult withLink(MetadataCommandResult ofTopic, TopicLink link) {
        List<MetadataRecord> records = new ArrayList<>(List.of(new MetadataRecord.LinkRecord(link)));
        records.addAll(ofTopic.records());
        return new MetadataCommandResult(records, ofTopic.reply());
    }

    private static MetadataCommandResult grow(ClusterImage image, MetadataCommand.AddPartitions add) {
        return image.topic(add.name())
                .flatMap(topic -> image.mirrors().readOnlyLink(topic.id()))
                .map(link -> TopicMetadataCommandHandler.addPartitions(image, add))
                .orElseGet(() -> MetadataCommandResult.refused(
                        ErrorCode.INVALID_REQUEST, "topic " + add.name() + " is not mirrored"));
    }

    private static MetadataCommandResult advance(ClusterImage image, TopicLink link, MirrorChange.Advance change) {
        TopicLink next = link.withState(change.state(), change.endOffsets());
        if (next.equals(link)) {
            return NOTHING_TO_DO;
        }
        TopicImage topic = image.topic(link.topic()).orElseThrow();
        boolean fits = next.isReadOnly()
                ? link.isReadOnly() && change.endOffsets().isEmpty()
                : link.state() == TopicLink.State.STOPPING
                        && change.endOffsets().size() == topic.partitions().size();
        return fits
                ? put(next.isReadOnly() ? next : next.withHolds(holdsAfter(link, change)))
                : MetadataCommandResult.refused(
                        ErrorCode.UNSAFE_CHANGE,
                        "topic " + topic.name() + " was changed by another command, and is "
                                + link.state().word() + " with "
                                + Amount.of(topic.partitions().size(), "partition") + " now");
    }

    /** A failover rewinds the groups, so the holds stay until those have caught up. A promotion rewinds nothing. */
    private static SortedMap<Integer, MirrorHold> holdsAfter(TopicLink link, MirrorChange.Advance change) {
        SortedMap<Integer, MirrorHold> holds = new TreeMap<>();
        if (change.state() == TopicLink.State.FAILED_OVER) {
            for (int partition = 0; partition < change.endOffsets().size(); partition++) {
                holds.put(partition, link.hold(partition));
            }
        }
        return holds;
    }

    /** A late command must not bring back a hold that has ended. */
    private static MetadataCommandResult moveHolds(TopicLink link, SortedMap<Integer, MirrorHold> moved) {
        SortedMap<Integer, MirrorHold> holds = new TreeMap<>(link.holds());
        moved.forEach((partition, hold) -> {
            if (!link.hold(partition).isReleased()) {
                holds.put(partition, link.hold(partition).movedTo(hold));
            }
        });
        return holds.equals(link.holds()) ? NOTHING_TO_DO : put(link.withHolds(holds));
    }

    private static MetadataCommandResult copyGaps(ClusterImage image, TopicLink link, List<OffsetGaps> gaps) {
        TopicImage topic = image.topic(link.topic()).orElseThrow();
        TopicGrowth growth =
                topic.growth().withGaps(Math.min(gaps.size(), topic.partitions().size()), gaps::get);
        return link.isReadOnly() ? done(List.of(topic.withGrowth(growth).toRecord())) : NOTHING_TO_DO;
    }

    private static MetadataCommandResult fail(TopicLink link, int partition, String reason) {
        SortedMap<Integer, String> failures = new TreeMap<>(link.findings().failures());
        return !link.isReadOnly() || failures.putIfAbsent(partition, reason) != null
                ? NOTHING_TO_DO
                : put(link.with(link.findings().withFailures(failures)));
    }

    private static MetadataCommandResult skip(TopicLink link, int partition, TopicLink.Gap gap) {
        SortedMap<Integer, MirrorHold> holds = new TreeMap<>(link.holds());
        if (link.isReadOnly()) {
            holds.put(partition, link.hold(partition).with(gap));
        }
        SortedMap<Integer, TopicLink.Gap> gaps = new TreeMap<>(link.findings().gaps());
        return gap.equals(gaps.put(partition, gap))
                ? NOTHING_TO_DO
                : put(link.withHolds(holds)
                        .with(new TopicLink.Findings(
                                link.findings().failures(),
                                gaps,
                                link.findings().caughtUpAtMs())));
    }

    private static MetadataCommandResult ofMirror(
            ClusterImage image, String name, Function<Mirror, MetadataCommandResult> decide) {
        return image.mirrors()
                .named(name)
                .map(decide)
                .orElseGet(() -> new MetadataCommandResult(List.of(), unknown(name)));
    }

    private static MetadataCommandResult ofLink(
            ClusterImage image, TopicId topic, Function<TopicLink, MetadataCommandResult> decide) {
        return image.mirrors()
                .link(topic)
                .map(decide)
                .orElseGet(() -> MetadataCommandResult.refused(
                        ErrorCode.UNKNOWN_TOPIC, "no mirrored topic has the id " + topic));
    }

    private static MetadataCommandResult put(TopicLink link) {
        return done(List.of(new MetadataRecord.LinkRecord(link)));
    }

    private static MetadataCommandResult done(List<MetadataRecord> records) {
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    private static Optional<MetadataCommandReply> refusal(ErrorCode code, String message) {
        return Optional.of(MetadataCommandReply.refused(code, message));
    }
}
