package io.lograft.broker.queue;

/**
 * The progress of a queue on one partition: its offsets, and the number of records in each delivery state.
 *
 * @param startOffset the offset below which every record is finished; -1 if the queue has not started on this partition
 * @param endOffset the end of the log, as seen with the queue's isolation level
 * @param ready records that a consumer could acquire, including those that the queue has not read from the log yet
 * @param waiting records that back off before a retry
 * @param delayed records whose delivery time has not come yet
 * @param behind records that wait for an earlier record with the same key
 * @param dying failed records that are still to be written to the dead-letter topic
 * @param dead records that were rejected or ran out of attempts, since the queue's start or last reset
 * @param expired records that retention deleted before they were finished, in the same period
 * @param oldestAgeMs the age of the oldest unfinished record that is due; 0 if there is none
 * @param blockedReason why the whole partition is blocked, as a sentence for operators; empty if it is not
 * @param unreadableDelays records whose delivery time could not be parsed, since this leader loaded the queue
 * @param hasOwnProgress true if a worker or an operator of this cluster has changed the state. Only in a mirror's topic
 *     does that outlast a change of the leader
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
        long unreadableDelays,
        boolean hasOwnProgress) {

    public static final QueuePartitionStatus NOT_STARTED =
            new QueuePartitionStatus(-1, -1, 0, 0, 0, 0, 0, 0, 0, 0, 0, "", 0, false);

    public boolean isStarted() {
        return startOffset >= 0;
    }

    /** The number of unfinished records. */
    public long lag() {
        return ready + leased + waiting + delayed + behind + dying;
    }
}
