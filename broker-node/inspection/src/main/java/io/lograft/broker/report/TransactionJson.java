package io.lograft.broker.report;

import io.lograft.client.TransactionDescription;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Transactions as the commands and the console show them. Pure. */
public final class TransactionJson {
    private TransactionJson() {}

    /** The oldest open transaction comes first, because it holds readers back the longest. Idle ids come last. */
    public static List<TransactionDescription> oldestFirst(List<TransactionDescription> transactions) {
        return transactions.stream()
                .sorted(Comparator.comparing(
                                (TransactionDescription one) -> one.started().orElse(Instant.MAX))
                        .thenComparing(TransactionDescription::transactionalId))
                .toList();
    }

    /** Empty if nothing is open. Never negative, although {@code now} is from another clock than the start. */
    public static Optional<Duration> age(TransactionDescription transaction, Instant now) {
        return transaction
                .started()
                .map(started -> started.isAfter(now) ? Duration.ZERO : Duration.between(started, now));
    }

    public static Map<String, Object> of(TransactionDescription transaction, Instant now) {
        return Json.object(
                "transactionalId", transaction.transactionalId(),
                "state", transaction.state(),
                "producerId", producerId(transaction.producerId()),
                "producerEpoch", transaction.producerEpoch(),
                "coordinator", transaction.coordinator(),
                "timeoutMs", transaction.timeout().toMillis(),
                "startedMs", transaction.started().map(Instant::toEpochMilli).orElse(null),
                "ageMs", age(transaction, now).map(Duration::toMillis).orElse(null),
                "updatedMs", transaction.updated().toEpochMilli(),
                "partitions",
                        transaction.partitions().stream()
                                .map(one -> Json.object("topic", one.topic(), "partition", one.partition()))
                                .toList(),
                "groups", transaction.groups());
    }

    public static Map<String, Object> of(TransactionDescription.InPartition open) {
        return Json.object(
                "transactionalId", open.transactionalId().orElse(null),
                "producerId", producerId(open.producerId()),
                "firstOffset", open.firstOffset(),
                "ageMs", open.age().toMillis());
    }

    /** A string, because these ids are above 2^53 and JavaScript would round them. */
    private static String producerId(long id) {
        return Long.toString(id);
    }
}
