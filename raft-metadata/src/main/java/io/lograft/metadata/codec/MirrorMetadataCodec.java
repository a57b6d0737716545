package io.lograft.metadata.codec;

import static io.lograft.metadata.codec.MetadataFieldCodec.bytes;
import static io.lograft.metadata.codec.MetadataFieldCodec.topicId;

import com.google.protobuf.Message;
import io.lograft.access.AccessRule;
import io.lograft.metadata.command.FollowedAccess;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorHold;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.TopicLink;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.StoredAccessScope;
import io.lograft.proto.v1.StoredChangeOver;
import io.lograft.proto.v1.StoredChangeOverStep;
import io.lograft.proto.v1.StoredCommand.AlterMirror;
import io.lograft.proto.v1.StoredCopyFailure;
import io.lograft.proto.v1.StoredCopyGap;
import io.lograft.proto.v1.StoredCopyHold;
import io.lograft.proto.v1.StoredCopyTime;
import io.lograft.proto.v1.StoredGroupAtRisk;
import io.lograft.proto.v1.StoredLinkState;
import io.lograft.proto.v1.StoredMirror;
import io.lograft.proto.v1.StoredMirrorProgress;
import io.lograft.proto.v1.StoredMirrorState;
import io.lograft.proto.v1.StoredRecord;
import io.lograft.proto.v1.StoredTopicLink;
import io.lograft.wire.AccessItems;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Converts the metadata commands and records about mirrors and mirrored topics to and from protobuf. Stateless and
 * thread-safe.
 */
final class MirrorMetadataCodec {

    private MirrorMetadataCodec() {}

    static AlterMirror toProto(MirrorChange change) {
        AlterMirror.Builder stored = AlterMirror.newBuilder();
        switch (change) {
            case MirrorChange.Define(Mirror mirror) -> stored.setDefine(mirror(mirror));
            case MirrorChange.Switch(String name, Mirror.State state) ->
                stored.getSwitchStateBuilder().setMirror(name).setState(state(state));
            case MirrorChange.Remove(String name) -> stored.getRemoveBuilder().setMirror(name);
            case MirrorChange.LinkNew link ->
                stored.getLinkNewBuilder()
                        .setLink(link(link.link()))
                        .setTopic(TopicCreationCodec.toProto(link.topic()));
            case MirrorChange.LinkExisting(TopicLink link) -> stored.setLinkExisting(link(link));
            case MirrorChange.Grow grow -> stored.setGrow(TopicCreationCodec.toProto(grow.partitions()));
            case MirrorChange.Advance advance ->
                stored.getAdvanceBuilder()
                        .setTopicId(bytes(advance.topic()))
                        .setState(state(advance.state()))
                        .addAllEndOffsets(advance.endOffsets());
            case MirrorChange.Fail(PartitionId id, String reason) ->
                stored.getFailBuilder().setTopicId(bytes(id.topic())).setFailure(failure(id.partition(), reason));
            case MirrorChange.Skip(PartitionId id, TopicLink.Gap gap) ->
                stored.getSkipBuilder().setTopicId(bytes(id.topic())).setGap(gap(id.partition(), gap));
            case MirrorChange.TakeStep step ->
                stored.getTakeStepBuilder()
                        .setMirror(step.mirror())
                        .setReplacedAttempt(step.replacedAttempt())
                        .setAttempt(attempt(step.attempt()));
            case MirrorChange.Complete complete -> stored.setComplete(completion(complete));
            case MirrorChange.Undone(String name, long attempt) ->
                stored.getUndoneBuilder().setMirror(name).setAttempt(attempt);
            case MirrorChange.NameGroupsAtRisk named ->
                stored.getNameGroupsAtRiskBuilder().setMirror(named.mirror()).addAllGroups(groups(named.groups()));
            case MirrorChange.SetThrottle(String name, long rate) ->
                stored.getSetThrottleBuilder().setMirror(name).setBytesPerSecond(rate);
            case MirrorChange.FollowAccess(Mirror mirror, FollowedAccess.Scope scope) ->
                stored.getFollowAccessBuilder().setMirror(mirror(mirror)).setScope(scope(scope));
            case MirrorChange.CopyAccess copy ->
                stored.getCopyAccessBuilder()
                        .setMirror(copy.mirror())
                        .setScope(scope(copy.scope()))
                        .setChange(AccessItems.change(
                                copy.change().put(), copy.change().remove()))
                        .addAllSeen(copy.seen())
                        .addAllGone(copy.gone())
                        .setWallMs(copy.wallMs())
                        .setPromotedCount(copy.promotedCount());
            case MirrorChange.Select select ->
                stored.getSelectBuilder()
                        .setMirror(select.mirror())
                        .addAllIncluded(select.included())
                        .addAllExcluded(select.excluded());
            case MirrorChange.Configure configure ->
                stored.setConfigure(TopicCreationCodec.toProto(configure.settings()));
            case MirrorChange.CopyGaps copy ->
                stored.getCopyGapsBuilder()
                        .setTopicId(bytes(copy.topic()))
                        .addAllGaps(TopicCreationCodec.offsetGaps(copy.gaps()));
            case MirrorChange.MoveHolds move ->
                stored.getMoveHoldsBuilder().setTopicId(bytes(move.topic())).addAllHolds(holds(move.holds()));
            case MirrorChange.CaughtUp report ->
                stored.getCaughtUpBuilder().setTopicId(bytes(report.topic())).addAllTimes(times(report.wallMs()));
        }
        return stored.build();
    }

    static MirrorChange fromProto(AlterMirror stored) {
        requireKnown(stored);
        return switch (stored.getChangeCase()) {
            case DEFINE -> new MirrorChange.Define(mirror(stored.getDefine()));
            case SWITCH_STATE ->
                new MirrorChange.Switch(
                        stored.getSwitchState().getMirror(),
                        state(stored.getSwitchState().getState()));
            case REMOVE -> new MirrorChange.Remove(stored.getRemove().getMirror());
            case LINK_NEW ->
                new MirrorChange.LinkNew(
                        link(stored.getLinkNew().getLink()),
                        TopicCreationCodec.fromProto(stored.getLinkNew().getTopic()));
            case LINK_EXISTING -> new MirrorChange.LinkExisting(link(stored.getLinkExisting()));
            case GROW -> new MirrorChange.Grow(TopicCreationCodec.fromProto(stored.getGrow()));
            case ADVANCE ->
                new MirrorChange.Advance(
                        topicId(stored.getAdvance().getTopicId()),
                        state(stored.getAdvance().getState()),
                        stored.getAdvance().getEndOffsetsList());
            case FAIL ->
                new MirrorChange.Fail(
                        new PartitionId(
                                topicId(stored.getFail().getTopicId()),
                                stored.getFail().getFailure().getPartition()),
                        stored.getFail().getFailure().getReason());
            case SKIP ->
                new MirrorChange.Skip(
                        new PartitionId(
                                topicId(stored.getSkip().getTopicId()),
                                stored.getSkip().getGap().getPartition()),
                        gap(stored.getSkip().getGap()));
            case TAKE_STEP ->
                new MirrorChange.TakeStep(
                        stored.getTakeStep().getMirror(),
                        stored.getTakeStep().getReplacedAttempt(),
                        attempt(stored.getTakeStep().getAttempt()));
            case COMPLETE -> completion(stored.getComplete());
            case UNDONE ->
                new MirrorChange.Undone(
                        stored.getUndone().getMirror(), stored.getUndone().getAttempt());
            case NAME_GROUPS_AT_RISK ->
                new MirrorChange.NameGroupsAtRisk(
                        stored.getNameGroupsAtRisk().getMirror(),
                        groups(stored.getNameGroupsAtRisk().getGroupsList()));
            case SET_THROTTLE ->
                new MirrorChange.SetThrottle(
                        stored.getSetThrottle().getMirror(),
                        stored.getSetThrottle().getBytesPerSecond());
            case FOLLOW_ACCESS ->
                new MirrorChange.FollowAccess(
                        mirror(stored.getFollowAccess().getMirror()),
                        scope(stored.getFollowAccess().getScope()));
            case COPY_ACCESS -> accessCopy(stored.getCopyAccess());
            case SELECT ->
                new MirrorChange.Select(
                        stored.getSelect().getMirror(),
                        List.copyOf(stored.getSelect().getIncludedList()),
                        List.copyOf(stored.getSelect().getExcludedList()));
            case CONFIGURE -> new MirrorChange.Configure(TopicCreationCodec.fromProto(stored.getConfigure()));
            case COPY_GAPS ->
                new MirrorChange.CopyGaps(
                        topicId(stored.getCopyGaps().getTopicId()),
                        stored.getCopyGaps().getGapsList().stream()
                                .map(gaps -> new OffsetGaps(gaps.getBoundsList()))
                                .toList());
            case MOVE_HOLDS ->
                new MirrorChange.MoveHolds(
                        topicId(stored.getMoveHolds().getTopicId()),
                        holds(stored.getMoveHolds().getHoldsList()));
            case CAUGHT_UP ->
                new MirrorChange.CaughtUp(
                        topicId(stored.getCaughtUp().getTopicId()),
                        times(stored.getCaughtUp().getTimesList()));
            case CHANGE_NOT_SET -> throw new UnknownMetadataFormatException("a change of a mirror that names nothing");
        };
    }

    static void write(MetadataRecord.MirroringRecord record, StoredRecord.Builder stored) {
        switch (record) {
            case MetadataRecord.MirrorRecord(Mirror mirror) -> stored.setMirror(mirror(mirror));
            case MetadataRecord.RemoveMirrorRecord(String name) ->
                stored.getRemoveMirrorBuilder().setName(name);
            case MetadataRecord.MirrorProgressRecord(MirrorProgress progress) ->
                stored.setMirrorProgress(progress(progress));
            case MetadataRecord.LinkRecord(TopicLink link) -> stored.setTopicLink(link(link));
            case MetadataRecord.RemoveLinkRecord(TopicId topic) ->
                stored.getRemoveTopicLinkBuilder().setTopicId(bytes(topic));
        }
    }

    private static StoredMirror mirror(Mirror mirror) {
        return StoredMirror.newBuilder()
                .setName(mirror.name())
                .setSource(mirror.source().address())
                .setConfigFile(mirror.source().configFile())
                .setSourceClusterId(mirror.source().clusterId())
                .setSchemaRegistryUrl(mirror.source().registryUrl())
                .addAllTopics(mirror.selection().topics())
                .addAllExcludedTopics(mirror.selection().excludedTopics())
                .addAllGroups(mirror.selection().groups())
                .setThrottleBytesPerSecond(mirror.throttleBytesPerSecond())
                .setKeepsRecords(mirror.keepsRecords())
                .setState(state(mirror.state()))
                .build();
    }

    static Mirror mirror(StoredMirror stored) {
        return new Mirror(
                stored.getName(),
                new Mirror.Source(
                        stored.getSource(),
                        stored.getConfigFile(),
                        stored.getSourceClusterId(),
                        stored.getSchemaRegistryUrl()),
                new Mirror.Selection(stored.getTopicsList(), stored.getExcludedTopicsList(), stored.getGroupsList()),
                stored.getThrottleBytesPerSecond(),
                stored.getKeepsRecords(),
                state(stored.getState()));
    }

    private static StoredTopicLink link(TopicLink link) {
        StoredTopicLink.Builder stored = StoredTopicLink.newBuilder()
                .setTopicId(bytes(link.topic()))
                .setMirror(link.mirror())
                .setSourceTopicId(bytes(link.origin().topicId()))
                .addAllOrigins(link.origin().clusterIds())
                .setState(state(link.state()))
                .addAllEndOffsets(link.endOffsets())
                .addAllHolds(holds(link.holds()))
                .addAllCaughtUp(times(link.findings().caughtUpAtMs()));
        link.findings().failures().forEach((partition, reason) -> stored.addFailures(failure(partition, reason)));
        link.findings().gaps().forEach((partition, gap) -> stored.addGaps(gap(partition, gap)));
        return stored.build();
    }

    static TopicLink link(StoredTopicLink stored) {
        requireKnown(stored);
        SortedMap<Integer, String> failures = new TreeMap<>();
        stored.getFailuresList().forEach(failure -> failures.put(failure.getPartition(), failure.getReason()));
        SortedMap<Integer, TopicLink.Gap> gaps = new TreeMap<>();
        stored.getGapsList().forEach(gap -> gaps.put(gap.getPartition(), gap(gap)));
        return new TopicLink(
                topicId(stored.getTopicId()),
                stored.getMirror(),
                new TopicLink.Origin(topicId(stored.getSourceTopicId()), stored.getOriginsList()),
                state(stored.getState()),
                stored.getEndOffsetsList(),
                new TopicLink.Findings(failures, gaps, times(stored.getCaughtUpList())),
                holds(stored.getHoldsList()));
    }

    private static StoredMirrorProgress progress(MirrorProgress progress) {
        StoredMirrorProgress.Builder stored = StoredMirrorProgress.newBuilder()
                .setMirror(progress.mirror())
                .addAllGroupsAtRisk(groups(progress.groupsAtRisk()))
                .setAccessScope(scope(progress.access().scope()))
                .addAllSeenAccess(progress.access().seen())
                .addAllDeletedTopics(progress.deletedTopics());
        progress.lostWrites()
                .forEach(lost -> stored.addLostWritesBuilder()
                        .setRule(AccessItems.item(lost.rule()))
                        .setWallMs(lost.wallMs()));
        progress.attempt().ifPresent(attempt -> stored.setAttempt(attempt(attempt)));
        return stored.build();
    }

    static MirrorProgress progress(StoredMirrorProgress stored) {
        requireKnown(stored);
        return new MirrorProgress(
                stored.getMirror(),
                stored.hasAttempt() ? Optional.of(attempt(stored.getAttempt())) : Optional.empty(),
                groups(stored.getGroupsAtRiskList()),
                new FollowedAccess(scope(stored.getAccessScope()), new TreeSet<>(stored.getSeenAccessList())),
                new TreeSet<>(stored.getDeletedTopicsList()),
                stored.getLostWritesList().stream()
                        .map(lost -> new MirrorProgress.LostWrite(
                                (AccessRule) AccessItems.entry(lost.getRule()), lost.getWallMs()))
                        .toList());
    }

    private static StoredChangeOver attempt(MirrorProgress.Attempt attempt) {
        return StoredChangeOver.newBuilder()
                .setId(attempt.id())
                .setBrokerId(attempt.broker())
                .setStep(StoredChangeOverStep.valueOf("STORED_CHANGE_OVER_STEP_" + attempt.step()))
                .addAllTopicIds(
                        attempt.topics().stream().map(topic -> bytes(topic)).toList())
                .addAllFrozenTopics(attempt.frozen())
                .build();
    }

    private static MirrorProgress.Attempt attempt(StoredChangeOver stored) {
        return new MirrorProgress.Attempt(
                stored.getId(),
                stored.getBrokerId(),
                MirrorProgress.Step.valueOf(stored.getStep().name().replace("STORED_CHANGE_OVER_STEP_", "")),
                stored.getTopicIdsList().stream()
                        .map(MetadataFieldCodec::topicId)
                        .toList(),
                new TreeSet<>(stored.getFrozenTopicsList()));
    }

    private static AlterMirror.Complete completion(MirrorChange.Complete complete) {
        AlterMirror.Complete.Builder stored = AlterMirror.Complete.newBuilder()
                .setMirror(complete.mirror())
                .setAttempt(complete.attempt())
                .setState(state(complete.state()))
                .setEndsMirror(complete.endsMirror())
                .setWallMs(complete.wallMs());
        complete.endOffsets()
                .forEach((topic, ends) ->
                        stored.addTopicsBuilder().setTopicId(bytes(topic)).addAllEndOffsets(ends));
        complete.sourceEnds()
                .forEach((topic, ends) ->
                        stored.addSourceEndsBuilder().setTopicId(bytes(topic)).addAllEndOffsets(ends));
        return stored.build();
    }

    private static MirrorChange.Complete completion(AlterMirror.Complete stored) {
        return new MirrorChange.Complete(
                stored.getMirror(),
                stored.getAttempt(),
                state(stored.getState()),
                ends(stored.getTopicsList()),
                stored.getEndsMirror(),
                ends(stored.getSourceEndsList()),
                stored.getWallMs());
    }

    private static SortedMap<TopicId, List<Long>> ends(List<AlterMirror.TopicEnds> stored) {
        SortedMap<TopicId, List<Long>> ends = new TreeMap<>();
        stored.forEach(topic -> ends.put(topicId(topic.getTopicId()), List.copyOf(topic.getEndOffsetsList())));
        return ends;
    }

    private static List<StoredGroupAtRisk> groups(SortedMap<String, List<String>> groups) {
        return groups.entrySet().stream()
                .map(group -> StoredGroupAtRisk.newBuilder()
                        .setGroup(group.getKey())
                        .addAllTopics(group.getValue())
                        .build())
                .toList();
    }

    private static SortedMap<String, List<String>> groups(List<StoredGroupAtRisk> stored) {
        SortedMap<String, List<String>> groups = new TreeMap<>();
        stored.forEach(group -> groups.put(group.getGroup(), List.copyOf(group.getTopicsList())));
        return groups;
    }

    private static MirrorChange.CopyAccess accessCopy(AlterMirror.CopyAccess stored) {
        return new MirrorChange.CopyAccess(
                stored.getMirror(),
                scope(stored.getScope()),
                new MetadataCommand.AlterAccess(
                        AccessItems.entries(stored.getChange().getPutList()),
                        AccessItems.entries(stored.getChange().getRemoveList())),
                List.copyOf(stored.getSeenList()),
                List.copyOf(stored.getGoneList()),
                stored.getWallMs(),
                stored.getPromotedCount());
    }

    private static StoredAccessScope scope(FollowedAccess.Scope scope) {
        return scope == FollowedAccess.Scope.NONE
                ? StoredAccessScope.STORED_ACCESS_SCOPE_UNSPECIFIED
                : StoredAccessScope.valueOf("STORED_ACCESS_SCOPE_" + scope);
    }

    private static FollowedAccess.Scope scope(StoredAccessScope stored) {
        return stored == StoredAccessScope.STORED_ACCESS_SCOPE_UNSPECIFIED
                ? FollowedAccess.Scope.NONE
                : FollowedAccess.Scope.valueOf(stored.name().replace("STORED_ACCESS_SCOPE_", ""));
    }

    private static List<StoredCopyTime> times(SortedMap<Integer, Long> times) {
        return times.entrySet().stream()
                .map(time -> StoredCopyTime.newBuilder()
                        .setPartition(time.getKey())
                        .setWallMs(time.getValue())
                        .build())
                .toList();
    }

    private static SortedMap<Integer, Long> times(List<StoredCopyTime> stored) {
        SortedMap<Integer, Long> times = new TreeMap<>();
        stored.forEach(time -> times.put(time.getPartition(), time.getWallMs()));
        return times;
    }

    private static List<StoredCopyHold> holds(SortedMap<Integer, MirrorHold> holds) {
        return holds.entrySet().stream()
                .map(hold -> StoredCopyHold.newBuilder()
                        .setPartition(hold.getKey())
                        .setSourceStartOffset(hold.getValue().sourceStartOffset())
                        .setNeededFromOffset(hold.getValue().neededFromOffset())
                        .addAllGaps(hold.getValue().gaps().stream()
                                .map(gap -> gap(hold.getKey(), gap))
                                .toList())
                        .build())
                .toList();
    }

    private static SortedMap<Integer, MirrorHold> holds(List<StoredCopyHold> stored) {
        SortedMap<Integer, MirrorHold> holds = new TreeMap<>();
        stored.forEach(hold -> holds.put(
                hold.getPartition(),
                new MirrorHold(
                        hold.getSourceStartOffset(),
                        hold.getNeededFromOffset(),
                        hold.getGapsList().stream()
                                .map(MirrorMetadataCodec::gap)
                                .toList())));
        return holds;
    }

    private static StoredCopyFailure failure(int partition, String reason) {
        return StoredCopyFailure.newBuilder()
                .setPartition(partition)
                .setReason(reason)
                .build();
    }

    private static StoredCopyGap gap(int partition, TopicLink.Gap gap) {
        return StoredCopyGap.newBuilder()
                .setPartition(partition)
                .setFromOffset(gap.fromOffset())
                .setToOffset(gap.toOffset())
                .build();
    }

    private static TopicLink.Gap gap(StoredCopyGap stored) {
        return new TopicLink.Gap(stored.getFromOffset(), stored.getToOffset());
    }

    private static StoredMirrorState state(Mirror.State state) {
        return StoredMirrorState.valueOf("STORED_MIRROR_STATE_" + state);
    }

    /** A value that this version lacks throws IllegalArgumentException, as the callers expect. */
    private static Mirror.State state(StoredMirrorState stored) {
        return Mirror.State.valueOf(stored.name().replace("STORED_MIRROR_STATE_", ""));
    }

    private static StoredLinkState state(TopicLink.State state) {
        return StoredLinkState.valueOf("STORED_LINK_STATE_" + state);
    }

    private static TopicLink.State state(StoredLinkState stored) {
        return TopicLink.State.valueOf(stored.name().replace("STORED_LINK_STATE_", ""));
    }

    /** Fails if the message, or one inside it, has fields that this version does not know. */
    private static void requireKnown(Object value) {
        if (value instanceof Message message) {
            MetadataFieldCodec.requireKnown("an entry about a mirror", message);
            message.getAllFields().values().forEach(MirrorMetadataCodec::requireKnown);
        } else if (value instanceof List<?> values) {
            values.forEach(MirrorMetadataCodec::requireKnown);
        }
    }
}
