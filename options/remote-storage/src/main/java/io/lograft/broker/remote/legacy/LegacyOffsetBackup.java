package io.lograft.broker.remote.legacy;

import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.RemoteFileEnvelope;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import java.io.DataInputStream;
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
    /** The last metadata version that has no restore points. */
    private static final int LAST_METADATA_VERSION = 6;

    /** Returns true if the offsets that belong to this backup of the metadata are in this format, and not in a restore point. */
    public static boolean belongsTo(ClusterImage saved) {
        return saved.metadataVersion() <= LAST_METADATA_VERSION;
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

    static SortedMap<PartitionId, Integer> readEpochs(DataInputStream in) throws IOException {
        SortedMap<PartitionId, Integer> epochs = new TreeMap<>();
        for (int count = in.readInt(); count > 0; count--) {
            epochs.put(RemoteFileEnvelope.readPartition(in), in.readInt());
        }
        return epochs;
    }
}
