package io.lograft.broker.participant;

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
}
