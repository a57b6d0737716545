package io.lograft.broker.remote;

import io.lograft.broker.log.retention.LocalLog;
import io.lograft.broker.remote.format.Manifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.model.EpochStart;
import java.util.List;

/**
 * An input to the tiered storage state machine {@link RemoteLog}. Every event except {@link Looked} is the result of
 * its last effect.
 */
public sealed interface RemoteEvent {
    /**
     * The partition's current state, delivered about once a second and after each result.
     *
     * @param owesTail its topic is sealed, and the quorum waits for its {@link RemoteEffect.ConfirmTail}
     */
    record Looked(
            LocalLog log, MetadataRecord.RemoteLogRecord pointer, Manifest.Topic topic, long wallMs, boolean owesTail)
            implements RemoteEvent {}

    record ManifestLoaded(Manifest manifest) implements RemoteEvent {}

    record PageLoaded(List<RemoteObject> objects) implements RemoteEvent {}

    /** The entries of a manifest that replaces a lost one. */
    record ObjectsFound(List<RemoteObject> entries) implements RemoteEvent {}

    /** An object was uploaded; {@code epochs} are the leader epochs of its batches. */
    record Uploaded(RemoteObject object, List<EpochStart> epochs) implements RemoteEvent {}

    /**
     * The result of a listing.
     *
     * @param keys all that the partition has in the store
     * @param objects all that the manifest lists, directly or in a page
     */
    record KeysListed(List<String> keys, List<RemoteObject> objects) implements RemoteEvent {}

    /** A manifest is stored, a commit is accepted, or keys are deleted. */
    record Succeeded() implements RemoteEvent {}

    /** The effect may have taken place, may take place later, or not at all. */
    record Failed() implements RemoteEvent {}

    /** The effect has failed, because the store lacks something that it has to read, or has it damaged. */
    record Lost() implements RemoteEvent {}
}
