package io.lograft.broker.participant;

import io.lograft.model.ErrorCode;
import io.lograft.record.TransactionMarker.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A request to a transaction coordinator. The reply to any request may be {@link TransactionReply.Refused}. */
public sealed interface TransactionRequest {
    /** The connection number for protocols in which a request cannot arrive late. */
    long NO_CONNECTION = 0;

    /** Kafka's protocol cannot carry a longer id in all of its versions. */
    int ID_BYTES_MAX = Short.MAX_VALUE;

    /** Validates a transactional id, and returns the refusal if it is invalid. */
    static Optional<TransactionReply.Refused> checkId(String transactionalId) {
        int sizeBytes = transactionalId.getBytes(StandardCharsets.UTF_8).length;
        return sizeBytes >= 1 && sizeBytes <= ID_BYTES_MAX
                ? Optional.empty()
                : Optional.of(new TransactionReply.Refused(
                        ErrorCode.INVALID_REQUEST,
                        "a transactional id has 1 to " + ID_BYTES_MAX + " bytes, this one " + sizeBytes));
    }

    /** A request that is routed by its transactional id. */
    sealed interface ById extends TransactionRequest {
        String transactionalId();
    }

    /**
     * Starts a producer: aborts the open transaction and fences the earlier producers. Answered with {@link
     * TransactionReply.Granted} once all markers are committed.
     *
     * @param present the id and epoch of a producer that only wants its next epoch (KIP-360)
     * @param freshProducerId an unused id of this shard, after {@link TransactionReply.NeedsProducerId}
     */
    record Init(
            String transactionalId,
            int timeoutMs,
            Optional<TransactionalProducerIdAndEpoch> present,
            OptionalLong freshProducerId)
            implements ById {}

    /**
     * Adds partitions and groups, and begins a transaction if none is open. Answered with {@link
     * TransactionReply.Admitted} once they have the markers of all earlier transactions.
     *
     * @param connection rises with each connection that this broker accepts
     */
    record Add(
            String transactionalId,
            TransactionalProducerIdAndEpoch producer,
            List<TransactionParticipant> participants,
            long connection)
            implements ById {
        public Add {
            participants = List.copyOf(participants);
        }
    }

    /**
     * A participant asks whether it may take a producer's writes. In flow V2 that adds it. Answered as {@link Add}.
     *
     * @param lastMarkerNumber of the producer id's last marker at the participant, -1 if none is known
     */
    record Admit(
            String transactionalId,
            TransactionalProducerIdAndEpoch producer,
            TransactionProtocolVersion flow,
            TransactionParticipant participant,
            int lastMarkerNumber)
            implements ById {}

    /**
     * Commits or aborts. Answered with {@link TransactionReply.Granted} once the decision is committed.
     *
     * @param connection as in {@link Add}
     * @param freshProducerId as in {@link Init}
     */
    record End(
            String transactionalId,
            TransactionalProducerIdAndEpoch producer,
            Outcome outcome,
            TransactionProtocolVersion flow,
            long connection,
            OptionalLong freshProducerId)
            implements ById {}

    /** Describes a transactional id. The reply is {@link TransactionReply.Described}. */
    record Describe(String transactionalId) implements ById {}

    /**
     * An operator aborts the open transaction, as its timeout would. Answered with {@link TransactionReply.Described}
     * once all markers are committed.
     */
    record Abort(String transactionalId) implements ById {}

    /**
     * A participant asks about a transaction that is open there. Routed by the producer id. Answered with {@link
     * TransactionReply.Held} or {@link TransactionReply.Orphaned}.
     *
     * @param lastMarkerNumber as in {@link Admit}
     * @param isAbortWanted an operator wants it aborted. Then {@code Held} comes once the participant has its marker
     */
    record Resolve(
            TransactionalProducerIdAndEpoch producer,
            TransactionParticipant participant,
            int lastMarkerNumber,
            boolean isAbortWanted)
            implements TransactionRequest {}
}
