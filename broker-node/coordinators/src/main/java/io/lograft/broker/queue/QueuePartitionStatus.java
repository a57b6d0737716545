package io.lograft.broker.queue;

/**
 * The offsets of one queue partition, and the number of its records in each state.
 *
 * @param startOffset every record below is finished; -1 if the queue has not started on this partition
 * @param endOffset of the log, for the queue's isolation level
 * @param ready records that a worker could get, including those not scanned yet
 * @param waiting records that back off before a retry
 * @param delayed records that are not due yet
 * @param behind records that wait for an earlier one of their key
 * @param dying records whose dead letter is not written yet
 * @param dead records that were rejected or ran out of attempts, since the start or the last reset
 * @param expired records that retention deleted before they were finished, in the same period
 * @param oldestAgeMs of the oldest unfinished record that is due; 0 if there is none
 * @param blockedReason why the whole partition is blocked, as a sentence for operators; empty if it is not
 * @param unreadableDelays records whose delivery time could not be parsed, since this leader loaded the queue
 */
public record QueuePartitionStatus(
        long startOffset,
        long endOffset,
        long ready,
        long leased,
        long waiting,
        long delayed,
        long behind,
        long dying,
        long dead,
        long expired,
        long oldestAgeMs,
        String blockedReason,
        long unreadableDelays) {

    public static final QueuePartitionStatus NOT_STARTED =
            new QueuePartitionStatus(-1, -1, 0, 0, 0, 0, 0, 0, 0, 0, 0, "", 0);

    public boolean isStarted() {
        return startOffset >= 0;
    }

    /** The number of unfinished records. */
    public long lag() {
        return ready + leased + waiting + delayed + behind + dying;
    }
}
