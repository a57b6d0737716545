package io.lograft.cli.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.CommandOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.clients.admin.DescribeProducersResult.PartitionProducerState;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The parts of {@code kafka-transactions.sh} that need no broker. */
final class TransactionToolTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "show | needs list, describe,",
                "list --topic orders | does not take --topic with list",
                "list --duration-filter soon | --duration-filter soon is not a whole number",
                "describe | needs --transactional-id",
                "describe-producers --topic orders | needs --partition",
                "describe-producers --topic orders --partition -1 | --partition -1 is not from 0",
                "abort --topic orders --partition 0 --producer-id 7 | needs --start-offset, or",
                "abort --topic orders --partition 0 --producer-id 7 --producer-epoch 40000 | is not from 0 to 32767",
                "find-hanging | needs --topic or --broker-id",
                "find-hanging --broker-id 1 --partition 0 | needs --topic with --partition",
                "forceTerminateTransaction --transactionalId a --transactional-id b | only once"
            })
    void wrongUsageIsNamedBeforeAnyBrokerIsAsked(String line, String message) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = KafkaTools.run(
                List.of(("kafka-transactions.sh " + line).split(" ", -1)),
                Map.of(),
                CommandOutputStream.to(OutputStream.nullOutputStream()),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        assertThat(status).isOne();
        assertThat(err.toString(StandardCharsets.UTF_8))
                .startsWith("error: USAGE: ")
                .contains(message);
    }

    @Test
    void cellsArePaddedAndEndWithATab() {
        assertThat(TransactionsToolFormatter.listed(
                                Map.of(2, List.of(new TransactionListing("a\nb", 7, TransactionState.ONGOING))))
                        .lines())
                .containsExactly(
                        "TransactionalId\tCoordinator\tProducerId\tTransactionState\t",
                        "a\\nb           \t2          \t7         \tOngoing         \t");
    }

    @Test
    void aTransactionHangsIfItIsOldAndItsCoordinatorDoesNotListThePartition() {
        List<ProducerState> producers = List.of(
                producer(1, 10, OptionalLong.of(5)),
                producer(2, 20, OptionalLong.of(6)),
                producer(3, 30, OptionalLong.of(7)),
                producer(4, 200, OptionalLong.of(8)),
                producer(5, 10, OptionalLong.empty()));
        List<TransactionDescription> known = List.of(held(1, ORDERS), held(2, new TopicPartition("orders", 1)));

        List<HangingTransactionFinder.Suspect> found = HangingTransactionFinder.unknownTo(
                known, HangingTransactionFinder.suspects(Map.of(ORDERS, new PartitionProducerState(producers)), 100));

        assertThat(TransactionsToolFormatter.hanging(found, 120_025)
                        .replace(" ", "")
                        .lines()
                        .skip(1))
                .containsExactly("orders\t0\t2\t0\t-1\t6\t20\t2\t", "orders\t0\t3\t0\t-1\t7\t30\t1\t");
    }

    private static ProducerState producer(long id, long lastMs, OptionalLong start) {
        return new ProducerState(id, 0, 0, lastMs, OptionalInt.empty(), start);
    }

    private static TransactionDescription held(long producerId, TopicPartition partition) {
        return new TransactionDescription(
                1, TransactionState.ONGOING, producerId, 0, 60_000, OptionalLong.of(0), Set.of(partition));
    }
}
