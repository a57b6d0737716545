package io.lograft.broker.log.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Encodes and decodes producer snapshot files, in version 1 of Kafka's format, with three differences:
 *
 * <ul>
 *   <li>Kafka writes only a producer's last batch, whereas this class writes up to five, oldest first. A reader that
 *       keeps the last entry of each producer sees what Kafka would have written.
 *   <li>A {@link SegmentSummary} may follow the entries. Kafka's reader includes it in the checksum and otherwise
 *       ignores it.
 *   <li>The coordinator epoch field holds the transaction serial number from the producer's last commit or abort
 *       marker.
 * </ul>
 */
public final class ProducerSnapshotCodec {
    private static final short VERSION = 1;
    private static final int CRC_POSITION = 2;
    private static final int ENTRIES_POSITION = 6;
    private static final int ENTRY_BYTES = 46;

    private ProducerSnapshotCodec() {}

    /** Encodes a snapshot without a segment summary. */
    public static byte[] encode(List<ProducerStates.Entry> entries) {
        return encode(entries, Optional.empty());
    }

    public static byte[] encode(List<ProducerStates.Entry> entries, Optional<SegmentSummary> summary) {
        List<ProducerStates.Entry> sorted = new ArrayList<>(entries);
        sorted.sort(Comparator.comparingLong(ProducerStates.Entry::producerId)
                .thenComparingLong(ProducerStates.Entry::lastOffset));
        int trailerBytes = summary.map(SegmentSummary::encodedBytes).orElse(0);
        ByteBuffer buffer = ByteBuffer.allocate(ENTRIES_POSITION + 4 + sorted.size() * ENTRY_BYTES + trailerBytes);
        buffer.putShort(VERSION).putInt(0).putInt(sorted.size());
        for (ProducerStates.Entry entry : sorted) {
            buffer.putLong(entry.producerId())
                    .putShort(entry.epoch())
                    .putInt(entry.lastSequence())
                    .putLong(entry.lastOffset())
                    .putInt(entry.lastOffsetDelta())
                    .putLong(entry.appendedMs())
                    .putInt(entry.markerNumber())
                    .putLong(entry.openOffset());
        }
        summary.ifPresent(known -> known.encode(buffer));
        buffer.putInt(CRC_POSITION, crc(buffer.array()));
        return buffer.array();
    }

    /** Decodes a snapshot, or returns empty if it is damaged. */
    public static Optional<List<ProducerStates.Entry>> decode(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        boolean hasHeader = bytes.length >= ENTRIES_POSITION + 4
                && buffer.getShort(0) == VERSION
                && buffer.getInt(CRC_POSITION) == crc(bytes);
        if (!hasHeader) {
            return Optional.empty();
        }
        int count = buffer.getInt(ENTRIES_POSITION);
        long trailerBytes = bytes.length - (ENTRIES_POSITION + 4 + (long) count * ENTRY_BYTES);
        if (count < 0
                || (trailerBytes != 0
                        && trailerBytes != SegmentSummary.SIZE_BYTES
                        && trailerBytes != SegmentSummary.SIZE_BYTES_MAX)) {
            return Optional.empty();
        }
        buffer.position(ENTRIES_POSITION + 4);
        List<ProducerStates.Entry> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            entries.add(decodeEntry(buffer));
        }
        return Optional.of(entries);
    }

    private static ProducerStates.Entry decodeEntry(ByteBuffer buffer) {
        long producerId = buffer.getLong();
        short epoch = buffer.getShort();
        int lastSequence = buffer.getInt();
        long lastOffset = buffer.getLong();
        int delta = buffer.getInt();
        long appendedMs = buffer.getLong();
        int markerNumber = buffer.getInt();
        long openOffset = buffer.getLong();
        int firstSequence = lastOffset < 0 ? lastSequence : (lastSequence - delta) & Integer.MAX_VALUE;
        return ProducerStates.Entry.fromLog(producerId, epoch, firstSequence, lastSequence, lastOffset, appendedMs)
                .with(appendedMs, markerNumber, openOffset);
    }

    private static int crc(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, ENTRIES_POSITION, bytes.length - ENTRIES_POSITION);
        return (int) crc.getValue();
    }
}
