package io.lograft.broker.report;

import io.lograft.client.TransactionDescription;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The JSON form of transactions, for the CLI and the web console. Pure. */
public final class TransactionJson {
    /** A producer id is a string, because these ids are above 2^53 and JavaScript would round them. */
    public record Transaction(
            String transactionalId,
            String state,
            String producerId,
            int producerEpoch,
            int coordinator,
            Duration timeoutMs,
            Optional<Instant> startedMs,
            Optional<Duration> ageMs,
            Instant updatedMs,
            List<TopicPartition> partitions,
            List<String> groups) {}

    /** A transaction as the leader of one of its partitions knows it. */
    public record OpenTransaction(
            Optional<String> transactionalId, String producerId, long firstOffset, Duration ageMs) {}

    private TransactionJson() {}

    /** The oldest open transaction comes first, because it holds readers back the longest. Idle ids come last. */
    public static List<TransactionDescription> oldestFirst(List<TransactionDescription> transactions) {
        return transactions.stream()
                .sorted(Comparator.comparing(
                                (TransactionDescription one) -> one.started().orElse(Instant.MAX))
                        .thenComparing(TransactionDescription::transactionalId))
                .toList();
    }

    /**
     * Returns how long the transaction has been open, or empty if it is not open. The age is never negative, although
     * {@code now} and the start time come from different clocks.
     */
    public static Optional<Duration> age(TransactionDescription transaction, Instant now) {
        return transaction
                .started()
                .map(started -> started.isAfter(now) ? Duration.ZERO : Duration.between(started, now));
    }

    public static Transaction of(TransactionDescription transaction, Instant now) {
        return of(transaction, now, Integer.MAX_VALUE);
    }

    /** Converts a transaction, listing at most this many of its partitions. */
    public static Transaction of(TransactionDescription transaction, Instant now, int partitionsMax) {
        return new Transaction(
                transaction.transactionalId(),
                transaction.state(),
                Long.toString(transaction.producerId()),
                transaction.producerEpoch(),
                transaction.coordinator(),
                transaction.timeout(),
                transaction.started(),
                age(transaction, now),
                transaction.updated(),
                transaction.partitions().stream().limit(partitionsMax).toList(),
                transaction.groups());
    }

    public static OpenTransaction of(TransactionDescription.InPartition open) {
        return new OpenTransaction(
                open.transactionalId(), Long.toString(open.producerId()), open.firstOffset(), open.age());
    }
}
