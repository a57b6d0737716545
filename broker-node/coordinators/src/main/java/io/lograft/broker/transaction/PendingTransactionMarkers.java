package io.lograft.broker.transaction;

import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Queues the commit and abort markers that are still to be written for one transactional id. Each partition or group
 * gets its markers one at a time and in order, because a marker that overtook another would end the earlier transaction
 * with the wrong outcome. Owned by: the event loop of the id's {@code __transaction_state} partition.
 */
final class PendingTransactionMarkers {
    private final Map<TransactionParticipant, Deque<TransactionDecision>> queues = new LinkedHashMap<>();

    /** Returns true if the marker is the participant's next one, and so is to be sent now. */
    boolean add(TransactionParticipant participant, TransactionDecision decision) {
        Deque<TransactionDecision> queue = queues.computeIfAbsent(participant, absent -> new ArrayDeque<>(2));
        queue.addLast(decision);
        return queue.size() == 1;
    }

    /** Returns false if that marker was not awaited. */
    boolean written(TransactionParticipant participant, TransactionDecision decision) {
        if (next(participant).filter(decision::equals).isEmpty()) {
            return false;
        }
        Deque<TransactionDecision> queue = queues.get(participant);
        queue.removeFirst();
        if (queue.isEmpty()) {
            queues.remove(participant);
        }
        return true;
    }

    Optional<TransactionDecision> next(TransactionParticipant participant) {
        return Optional.ofNullable(queues.get(participant)).map(Deque::getFirst);
    }

    boolean has(TransactionDecision decision, TransactionParticipant participant) {
        return queues.containsKey(participant) && queues.get(participant).contains(decision);
    }

    Set<TransactionParticipant> participants() {
        return queues.keySet();
    }
}
