package io.lograft.client.core.produce;

import io.lograft.client.core.ClientInvariants;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;

/**
 * The batches that a {@link PartitionSender} has taken and not completed, oldest first. This class makes the sender's
 * changes of their {@linkplain ProducerBatchState states}. An illegal change is not made, and {@link #findViolation}
 * reports it. Owned by: client loop.
 */
final class UnacknowledgedBatches implements Iterable<ProducerBatch> {
    private final TopicPartition partition;

    /** Invariants: none is done, and the oldest is in flight if the newest is. */
    private final ArrayDeque<ProducerBatch> batches = new ArrayDeque<>();

    /** The first illegal change of a state; null if there was none. */
    private Failure illegalTransition;

    UnacknowledgedBatches(TopicPartition partition) {
        this.partition = partition;
    }

    // ---- transitions

    void markSent(ProducerBatch batch) {
        move(batch, batch.isUncertain() ? ProducerBatchState.IN_FLIGHT_UNCERTAIN : ProducerBatchState.IN_FLIGHT);
    }

    /** Records that a batch may be written, if it is in flight. */
    void markUncertain(ProducerBatch batch) {
        if (batch.state() == ProducerBatchState.IN_FLIGHT) {
            move(batch, ProducerBatchState.IN_FLIGHT_UNCERTAIN);
        }
    }

    /** Records that all batches in flight may be written. */
    void markAllUncertain() {
        for (ProducerBatch batch : batches) {
            markUncertain(batch);
        }
    }

    /** Marks the batches in flight that may be written although this one is refused. */
    void markUncertainDespite(ProducerBatch refused) {
        if (refused.isUncertain()) {
            // If an earlier copy of the refused batch was written, the later batches leave no sequence gap, and the
            // leader accepts them.
            markAllUncertain();
            return;
        }
        // A refusal can overtake the acknowledgements of earlier batches, because these wait for the replicas.
        for (ProducerBatch batch : batches) {
            if (batch == refused) {
                return;
            }
            markUncertain(batch);
        }
    }

    /** Makes all batches in flight wait to be resent. */
    void markAllWaiting() {
        for (ProducerBatch batch : batches) {
            if (batch.isInFlight()) {
                move(batch, batch.isUncertain() ? ProducerBatchState.WAITING_UNCERTAIN : ProducerBatchState.WAITING);
            }
        }
    }

    /** Replaces a waiting batch of at least two records by its halves. */
    void split(ProducerBatch whole) {
        List<ProducerBatch> all = toList();
        batches.clear();
        for (ProducerBatch batch : all) {
            if (batch == whole) {
                batches.addAll(whole.halves());
                move(whole, ProducerBatchState.SPLIT);
            } else {
                batches.add(batch);
            }
        }
    }

    private void move(ProducerBatch batch, ProducerBatchState next) {
        if (!batch.tryBecome(next) && illegalTransition == null) {
            illegalTransition = ClientInvariants.violation(
                    "a batch of " + partition + " is " + batch.state() + ", and cannot become " + next);
        }
    }

    /** Returns the broken invariant, or null. It checks only the ends of the queue, to take constant time. */
    Failure findViolation() {
        ProducerBatch oldest = oldest();
        if (oldest != null && oldest.isDone()) {
            return ClientInvariants.violation("a completed batch of " + partition + " could be sent again");
        }
        if (oldest != null && !oldest.isInFlight() && newest().isInFlight()) {
            return ClientInvariants.violation("a batch of " + partition + " overtakes an earlier one");
        }
        return illegalTransition;
    }

    // ---- the queue

    void add(ProducerBatch batch) {
        batches.add(batch);
    }

    /** Returns false if the batch was removed before. */
    boolean remove(ProducerBatch batch) {
        return batches.remove(batch);
    }

    void clear() {
        batches.clear();
    }

    /** Returns the oldest batch, or null if there is none. */
    ProducerBatch oldest() {
        return batches.peekFirst();
    }

    /** Returns the newest batch, or null if there is none. */
    ProducerBatch newest() {
        return batches.peekLast();
    }

    boolean contains(ProducerBatch batch) {
        return batches.contains(batch);
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    int size() {
        return batches.size();
    }

    List<ProducerBatch> toList() {
        return List.copyOf(batches);
    }

    @Override
    public Iterator<ProducerBatch> iterator() {
        return batches.iterator();
    }
}
