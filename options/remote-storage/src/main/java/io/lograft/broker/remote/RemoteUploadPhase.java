package io.lograft.broker.remote;

import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import java.util.Optional;

/**
 * The phase of a partition's upload to remote storage, in {@link RemoteLogCore}. An upload builds objects from
 * the records, stores a new manifest that lists the objects, and commits a pointer: the record in the cluster metadata
 * that names the current manifest.
 *
 * <pre>
 * Idle ──▶ Building ──▶ Storing ──▶ Committing ──the metadata show the pointer──▶ Idle
 * </pre>
 *
 * <p>If only the start offset or the settings change, there are no records to upload, so Building is skipped. If the
 * partition drops all its objects, there is no manifest to store, so any phase leads straight to Committing.
 *
 * <p>Building and Storing can be abandoned. Committing cannot, because the metadata quorum may already have received
 * the new pointer. If any other pointer appears in the metadata, the phase returns to Idle.
 */
sealed interface RemoteUploadPhase {
    /** Nothing is being changed. */
    record Idle() implements RemoteUploadPhase {}

    /** The manifest or one of its pages is missing or damaged. A search for its objects comes next. */
    record ManifestLost() implements RemoteUploadPhase {}

    /**
     * Objects are being uploaded, a page is being unfolded, or a lost manifest is being replaced.
     *
     * @param endOffset the manifest is complete once it ends here or later; 0 if nothing is uploaded
     * @param begunCount how many of the builder's last objects may not be stored yet
     */
    record Building(RemoteManifestBuilder builder, long endOffset, int begunCount) implements RemoteUploadPhase {}

    /** A new pointer is chosen, but not committed yet. */
    sealed interface Changing extends RemoteUploadPhase {
        RemoteLogRecord pointer();

        /** Returns the action that stores the new manifest, or empty if the partition gives up its remote objects. */
        Optional<RemoteLogEffect.StoreManifest> manifest();
    }

    /** The new manifest is not known to be in the store. */
    record Storing(RemoteLogRecord pointer, RemoteLogEffect.StoreManifest store) implements Changing {
        @Override
        public Optional<RemoteLogEffect.StoreManifest> manifest() {
            return Optional.of(store);
        }
    }

    /** The store has all that the pointer names. */
    record Committing(RemoteLogRecord pointer, Optional<RemoteLogEffect.StoreManifest> manifest) implements Changing {}
}
