package io.lograft.cli.kafka.share;

import io.lograft.cli.CliFailure;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.GracefulExit;
import io.lograft.cli.kafka.ClientConfigTranslator;
import io.lograft.cli.kafka.ConsoleConsumerFormatter;
import io.lograft.cli.kafka.KafkaToolClients;
import io.lograft.cli.kafka.KafkaToolCommandLine;
import io.lograft.cli.kafka.KafkaToolLookups;
import io.lograft.cli.kafka.KafkaToolOptionParser;
import io.lograft.cli.kafka.ProducerAndConsumerTools;
import io.lograft.cli.kafka.TransactionTool;
import io.lograft.cli.kafka.TranslatedKafkaCommand;
import io.lograft.record.RecordHeader;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;

/**
 * Implements {@code kafka-console-share-consumer.sh}. It uses Kafka's client, so that a group which it creates has
 * Kafka's defaults. A record is acknowledged only after it was printed.
 */
public record ConsoleShareConsumerTool(
        String topic, String group, AcknowledgeType acknowledgeType, ConsoleConsumerFormatter format, Limits limits)
        implements TranslatedKafkaCommand.Work {
    private static final KafkaToolOptionParser SYNTAX = new KafkaToolOptionParser("kafka-console-share-consumer.sh")
            .values("topic", "group", "max-messages", "timeout-ms", "property", "command-property")
            .values("formatter", "formatter-config", "key-deserializer", "value-deserializer")
            .flags("release", "reject", "reject-message-on-error")
            .alias("formatter-property", "property")
            .alias("consumer-property", "command-property")
            .alias("consumer-config", "command-config")
            .ignored("it has no effect here", "enable-systest-events");

    private static final int POLL_RECORDS_MAX = 500;
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);

    /**
     * When the tool ends.
     *
     * @param idleMs without a record
     * @param endsAtBadRecord false if a record that cannot be printed is rejected instead
     */
    record Limits(long recordsMax, long idleMs, boolean endsAtBadRecord) {}

    public static TranslatedKafkaCommand consume(List<String> arguments, KafkaToolLookups lookups) {
        KafkaToolCommandLine line = SYNTAX.parse(arguments, lookups);
        line.atMostOne("release", "reject");
        AcknowledgeType acknowledgeType = line.has("release")
                ? AcknowledgeType.RELEASE
                : line.has("reject") ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT;
        return TranslatedKafkaCommand.by(
                line,
                new ConsoleShareConsumerTool(
                        line.required("topic"),
                        ProducerAndConsumerTools.group(line, new ClientConfigTranslator(line))
                                .orElse("console-share-consumer"),
                        acknowledgeType,
                        ProducerAndConsumerTools.format(line, lookups),
                        new Limits(
                                limit(line, "max-messages"),
                                limit(line, "timeout-ms"),
                                !line.has("reject-message-on-error"))));
    }

    /** Parses a limit option. As in Kafka, -1 means no limit. */
    private static long limit(KafkaToolCommandLine line, String name) {
        return TransactionTool.number(line, name, -1, Long.MAX_VALUE)
                .filter(number -> number >= 0)
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public void run(KafkaToolClients clients, CommandOutputStream out) {
        Map<String, String> settings =
                new HashMap<>(Map.of("group.id", group, "share.acknowledgement.mode", "explicit"));
        if (limits.recordsMax() < POLL_RECORDS_MAX) {
            // Each record that is fetched and not printed would lose one of its attempts.
            settings.put("share.acquire.mode", "record_limit");
            settings.put("max.poll.records", "1");
        }
        AtomicBoolean isStopped = new AtomicBoolean();
        try (GracefulExit exit = new GracefulExit();
                ShareConsumer<byte[], byte[]> consumer = clients.shareConsumer(settings)) {
            exit.onSignal(() -> isStopped.set(true), SHUTDOWN_TIMEOUT, consumer::wakeup);
            consumer.subscribe(List.of(topic));
            long count = 0;
            long lastRecordNs = System.nanoTime();
            while (count < limits.recordsMax()
                    && !isStopped.get()
                    && !out.checkError()
                    && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastRecordNs) <= limits.idleMs()) {
                int printed = printNext(consumer, limits.recordsMax() - count, out, clients.err());
                count += printed;
                lastRecordNs = printed > 0 ? System.nanoTime() : lastRecordNs;
            }
            clients.err().println("Processed a total of " + count + " messages");
        }
    }

    /** Returns how many records it has settled. The others are released when the consumer closes. */
    private int printNext(ShareConsumer<byte[], byte[]> consumer, long recordsMax, PrintStream out, PrintStream err) {
        int count = 0;
        for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
            AcknowledgeType type = print(record, out, err);
            if (out.checkError()) {
                break;
            }
            consumer.acknowledge(record, type);
            if (++count == recordsMax) {
                break;
            }
        }
        if (count > 0) {
            consumer.commitSync()
                    .forEach((partition, failure) -> failure.ifPresent(why -> err.println("note: records of "
                            + partition.topicPartition() + " may be delivered again: " + why.getMessage())));
        }
        return count;
    }

    private AcknowledgeType print(ConsumerRecord<byte[], byte[]> record, PrintStream out, PrintStream err) {
        try {
            out.writeBytes(format.print(new ConsoleConsumerFormatter.PrintableRecord(
                    record.timestampType() + ":" + record.timestamp(),
                    record.partition(),
                    record.offset(),
                    record.deliveryCount(),
                    record.leaderEpoch().orElse(-1),
                    Stream.of(record.headers().toArray())
                            .map(header -> new RecordHeader(header.key(), header.value()))
                            .toList(),
                    record::key,
                    record::value)));
            return acknowledgeType;
        } catch (CliFailure unreadable) {
            if (limits.endsAtBadRecord()) {
                throw unreadable;
            }
            err.println("note: rejecting offset " + record.offset() + " of partition " + record.partition() + ": "
                    + unreadable.getMessage());
            return AcknowledgeType.REJECT;
        }
    }
}
