package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.QueueLeaseHolder;
import java.util.PriorityQueue;

/**
 * Tracks the unfinished records of one key, in a queue that delivers each key's records in order. The code also calls
 * this the key's <i>lane</i>.
 *
 * <p>Only a few of these records, the <i>open</i> ones, are tracked in memory. The rest are counted and left in the
 * log. While any are left there, the key is <i>behind</i>. Reading them from the log later is called a <i>refill</i>.
 */
final class QueueKeyBacklog {
    static final long NOT_BEHIND = Long.MAX_VALUE;

    final long keyHash;

    /** Its open records that are neither leased nor delayed. */
    final PriorityQueue<OpenQueueRecord> pending = new PriorityQueue<>(1, OpenQueueRecord.BY_OFFSET);

    /** The key's READY record, or null. */
    OpenQueueRecord offered;

    int leasedCount;

    /** Valid while records are leased. */
    QueueLeaseHolder holder;

    /** The key is not free before the change with this number is stored. */
    long heldUntilChange;

    /** A lower bound for the key's records that were left in the log. It is persisted, and differs from key to key. */
    long behindFrom = NOT_BEHIND;

    /**
     * The offset at which the next refill resumes. Not persisted, because many keys may share it and would not fit into
     * one page.
     */
    long searchFrom = NOT_BEHIND;

    /** The number of records left in the log. Too high if compaction or retention has removed some. */
    long behindCount;

    /** True if retention may have deleted records that were left in the log. */
    boolean isCut;

    /** During a refill: the first record that found no room, and the last one that was opened; else -1. */
    long stoppedAt = -1;

    long lastOpened = -1;

    QueueKeyBacklog(long keyHash) {
        this.keyHash = keyHash;
    }

    boolean isBehind() {
        return behindFrom != NOT_BEHIND;
    }

    /** The record whose turn is next, if it is open and waits for nothing but its key; else null. */
    OpenQueueRecord next() {
        OpenQueueRecord first = pending.peek();
        boolean isNext = first != null
                && first.offset < searchFrom
                && (first.state() == OpenQueueRecord.State.QUEUED || first.state() == OpenQueueRecord.State.READY);
        return isNext ? first : null;
    }

    /**
     * Returns true if the key's first pending record has failed before, so that tracking more of its records would only
     * take memory.
     */
    boolean isStuck() {
        OpenQueueRecord first = pending.peek();
        return first != null && first.offset < searchFrom && first.attempts > 0;
    }

    long unfinishedCount() {
        return leasedCount + behindCount + pending.size();
    }
}
