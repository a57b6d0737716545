package io.lograft.broker.remote;

import io.lograft.broker.log.retention.OverdueRecordSearch;
import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.RemoteExtent;
import java.util.List;
import java.util.Optional;

/**
 * An object store or metadata operation that {@link RemoteLogCore}, the state machine of a partition's remote
 * storage, asks its caller to perform. Its result goes back to the state machine as one event. One
 * {@link SweepRequest} and one other operation may be in flight at a time.
 */
public sealed interface RemoteLogEffect {
    record LoadManifest(String key) implements RemoteLogEffect {}

    record LoadPage(RemoteObject page) implements RemoteLogEffect {}

    /** Looks among the partition's keys for objects that have all offsets of an extent. */
    record FindObjects(String prefix, RemoteExtent extent) implements RemoteLogEffect {}

    /**
     * Stores the batches from an offset as one object.
     *
     * @param endOffset no batch reaches beyond it; the object ends earlier if it is full
     * @param previous the object that ends at the offset, which has the producers there
     * @param mayContinue if the object is full and more records follow, the result may be {@link RemoteLogEvent.UploadBegun}
     */
    record Upload(
            String key,
            long fromOffset,
            long endOffset,
            Optional<RemoteObject> previous,
            AppendTimes appendTimes,
            boolean mayContinue)
            implements RemoteLogEffect {}

    /**
     * Looks for the first object that the store still has.
     *
     * @param fromOffset the base offset of the manifest's first entry
     * @param prefixes this cluster's, and those of the manifest's entries
     */
    record FindFirstObject(MetadataRecord.RemoteLogRecord pointer, long fromOffset, List<String> prefixes)
            implements RemoteLogEffect {}

    /** Searches the start of an object for expired records. */
    record FindOverdue(RemoteObject object, OverdueRecordSearch.Rules rules) implements RemoteLogEffect {}

    /** Stores a copy of an object without the batches below an offset. */
    record Trim(String key, RemoteObject object, long fromOffset) implements RemoteLogEffect {}

    /** Stores the new pages, and then the manifest. */
    record StoreManifest(String key, RemoteManifest manifest, List<Page> pages) implements RemoteLogEffect {
        public record Page(String key, List<RemoteObject> entries) {}
    }

    /** Proposes a pointer to the quorum. */
    record Commit(MetadataRecord.RemoteLogRecord pointer) implements RemoteLogEffect {}

    /** Tells the quorum that a sealed partition has uploaded all its records. */
    record ConfirmTail() implements RemoteLogEffect {}

    record Delete(List<String> keys) implements RemoteLogEffect {}

    /** A request of a sweep. Its result is a {@link RemoteLogEvent.SweepResult}. */
    sealed interface SweepRequest extends RemoteLogEffect {}

    /** Begins a step of a sweep with one listing. The step ends with the first result that causes no further request. */
    record ListKeys(String prefix, String afterKey) implements SweepRequest {}

    record LoadSweptPage(RemoteObject page) implements SweepRequest {}

    record DeleteLeftovers(List<String> keys) implements SweepRequest {}
}
