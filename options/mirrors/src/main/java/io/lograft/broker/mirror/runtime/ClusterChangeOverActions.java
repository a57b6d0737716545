package io.lograft.broker.mirror.runtime;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.mirror.ChangeOverActions;
import io.lograft.broker.mirror.FindingKind;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorLocalOffsets;
import io.lograft.broker.mirror.MirrorOffsetSyncPhase;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterClient.Edge;
import io.lograft.client.Access;
import io.lograft.client.MirrorFinding;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CheckMirrorRequest;
import io.lograft.proto.v1.UpkeepStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Carries out the actions of one change-over of a mirror (a promotion or failover, which makes its topics writable
 * here), or of one undo. Owned by: the task of its loop.
 */
final class ClusterChangeOverActions implements ChangeOverActions {
    private final MirrorContext context;
    private final Mirror mirror;
    private final MirrorLoop loop;
    private Optional<MirrorStatusSnapshot> latestStatus = Optional.empty();
    private Optional<MirrorStatusSnapshot> statusBeforeLastChange = Optional.empty();
    private volatile String waitsFor = "";

    ClusterChangeOverActions(MirrorContext context, Mirror mirror, MirrorLoop loop) {
        this.context = context;
        this.mirror = mirror;
        this.loop = loop;
    }

    /** After a change-over, this is the last status collected while the topics were read-only, if one was needed. */
    Optional<MirrorStatusSnapshot> statusBeforeLastChange() {
        return statusBeforeLastChange;
    }

    @Override
    public ClusterImage image() {
        return context.image();
    }

    @Override
    public long nowMs() {
        return context.clock().nowMs();
    }

    @Override
    public long wallMs() {
        return context.clock().wallMs();
    }

    @Override
    public void sleep(long ms) {
        Task.sleep(ms);
    }

    @Override
    public void showWait(String reason) {
        waitsFor = reason;
    }

    /** Returns what the present step has waited for last, or an empty string. Any thread. */
    String waitsFor() {
        return waitsFor;
    }

    @Override
    public void submit(MirrorChange change) {
        waitsFor = "";
        statusBeforeLastChange = latestStatus;
        attempt(() -> await(context.metadata().change(change)));
    }

    @Override
    public SyncedTopics syncTopics() {
        return attempt(() -> {
            MirrorTopicSync sync = MirrorTopicSync.read(
                    context, mirror, loop.source(), await(loop.source().view()));
            return sync.outcome(sync.apply());
        });
    }

    @Override
    public Progress progress() {
        MirrorStatusSnapshot status = attempt(() -> await(MirrorStatusSnapshot.of(context, mirror.name())));
        latestStatus = Optional.of(status);
        return new Progress(status.partitions(), status.isCurrent());
    }

    @Override
    public SortedMap<String, Access> sourceAccess(SortedSet<String> topics) {
        return attempt(() -> atSource(topics).access());
    }

    @Override
    public SortedMap<String, String> setReadOnly(SortedSet<String> topics, boolean isReadOnly) {
        long attemptId = storedAttempt();
        return attempt(() -> atSource(topics).setReadOnly(isReadOnly, () -> storedAttempt() == attemptId));
    }

    @Override
    public SourceEnds sourceEnds(SortedSet<String> topics) {
        return attempt(() -> atSource(topics).ends());
    }

    @Override
    public CopiedOffsets copyOffsets(SortedSet<String> topics) {
        List<String> notes = new ArrayList<>(copyAccess());
        notes.addAll(copySchemas());
        MirrorOffsetSync sync = new MirrorOffsetSync(context, mirror, loop, MirrorOffsetSyncPhase.LAST);
        MirrorOffsetSync.Outcome copied = attempt(() -> {
            sync.read(topic -> topics.contains(topic));
            return sync.commitReached(latestStatus.orElseThrow().partitions());
        });
        notes.addAll(copied.notes());
        if (!copied.activeAtSource().isEmpty()) {
            notes.add("what these groups commit at the source from now on is not copied: "
                    + Amount.some(copied.activeAtSource()));
        }
        return new CopiedOffsets(
                copied.behind().isEmpty()
                        ? Optional.empty()
                        : Optional.of("producers still write to " + Amount.some(copied.behind())
                                + " at the source; stop them first"),
                copied.copiedGroups(),
                copied.refusals(),
                notes);
    }

    /** A failure loses no record, so it is only a note. */
    private List<String> copyAccess() {
        try {
            MirrorAclSync.follow(context, mirror, loop);
            return List.of();
        } catch (RuntimeException failure) {
            return List.of("the last changes of ACLs and users are NOT copied: "
                    + MirrorFailures.of(failure).getMessage());
        }
    }

    /** The schemas of the copied records are here already, but not those that no record uses yet. */
    private List<String> copySchemas() {
        try {
            context.sources().schemas(mirror.source()).ifPresent(schemas -> await(schemas.copyAll()));
            return List.of();
        } catch (RequestFailedException failure) {
            return List.of("the newest schemas are NOT copied; bring them with \"lograft schema import\": "
                    + failure.getMessage());
        }
    }

    @Override
    public SortedMap<TopicPartition, Long> localStarts(SortedSet<String> topics) {
        return attempt(() -> new MirrorLocalOffsetReader(context, topics).edges(Edge.LOG_START));
    }

    @Override
    public MirrorLocalOffsets localGroups(SortedSet<String> topics) {
        return attempt(() -> new MirrorLocalOffsetReader(context, topics).read());
    }

    @Override
    public void rewind(String group, SortedMap<TopicPartition, Long> offsets) {
        ClusterImage image = context.image();
        Map<PartitionId, SourceClusterClient.Position> positions = new TreeMap<>();
        offsets.forEach((partition, offset) -> image.topic(partition.topic())
                .ifPresent(topic -> positions.put(
                        new PartitionId(topic.id(), partition.partition()),
                        SourceClusterClient.Position.atOffset(offset, ""))));
        attempt(() -> await(context.peers().commit(group, positions, CommittedOffset.MIRRORED_UNLESS_OWN)));
    }

    @Override
    public List<MirrorFinding> check(List<String> topics, Map<String, String> refusedGroups, long limitMs) {
        CheckMirrorRequest request = CheckMirrorRequest.newBuilder()
                .setName(mirror.name())
                .addAllTopics(topics)
                .build();
        List<MirrorFinding> findings =
                attempt(() -> new MirrorCheck(context, request).ofStillSource(mirror, loop, refusedGroups, limitMs));
        if (findings.stream().anyMatch(FindingKind.NOT_COMPARED::matches)) {
            loop.disconnect();
        }
        return findings;
    }

    @Override
    public Optional<List<MirrorFinding>> lastFindings() {
        return latestStatus
                .map(MirrorStatusSnapshot::syncStatus)
                .filter(UpkeepStatus::hasFindingsAgeMs)
                .map(MirrorCheck::findingsIn);
    }

    @Override
    public void pauseSchemaIds(int jumpCount) {
        attempt(() -> await(new SchemaIdPause(context).begin(jumpCount)));
    }

    @Override
    public void skipSchemaIds(int jumpCount) {
        attempt(() ->
                await(context.sources().schemas(mirror.source()).orElseThrow().skipIds(jumpCount)));
    }

    /** After a failure, the next action connects again. */
    private <T> T attempt(Supplier<T> action) {
        try {
            return action.get();
        } catch (RuntimeException failure) {
            loop.disconnect();
            throw MirrorFailures.of(failure);
        }
    }

    private long storedAttempt() {
        return context.image().mirrors().progress(mirror.name()).attemptId();
    }

    private MirrorSourceTopicAdmin atSource(Collection<String> topics) {
        return new MirrorSourceTopicAdmin(mirror, loop.source(), topics);
    }
}
