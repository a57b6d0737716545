package io.lograft.broker.sim.tiering;

import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.log.retention.SegmentRetentionInfo;
import io.lograft.broker.remote.RemoteLogEffect;
import io.lograft.broker.remote.RemoteLogEvent;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.sim.Mutation;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.statemachine.StateMachineDriver;
import io.lograft.broker.statemachine.StateMachineInterceptor;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Traces the steps of one leader's {@link RemoteLogCore}, and plants the deliberate mistakes of uploads at its
 * edges.
 */
final class TieringMistakes implements StateMachineInterceptor<RemoteLogEvent, RemoteLogEffect> {
    private final SimCluster cluster;
    private final SimProcess process;
    private final PartitionId partition;
    private RemoteLogEffect running;

    TieringMistakes(SimCluster cluster, SimProcess process, PartitionId partition) {
        this.cluster = cluster;
        this.process = process;
        this.partition = partition;
    }

    @Override
    public RemoteLogEvent execute(
            RemoteLogEffect effect, StateMachineDriver.Shell<RemoteLogEvent, RemoteLogEffect> shell) {
        cluster.world().trace(() -> this + " => " + effect);
        if (!(effect instanceof RemoteLogEffect.SweepRequest)) {
            running = effect;
        }
        return shell.execute(effect);
    }

    @Override
    public RemoteLogEvent deliver(RemoteLogEvent event) {
        Mutation mutation = cluster.mutation();
        cluster.world().trace(() -> this + " " + event);
        return switch (event) {
            case RemoteLogEvent.Uploaded uploaded
            when mutation == Mutation.LOCAL_RECORDS_DROPPED_BEFORE_THE_COMMIT -> {
                long end = uploaded.object().nextOffset();
                Optional.ofNullable(process.replica(partition))
                        .ifPresent(replica -> replica.runtime().deliver(new ReplicaEvent.RetentionDue(end)));
                yield event;
            }
            case RemoteLogEvent.Failed failed
            when mutation == Mutation.FAILED_MANIFEST_COMMITTED && running instanceof RemoteLogEffect.StoreManifest ->
                new RemoteLogEvent.Succeeded();
            case RemoteLogEvent.SweptPageLoaded loaded
            when mutation == Mutation.SWEEP_IGNORES_PAGES -> new RemoteLogEvent.SweptPageLoaded(List.of());
            case RemoteLogEvent.KeysListed listed
            when mutation == Mutation.LEFTOVERS_NOT_SWEPT -> new RemoteLogEvent.KeysListed(List.of());
            case RemoteLogEvent.Tick look
            when mutation == Mutation.UPLOADS_ABOVE_THE_HIGH_WATERMARK ->
                changed(
                        look,
                        look.log().segments().getLast().nextOffset(),
                        look.log().segments());
            case RemoteLogEvent.Tick look
            when mutation == Mutation.UPLOADED_BYTES_COUNT_TWICE ->
                changed(look, look.log().stableOffset(), withUploadedBytes(look));
            default -> event;
        };
    }

    /** The newest segment also counts the bytes of the local segments that are uploaded. */
    private static List<SegmentRetentionInfo> withUploadedBytes(RemoteLogEvent.Tick look) {
        List<SegmentRetentionInfo> segments = new ArrayList<>(look.log().segments());
        SegmentRetentionInfo last = segments.removeLast();
        long uploadedBytes = segments.stream()
                .filter(segment ->
                        segment.nextOffset() <= look.pointer().extent().endOffset())
                .mapToLong(SegmentRetentionInfo::sizeBytes)
                .sum();
        segments.add(new SegmentRetentionInfo(
                last.baseOffset(),
                last.nextOffset(),
                last.sizeBytes() + uploadedBytes,
                last.maxTimestampMs(),
                last.lastAppendMs()));
        return segments;
    }

    private static RemoteLogEvent changed(
            RemoteLogEvent.Tick look, long stableOffset, List<SegmentRetentionInfo> segments) {
        LogSnapshotForUpload log = look.log();
        return new RemoteLogEvent.Tick(
                new LogSnapshotForUpload(
                        log.startOffset(),
                        stableOffset,
                        log.highWatermark(),
                        segments,
                        log.compaction(),
                        log.compactionReach(),
                        log.wantedStartOffset(),
                        log.cleanup(),
                        log.tier(),
                        log.isClockSound(),
                        log.heldFrom(),
                        log.appendTimes(),
                        log.segmentMs(),
                        log.restoreHoldMs(),
                        log.restorePoint()),
                look.pointer(),
                look.topic(),
                look.wallMs(),
                look.isTailPending());
    }

    @Override
    public String toString() {
        return "uploader " + process.id() + "/" + cluster.nameOf(partition);
    }
}
