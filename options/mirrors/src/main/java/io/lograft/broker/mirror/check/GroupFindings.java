package io.lograft.broker.mirror.check;

import io.lograft.broker.mirror.FindingKind;
import io.lograft.broker.mirror.MirrorLocalOffsets;
import io.lograft.broker.mirror.MirrorNameFilter;
import io.lograft.broker.mirror.MirroredQueueSyncPlan;
import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.control.MirrorOwnership;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.setting.StreamsChangelogs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the groups and queues that would not continue here where they are at the source.
 *
 * @param source all groups of the source, also those that the mirror does not select
 */
public record GroupFindings(CheckedTopics topics, SortedMap<String, GroupState> source) {

    /** {@code refusals} says why the mirror could not copy the offsets of some groups. */
    public Stream<MirrorFinding> all(MirrorLocalOffsets here, Map<String, String> refusals) {
        MirrorNameFilter filter = new MirrorNameFilter(topics.mirror().selection());
        List<String> readers = named(this::readsTopics);
        List<String> selected = selected();
        List<String> queues = selected.stream()
                .filter(name -> source.get(name).kind() == GroupState.Kind.QUEUE)
                .toList();
        return Stream.of(
                        FindingKind.OFFSETS_NOT_COPIED.about(
                                named(group -> group.kind() == GroupState.Kind.FORBIDDEN).stream()
                                        .filter(filter::selectsGroup)
                                        .toList(),
                                "the source does not show the offsets of these groups",
                                "at the source, give the mirror's user Describe on them, and for share groups DescribeConfigs too"),
                        selected.stream()
                                .filter(refusals::containsKey)
                                .limit(FindingKind.SUBJECTS_MAX)
                                .map(name -> refused(name, refusals.get(name))),
                        ofQueues(queues),
                        FindingKind.GROUPS_LEFT_OUT.about(
                                readers.stream()
                                        .filter(name -> !filter.selectsGroup(name))
                                        .toList(),
                                "the mirror's patterns leave out these groups, which read its topics",
                                "before they start here, set their offsets with \"lograft group reset-offsets\""),
                        FindingKind.GROUPS_AT_SOURCE.about(
                                selected.stream()
                                        .filter(name -> source.get(name).hasMembers())
                                        .toList(),
                                "these groups still have members at the source",
                                "move them, because what they commit there after the change-over is not copied"),
                        behind(here))
                .flatMap(Function.identity());
    }

    /**
     * Finds the changelogs that the mirror leaves out although it copies their application's offsets. That application
     * would continue with empty stores, and no marked changelog would make it wait. A name may fit several
     * applications, so it is reported if any of them is selected.
     */
    public Stream<MirrorFinding> ofChangelogs(SourceClusterMetadata view) {
        List<String> selected = selected();
        TopicFindings ofTopics = new TopicFindings(topics);
        return FindingKind.CHANGELOG_NOT_COPIED.aboutEach(
                ofTopics.unselected(view)
                        .map(SourceClusterMetadata.Topic::name)
                        .filter(StreamsChangelogs::isChangelog)
                        .filter(name -> selected.stream().anyMatch(group -> StreamsChangelogs.mayBelongTo(name, group)))
                        .toList(),
                "a Kafka Streams application would continue with empty state stores, because the mirror copies its"
                        + " offsets, but not these changelogs",
                name -> "reset the application before it starts here, or before the change-over run \""
                        + ofTopics.include(name) + "\". If an --exclude matches the name, give that pattern instead");
    }

    /** Returns the selected groups and queues that read the topics. */
    public List<String> selected() {
        MirrorNameFilter filter = new MirrorNameFilter(topics.mirror().selection());
        return named(this::readsTopics).stream().filter(filter::selectsGroup).toList();
    }

    private List<String> named(Predicate<GroupState> isWanted) {
        return source.keySet().stream()
                .filter(name -> isWanted.test(source.get(name)))
                .toList();
    }

    private boolean readsTopics(GroupState group) {
        return group.offsets().keySet().stream()
                .anyMatch(partition -> topics.links().containsKey(partition.topic()));
    }

    private static MirrorFinding refused(String group, String reason) {
        return FindingKind.OFFSETS_NOT_COPIED.finding(
                List.of(group),
                "the offsets of " + TopicNameAndConfigValidator.abbreviate(group) + " are not copied: " + reason,
                "fix that; if another group or queue has its name here, delete that one");
    }

    private Stream<MirrorFinding> ofQueues(List<String> queues) {
        return queues.stream()
                .flatMap(
                        name ->
                                MirroredQueueSyncPlan.notesOn(
                                                topics.image(),
                                                name,
                                                source.get(name).settings())
                                        .stream()
                                        .map(
                                                note -> FindingKind.QUEUE_INCOMPLETE.finding(
                                                        List.of(name),
                                                        note,
                                                        "fix that at the source, or after the change-over with \"lograft queue alter\"")))
                .limit(FindingKind.SUBJECTS_MAX);
    }

    /** The mirror no longer changes these offsets, so the source's group has gone on without them. */
    private Stream<MirrorFinding> behind(MirrorLocalOffsets here) {
        boolean areAllMirrored = MirrorOwnership.promotedTopics(
                        topics.image(), topics.mirror().name())
                .isEmpty();
        List<String> groups = here.offsets().stream()
                .filter(offset ->
                        offset.isOwn() || !topics.isMirrored(offset.partition().topic()))
                .filter(offset -> Optional.ofNullable(source.get(offset.group().name()))
                        .map(group -> group.offsets().get(offset.partition()))
                        .filter(position -> position.offset() > offset.offset())
                        .isPresent())
                .map(offset -> offset.group().name())
                .toList();
        return FindingKind.GROUPS_BEHIND.about(
                groups,
                "these groups are further at the source than here, and would repeat that work",
                "to avoid that, reset them here to the source's offsets"
                        + (areAllMirrored
                                ? ". A group or queue that reads only mirrored topics can be deleted here instead, and the mirror copies it again"
                                : ""));
    }
}
