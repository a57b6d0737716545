package io.lograft.broker.log;

import io.lograft.broker.log.damage.DamagePlaceholder;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Finds the first intact batch behind damage in a segment file.
 *
 * <p>A valid checksum is not enough to identify one. The checksum does not cover the batch's offset, and a record's value
 * may itself contain batches. So a batch counts only with a second proof:
 *
 * <ul>
 *   <li>The damaged batches before it still tell its position and offset.
 *   <li>Or an unbroken chain of headers leads from it to a known batch, such as an indexed one, or to the file's end.
 * </ul>
 */
final class IntactBatchFinder {
    private static final int WINDOW_BYTES = 64 << 10;

    /** Where a batch begins. */
    record Boundary(long position, long offset) {}

    /** The batches of a segment that are known from other files. */
    interface KnownBatches {
        boolean has(long lastOffset, long position) throws IOException;

        default KnownBatches or(KnownBatches other) {
            return (lastOffset, position) -> has(lastOffset, position) || other.has(lastOffset, position);
        }
    }

    private final BadSectorReader file;
    private final Boundary end;
    private final KnownBatches known;

    /** The offset of {@code end} is Long.MAX_VALUE if it is unknown. */
    IntactBatchFinder(BadSectorReader file, Boundary end, KnownBatches known) {
        this.file = file;
        this.end = end;
        this.known = known;
    }

    /** Returns where the next intact batch or placeholder begins, or the segment's end if there is none. */
    Boundary after(Boundary damaged) throws IOException {
        Optional<Boundary> stated = followStatedSizes(damaged);
        return stated.isPresent() ? stated.get() : search(damaged);
    }

    private Optional<Boundary> followStatedSizes(Boundary damaged) throws IOException {
        Boundary at = damaged;
        BatchHeader header = headerAt(at.position());
        while (header.sizeBytes() >= BatchHeader.SIZE_BYTES && at.position() + header.sizeBytes() < end.position()) {
            long position = at.position() + header.sizeBytes();
            BatchHeader next = headerAt(position);
            if (hasOffsets(header, next.baseOffset() - at.offset()) && isIntact(position, damaged)) {
                return Optional.of(new Boundary(position, next.baseOffset()));
            }
            at = new Boundary(position, at.offset() + header.lastOffsetDelta() + 1);
            header = next;
        }
        return Optional.empty();
    }

    /** Returns true if one of the header's two fields for it agrees with this number of offsets. */
    private static boolean hasOffsets(BatchHeader header, long count) {
        return header.lastOffsetDelta() + 1L == count || header.recordCount() == count;
    }

    private Boundary search(Boundary damaged) throws IOException {
        long refutedBelow = 0;
        for (long from = damaged.position(); from + BatchHeader.SIZE_BYTES <= end.position(); from += WINDOW_BYTES) {
            ByteBuffer window = file.bytesAt(
                    from, (int) Math.min(WINDOW_BYTES + BatchHeader.SIZE_BYTES - 1, end.position() - from));
            for (int i = 0; i + BatchHeader.SIZE_BYTES <= window.limit(); i++) {
                if (from + i < refutedBelow || !looksLikeHeader(window, i, damaged) || !isIntact(from + i, damaged)) {
                    continue;
                }
                Boundary candidate = new Boundary(from + i, window.getLong(i + BatchHeader.BASE_OFFSET_POSITION));
                SegmentBatchScanner chain = file.scanner(candidate.position(), end.position(), candidate.offset());
                if (isOneBatch(damaged, candidate) || leadsToProof(chain)) {
                    return candidate;
                }
                refutedBelow = chain.nextPosition();
            }
        }
        return end;
    }

    private static boolean looksLikeHeader(ByteBuffer window, int position, Boundary damaged) {
        if (window.get(position + BatchHeader.MAGIC_POSITION) != BatchHeader.MAGIC) {
            return false;
        }
        long distance = window.getLong(position + BatchHeader.BASE_OFFSET_POSITION) - damaged.offset();
        return distance > 0 && distance <= Integer.MAX_VALUE;
    }

    private boolean isIntact(long position, Boundary damaged) throws IOException {
        SegmentBatchScanner scanner = file.scanner(position, end.position(), -1);
        return scanner.nextHeader()
                && scanner.header().baseOffset() > damaged.offset()
                && scanner.header().nextOffset() <= end.offset()
                && (DamagePlaceholder.is(scanner.header()) || scanner.hasValidChecksum());
    }

    /** Returns true if exactly one batch lies between the boundaries, by its stated size or else by its checksum. */
    boolean isOneBatch(Boundary damaged, Boundary next) throws IOException {
        BatchHeader header = headerAt(damaged.position());
        if (!hasOffsets(header, next.offset() - damaged.offset())
                || next.position() - damaged.position() < BatchHeader.SIZE_BYTES) {
            return false;
        }
        if (damaged.position() + header.sizeBytes() == next.position()) {
            return true;
        }
        CRC32C crc = new CRC32C();
        for (long at = damaged.position() + BatchHeader.ATTRIBUTES_POSITION; at < next.position(); at += WINDOW_BYTES) {
            crc.update(file.bytesAt(at, (int) Math.min(WINDOW_BYTES, next.position() - at)));
        }
        return (int) crc.getValue() == header.crc();
    }

    private boolean leadsToProof(SegmentBatchScanner chain) throws IOException {
        int count = 0;
        while (chain.nextHeader()) {
            count++;
            if (known.has(chain.header().lastOffset(), chain.position())) {
                return true;
            }
        }
        // Batches in a value never reach the file's end, because their record goes on behind the value.
        if (chain.nextPosition() == end.position()) {
            return count > 1 || chain.nextOffset() == end.offset();
        }
        BatchHeader cut = headerAt(chain.nextPosition());
        return cut.baseOffset() == chain.nextOffset() && chain.nextPosition() + cut.sizeBytes() > end.position();
    }

    private BatchHeader headerAt(long position) throws IOException {
        return BatchHeader.read(file.bytesAt(position, BatchHeader.SIZE_BYTES), 0);
    }
}
