package io.lograft.broker.remote;

import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import java.util.Optional;

/**
 * How far a {@link RemoteLog} is on the way to its next pointer.
 *
 * <pre>
 * Idle ──▶ Drafting ──▶ Storing ──▶ Committing ──the metadata show the pointer──▶ Idle
 * </pre>
 *
 * <ul>
 *   <li>A new start or other settings need no upload, and go from Idle to Storing.
 *   <li>A partition that gives up its objects needs no store, and goes to Committing from any phase.
 *   <li>Drafting and Storing can be given up. Committing cannot, because the quorum may have the proposal.
 *   <li>Any other pointer in the metadata leads to Idle.
 * </ul>
 */
sealed interface RemotePhase {
    /** Nothing is being changed. */
    record Idle() implements RemotePhase {}

    /** The manifest or one of its pages is missing or damaged. A search for its objects comes next. */
    record ManifestLost() implements RemotePhase {}

    /**
     * Objects are being uploaded, a page is being unfolded, or a lost manifest is being replaced.
     *
     * @param endOffset the draft is complete once it ends here or later; 0 for one that uploads nothing
     */
    record Drafting(ManifestDraft draft, long endOffset) implements RemotePhase {}

    /** A new pointer is on its way to the quorum. */
    sealed interface Changing extends RemotePhase {
        RemoteLogRecord pointer();

        /** Empty if the partition gives up its objects. */
        Optional<RemoteEffect.StoreManifest> manifest();
    }

    /** The new manifest is not known to be in the store. */
    record Storing(RemoteLogRecord pointer, RemoteEffect.StoreManifest store) implements Changing {
        @Override
        public Optional<RemoteEffect.StoreManifest> manifest() {
            return Optional.of(store);
        }
    }

    /** The store has all that the pointer names. */
    record Committing(RemoteLogRecord pointer, Optional<RemoteEffect.StoreManifest> manifest) implements Changing {}
}
