package io.lograft.client;

import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A transactional id with its present or last transaction.
 *
 * <pre>{@code
 * TransactionDescription transaction = admin.transactions().describe("billing-1");
 * transaction.started().ifPresent(since -> System.out.println("open since " + since));
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param state as in Kafka: Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit or CompleteAbort
 * @param coordinator the id of the broker that coordinates it
 * @param started empty if no transaction is open or being completed
 * @param partitions of the open transaction, or those that still lack the marker of the last one; in order
 * @param groups the groups whose offsets the open transaction commits, or that still lack the marker of the last one
 */
public record TransactionDescription(
        String transactionalId,
        String state,
        long producerId,
        int producerEpoch,
        int coordinator,
        Duration timeout,
        Optional<Instant> started,
        Instant updated,
        List<TopicPartition> partitions,
        List<String> groups) {
    public TransactionDescription {
        partitions = List.copyOf(partitions);
        groups = List.copyOf(groups);
    }

    /**
     * A transaction that is open in a partition. Readers of committed records stop at the first one.
     *
     * <pre>{@code
     * admin.transactions().openIn(partition).forEach(open -> System.out.println(open.firstOffset()));
     * }</pre>
     *
     * @param transactionalId empty if no coordinator holds the transaction, or if the user may not see the id
     */
    public record InPartition(
            Optional<String> transactionalId, long producerId, int producerEpoch, long firstOffset, Duration age) {}

    /**
     * A transaction that has offsets pending in a group. The next reader of these partitions waits until it ends.
     *
     * <pre>{@code
     * admin.transactions().pendingIn("billing").forEach(pending -> System.out.println(pending.partitions()));
     * }</pre>
     */
    public record InGroup(long producerId, int producerEpoch, Instant since, List<TopicPartition> partitions) {}
}
