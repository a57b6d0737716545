package io.lograft.broker.log;

import java.io.IOException;
import java.util.Optional;

/**
 * The result of verifying a range of batches in one segment file.
 *
 * @param nextOffset the offset after the last intact batch
 * @param damage the damage that ended the verification, if any
 */
public record SegmentVerificationResult(long nextOffset, int sizeBytes, Optional<CorruptLogException> damage) {
    static SegmentVerificationResult of(LogView view, long fromOffset, int bytesMax) throws IOException {
        long next = Math.max(fromOffset, view.logStartOffset());
        if (next >= view.logEndOffset()) {
            return new SegmentVerificationResult(next, 0, Optional.empty());
        }
        int index = view.segmentOf(next);
        SegmentView segment = view.segment(index);
        // An old segment is to come from the disk, and not to push other pages out of the cache.
        boolean isSealed = index < view.segmentCount() - 1;
        if (isSealed && next == segment.baseOffset()) {
            segment.log().evict(segment.sizeBytes());
        }
        int sizeBytes = 0;
        try {
            SegmentBatchScanner scanner = segment.seek(next);
            while (next < Math.min(segment.nextOffset(), view.logEndOffset()) && sizeBytes < bytesMax) {
                if (sizeBytes > 0 && !scanner.nextHeader()) {
                    throw scanner.corruption();
                }
                scanner.requireChecksumInPieces();
                LogReader.requireEpoch(view, scanner.header(), segment.log().path(), scanner.position());
                next = scanner.nextOffset();
                sizeBytes += scanner.header().sizeBytes();
            }
            if (isSealed) {
                segment.log().evict(scanner.nextPosition());
            }
            return new SegmentVerificationResult(next, sizeBytes, Optional.empty());
        } catch (CorruptLogException damage) {
            return new SegmentVerificationResult(next, sizeBytes, Optional.of(damage));
        }
    }
}
