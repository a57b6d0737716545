package io.lograft.broker.remote.format;

import io.lograft.broker.remote.store.StoreException;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.OptionalInt;

/**
 * Where a consumer group or a queue continues in a partition, as a backup has it.
 *
 * @param metadata the text that a consumer has committed with it; for a queue, see {@link #letterEpoch}
 */
public record SavedOffset(String group, PartitionId partition, long offset, String metadata) {
    public static byte[] encode(List<SavedOffset> offsets) {
        return Envelope.OFFSETS.seal(out -> {
            out.writeInt(offsets.size());
            for (SavedOffset saved : offsets) {
                Envelope.writeText(out, saved.group);
                out.write(saved.partition.topic().toBytes());
                out.writeInt(saved.partition.partition());
                out.writeLong(saved.offset);
                Envelope.writeText(out, saved.metadata);
            }
        });
    }

    /** The key is needed only for messages. */
    public static List<SavedOffset> decode(String key, byte[] bytes) throws StoreException {
        return Envelope.OFFSETS.open(
                key,
                bytes,
                whole -> Envelope.readList(
                        whole,
                        in -> new SavedOffset(
                                Envelope.readText(in),
                                new PartitionId(new TopicId(in.readLong(), in.readLong()), in.readInt()),
                                in.readLong(),
                                Envelope.readText(in))));
    }

    /** With a {@link #letterEpoch}, which is saved in place of a consumer's text. */
    public static SavedOffset ofQueue(String queue, PartitionId partition, long offset, OptionalInt letterEpoch) {
        return new SavedOffset(
                queue, partition, offset, letterEpoch.isPresent() ? "redriven:" + letterEpoch.getAsInt() : "");
    }

    /** Of a queue's entry. If present, the entry is no start: it says how far the dead letters in the partition are redriven. */
    public OptionalInt letterEpoch() {
        return metadata.matches("redriven:-?[0-9]{1,10}")
                ? OptionalInt.of(Integer.parseInt(metadata.substring(metadata.indexOf(':') + 1)))
                : OptionalInt.empty();
    }

    /** The same, but not beyond an end. */
    public SavedOffset upTo(long endOffset) {
        return new SavedOffset(group, partition, Math.min(offset, endOffset), metadata);
    }
}
