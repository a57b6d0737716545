package io.lograft.broker.remote.format;

import io.lograft.broker.remote.store.SpillBuffer;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * Encodes a {@link RestorePoint} whose groups' offsets come in pages, and need not fit into the heap. Its methods block.
 * For one thread at a time.
 */
public final class RestorePointEncoder implements AutoCloseable {
    private final SpillBuffer groups;
    private int offsetCount;

    public RestorePointEncoder(SpillBuffer groups) {
        this.groups = groups;
    }

    public void addGroups(List<BackedUpGroupOffset> offsets) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (BackedUpGroupOffset offset : offsets) {
            offset.write(out);
        }
        groups.append(bytes.toByteArray());
        offsetCount += offsets.size();
    }

    public boolean hasFile() {
        return groups.hasFile();
    }

    /** See {@link SpillBuffer#force}. */
    public void force() throws IOException {
        groups.force();
    }

    /** Returns the parts of this point with the added offsets, capped at its ends. They are valid until {@link #close}. */
    public List<ByteBuffer> encode(RestorePoint withoutGroups) throws IOException {
        capAt(withoutGroups.ends());
        return RemoteFileEnvelope.POINT.seal(
                List.of(ByteBuffer.allocate(Integer.BYTES).putInt(0, offsetCount), groups.content()),
                withoutGroups::writeAfterGroups);
    }

    /** After an unclean election, a position beyond the end would skip the records that are uploaded next. */
    private void capAt(Map<PartitionId, Long> ends) throws IOException {
        ByteBuffer offsets = groups.content();
        boolean isChanged = false;
        while (offsets.hasRemaining()) {
            skipText(offsets);
            PartitionId id = new PartitionId(new TopicId(offsets.getLong(), offsets.getLong()), offsets.getInt());
            long end = ends.getOrDefault(id, Long.MAX_VALUE);
            int position = offsets.position();
            if (offsets.getLong() > end) {
                groups.overwrite(
                        position, ByteBuffer.allocate(Long.BYTES).putLong(end).array());
                isChanged = true;
            }
            skipText(offsets);
        }
        if (isChanged) {
            groups.force();
        }
    }

    private static void skipText(ByteBuffer bytes) {
        int length = bytes.getInt();
        bytes.position(bytes.position() + length);
    }

    @Override
    public void close() throws IOException {
        groups.close();
    }
}
