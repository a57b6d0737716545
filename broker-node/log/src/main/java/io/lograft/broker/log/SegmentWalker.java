package io.lograft.broker.log;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.IntactBatchFinder.Boundary;
import io.lograft.broker.log.damage.DamagePlaceholder;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;

/**
 * Iterates over a segment file that may be damaged. Each step yields a verified batch or a damaged range, and together they
 * cover every offset once. A {@link SegmentBatchScanner}, in contrast, stops at the first damage. Not thread-safe.
 */
final class SegmentWalker {
    private final BadSectorReader file;
    private final Boundary end;
    private final IntactBatchFinder finder;
    private final EpochHistory epochs;

    private SegmentBatchScanner scanner;
    private Boundary next;
    /** Null while the walker is at a batch. */
    private SegmentDamage damage;

    /**
     * Creates a walker that stands before the batch at {@code start}.
     *
     * @param end its offset is Long.MAX_VALUE if it is unknown. Damage at the end of the file then reaches up to there
     * @param epochs the leader epochs that the batches get, whatever their headers state; empty to take those
     */
    SegmentWalker(
            LogFile file, Boundary start, Boundary end, IntactBatchFinder.KnownBatches known, EpochHistory epochs) {
        this.file = new BadSectorReader(file);
        this.end = end;
        this.finder = new IntactBatchFinder(this.file, end, known);
        this.epochs = epochs;
        continueAt(start);
    }

    /** Moves to the next batch or damaged range. Returns false at the end. */
    boolean next() throws IOException {
        if (next.offset() >= end.offset() || (next.position() >= end.position() && end.offset() == Long.MAX_VALUE)) {
            return false;
        }
        String fault = scanner.nextHeader()
                ? faultOf(scanner.header())
                : Objects.requireNonNullElse(scanner.damage(), "the file ends before offset " + end.offset());
        if (fault == null) {
            damage = DamagePlaceholder.is(header()) ? SegmentDamage.ofPlaceholder(header(), next.position()) : null;
            next = new Boundary(scanner.nextPosition(), scanner.nextOffset());
        } else {
            Boundary intact = finder.after(next);
            damage = new SegmentDamage(
                    new DamagedRange(next.offset(), intact.offset()),
                    next.position(),
                    intact.position(),
                    false,
                    file.failure().map(DiskFault::describe).orElse(fault));
            continueAt(intact);
        }
        return true;
    }

    /** Moves to the batch or damaged range that holds the offset, which must lie ahead in the segment. */
    SegmentWalker seek(long offset) throws IOException {
        while (next.offset() <= offset) {
            Check.that(next(), "a segment ends before one of its offsets");
        }
        return this;
    }

    private void continueAt(Boundary boundary) {
        next = boundary;
        scanner = file.scanner(boundary.position(), end.position(), boundary.offset());
    }

    private String faultOf(BatchHeader batch) throws IOException {
        if (!DamagePlaceholder.is(batch) && !scanner.hasValidChecksum()) {
            return "the checksum does not match";
        }
        return batch.nextOffset() > end.offset() ? "the next segment begins at offset " + end.offset() : null;
    }

    /** Returns true at an intact batch or a placeholder, which have a {@link #header}. */
    boolean isAtBatch() {
        return damage == null || damage.isPlaceholder();
    }

    /** Returns true if the file states another leader epoch for the current batch than the history. */
    boolean hasWrongEpoch() {
        return isAtBatch() && header().leaderEpoch() != scanner.header().leaderEpoch();
    }

    boolean isAtDamage() {
        return damage != null;
    }

    SegmentDamage damage() {
        return damage;
    }

    /** Returns true if the current damage is a single batch that ends with the file, at this offset. */
    boolean isAtLastBatch(long endOffset) throws IOException {
        return finder.isOneBatch(
                new Boundary(damage.position(), damage.range().startOffset()), new Boundary(end.position(), endOffset));
    }

    /** Returns the last read error that this walk has treated as damage. */
    Optional<IOException> readFailure() {
        return file.failure();
    }

    /** Returns the header of the current batch, with the leader epoch that the history has for it. */
    BatchHeader header() {
        BatchHeader stored = scanner.header();
        int epoch = epochs.epochAt(stored.lastOffset());
        return epoch < 0 || epoch == stored.leaderEpoch() ? stored : stored.assigned(stored.baseOffset(), epoch);
    }

    /** Returns where the current batch begins. */
    long position() {
        return scanner.position();
    }

    /** Returns the bytes of the current batch, with the epoch of its {@link #header}. They are valid until the next step. */
    ByteBuffer bytes() throws IOException {
        scanner.requireChecksum();
        ByteBuffer stored = scanner.bytes();
        if (!hasWrongEpoch()) {
            return stored;
        }
        ByteBuffer copy = ByteBuffer.allocate(stored.remaining()).put(stored).flip();
        return copy.putInt(BatchHeader.LEADER_EPOCH_POSITION, header().leaderEpoch());
    }

    /** Returns the offset after the current batch or damaged range. */
    long nextOffset() {
        return next.offset();
    }

    long nextPosition() {
        return next.position();
    }
}
