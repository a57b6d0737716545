package io.lograft.broker.coordinator;

import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;

/**
 * What the runtime must know about the requests of one kind of coordinator. Immutable.
 *
 * @param <Q> requests
 * @param <A> their answers
 */
public interface CoordinatorKind<Q, A> {
    InternalTopic topic();

    /** The partition whose leader decides about the request; usually {@link CoordinatorTopic#partitionOf}. */
    int partitionOf(Q request, int partitionCount);

    /** The answer for a request that the runtime refuses. */
    A refusal(ErrorCode code, String message);

    /** True for a request that may append much, and is therefore refused while much waits for the log. */
    boolean isBulky(Q request);
}
