package io.lograft.broker.log;

import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.io.FileStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The result of verifying a part of one segment file. {@link LogDamage#record} makes its damage known to the log. */
public final class SegmentVerificationResult {
    /** Bounds the memory. The next verification finds the rest. */
    private static final int WRONG_EPOCHS_MAX = 1_000;

    /** An intact batch whose header states another leader epoch than the log's history, and the epoch that it must have. */
    public record WrongEpoch(String file, long position, long offset, int epoch) {}

    private final long truncations;
    private final SegmentView segment;
    private final List<SegmentDamage> damage = new ArrayList<>();
    private final List<WrongEpoch> wrongEpochs = new ArrayList<>();
    private long nextOffset;
    private int sizeBytes;
    private boolean isKnownDamageGone;
    /** Whether the file was deleted while it was open. Its records would vanish when it is closed. */
    private boolean isUnlinked;

    /** Verifies from the batch at this offset until {@code bytesMax} intact bytes are read, or the segment ends. */
    SegmentVerificationResult(FileStore store, LogView view, long offset, int bytesMax) throws IOException {
        truncations = view.truncations();
        nextOffset = Math.max(offset, view.segment(0).baseOffset());
        segment = view.segment(view.segmentOf(nextOffset));
        if (nextOffset >= view.logEndOffset()) {
            return;
        }
        // An old segment is to come from the disk, and not to push other pages out of the cache.
        boolean isSealed = segment.baseOffset() < view.active().baseOffset();
        if (isSealed && nextOffset == segment.baseOffset()) {
            segment.log().evict(segment.sizeBytes());
        }
        SegmentWalker walker = segment.walk(nextOffset, view.epochs());
        while (sizeBytes < bytesMax && nextOffset < view.logEndOffset() && walker.next()) {
            if (walker.hasWrongEpoch() && wrongEpochs.size() < WRONG_EPOCHS_MAX) {
                wrongEpochs.add(new WrongEpoch(
                        segment.log().path(),
                        walker.position(),
                        walker.header().baseOffset(),
                        walker.header().leaderEpoch()));
            }
            if (walker.isAtDamage()) {
                damage.add(walker.damage());
            } else if (walker.nextOffset() > nextOffset) {
                sizeBytes += walker.header().sizeBytes();
                isKnownDamageGone |= !segment.damage().isEmpty()
                        && segment.damageAt(walker.header().baseOffset()).isPresent();
            }
            nextOffset = Math.max(nextOffset, walker.nextOffset());
        }
        isUnlinked = damage.isEmpty() && !store.exists(segment.log().path());
        if (isSealed) {
            segment.log().evict(walker.nextPosition());
        }
    }

    /** Returns the offset after the last batch or damaged range that was verified. */
    public long nextOffset() {
        return nextOffset;
    }

    /** Returns the size of the intact batches. */
    public int sizeBytes() {
        return sizeBytes;
    }

    /** Returns the batches whose leader epoch {@link LogDamage#record} rewrites. */
    public List<WrongEpoch> wrongEpochs() {
        return wrongEpochs;
    }

    public List<DamagedRange> ranges() {
        return damage.stream().map(SegmentDamage::range).toList();
    }

    /**
     * Returns true if the segment should be rebuilt without another copy: a file is unlinked or unreadable, damaged batches can be read
     * again, or they are deleted already. Reads the indexes.
     */
    public boolean needsRebuild(long logStartOffset) throws IOException {
        return isKnownDamageGone
                || ranges().stream().anyMatch(range -> range.endOffset() <= logStartOffset)
                || hasUnusableFile();
    }

    /** Returns true if this verification has reached the end of a segment that is unlinked, or has an unreadable index. */
    public boolean endsSegmentWithUnusableFile() throws IOException {
        return nextOffset == segment.nextOffset() && hasUnusableFile();
    }

    private boolean hasUnusableFile() throws IOException {
        return isUnlinked || !segment.offsets().isReadable() || !segment.times().isReadable();
    }

    List<SegmentDamage> damage() {
        return damage;
    }

    SegmentView segment() {
        return segment;
    }

    long truncations() {
        return truncations;
    }
}
