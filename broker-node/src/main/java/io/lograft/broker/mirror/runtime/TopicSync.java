package io.lograft.broker.mirror.runtime;

import io.lograft.broker.mirror.CopiedSettings;
import io.lograft.broker.mirror.MirrorException;
import io.lograft.broker.mirror.NameFilter;
import io.lograft.broker.mirror.SourceCluster;
import io.lograft.broker.mirror.SourceView;
import io.lograft.broker.mirror.TopicPlan;
import io.lograft.broker.service.LinkSettings;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Brings a mirror's topics, their partition counts and their settings to what the source has. For one thread. */
final class TopicSync {
    private final MirrorContext context;
    private final Mirror mirror;
    private final SourceView view;
    private final SortedMap<String, TopicPlan> plans = new TreeMap<>();
    private final SecureRandom random = new SecureRandom();

    /** Reads the topics' settings from the source, and changes nothing yet. */
    TopicSync(MirrorContext context, Mirror mirror, SourceCluster source, SourceView view) {
        this.context = context;
        this.mirror = mirror;
        this.view = view;
        view.replacement(mirror).ifPresent(reason -> {
            throw MirrorException.ofSource(reason);
        });
        NameFilter filter = new NameFilter(mirror.selection());
        List<String> names = view.topics().values().stream()
                .filter(filter::takes)
                .map(SourceView.Topic::name)
                .toList();
        Map<String, SourceCluster.Settings> settings = source.await(source.settings(view.anyBroker(), names));
        ClusterImage image = context.image();
        for (String name : names) {
            SourceView.Topic topic = view.topics().get(name);
            Optional<TopicLink> link =
                    LinkSettings.parse(topic.id(), settings.get(name).values());
            plans.put(name, TopicPlan.of(image, mirror, view, new TopicPlan.Offer(topic, settings.get(name), link)));
        }
    }

    SortedMap<String, TopicPlan> plans() {
        return plans;
    }

    /** The topics that the mirror copies or would create, except for these. */
    List<String> copiedBesides(Set<String> topics) {
        return plans.keySet().stream()
                .filter(name -> !topics.contains(name))
                .filter(name ->
                        plans.get(name) instanceof TopicPlan.Create || plans.get(name) instanceof TopicPlan.Follow)
                .toList();
    }

    int partitionCount(String topic) {
        return view.topics().get(topic).leaders().size();
    }

    /** What the operator should know about a plan; empty if nothing. */
    static String note(TopicPlan plan) {
        return switch (plan) {
            case TopicPlan.Create create -> create.settings().note();
            case TopicPlan.Follow follow -> follow.settings().note();
            case TopicPlan.Reverse reverse ->
                "it exists here, and the source has mirrored it from here; that needs --reverse";
            case TopicPlan.Circle circle -> "it is a copy of this cluster's topic";
            case TopicPlan.Ended ended -> "";
            case TopicPlan.Skip(String reason) -> reason;
        };
    }

    /** Carries the plans out, but for the reverse ones. Returns the refusals by topic. */
    SortedMap<String, String> apply() {
        List<String> topics = new ArrayList<>();
        List<MetadataCommand> commands = new ArrayList<>();
        plans.forEach((name, plan) -> commands(name, plan).forEach(command -> {
            topics.add(name);
            commands.add(command);
        }));
        List<CommandReply> replies = context.submitAll(commands);
        SortedMap<String, String> refusals = new TreeMap<>();
        for (int i = 0; i < replies.size(); i++) {
            if (!replies.get(i).isOk() && !wasCreatedMeanwhile(topics.get(i), replies.get(i))) {
                refusals.put(topics.get(i), replies.get(i).message());
            }
        }
        return refusals;
    }

    /** The broker that creates a mirror and the one that keeps it up both create its first topics. */
    private boolean wasCreatedMeanwhile(String topic, CommandReply reply) {
        ClusterImage image = context.image();
        return reply.error() == ErrorCode.TOPIC_ALREADY_EXISTS
                && image.topic(topic)
                        .map(found -> image.mirrors().link(found.id()).isPresent())
                        .orElse(true);
    }

    private List<MetadataCommand> commands(String name, TopicPlan plan) {
        List<MetadataCommand> commands = new ArrayList<>();
        if (plan instanceof TopicPlan.Create(TopicLink.Origin origin, CopiedSettings settings)) {
            TopicId id = new TopicId(random.nextLong(), random.nextLong());
            commands.add(new MetadataCommand.AlterMirror(new MirrorChange.LinkNew(
                    TopicLink.of(id, mirror.name(), origin),
                    new MetadataCommand.CreateTopic(
                            id,
                            name,
                            partitionCount(name),
                            0,
                            settings.values(),
                            context.settings().topics(),
                            random.nextLong(),
                            false,
                            false))));
        } else if (plan instanceof TopicPlan.Follow follow) {
            follow.change().ifPresent(commands::add);
            if (follow.lacksPartitions()) {
                commands.add(new MetadataCommand.AlterMirror(new MirrorChange.Grow(new MetadataCommand.AddPartitions(
                        name,
                        partitionCount(name),
                        random.nextLong(),
                        context.clock().wallMs()))));
            }
        }
        return commands;
    }

    /** The notes of the plans and the refusals of {@link #apply}, as sentences. */
    List<String> notes(Map<String, String> refusals) {
        List<String> notes = new ArrayList<>();
        plans.forEach((name, plan) -> {
            String note = refusals.getOrDefault(name, note(plan));
            boolean isMirrored = plan instanceof TopicPlan.Follow
                    || (plan instanceof TopicPlan.Create && !refusals.containsKey(name));
            if (!note.isEmpty()) {
                notes.add("topic " + name + (isMirrored ? ": " : " is not mirrored: ") + note);
            }
        });
        return notes;
    }
}
