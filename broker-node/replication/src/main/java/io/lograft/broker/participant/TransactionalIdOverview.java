package io.lograft.broker.participant;

import java.util.List;

/**
 * The state of a transactional id, as shown to operators who list or describe transactions.
 *
 * @param startedAtMs the start of the transaction that is open or has pending markers; -1 if there is none
 * @param participants the participants of the open transaction, or else the participants whose marker is pending
 */
public record TransactionalIdOverview(
        String transactionalId,
        TransactionalProducerIdAndEpoch producer,
        State state,
        int timeoutMs,
        long startedAtMs,
        long updatedAtMs,
        List<TransactionParticipant> participants) {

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
