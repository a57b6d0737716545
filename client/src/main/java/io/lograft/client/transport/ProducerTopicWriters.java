package io.lograft.client.transport;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientTopicIncarnation;
import io.lograft.model.Failure;
import io.lograft.record.Murmur2;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Holds a producer's {@link ProducerPartitionWriter} for each partition of a topic, and chooses a record's writer by
 * the hash of the record's key. Keyless records stick to one partition until that partition has received a batch's
 * worth of them, or is idle.
 *
 * <p>Only the current partition for keyless records changes. Threads may race to choose it, which is harmless.
 */
public final class ProducerTopicWriters {
    private static final long SEQUENCES_TOGETHER = 1_000;

    private final ClientTopicIncarnation incarnation;
    private final List<ProducerPartitionWriter> writers;
    private final Failure stoppedBy;
    private volatile int sticky;

    ProducerTopicWriters(ClientTopicIncarnation incarnation, List<ProducerPartitionWriter> writers, Failure stoppedBy) {
        this.incarnation = incarnation;
        this.stoppedBy = stoppedBy;
        this.writers = List.copyOf(writers);
        this.sticky = ThreadLocalRandom.current().nextInt(writers.size());
    }

    /** Returns false if these writers belong to another incarnation, or if the argument is null. */
    boolean isValidFor(ClientTopicIncarnation topic) {
        return incarnation.equals(topic);
    }

    List<ProducerPartitionWriter> all() {
        return writers;
    }

    /**
     * Returns the failure that stopped a named producer in the topic's previous incarnation, and still blocks it; null
     * if there is none.
     */
    public Failure stoppedBy() {
        return stoppedBy;
    }

    public int partitionCount() {
        return writers.size();
    }

    public ProducerPartitionWriter writer(int partition) {
        return writers.get(partition);
    }

    public ProducerPartitionWriter writer(byte[] key) {
        return writers.get(Murmur2.partition(key, writers.size()));
    }

    /**
     * Chooses the partition of a named producer's keyless record by its sequence, so that a resend goes to the same
     * one. Neighbouring sequences share a partition.
     */
    public ProducerPartitionWriter writerOfSequence(long namedId, long sequence) {
        return writers.get(Math.floorMod(namedId + sequence / SEQUENCES_TOGETHER, writers.size()));
    }

    /** Returns the current partition for keyless records. */
    public ProducerPartitionWriter sticky() {
        return writers.get(sticky);
    }

    /** Moves keyless records on to another partition, one with a leader if there is any. */
    public ProducerPartitionWriter nextSticky(ClientMetadataSnapshot view, String topic) {
        int count = writers.size();
        int next = (sticky + 1) % count;
        ClientMetadataSnapshot.Topic known = view.topics().get(topic);
        for (int i = 0;
                i < count && known != null && known.partitions().get(next).leader() < 0;
                i++) {
            next = (next + 1) % count;
        }
        sticky = next;
        return writers.get(next);
    }
}
