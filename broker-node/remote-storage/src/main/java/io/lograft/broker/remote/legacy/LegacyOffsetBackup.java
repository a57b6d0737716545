package io.lograft.broker.remote.legacy;

import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.RemoteFileEnvelope;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.PartitionId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A backup of the offsets in one partition of {@code __consumer_offsets} or {@code __share_group_state}, in the format
 * before metadata version 7.
 *
 * @param stages the offset history of each group that writes its results to other topics (a stage). A restore rewinds
 *     such a group to offsets whose results have reached remote storage. Empty before metadata version 6, when the
 *     groups' output topics were not known
 * @param leaderEpochs the leader epoch of each consumed partition at the time of the backup; stored only together with
 *     {@code stages}
 */
public record LegacyOffsetBackup(
        List<BackedUpGroupOffset> offsets,
        Optional<List<BackedUpGroupCheckpoints>> stages,
        SortedMap<PartitionId, Integer> leaderEpochs) {
    public LegacyOffsetBackup(List<BackedUpGroupOffset> offsets, Optional<List<BackedUpGroupCheckpoints>> stages) {
        this(offsets, stages, new TreeMap<>());
    }

    /** Readers of version 0.3.0 stop after the offsets, and so ignore the rest. */
    public byte[] encode() {
        return RemoteFileEnvelope.OFFSETS.seal(whole -> {
            RemoteFileEnvelope.writeList(whole, offsets, BackedUpGroupOffset::write);
            if (stages.isPresent()) {
                RemoteFileEnvelope.writeList(whole, stages.get(), BackedUpGroupCheckpoints::write);
                writeEpochs(whole, leaderEpochs);
            }
        });
    }

    /** Decodes a backup. The key is used only in error messages. */
    public static LegacyOffsetBackup decode(String key, byte[] bytes) throws ObjectStoreException {
        return RemoteFileEnvelope.OFFSETS.open(
                key,
                bytes,
                in -> new LegacyOffsetBackup(
                        RemoteFileEnvelope.readList(in, BackedUpGroupOffset::read),
                        in.available() == 0
                                ? Optional.empty()
                                : Optional.of(RemoteFileEnvelope.readList(in, BackedUpGroupCheckpoints::read)),
                        in.available() == 0 ? new TreeMap<>() : readEpochs(in)));
    }

    static void writeEpochs(DataOutputStream whole, SortedMap<PartitionId, Integer> epochs) throws IOException {
        RemoteFileEnvelope.writeList(whole, epochs.entrySet(), (epoch, out) -> {
            RemoteFileEnvelope.writePartition(out, epoch.getKey());
            out.writeInt(epoch.getValue());
        });
    }

    static SortedMap<PartitionId, Integer> readEpochs(DataInputStream in) throws IOException {
        SortedMap<PartitionId, Integer> epochs = new TreeMap<>();
        for (int count = in.readInt(); count > 0; count--) {
            epochs.put(RemoteFileEnvelope.readPartition(in), in.readInt());
        }
        return epochs;
    }
}
