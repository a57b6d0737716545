package io.lograft.broker.kafka.share;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.queue.service.WorkerSession;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The share session (KIP-932) of one share group member. It has the partitions that the member fetches from this
 * broker, and the {@code WorkerSession} that holds the member's acquired records. Thread-safe, because a
 * client may use a share session over a second connection.
 */
final class ShareSession {
    private final WorkerSession worker;
    private final long connection;
    private final Set<PartitionId> partitions = new LinkedHashSet<>();

    /** The topics of which the member has got records. */
    private final Set<TopicId> served = new HashSet<>();

    private int nextEpoch = 1;

    /** Creates a session that closes with the connection that has this number. */
    ShareSession(WorkerSession worker, long connection) {
        this.worker = worker;
        this.connection = connection;
    }

    WorkerSession worker() {
        return worker;
    }

    long connection() {
        return connection;
    }

    boolean belongsTo(KafkaRequestContext call) {
        return call.connection().number() == connection;
    }

    /** Starts at the first epoch again. The member keeps its records. */
    synchronized void restart() {
        nextEpoch = 1;
        partitions.clear();
    }

    /**
     * Advances the session to its next epoch. Returns false, and changes nothing, if the given request epoch is not the
     * expected one.
     */
    synchronized boolean advance(int epoch) {
        if (epoch != nextEpoch) {
            return false;
        }
        nextEpoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        return true;
    }

    /** Returns all partitions of the session after the change. */
    synchronized List<PartitionId> update(Collection<PartitionId> added, Collection<PartitionId> forgotten) {
        partitions.addAll(added);
        forgotten.forEach(partitions::remove);
        return List.copyOf(partitions);
    }

    synchronized void markServed(TopicId topic) {
        served.add(topic);
    }

    synchronized boolean wasServed(TopicId topic) {
        return served.contains(topic);
    }
}
