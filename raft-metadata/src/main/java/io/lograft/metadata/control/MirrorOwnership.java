package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorTopicSelector;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which topics belong to a mirror's source, and which to this cluster. A name that a mirror selects is the
 * source's until its topic is promoted or failed over, or the mirror ends. From then on it is this cluster's, also if the
 * topic is deleted. The manual's table "Who owns what" has the whole rule. Pure.
 */
public final class MirrorOwnership {
    private MirrorOwnership() {}

    /** Returns the names that the mirror has handed over to this cluster, by a promotion or a failover. */
    public static SortedSet<String> promotedTopics(ClusterImage image, String mirror) {
        SortedSet<String> names = new TreeSet<>(image.mirrors().progress(mirror).deletedTopics());
        names.addAll(topicsOf(image, mirror, link -> !link.isReadOnly()));
        return names;
    }

    /** Returns the names of the read-only topics that the mirror copies to. */
    public static SortedSet<String> mirroredTopics(ClusterImage image, String mirror) {
        return topicsOf(image, mirror, TopicLink::isReadOnly);
    }

    private static SortedSet<String> topicsOf(ClusterImage image, String mirror, Predicate<TopicLink> isWanted) {
        return image.mirrors().linksOf(mirror).stream()
                .filter(isWanted)
                .map(link -> image.topic(link.topic()).orElseThrow().name())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Refuses a new topic under a name that is kept for a mirror. A name that is taken or invalid has its own refusal. */
    public static Optional<MetadataCommandReply> checkNewName(ClusterImage image, String name) {
        if (image.topic(name).isPresent()
                || InternalTopic.named(name).isPresent()
                || TopicNameAndConfigValidator.checkName(name).isPresent()) {
            return Optional.empty();
        }
        return image.mirrors().all().stream()
                .filter(mirror -> keeps(image, mirror, name))
                .findFirst()
                .map(mirror -> MetadataCommandReply.refused(
                        ErrorCode.TOPIC_READ_ONLY,
                        "the name " + name + " is kept for mirror " + mirror.name() + ", which copies such a topic once"
                                + " its source has one; for a topic of this cluster's own, first run: "
                                + commandToExclude(mirror.name(), name)));
    }

    /** Returns the command that frees a name for this cluster. */
    public static String commandToExclude(String mirror, String topic) {
        return ShellCommand.lograft("mirror alter")
                .argument(mirror)
                .option("--exclude=", MirrorTopicSelector.patternFor(topic))
                .toString();
    }

    private static boolean keeps(ClusterImage image, Mirror mirror, String name) {
        return mirror.state() != Mirror.State.ENDED
                && !image.mirrors().progress(mirror.name()).deletedTopics().contains(name)
                && new MirrorTopicSelector(mirror.selection()).selects(name);
    }

    /** Returns the refusal of a client's command that would create this topic. */
    static Optional<MetadataCommandResult> checkCreation(ClusterImage image, MetadataCommand.CreateTopic topic) {
        return topic.internal() ? Optional.empty() : checkRestore(image, topic.name());
    }

    static Optional<MetadataCommandResult> checkRestore(ClusterImage image, String name) {
        return checkNewName(image, name).map(refusal -> new MetadataCommandResult(List.of(), refusal));
    }

    /** Returns the records that end a topic's link at its deletion. Its mirror must not copy a promoted topic again. */
    static List<MetadataRecord> unlink(ClusterImage image, TopicImage topic) {
        List<MetadataRecord> records = new ArrayList<>();
        image.mirrors().link(topic.id()).ifPresent(link -> {
            records.add(new MetadataRecord.RemoveLinkRecord(topic.id()));
            image.mirrors()
                    .named(link.mirror())
                    .filter(mirror -> !link.isReadOnly())
                    .map(mirror -> image.mirrors().progress(mirror.name()).withDeletedTopic(topic.name()))
                    .ifPresent(progress -> records.add(new MetadataRecord.MirrorProgressRecord(progress)));
        });
        return records;
    }

    /** Refuses a mirror's new topic whose name it has lost since it planned that. */
    static Optional<MetadataCommandResult> checkStillKept(ClusterImage image, Mirror mirror, String name) {
        return keeps(image, mirror, name)
                ? Optional.empty()
                : Optional.of(MetadataCommandResult.refused(
                        ErrorCode.INVALID_REQUEST, "mirror " + mirror.name() + " no longer selects topic " + name));
    }
}
