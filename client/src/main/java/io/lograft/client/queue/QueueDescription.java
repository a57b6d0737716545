package io.lograft.client.queue;

import io.lograft.model.TopicPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Describes a queue: its settings, its workers (members) and the progress of its partitions.
 *
 * <pre>{@code
 * QueueDescription queue = cluster.queues().describe("billing");
 * System.out.println(queue.lag() + " records wait for " + queue.workers().size() + " workers");
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param state {@code Empty} or {@code Stable}
 * @param settings all settings of the queue, including the brokers' defaults
 * @param topics the topics that the queue has started to consume
 * @param deadLetterTopicNeeds the settings that the dead-letter topic would need in order to keep its records as
 *     reliably as the queue's own topics do
 * @param areDeadLettersDenied true if the user who chose the dead-letter topic has lost a right that the letters need.
 *     They wait until another user chooses that topic again
 */
public record QueueDescription(
        String name,
        String state,
        int coordinator,
        SortedMap<String, String> settings,
        List<String> topics,
        List<Worker> workers,
        List<Progress> partitions,
        SortedMap<String, String> deadLetterTopicNeeds,
        boolean areDeadLettersDenied) {

    /** The number of unfinished records. */
    public long lag() {
        return partitions.stream().mapToLong(Progress::lag).sum();
    }

    /** A worker that uses gRPC or Kafka's protocol. */
    public record Worker(String id, String clientId, String host, List<String> topics, long joinedAtMs) {}

    /**
     * The queue's offsets and record counts in one partition.
     *
     * @param startOffset every record below is finished; -1 if the queue has not started here, or the leader is silent
     * @param waiting records in backoff before a retry
     * @param behind records that wait for an earlier one of their key
     * @param dying records whose dead letter is not written yet
     * @param expired records that retention deleted before they were finished
     * @param oldestAgeMs the age of the oldest unfinished record that is due
     * @param obstacle why the whole partition is blocked, or why its state is unknown; otherwise empty
     * @param holdups up to 20 records, those that block the most others first; only {@code explain} fills it
     * @param unreadableDelays records with an invalid {@code lograft-deliver-at} header since the leader loaded the
     *     queue
     */
    public record Progress(
            TopicPartition partition,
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
            String obstacle,
            List<Held> holdups,
            long unreadableDelays) {

        /** The number of unfinished records. */
        public long lag() {
            return ready + leased + waiting + delayed + behind + dying;
        }
    }

    /**
     * An unfinished record, and why it is not delivered now.
     *
     * @param key its first 1,024 bytes
     * @param cause READY, LEASED, WAITING, DELAYED or DYING
     * @param attempts those that have failed
     * @param member who holds the lease; else empty
     * @param sinceMs when the record was delivered; else 0
     * @param untilMs when the lease ends or the record is due; else 0
     * @param behind how many later records of its key wait for it
     * @param reason of its last failure, if the leader knows it
     */
    public record Held(
            long offset,
            Optional<ByteBuffer> key,
            String cause,
            int attempts,
            String member,
            long sinceMs,
            long untilMs,
            long behind,
            String reason) {}
}
