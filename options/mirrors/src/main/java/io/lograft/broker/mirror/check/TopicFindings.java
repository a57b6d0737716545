package io.lograft.broker.mirror.check;

import io.lograft.broker.mirror.FindingKind;
import io.lograft.broker.mirror.MirrorCopies;
import io.lograft.broker.mirror.MirrorNameFilter;
import io.lograft.broker.mirror.MirrorTopicPlan;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorTopicSelector;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the source's topics that are not here, and the copies that lack records. */
public record TopicFindings(CheckedTopics topics) {
    /** Further topics that are not copied share one finding. */
    private static final int SINGLE_FINDINGS_MAX = 20;

    /** A copy that is no further behind is waited for by a promotion without a noticeable delay. */
    private static final long LAG_MS_MAX = 5_000;

    /** {@code uncopied} has the selected topics that the mirror cannot copy, and {@code plans} all selected ones. */
    public Stream<MirrorFinding> ofTopics(
            SourceClusterMetadata source,
            SortedMap<String, MirrorTopicPlan> plans,
            SortedMap<String, MirrorTopicPlan.Skip> uncopied) {
        List<String> failed = uncopied.keySet().stream().filter(topics::covers).toList();
        List<String> fresh = plans.keySet().stream()
                .filter(name -> plans.get(name) instanceof MirrorTopicPlan.Create && !uncopied.containsKey(name))
                .filter(name -> !topics.links().containsKey(name))
                .filter(topics::covers)
                .toList();
        return Stream.of(
                        failed.stream().limit(SINGLE_FINDINGS_MAX).map(name -> notCopied(name, uncopied.get(name))),
                        FindingKind.TOPIC_NOT_COPIED.about(
                                failed.stream().skip(SINGLE_FINDINGS_MAX).toList(),
                                "these topics are not copied either",
                                "to see why, add --topic NAME"),
                        FindingKind.TOPIC_NOT_COPIED.about(
                                fresh,
                                "these topics of the source are not here yet",
                                topics.hasEnded()
                                        ? "this mirror has ended, so copy them with a new one"
                                        : "wait until the mirror has created them, which a promotion also does"),
                        deleted(source),
                        givenUp(source),
                        topics.isWholeMirror() ? leftOut(source) : Stream.<MirrorFinding>empty())
                .flatMap(Function.identity());
    }

    private MirrorFinding notCopied(String name, MirrorTopicPlan.Skip why) {
        return FindingKind.TOPIC_NOT_COPIED.finding(
                List.of(name),
                "topic " + name + " is not copied: " + why.reason(),
                topics.hasEnded()
                        ? "this mirror has ended, so copy the topic with a new one if you need it"
                        : why.cure());
    }

    private Stream<MirrorFinding> deleted(SourceClusterMetadata source) {
        List<String> gone = topics.links().keySet().stream()
                .filter(name -> topics.isMirrored(name) && source.lacks(name))
                .toList();
        return FindingKind.TOPIC_DELETED.aboutEach(
                gone,
                "a promotion is refused, because the source no longer has or shows these topics",
                name -> SourceClusterMetadata.cureOfDeletion(topics.mirror().name(), name));
    }

    private Stream<MirrorFinding> givenUp(SourceClusterMetadata source) {
        return FindingKind.TOPICS_LEFT_OUT.aboutEach(
                topics.image().mirrors().progress(topics.mirror().name()).deletedTopics().stream()
                        .filter(name -> topics.covers(name) && source.topics().containsKey(name) && !topics.hasEnded())
                        .toList(),
                "these topics were deleted here after their change-over, so the mirror does not copy them again",
                name -> "if you need them, run: " + include(name));
    }

    private Stream<MirrorFinding> leftOut(SourceClusterMetadata source) {
        MirrorNameFilter filter = new MirrorNameFilter(topics.mirror().selection());
        Map<Boolean, List<String>> byOversight = unselected(source)
                .collect(Collectors.partitioningBy(
                        filter::overlooksTopic,
                        Collectors.mapping(SourceClusterMetadata.Topic::name, Collectors.toList())));
        return Stream.concat(
                FindingKind.TOPIC_OVERLOOKED.aboutEach(
                        byOversight.get(true),
                        "these topics are not copied, because their names begin with two underscores",
                        name -> topics.hasEnded()
                                ? "if you need them, copy them with a new mirror and --topic "
                                        + ShellCommand.word(MirrorTopicSelector.patternFor(name))
                                : "run \"" + include(name) + "\", or the same with --exclude if you do not need them"),
                FindingKind.TOPICS_LEFT_OUT.about(
                        byOversight.get(false),
                        "the mirror's patterns leave out these topics",
                        topics.hasEnded()
                                ? "if you need them, copy them with a new mirror"
                                : "if you need them, run: " + include("PATTERN")));
    }

    /** Returns the source's topics that neither this mirror selects nor another one copies. */
    Stream<SourceClusterMetadata.Topic> unselected(SourceClusterMetadata source) {
        MirrorNameFilter filter = new MirrorNameFilter(topics.mirror().selection());
        return source.topics().values().stream()
                .filter(topic ->
                        !topic.isInternal() && !filter.selectsTopic(topic) && !isCopiedByAnother(topic.name()));
    }

    ShellCommand include(String name) {
        return topics.command("alter").option("--topic=", MirrorTopicSelector.patternFor(name));
    }

    private boolean isCopiedByAnother(String name) {
        return MirrorTopicPlan.linkTo(
                        topics.image(), name, topics.mirror().source().clusterId())
                .isPresent();
    }

    /** Needs only this cluster, so it also works while the source is gone. */
    public Stream<MirrorFinding> ofCopies(List<CopyStatus> reports) {
        if (topics.mirror().state() == Mirror.State.PAUSED) {
            return Stream.of(FindingKind.PAUSED.finding(
                    List.of(topics.mirror().name()),
                    "the mirror is paused, so it copies no record, offset or ACL",
                    "run: " + topics.command("resume")));
        }
        List<CopyStatus> behind = reports.stream()
                .filter(copy -> topics.isMirrored(copy.getTopic()))
                .filter(copy -> !copy.getState().equals(MirrorCopies.STOPPED))
                .filter(copy -> !copy.getState().equals(MirrorCopies.MIRRORING) || copy.getLagMs() > LAG_MS_MAX)
                .toList();
        return Stream.concat(
                FindingKind.PARTITIONS_BEHIND.about(
                        partitions(behind, true),
                        "these partitions have failed, and are not copied any further",
                        "\"" + topics.command("describe")
                                + "\" gives the reason; cure it, and resume the mirror. If the source has lost records or was replaced,"
                                + " this may be their only copy, which \"" + topics.command("failover")
                                + "\" makes writable"),
                FindingKind.PARTITIONS_BEHIND.about(
                        partitions(behind, false),
                        "these partitions may lack the source's newest records",
                        "\"" + topics.command("describe")
                                + "\" shows the lag and its cause; a promotion waits for these records, and a failover"
                                + " leaves them behind"));
    }

    private static List<TopicPartition> partitions(List<CopyStatus> copies, boolean hasFailed) {
        return copies.stream()
                .filter(copy -> copy.getState().equals(MirrorCopies.FAILED) == hasFailed)
                .map(MirrorCopies::partition)
                .toList();
    }
}
