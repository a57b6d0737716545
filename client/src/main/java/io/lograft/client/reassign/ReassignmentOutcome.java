package io.lograft.client.reassign;

import io.lograft.client.LograftException;
import io.lograft.model.TopicPartition;
import java.util.Optional;

/**
 * The result of starting or cancelling the reassignment of one partition.
 *
 * <pre>{@code
 * for (ReassignmentOutcome outcome : admin.reassignPartitions(targets, ReassignmentOptions.unlimited())) {
 *     outcome.refusal().ifPresent(why -> System.err.println(outcome.topicPartition() + ": " + why.reason()));
 * }
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param refusal why nothing has changed; empty where the move has begun, was done already, or is cancelled
 */
public record ReassignmentOutcome(TopicPartition topicPartition, Optional<LograftException> refusal) {

    /** Returns true if the request was accepted. */
    public boolean isAccepted() {
        return refusal.isEmpty();
    }
}
