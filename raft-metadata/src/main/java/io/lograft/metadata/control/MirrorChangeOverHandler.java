package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.MirrorProgress.Attempt;
import io.lograft.metadata.command.MirrorProgress.Step;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Handles the metadata commands of a mirror's change-over: a promotion or failover, which makes the topics that were
 * copied from another cluster writable. Each step of a change-over is stored in one metadata log entry, together with
 * the step's changes to the topics' mirroring states. So either all topics of the change-over become writable, or none
 * does.
 */
final class MirrorChangeOverHandler {
    private static final MetadataCommandResult NOTHING_TO_DO =
            new MetadataCommandResult(List.of(), MetadataCommandReply.OK);

    private MirrorChangeOverHandler() {}

    static MetadataCommandResult decide(ClusterImage image, Mirror mirror, MirrorChange.ProgressChange change) {
        MirrorProgress progress = image.mirrors().progress(mirror.name());
        return switch (change) {
            case MirrorChange.TakeStep step -> takeStep(image, progress, step);
            case MirrorChange.Complete complete -> complete(image, mirror, progress, complete);
            case MirrorChange.Undone undone ->
                progress.attemptId() == undone.attempt() ? store(progress.with(Optional.empty())) : NOTHING_TO_DO;
            case MirrorChange.NameGroupsAtRisk named ->
                mirror.state() == Mirror.State.ENDED ? NOTHING_TO_DO : store(progress.withGroupsAtRisk(named.groups()));
        };
    }

    private static MetadataCommandResult takeStep(
            ClusterImage image, MirrorProgress progress, MirrorChange.TakeStep change) {
        Attempt next = change.attempt();
        if (progress.attemptId() == next.id()) {
            if (progress.attempt().orElseThrow().step().compareTo(next.step()) > 0) {
                return NOTHING_TO_DO;
            }
        } else if (progress.attemptId() != change.replacedAttempt()) {
            return replaced(progress);
        }
        // The broker may not have seen the last step of the attempt that it replaces.
        SortedSet<String> frozen = new TreeSet<>(progress.frozen());
        frozen.addAll(next.frozen());
        List<MetadataRecord> records = new ArrayList<>();
        records.add(new MetadataRecord.MirrorProgressRecord(
                progress.with(Optional.of(new Attempt(next.id(), next.broker(), next.step(), next.topics(), frozen)))));
        Set<TopicId> stopping = next.step() == Step.STOPPING ? new HashSet<>(next.topics()) : Set.of();
        for (TopicLink link : image.mirrors().linksOf(progress.mirror())) {
            TopicLink.State state =
                    stopping.contains(link.topic()) ? TopicLink.State.STOPPING : TopicLink.State.MIRRORING;
            if (link.isReadOnly() && link.state() != state) {
                records.add(new MetadataRecord.LinkRecord(link.withState(state, List.of())));
            }
        }
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    private static MetadataCommandResult complete(
            ClusterImage image, Mirror mirror, MirrorProgress progress, MirrorChange.Complete change) {
        Optional<Attempt> attempt =
                progress.attempt().filter(own -> own.id() == change.attempt() && own.step() == Step.STOPPING);
        if (attempt.isEmpty()) {
            return isComplete(image, mirror, change) ? NOTHING_TO_DO : replaced(progress);
        }
        List<MetadataRecord> records = new ArrayList<>();
        SortedSet<String> stillFrozen = new TreeSet<>(progress.frozen());
        for (Map.Entry<TopicId, List<Long>> topic : change.endOffsets().entrySet()) {
            MetadataCommandResult advanced = MirrorCommandHandler.decide(
                    image, new MirrorChange.Advance(topic.getKey(), change.state(), topic.getValue()));
            if (!advanced.reply().isOk()) {
                return advanced;
            }
            if (change.state() == TopicLink.State.FAILED_OVER) {
                OffsetGapPlanner.afterEnds(
                                image,
                                image.topic(topic.getKey()).orElseThrow(),
                                topic.getValue(),
                                change.sourceEnds().getOrDefault(topic.getKey(), topic.getValue()))
                        .forEach(record -> records.add(withUnconfirmedChangelog(image, record)));
            }
            records.addAll(advanced.records());
            stillFrozen.remove(image.topic(topic.getKey()).orElseThrow().name());
        }
        if (change.state() == TopicLink.State.FAILED_OVER
                || !mirror.selection().groups().isEmpty()) {
            // Only a promotion that copies all groups is sure to have brought every offset along.
            Set<String> names = change.endOffsets().keySet().stream()
                    .map(id -> image.topic(id).orElseThrow().name())
                    .collect(Collectors.toSet());
            records.addAll(DynamicSettings.beginEarliestReset(image, change.wallMs(), names));
        }
        MirrorProgress after = progress.with(Optional.empty());
        if (change.endsMirror()) {
            MetadataCommandResult ended = MirrorCommandHandler.decide(
                    image.apply(image.index() + 1, records),
                    new MirrorChange.Switch(mirror.name(), Mirror.State.ENDED));
            if (!ended.reply().isOk()) {
                return ended;
            }
            records.addAll(ended.records());
            if (change.state() == TopicLink.State.PROMOTED
                    && !change.endOffsets().isEmpty()) {
                after = progress.afterPromotion();
            }
        } else if (!stillFrozen.isEmpty()) {
            // An earlier attempt has frozen topics that stay mirrored.
            after = progress.with(Optional.of(
                    new Attempt(change.attempt(), attempt.get().broker(), Step.UNDOING, List.of(), stillFrozen)));
        }
        records.add(new MetadataRecord.MirrorProgressRecord(after));
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    private static MetadataRecord withUnconfirmedChangelog(ClusterImage image, MetadataRecord record) {
        return record instanceof MetadataRecord.TopicRecord topic
                ? RestoreMetadataCommandHandler.withUnconfirmedChangelog(image, topic)
                : record;
    }

    /** Returns true if the command was already applied, and is being retried because its reply was lost. */
    private static boolean isComplete(ClusterImage image, Mirror mirror, MirrorChange.Complete change) {
        return (!change.endsMirror() || mirror.state() == Mirror.State.ENDED)
                && change.endOffsets().entrySet().stream()
                        .allMatch(topic -> image.mirrors()
                                .link(topic.getKey())
                                .filter(link -> link.state() == change.state()
                                        && link.endOffsets().equals(topic.getValue()))
                                .isPresent());
    }

    private static MetadataCommandResult replaced(MirrorProgress progress) {
        return MetadataCommandResult.refused(
                ErrorCode.UNSAFE_CHANGE,
                "another promotion or failover of mirror " + progress.mirror() + " has taken over");
    }

    private static MetadataCommandResult store(MirrorProgress progress) {
        return new MetadataCommandResult(
                List.of(new MetadataRecord.MirrorProgressRecord(progress)), MetadataCommandReply.OK);
    }
}
