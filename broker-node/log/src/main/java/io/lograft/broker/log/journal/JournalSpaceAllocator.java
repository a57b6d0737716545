package io.lograft.broker.log.journal;

import io.lograft.broker.invariant.Check;

/**
 * Decides where the next block goes in a log directory's write-ahead journal. Does no I/O.
 *
 * <p>The journal file has two halves, which are filled in turn. While one half is being filled, the log segments with
 * entries in the other half are fsynced, which releases that other half for reuse. A half is overwritten only after a
 * durable block has recorded that the half is released. Otherwise crash recovery would mistake the overwritten blocks
 * for damage. The last page of each half is reserved for a block that records a release.
 */
final class JournalSpaceAllocator {
    /** What has to happen before a block can be written. */
    enum Step {
        /** The block can be written at once. */
        WRITE,
        /** An empty block has to record the release of the other half. */
        RECORD_RELEASE,
        /** The journal has to turn to the other half. */
        TURN,
        /** The other half has to be released. */
        WAIT
    }

    private final int halfBytes;
    private int half;
    private int usedBytes;
    private long sequence;
    private long firstOfHalf;
    private long neededFrom;
    private long recordedNeededFrom;

    JournalSpaceAllocator(int halfBytes) {
        this.halfBytes = halfBytes;
    }

    Step stepFor(int blockBytes) {
        return usedBytes + blockBytes <= halfBytes - JournalBlock.PAGE_BYTES ? Step.WRITE : stepToTurn();
    }

    Step stepToTurn() {
        if (!isOtherHalfReleased()) {
            return Step.WAIT;
        }
        return recordedNeededFrom == firstOfHalf ? Step.TURN : Step.RECORD_RELEASE;
    }

    /** Returns the half that is being filled, 0 or 1. */
    int half() {
        return half;
    }

    /** Where the next block begins in its half. */
    int usedBytes() {
        return usedBytes;
    }

    JournalBlock nextBlock(int entriesBytes) {
        return new JournalBlock(sequence, neededFrom, entriesBytes);
    }

    /** The block is durable. */
    void written(JournalBlock block, int sizeBytes) {
        usedBytes += sizeBytes;
        Check.atMost(usedBytes, halfBytes, "a block reaches beyond its half of the journal");
        recordedNeededFrom = block.neededFrom();
        sequence++;
    }

    void turn() {
        Check.that(stepToTurn() == Step.TURN, "the journal turns to a half that is still needed");
        half = 1 - half;
        usedBytes = 0;
        firstOfHalf = sequence;
    }

    boolean isOtherHalfReleased() {
        return neededFrom == firstOfHalf;
    }

    void releaseOtherHalf() {
        neededFrom = firstOfHalf;
    }
}
