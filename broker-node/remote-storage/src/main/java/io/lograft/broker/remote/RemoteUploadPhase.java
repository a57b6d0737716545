package io.lograft.broker.remote;

import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import java.util.Optional;

/**
 * The phase of a {@link RemoteLog} between starting an upload and committing the new manifest pointer.
 *
 * <pre>
 * Idle ──▶ Building ──▶ Storing ──▶ Committing ──the metadata show the pointer──▶ Idle
 * </pre>
 *
 * <ul>
 *   <li>A new start offset or new settings need no upload, and go from Idle to Storing.
 *   <li>A partition that drops all its objects needs no store, and goes to Committing from any phase.
 *   <li>Building and Storing can be abandoned. Committing cannot, because the quorum may have the proposal.
 *   <li>Any other pointer in the metadata leads to Idle.
 * </ul>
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
     */
    record Building(RemoteManifestBuilder builder, long endOffset) implements RemoteUploadPhase {}

    /** A new pointer is chosen, but not committed yet. */
    sealed interface Changing extends RemoteUploadPhase {
        RemoteLogRecord pointer();

        /** Empty if the partition gives up its objects. */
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
