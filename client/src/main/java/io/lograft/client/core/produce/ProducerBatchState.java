package io.lograft.client.core.produce;

/**
 * The state of a {@link ProducerBatch}. A batch is <em>uncertain</em> once a copy of it may have been written without
 * an acknowledgement. It stays uncertain until it is done, because the refusal of a later copy says nothing about an
 * earlier one.
 *
 * <pre>
 * state                when                                            then
 * WAITING              it is sent                                      IN_FLIGHT
 * IN_FLIGHT            it must be resent, and was not written          WAITING
 * IN_FLIGHT            its answer may be lost, or comes too late       IN_FLIGHT_UNCERTAIN
 * IN_FLIGHT_UNCERTAIN  it must be resent                               WAITING_UNCERTAIN
 * WAITING_UNCERTAIN    it is sent                                      IN_FLIGHT_UNCERTAIN
 * either waiting one   two halves replace it                           SPLIT
 * any of these four    a copy is acknowledged, even an earlier one     ACKNOWLEDGED
 * any of these four    the sender gives it up                          FAILED
 * </pre>
 *
 * <p>The last two transitions happen when the caller of {@link PartitionSender} carries out the effect.
 */
enum ProducerBatchState {
    /** No copy is written, and none is on its way. A new batch begins here. */
    WAITING,
    /** An answer is expected, and no earlier copy is written. */
    IN_FLIGHT,
    /** An answer is expected, but a refusal would not prove that the batch is not written. */
    IN_FLIGHT_UNCERTAIN,
    /** The batch waits to be resent, and may be written already. */
    WAITING_UNCERTAIN,
    /** Its halves complete the records. */
    SPLIT,
    ACKNOWLEDGED,
    FAILED;

    boolean canBecome(ProducerBatchState next) {
        return switch (next) {
            case WAITING -> this == IN_FLIGHT;
            case IN_FLIGHT -> this == WAITING;
            case IN_FLIGHT_UNCERTAIN -> this == IN_FLIGHT || this == WAITING_UNCERTAIN;
            case WAITING_UNCERTAIN -> this == IN_FLIGHT_UNCERTAIN;
            case SPLIT -> this == WAITING || this == WAITING_UNCERTAIN;
            case ACKNOWLEDGED, FAILED -> !isDone();
        };
    }

    boolean isInFlight() {
        return this == IN_FLIGHT || this == IN_FLIGHT_UNCERTAIN;
    }

    boolean isUncertain() {
        return this == IN_FLIGHT_UNCERTAIN || this == WAITING_UNCERTAIN;
    }

    boolean isDone() {
        return this == SPLIT || this == ACKNOWLEDGED || this == FAILED;
    }
}
