package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.KafkaToolClients.await;

import io.lograft.cli.CliFailure;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;

/**
 * Implements {@code kafka-transactions.sh}. It uses Kafka's admin client, because it shows producers as Kafka's
 * protocol describes them.
 */
public final class TransactionTool {
    private static final KafkaToolOptionParser SYNTAX = new KafkaToolOptionParser("kafka-transactions.sh")
            .withSubcommand()
            .values("transactional-id", "duration-filter", "transactional-id-pattern", "topic", "partition")
            .values("broker-id", "start-offset", "producer-id", "producer-epoch", "coordinator-epoch")
            .values("max-transaction-timeout")
            .alias("transactionalId", "transactional-id");

    private static final long HANGING_AFTER_MINUTES = 15;

    private TransactionTool() {}

    static TranslatedKafkaCommand transactions(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = SYNTAX.parse(arguments, lookups);
        String action = String.join(" ", line.positionals());
        return TranslatedKafkaCommand.by(
                line,
                switch (action) {
                    case "list" -> list(line);
                    case "describe" -> describe(line);
                    case "describe-producers" -> describeProducers(line);
                    case "abort" -> abort(line);
                    case "find-hanging" -> findHanging(line);
                    case "forceTerminateTransaction" -> terminate(line);
                    default ->
                        throw new KafkaToolUsageException("kafka-transactions.sh needs list, describe,"
                                + " describe-producers, abort, find-hanging or forceTerminateTransaction");
                });
    }

    private static TranslatedKafkaCommand.Work list(KafkaToolCommandLine line) {
        line.allowOnly("list", "duration-filter", "transactional-id-pattern");
        ListTransactionsOptions options = new ListTransactionsOptions();
        number(line, "duration-filter", -1, Long.MAX_VALUE).ifPresent(options::filterOnDuration);
        line.one("transactional-id-pattern").ifPresent(options::filterOnTransactionalIdPattern);
        return (clients, out) -> out.print(TransactionsToolFormatter.listed(
                await(clients.admin().listTransactions(options).allByBrokerId())));
    }

    private static TranslatedKafkaCommand.Work describe(KafkaToolCommandLine line) {
        line.allowOnly("describe", "transactional-id");
        String id = line.required("transactional-id");
        return (clients, out) -> out.print(TransactionsToolFormatter.described(
                id,
                await(clients.admin().describeTransactions(List.of(id)).description(id)),
                System.currentTimeMillis()));
    }

    private static TranslatedKafkaCommand.Work describeProducers(KafkaToolCommandLine line) {
        line.allowOnly("describe-producers", "topic", "partition", "broker-id");
        TopicPartition partition = partition(line);
        DescribeProducersOptions options = new DescribeProducersOptions();
        index(line, "broker-id").ifPresent(options::brokerId);
        return (clients, out) ->
                out.print(TransactionsToolFormatter.producers(producers(clients.admin(), partition, options)));
    }

    private static TranslatedKafkaCommand.Work abort(KafkaToolCommandLine line) {
        line.allowOnly(
                "abort", "topic", "partition", "start-offset", "producer-id", "producer-epoch", "coordinator-epoch");
        TopicPartition partition = partition(line);
        Optional<Long> startOffset = number(line, "start-offset", 0, Long.MAX_VALUE);
        if (startOffset.isPresent()) {
            line.ignoreWith("start-offset", "producer-id", "producer-epoch", "coordinator-epoch");
            return (clients, out) -> await(clients.admin()
                    .abortTransaction(startingAt(clients.admin(), partition, startOffset.get()))
                    .all());
        }
        Optional<Long> producerId = number(line, "producer-id", 0, Long.MAX_VALUE);
        Optional<Long> epoch = number(line, "producer-epoch", 0, Short.MAX_VALUE);
        if (producerId.isEmpty() || epoch.isEmpty()) {
            throw new KafkaToolUsageException(
                    "kafka-transactions.sh abort needs --start-offset, or --producer-id and --producer-epoch");
        }
        long coordinatorEpoch =
                number(line, "coordinator-epoch", -1, Integer.MAX_VALUE).orElse(0L);
        AbortTransactionSpec transaction = new AbortTransactionSpec(
                partition, producerId.get(), epoch.get().shortValue(), (int) Math.max(0, coordinatorEpoch));
        return (clients, out) -> {
            checkExist(clients.admin(), List.of(partition));
            await(clients.admin().abortTransaction(transaction).all());
        };
    }

    private static AbortTransactionSpec startingAt(Admin admin, TopicPartition partition, long offset) {
        return producers(admin, partition, new DescribeProducersOptions()).stream()
                .filter(producer -> producer.currentTransactionStartOffset().orElse(-1) == offset)
                .findFirst()
                .map(producer -> new AbortTransactionSpec(
                        partition,
                        producer.producerId(),
                        (short) producer.producerEpoch(),
                        producer.coordinatorEpoch().orElse(0)))
                .orElseThrow(() -> new CliFailure(
                        "INVALID_TXN_STATE", "no open transaction starts at offset " + offset + " of " + partition));
    }

    private static TranslatedKafkaCommand.Work findHanging(KafkaToolCommandLine line) {
        line.allowOnly("find-hanging", "topic", "partition", "broker-id", "max-transaction-timeout");
        if (!line.has("topic") && (line.has("partition") || !line.has("broker-id"))) {
            throw new KafkaToolUsageException("kafka-transactions.sh find-hanging needs --topic"
                    + (line.has("partition") ? " with --partition" : " or --broker-id"));
        }
        long minutes =
                number(line, "max-transaction-timeout", 0, Integer.MAX_VALUE).orElse(HANGING_AFTER_MINUTES);
        HangingTransactionFinder search =
                new HangingTransactionFinder(line.one("topic"), index(line, "partition"), index(line, "broker-id"));
        return (clients, out) -> {
            long nowMs = System.currentTimeMillis();
            out.print(TransactionsToolFormatter.hanging(
                    search.run(clients.admin(), nowMs - TimeUnit.MINUTES.toMillis(minutes)), nowMs));
        };
    }

    /**
     * Force-terminates a transaction. As in Kafka this fences the producer, which {@code lograft transaction abort}
     * does not.
     */
    private static TranslatedKafkaCommand.Work terminate(KafkaToolCommandLine line) {
        line.allowOnly("forceTerminateTransaction", "transactional-id");
        String id = line.required("transactional-id");
        return (clients, out) ->
                await(clients.admin().forceTerminateTransaction(id).result());
    }

    private static List<ProducerState> producers(
            Admin admin, TopicPartition partition, DescribeProducersOptions options) {
        checkExist(admin, List.of(partition));
        return await(admin.describeProducers(List.of(partition), options).partitionResult(partition))
                .activeProducers();
    }

    /** Fails at once for an unknown partition, whose leader Kafka's client would look for until its timeout. */
    public static void checkExist(Admin admin, Collection<TopicPartition> partitions) {
        var topics = admin.describeTopics(partitions.stream()
                        .map(TopicPartition::topic)
                        .distinct()
                        .toList())
                .topicNameValues();
        for (TopicPartition partition : partitions) {
            if (partition.partition()
                    >= await(topics.get(partition.topic())).partitions().size()) {
                throw new CliFailure(
                        "UNKNOWN_TOPIC_OR_PARTITION",
                        "no partition " + partition.partition() + " of topic '" + partition.topic() + "'");
            }
        }
    }

    private static TopicPartition partition(KafkaToolCommandLine line) {
        return new TopicPartition(
                line.required("topic"),
                index(line, "partition")
                        .orElseThrow(() -> new KafkaToolUsageException(line.tool() + " needs --partition")));
    }

    private static Optional<Integer> index(KafkaToolCommandLine line, String name) {
        return number(line, name, 0, Integer.MAX_VALUE).map(Long::intValue);
    }

    public static Optional<Long> number(KafkaToolCommandLine line, String name, long min, long max) {
        return line.one(name).map(text -> {
            try {
                long number = Long.parseLong(text.strip());
                if (number < min || number > max) {
                    throw new KafkaToolUsageException("--" + name + " " + text + " is not from " + min + " to " + max);
                }
                return number;
            } catch (NumberFormatException e) {
                throw new KafkaToolUsageException("--" + name + " " + text + " is not a whole number");
            }
        });
    }
}
