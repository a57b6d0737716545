package io.lograft.broker.remote.format;

import io.lograft.broker.remote.store.StoreException;
import java.util.List;
import java.util.Optional;

/**
 * What a backup has of one partition of {@code __consumer_offsets} or {@code __share_group_state}.
 *
 * @param stages empty before metadata version 6, when it was not known what the groups write to
 */
public record OffsetsBackup(List<SavedOffset> offsets, Optional<List<SavedStage>> stages) {
    /** Readers of version 0.3.0 stop after the offsets, and so ignore the stages. */
    public byte[] encode() {
        return Envelope.OFFSETS.seal(out -> {
            Envelope.writeList(out, offsets, SavedOffset::write);
            if (stages.isPresent()) {
                Envelope.writeList(out, stages.get(), SavedStage::write);
            }
        });
    }

    /** The key is needed only for messages. */
    public static OffsetsBackup decode(String key, byte[] bytes) throws StoreException {
        return Envelope.OFFSETS.open(
                key,
                bytes,
                in -> new OffsetsBackup(
                        Envelope.readList(in, SavedOffset::read),
                        in.available() == 0 ? Optional.empty() : Optional.of(Envelope.readList(in, SavedStage::read))));
    }
}
