package io.lograft.broker.coordinator;

import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.InternalTopic;

/**
 * Describes one kind of coordinator (group, transaction or queue state) to the shared runtime: its internal topic, and
 * how its requests are routed and refused. Immutable.
 *
 * @param <Q> the request type
 * @param <A> the response type
 */
public interface CoordinatorKind<Q, A> {
    InternalTopic topic();

    /** Returns the partition whose leader handles the request; usually {@link CoordinatorTopic#partitionOf}. */
    int partitionOf(Q request, int partitionCount);

    /** Builds the error response for a request that the runtime refuses. */
    A refusal(ErrorCode code, String message);

    /**
     * Returns true if the request may append many bytes. Such requests are refused while the write backlog is large.
     */
    boolean isBulky(Q request);

    /** Returns true if the response may wait for other clients, so that a long wait is no fault of the cluster. */
    default boolean waitsForClients(Q request) {
        return false;
    }

    /** Returns true if a well-behaved client can get this refusal from the right coordinator. */
    default boolean isClusterFault(Failure refusal) {
        return UnservedRequestTracker.isClusterFault(refusal);
    }
}
