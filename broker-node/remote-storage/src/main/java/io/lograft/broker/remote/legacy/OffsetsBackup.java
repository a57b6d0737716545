package io.lograft.broker.remote.legacy;

import io.lograft.broker.remote.format.Envelope;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.remote.store.StoreException;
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
 * @param stages empty before metadata version 6, when it was not known what the groups write to
 * @param leaderEpochs of the offsets' partitions at that time. They are stored only together with the stages
 */
public record OffsetsBackup(
        List<SavedOffset> offsets, Optional<List<SavedStage>> stages, SortedMap<PartitionId, Integer> leaderEpochs) {
    public OffsetsBackup(List<SavedOffset> offsets, Optional<List<SavedStage>> stages) {
        this(offsets, stages, new TreeMap<>());
    }

    /** Readers of version 0.3.0 stop after the offsets, and so ignore the rest. */
    public byte[] encode() {
        return Envelope.OFFSETS.seal(whole -> {
            Envelope.writeList(whole, offsets, SavedOffset::write);
            if (stages.isPresent()) {
                Envelope.writeList(whole, stages.get(), SavedStage::write);
                writeEpochs(whole, leaderEpochs);
            }
        });
    }

    /** Decodes a backup. The key is used only in error messages. */
    public static OffsetsBackup decode(String key, byte[] bytes) throws StoreException {
        return Envelope.OFFSETS.open(
                key,
                bytes,
                in -> new OffsetsBackup(
                        Envelope.readList(in, SavedOffset::read),
                        in.available() == 0 ? Optional.empty() : Optional.of(Envelope.readList(in, SavedStage::read)),
                        in.available() == 0 ? new TreeMap<>() : readEpochs(in)));
    }

    static void writeEpochs(DataOutputStream whole, SortedMap<PartitionId, Integer> epochs) throws IOException {
        Envelope.writeList(whole, epochs.entrySet(), (epoch, out) -> {
            Envelope.writePartition(out, epoch.getKey());
            out.writeInt(epoch.getValue());
        });
    }

    static SortedMap<PartitionId, Integer> readEpochs(DataInputStream in) throws IOException {
        SortedMap<PartitionId, Integer> epochs = new TreeMap<>();
        for (int count = in.readInt(); count > 0; count--) {
            epochs.put(Envelope.readPartition(in), in.readInt());
        }
        return epochs;
    }
}
