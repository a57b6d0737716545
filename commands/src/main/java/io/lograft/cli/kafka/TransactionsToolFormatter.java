package io.lograft.cli.kafka;

import io.lograft.broker.text.TerminalEscaper;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.TopicPartition;

/** Formats the tables of {@code kafka-transactions.sh}, with Kafka's columns. Pure. */
final class TransactionsToolFormatter {
    private static final String NONE = "None";

    private TransactionsToolFormatter() {}

    static String listed(Map<Integer, Collection<TransactionListing>> byCoordinator) {
        return table(
                "TransactionalId Coordinator ProducerId TransactionState",
                new TreeMap<>(byCoordinator)
                        .entrySet().stream()
                                .flatMap(broker -> broker.getValue().stream()
                                        .sorted(Comparator.comparing(TransactionListing::transactionalId))
                                        .map(one -> row(
                                                one.transactionalId(),
                                                broker.getKey(),
                                                one.producerId(),
                                                one.state()))));
    }

    static String described(String id, TransactionDescription transaction, long nowMs) {
        OptionalLong startMs = transaction.transactionStartTimeMs();
        return table(
                "CoordinatorId TransactionalId ProducerId ProducerEpoch TransactionState TransactionTimeoutMs"
                        + " CurrentTransactionStartTimeMs TransactionDurationMs TopicPartitions",
                Stream.of(row(
                        transaction.coordinatorId(),
                        id,
                        transaction.producerId(),
                        transaction.producerEpoch(),
                        transaction.state(),
                        transaction.transactionTimeoutMs(),
                        orNone(startMs),
                        startMs.isPresent() ? Long.toString(nowMs - startMs.getAsLong()) : NONE,
                        transaction.topicPartitions().stream()
                                .sorted(Comparator.comparing(TopicPartition::topic)
                                        .thenComparingInt(TopicPartition::partition))
                                .map(TopicPartition::toString)
                                .collect(Collectors.joining(",")))));
    }

    static String producers(List<ProducerState> producers) {
        return table(
                "ProducerId ProducerEpoch LatestCoordinatorEpoch LastSequence LastTimestamp CurrentTransactionStartOffset",
                producers.stream()
                        .map(producer -> row(
                                producer.producerId(),
                                producer.producerEpoch(),
                                producer.coordinatorEpoch().orElse(-1),
                                producer.lastSequence(),
                                producer.lastTimestamp(),
                                orNone(producer.currentTransactionStartOffset()))));
    }

    static String hanging(List<HangingTransactionFinder.Suspect> found, long nowMs) {
        return table(
                "Topic Partition ProducerId ProducerEpoch CoordinatorEpoch StartOffset LastTimestamp Duration(min)",
                found.stream()
                        .map(one -> row(
                                one.partition().topic(),
                                one.partition().partition(),
                                one.producer().producerId(),
                                one.producer().producerEpoch(),
                                one.producer().coordinatorEpoch().orElse(-1),
                                orNone(one.producer().currentTransactionStartOffset()),
                                one.producer().lastTimestamp(),
                                TimeUnit.MILLISECONDS.toMinutes(
                                        nowMs - one.producer().lastTimestamp()))));
    }

    private static String orNone(OptionalLong number) {
        return number.isPresent() ? Long.toString(number.getAsLong()) : NONE;
    }

    private static List<String> row(Object... cells) {
        return Stream.of(cells)
                .map(cell -> TerminalEscaper.escapeLine(cell.toString()))
                .toList();
    }

    /** Each cell is padded to the width of its column, and ends with a tab. */
    private static String table(String headings, Stream<List<String>> body) {
        List<List<String>> rows =
                Stream.concat(Stream.of(List.of(headings.split(" ", -1))), body).toList();
        int[] widths = new int[rows.getFirst().size()];
        for (List<String> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                widths[column] = Math.max(widths[column], row.get(column).length());
            }
        }
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            for (int column = 0; column < widths.length; column++) {
                String cell = row.get(column);
                text.append(cell).repeat(' ', widths[column] - cell.length()).append('\t');
            }
            text.append('\n');
        }
        return text.toString();
    }
}
