package io.lograft.broker.remote;

import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.model.EpochStart;
import java.util.List;

/**
 * An input to the tiered storage state machine {@link RemoteLogStateMachine}. Every event except {@link Tick} reports
 * the result of the operation that the state machine requested last.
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

    /** An object was uploaded; {@code epochs} are the leader epochs of its batches. */
    record Uploaded(RemoteObject object, List<EpochStart> epochs) implements RemoteLogEvent {}

    /**
     * The result of a listing.
     *
     * @param keys all that the partition has in the store
     * @param objects all that the manifest lists, directly or in a page
     */
    record KeysListed(List<String> keys, List<RemoteObject> objects) implements RemoteLogEvent {}

    /** The records below this offset have expired. It is 0 if none is overdue. */
    record OverdueFound(long expiredBelow) implements RemoteLogEvent {}

    /** A copy of the first object is stored, without its expired records. */
    record Trimmed(RemoteObject object) implements RemoteLogEvent {}

    /** A manifest is stored, a commit is accepted, or keys are deleted. */
    record Succeeded() implements RemoteLogEvent {}

    /** The effect may have taken place, may take place later, or not at all. */
    record Failed() implements RemoteLogEvent {}

    /** The effect has failed, because the store lacks something that it has to read, or has it damaged. */
    record Lost() implements RemoteLogEvent {}
}
