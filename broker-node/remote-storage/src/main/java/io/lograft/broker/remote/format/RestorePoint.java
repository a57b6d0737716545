package io.lograft.broker.remote.format;

import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.SortedMap;

/**
 * The backed-up offsets at which all consumer groups and queues (share groups) resume after a cluster is restored. The
 * offsets are read first. The restore point is written only once every record acknowledged before that read is in
 * remote storage.
 *
 * @param queues the start offsets of the queues, and how far each queue has redelivered its dead letters
 * @param ends the offset up to which each partition is known to be uploaded. Partitions without records or without
 *     uploads are left out
 */
public record RestorePoint(
        List<BackedUpGroupOffset> groups, List<BackedUpGroupOffset> queues, SortedMap<PartitionId, Long> ends) {
    public byte[] encode() {
        return RemoteFileEnvelope.POINT.seal(out -> {
            RemoteFileEnvelope.writeList(out, groups, BackedUpGroupOffset::write);
            RemoteFileEnvelope.writeList(out, queues, BackedUpGroupOffset::write);
            RemoteFileEnvelope.writeEnds(out, ends);
        });
    }

    /** Decodes a restore point. The key is used only in error messages. */
    public static RestorePoint decode(String key, byte[] bytes) throws ObjectStoreException {
        return RemoteFileEnvelope.POINT.open(
                key,
                bytes,
                in -> new RestorePoint(
                        RemoteFileEnvelope.readList(in, BackedUpGroupOffset::read),
                        RemoteFileEnvelope.readList(in, BackedUpGroupOffset::read),
                        RemoteFileEnvelope.readEnds(in)));
    }
}
