package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.LeaseHolder;
import java.util.PriorityQueue;

/**
 * The unfinished records of one key. A few of them are open. If the key is <i>behind</i>, the others are only counted,
 * and stay in the log until a refill opens them.
 */
final class KeyLane {
    static final long NOT_BEHIND = Long.MAX_VALUE;

    final long keyHash;

    /** Its open records that are neither leased nor delayed. */
    final PriorityQueue<OpenRecord> pending = new PriorityQueue<>(1, OpenRecord.BY_OFFSET);

    /** The one that is READY, or null. */
    OpenRecord offered;

    int leasedCount;

    /** Valid while records are leased. */
    LeaseHolder holder;

    /** The key is not free before the change with this number is stored. */
    long heldUntilChange;

    /** No record that was passed over lies below this offset. It is stored, and differs from key to key. */
    long behindFrom = NOT_BEHIND;

    /** The same, as far as refills have searched. Many keys may share it, so it would not fit into a page. */
    long searchFrom = NOT_BEHIND;

    /** Too high if compaction or retention has removed some of them. */
    long behindCount;

    /** True if retention may have deleted records that were passed over. */
    boolean isCut;

    /** During a refill: the first record that found no room, and the last one that was opened; else -1. */
    long stoppedAt = -1;

    long lastOpened = -1;

    KeyLane(long keyHash) {
        this.keyHash = keyHash;
    }

    boolean isBehind() {
        return behindFrom != NOT_BEHIND;
    }

    /** The record whose turn is next, if it is open and waits for nothing but its key; else null. */
    OpenRecord next() {
        OpenRecord first = pending.peek();
        boolean isNext = first != null
                && first.offset < searchFrom
                && (first.state() == OpenRecord.State.QUEUED || first.state() == OpenRecord.State.READY);
        return isNext ? first : null;
    }

    /** True if the first record has failed, so that more open ones would only take memory. */
    boolean isStuck() {
        OpenRecord first = pending.peek();
        return first != null && first.offset < searchFrom && first.attempts > 0;
    }

    long unfinishedCount() {
        return leasedCount + behindCount + pending.size();
    }
}
