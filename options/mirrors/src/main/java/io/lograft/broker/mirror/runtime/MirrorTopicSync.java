package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.mirror.ChangeOverActions;
import io.lograft.broker.mirror.MirrorNameFilter;
import io.lograft.broker.mirror.MirrorTopicPlan;
import io.lograft.broker.mirror.MirroredTopicConfig;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.broker.service.MirrorStateAsTopicSettings;
import io.lograft.broker.service.NewTopicReplicaGuard;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.MirrorOwnership;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Creates a mirror's topics, and syncs their partition counts and settings with the source. Immutable, and for tasks. */
final class MirrorTopicSync {
    private final MirrorContext context;
    private final Mirror mirror;
    private final SourceClusterMetadata view;
    private final SortedMap<String, MirrorTopicPlan> plans = new TreeMap<>();
    private final Map<String, List<OffsetGaps>> gaps = new HashMap<>();
    private final Set<String> deletedOrigins = new TreeSet<>();
    private final Set<String> copiesAtSource = new HashSet<>();
    private final boolean isLograft;

    /** Reads the topics' settings from the source, and changes nothing yet. */
    static MirrorTopicSync read(
            MirrorContext context, Mirror mirror, SourceClusterClient source, SourceClusterMetadata view) {
        MirrorNameFilter filter = new MirrorNameFilter(mirror.selection());
        List<String> names = view.checkedFor(mirror).topics().values().stream()
                .filter(filter::selectsTopic)
                .map(SourceClusterMetadata.Topic::name)
                .toList();
        Map<String, SourceClusterClient.Settings> settings = await(source.settings(view.anyBroker(), names));
        SortedMap<String, SourceClusterClient.Settings> selected = new TreeMap<>();
        names.forEach(name -> selected.put(name, settings.get(name)));
        return new MirrorTopicSync(context, mirror, view, selected);
    }

    private MirrorTopicSync(
            MirrorContext context,
            Mirror mirror,
            SourceClusterMetadata view,
            Map<String, SourceClusterClient.Settings> settings) {
        this.context = context;
        this.mirror = mirror;
        this.view = view;
        this.isLograft = settings.values().stream()
                .anyMatch(one -> one.values().containsKey(TopicSettingTable.READ_ONLY.topicKey()));
        ClusterImage image = context.image();
        for (String name : settings.keySet()) {
            SourceClusterMetadata.Topic topic = view.topics().get(name);
            Optional<TopicLink> link = MirrorStateAsTopicSettings.parse(
                    topic.id(), settings.get(name).values());
            if (link.filter(found -> isDeletedOrigin(image, name, found)).isPresent()) {
                deletedOrigins.add(name);
            }
            if (link.filter(found -> found.origin().clusterIds().contains(image.clusterId()))
                    .isPresent()) {
                copiesAtSource.add(name);
            }
            gaps.put(
                    name,
                    MirrorStateAsTopicSettings.parseGaps(settings.get(name).values()));
            plans.put(
                    name,
                    MirrorTopicPlan.of(
                            image,
                            mirror,
                            view,
                            new MirrorTopicPlan.SourceTopicInfo(topic, settings.get(name), link),
                            context.clock().wallMs()));
        }
    }

    /** A client may have created the name again. A topic that has a link was recreated by an earlier way back. */
    private static boolean isDeletedOrigin(ClusterImage image, String name, TopicLink atSource) {
        return !atSource.isReadOnly()
                && atSource.origin().clusterIds().contains(image.clusterId())
                && image.topic(atSource.origin().topicId()).isEmpty()
                && image.topic(name)
                        .flatMap(topic -> image.mirrors().link(topic.id()))
                        .isEmpty();
    }

    SortedMap<String, MirrorTopicPlan> plans() {
        return plans;
    }

    SourceClusterMetadata view() {
        return view;
    }

    boolean createsTopics() {
        return plans.values().stream().anyMatch(MirrorTopicPlan.Create.class::isInstance);
    }

    boolean isSourceLograft() {
        return isLograft;
    }

    /** Returns true if the source copies the topic from this cluster, or has, as after a way back. */
    boolean isCopyAtSource(String topic) {
        return copiesAtSource.contains(topic);
    }

    /** The selected topics that are not copied until the operator acts. It takes the refusals of {@link #apply}. */
    SortedMap<String, MirrorTopicPlan.Skip> uncopied(Map<String, String> refusals) {
        SortedMap<String, MirrorTopicPlan.Skip> uncopied = new TreeMap<>();
        plans.forEach((name, plan) -> {
            String exclusion = "leave it out with: " + MirrorOwnership.commandToExclude(mirror.name(), name);
            switch (plan) {
                case MirrorTopicPlan.Skip skip -> uncopied.put(name, skip);
                case MirrorTopicPlan.Reverse reverse ->
                    uncopied.put(
                            name,
                            new MirrorTopicPlan.Skip(
                                    note(plan), "create a mirror with --reverse for it, and here " + exclusion));
                case MirrorTopicPlan.Create create
                when refusals.containsKey(name) ->
                    uncopied.put(name, new MirrorTopicPlan.Skip(refusals.get(name), "fix that, or " + exclusion));
                default -> {}
            }
        });
        // Another mirror may copy it. If a copy cannot go on, its partitions fail, which is reported by itself.
        uncopied.keySet()
                .removeIf(name -> MirrorTopicPlan.linkTo(context.image(), name, view.clusterId())
                        .filter(TopicLink::isReadOnly)
                        .isPresent());
        return uncopied;
    }

    /** The offsets that the source has never used, by topic and partition. */
    Map<String, List<OffsetGaps>> gaps() {
        return gaps;
    }

    /** The topics that the source has taken over from this cluster, and that no longer exist here. */
    Set<String> deletedOrigins() {
        return deletedOrigins;
    }

    /** The selected topics that the mirror neither copies nor would create. */
    Set<String> leftOut() {
        return plans.keySet().stream().filter(name -> !isCopied(name)).collect(Collectors.toSet());
    }

    private boolean isCopied(String name) {
        return plans.get(name) instanceof MirrorTopicPlan.Create || plans.get(name) instanceof MirrorTopicPlan.Follow;
    }

    int partitionCount(String topic) {
        return view.topics().get(topic).leaders().size();
    }

    /**
     * Returns a note for the operator about a topic's mirroring plan, or an empty string if there is nothing to report.
     */
    static String note(MirrorTopicPlan plan) {
        return switch (plan) {
            case MirrorTopicPlan.Create create -> create.settings().note();
            case MirrorTopicPlan.Follow follow -> follow.settings().note();
            case MirrorTopicPlan.Reverse reverse ->
                "it exists here, and the source has mirrored it from here; that needs --reverse";
            case MirrorTopicPlan.Cycle cycle -> "it is a copy of this cluster's topic";
            case MirrorTopicPlan.Ended ended -> "";
            case MirrorTopicPlan.Skip(String reason, String cure) -> reason + "; " + cure;
        };
    }

    /** Carries the plans out, but for the reverse ones. Returns the refusals by topic. */
    SortedMap<String, String> apply() {
        List<String> topics = new ArrayList<>();
        List<MetadataCommand> commands = new ArrayList<>();
        SortedMap<String, String> refusals = new TreeMap<>();
        plans.forEach((name, plan) -> commands(name, plan).forEach(command -> {
            Optional<MetadataCommandReply> shortage = NewTopicReplicaGuard.refusal(context.image(), command);
            if (shortage.isPresent()) {
                refusals.put(name, shortage.get().message());
            } else {
                topics.add(name);
                commands.add(command);
            }
        }));
        refusals.putAll(refusals(topics, await(context.metadata().submitAll(commands))));
        return refusals;
    }

    private SortedMap<String, String> refusals(List<String> topics, List<MetadataCommandReply> replies) {
        SortedMap<String, String> refusals = new TreeMap<>();
        for (int i = 0; i < replies.size(); i++) {
            if (!replies.get(i).isOk() && !wasCreatedMeanwhile(topics.get(i), replies.get(i))) {
                refusals.put(topics.get(i), replies.get(i).message());
            }
        }
        return refusals;
    }

    /** The broker that creates a mirror and the one that keeps it up both create its first topics. */
    private boolean wasCreatedMeanwhile(String topic, MetadataCommandReply reply) {
        ClusterImage image = context.image();
        return reply.error() == ErrorCode.TOPIC_ALREADY_EXISTS
                && image.topic(topic)
                        .map(found -> image.mirrors().link(found.id()).isPresent())
                        .orElse(true);
    }

    private List<MetadataCommand> commands(String name, MirrorTopicPlan plan) {
        List<MetadataCommand> commands = new ArrayList<>();
        if (plan instanceof MirrorTopicPlan.Create(TopicLink.Origin origin, MirroredTopicConfig settings)) {
            TopicId id =
                    new TopicId(context.random().getAsLong(), context.random().getAsLong());
            SortedMap<String, String> values = new TreeMap<>(context.settings().newTopicSettings());
            values.putAll(settings.values());
            commands.add(new MetadataCommand.AlterMirror(new MirrorChange.LinkNew(
                    TopicLink.of(id, mirror.name(), origin),
                    MetadataCommand.CreateTopic.ofUserTopic(
                            id,
                            name,
                            partitionCount(name),
                            0,
                            values,
                            context.settings().topics().resolve(context.image()),
                            context.random().getAsLong()))));
        } else if (plan instanceof MirrorTopicPlan.Follow follow) {
            follow.change()
                    .map(change -> new MetadataCommand.AlterMirror(new MirrorChange.Configure(change)))
                    .ifPresent(commands::add);
            if (follow.lacksPartitions()) {
                commands.add(new MetadataCommand.AlterMirror(new MirrorChange.Grow(new MetadataCommand.AddPartitions(
                        name,
                        partitionCount(name),
                        context.random().getAsLong(),
                        context.clock().wallMs()))));
            }
            changeOfGaps(name).ifPresent(commands::add);
        }
        return commands;
    }

    private Optional<MetadataCommand> changeOfGaps(String name) {
        List<OffsetGaps> wanted = gaps.get(name);
        return context.image()
                .topic(name)
                .filter(topic ->
                        !wanted.isEmpty() && !wanted.equals(topic.growth().offsetGaps()))
                .map(topic -> new MetadataCommand.AlterMirror(new MirrorChange.CopyGaps(topic.id(), wanted)));
    }

    /** The notes of the plans and the refusals of {@link #apply}, as sentences. */
    List<String> notes(Map<String, String> refusals) {
        ChangeOverActions.SyncedTopics outcome = outcome(refusals);
        List<String> notes = new ArrayList<>(outcome.notes());
        outcome.skipped().forEach((name, reason) -> notes.add("topic " + name + " is not mirrored: " + reason));
        return notes;
    }

    ChangeOverActions.SyncedTopics outcome(Map<String, String> refusals) {
        SortedMap<String, String> skipped = new TreeMap<>();
        List<String> notes = new ArrayList<>();
        plans.forEach((name, plan) -> {
            String note = refusals.getOrDefault(name, note(plan));
            boolean isMirrored = plan instanceof MirrorTopicPlan.Follow
                    || (plan instanceof MirrorTopicPlan.Create && !refusals.containsKey(name));
            if (!note.isEmpty() && isMirrored) {
                notes.add("topic " + name + ": " + note);
            } else if (!note.isEmpty()) {
                skipped.put(name, note);
            }
        });
        return new ChangeOverActions.SyncedTopics(
                plans.keySet().stream().filter(this::isCopied).toList(),
                skipped,
                notes,
                MirrorOwnership.mirroredTopics(context.image(), mirror.name()).stream()
                        .filter(view::lacks)
                        .toList());
    }
}
