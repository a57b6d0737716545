package io.lograft.broker.remote;

import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.model.EpochStart;
import java.util.List;

/**
 * An input to the tiered storage state machine {@link RemoteLogCore}. Every event except {@link Tick} reports
 * the result of an operation that the state machine has requested.
 */
public sealed interface RemoteLogEvent {
    /**
     * The partition's current state, delivered about once a second and after each result.
     *
     * @param isTailPending its topic is sealed, and the quorum waits for its {@link RemoteLogEffect.ConfirmTail}
     */
    record Tick(
            LogSnapshotForUpload log,
            MetadataRecord.RemoteLogRecord pointer,
            RemoteManifest.Topic topic,
            long wallMs,
            boolean isTailPending)
            implements RemoteLogEvent {}

    record ManifestLoaded(RemoteManifest manifest) implements RemoteLogEvent {}

    record PageLoaded(List<RemoteObject> objects) implements RemoteLogEvent {}

    /** The entries of a manifest that replaces a lost one. */
    record ObjectsFound(List<RemoteObject> entries) implements RemoteLogEvent {}

    /** An object is on its way to the store, and the next upload has to follow it. */
    record UploadBegun(RemoteObject object, List<EpochStart> epochs) implements RemoteLogEvent {}

    /** An object is stored, and so are those that were begun before it. {@code epochs} are the leader epochs of its batches. */
    record Uploaded(RemoteObject object, List<EpochStart> epochs) implements RemoteLogEvent {}

    /** The records below this offset have expired. It is 0 if none is overdue. */
    record OverdueFound(long expiredBelow) implements RemoteLogEvent {}

    /** The store has no object of the partition below this offset. */
    record FirstObjectFound(long offset) implements RemoteLogEvent {}

    /** A copy of the first object is stored, without its expired records. */
    record Trimmed(RemoteObject object) implements RemoteLogEvent {}

    /** A manifest is stored, a commit is accepted, or keys are deleted. */
    record Succeeded() implements RemoteLogEvent {}

    /** The effect may have taken place, may take place later, or not at all. */
    record Failed() implements RemoteLogEvent {}

    /** The effect has failed, because the store lacks something that it has to read, or has it damaged. */
    record Lost() implements RemoteLogEvent {}

    /** The result of a {@link RemoteLogEffect.SweepRequest}. */
    sealed interface SweepResult extends RemoteLogEvent {}

    /** The keys of one listing, ascending. */
    record KeysListed(List<String> keys) implements SweepResult {}

    record SweptPageLoaded(List<RemoteObject> entries) implements SweepResult {}

    record LeftoversDeleted() implements SweepResult {}

    /** {@code isLoss} is true if the store lacks the page that was requested, or has it damaged. */
    record SweepFailed(boolean isLoss) implements SweepResult {}
}
