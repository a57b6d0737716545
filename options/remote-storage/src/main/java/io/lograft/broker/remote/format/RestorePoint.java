package io.lograft.broker.remote.format;

import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.PartitionId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The backed-up offsets at which all consumer groups and queues resume after a cluster is restored. The offsets are
 * read first. The restore point is written only once every record acknowledged before that read is in remote storage.
 *
 * @param queues the start offsets of the queues, and how far each queue has redelivered its dead letters
 * @param ends the offset up to which each partition is known to be uploaded. Partitions without records or without
 *     uploads are left out
 * @param starts where each partition started before the offsets were read. It is unknown before metadata version 8,
 *     and may be for a partition without an upload by then
 */
public record RestorePoint(
        List<BackedUpGroupOffset> groups,
        List<BackedUpGroupOffset> queues,
        SortedMap<PartitionId, Long> ends,
        SortedMap<PartitionId, Long> starts) {
    public byte[] encode() {
        return RemoteFileEnvelope.POINT.seal(out -> {
            RemoteFileEnvelope.writeList(out, groups, BackedUpGroupOffset::write);
            writeAfterGroups(out);
        });
    }

    void writeAfterGroups(DataOutputStream out) throws IOException {
        RemoteFileEnvelope.writeList(out, queues, BackedUpGroupOffset::write);
        RemoteFileEnvelope.writeEnds(out, ends);
        if (!starts.isEmpty()
                || queues.stream().anyMatch(queue -> queue.unfinished().hasFinishedRecords())) {
            RemoteFileEnvelope.writeEnds(out, starts);
            for (BackedUpGroupOffset queue : queues) {
                byte[] unfinished = queue.unfinished().encode();
                out.writeInt(unfinished.length);
                out.write(unfinished);
            }
        }
    }

    /** Decodes a restore point. The key is used only in error messages. */
    public static RestorePoint decode(String key, byte[] bytes) throws ObjectStoreException {
        return RemoteFileEnvelope.POINT.open(key, bytes, RestorePoint::read);
    }

    private static RestorePoint read(DataInputStream in) throws IOException {
        List<BackedUpGroupOffset> groups = RemoteFileEnvelope.readList(in, BackedUpGroupOffset::read);
        List<BackedUpGroupOffset> queues = RemoteFileEnvelope.readList(in, BackedUpGroupOffset::read);
        SortedMap<PartitionId, Long> ends = RemoteFileEnvelope.readEnds(in);
        if (in.available() == 0) {
            return new RestorePoint(groups, queues, ends, new TreeMap<>());
        }
        SortedMap<PartitionId, Long> starts = RemoteFileEnvelope.readEnds(in);
        List<BackedUpGroupOffset> whole = new ArrayList<>();
        for (BackedUpGroupOffset queue : queues) {
            whole.add(queue.with(UnfinishedQueueRecords.decode(queue.offset(), in.readNBytes(in.readInt()))));
        }
        return new RestorePoint(groups, whole, ends, starts);
    }
}
