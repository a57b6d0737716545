package io.lograft.broker.transaction;

import io.lograft.record.TransactionMarker.Outcome;
import java.util.List;

/**
 * A transactional id, as operators see it.
 *
 * @param startedAtMs of the transaction that is open or still owes markers; -1 if there is none
 * @param participants of the open transaction, or else those that are owed a marker
 */
public record TransactionOverview(
        String transactionalId,
        ProducerEpoch producer,
        State state,
        int timeoutMs,
        long startedAtMs,
        long updatedAtMs,
        List<Participant> participants) {

    /** The states, with the names that Kafka's tools use. */
    public enum State {
        EMPTY("Empty"),
        ONGOING("Ongoing"),
        PREPARE_COMMIT("PrepareCommit"),
        PREPARE_ABORT("PrepareAbort"),
        COMPLETE_COMMIT("CompleteCommit"),
        COMPLETE_ABORT("CompleteAbort");

        private final String label;

        State(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    static TransactionOverview of(String transactionalId, TransactionalIdImage image) {
        State state = State.EMPTY;
        long startedAtMs = -1;
        List<Participant> participants = image.ended().stream()
                .flatMap(ended -> ended.owed().stream())
                .distinct()
                .toList();
        if (image.open().isPresent()) {
            state = State.ONGOING;
            startedAtMs = image.open().get().startedAtMs();
            participants = image.open().get().participants();
        } else if (!image.ended().isEmpty()) {
            TransactionalIdImage.Ended last = image.ended().getLast();
            boolean isCommit = last.decision().outcome() == Outcome.COMMIT;
            ProducerEpoch ended = last.decision().producer();
            if (!participants.isEmpty()) {
                state = isCommit ? State.PREPARE_COMMIT : State.PREPARE_ABORT;
                startedAtMs = image.ended().getFirst().startedAtMs();
            } else if (image.producer().equals(ended) || image.isPredecessor(ended)) {
                state = isCommit ? State.COMPLETE_COMMIT : State.COMPLETE_ABORT;
            }
        }
        return new TransactionOverview(
                transactionalId,
                image.producer(),
                state,
                image.timeoutMs(),
                startedAtMs,
                image.updatedAtMs(),
                participants);
    }
}
