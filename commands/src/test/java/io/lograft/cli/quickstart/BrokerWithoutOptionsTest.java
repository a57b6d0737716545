package io.lograft.cli.quickstart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.BrokerNode;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.broker.app.config.LoadedBrokerConfig;
import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.cli.ProgressPrinter;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The core is a whole broker. Every option depends on this module, so the build cannot put one on this test's class path.
 * The load is the quickstart's: the lines of its file, with their keys, through six partitions and a group.
 */
@Tag("slow")
@Timeout(120)
final class BrokerWithoutOptionsTest {
    private static final List<String> FILE = QuickstartCommand.lines(Path.of("../docs/samples/dpkg.log"));
    private static final QuickstartKeyExtractor KEYS = QuickstartKeyExtractor.of(FILE);
    private static final int PARTITIONS = 6;
    private static final Duration START_MAX = Duration.ofSeconds(60);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final List<Throwable> FATAL = new CopyOnWriteArrayList<>();

    private static BrokerNode broker;
    private static Lograft cluster;
    private static String kafka;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException, ConfigException {
        String grpc = "127.0.0.1:" + FreePorts.one();
        kafka = "127.0.0.1:" + FreePorts.one();
        LoadedBrokerConfig config = configure(directory, "grpc://" + grpc + ",kafka://" + kafka);
        broker = BrokerNode.start(config, List.of(), FATAL::add);
        cluster = Lograft.connect(new LograftOptions(grpc, START_MAX, START_MAX));
    }

    private static LoadedBrokerConfig configure(Path directory, String forClients, String... more)
            throws IOException, ConfigException {
        List<String> settings = new ArrayList<>(List.of(more));
        settings.add("listeners=" + forClients + ",raft://127.0.0.1:" + FreePorts.one() + ",http://127.0.0.1:"
                + FreePorts.one());
        settings.add("log.dirs=" + directory.resolve("log"));
        settings.add("metadata.dir=" + directory.resolve("metadata"));
        LoadedBrokerConfig config = ConfigLoader.read(Optional.empty(), Map.of(), settings);
        new BrokerDirectoryLayout(config.config()).prepare();
        return config;
    }

    @AfterAll
    static void stop() {
        cluster.close();
        broker.close();
        assertThat(FATAL).isEmpty();
    }

    @Test
    void noOptionIsOnTheClassPath() {
        ClassLoader loader = BrokerNode.class.getClassLoader();
        assertThat(loader.getResource("io/lograft/broker")).isNotNull();
        assertThat(loader.getResource("io/lograft/options")).isNull();
    }

    @Test
    void aCallForQueuesIsRefused() {
        assertThatThrownBy(() -> cluster.queues().describe("billing")).hasMessageContaining("DescribeQueue");
    }

    /** The quickstart's producer keeps a steady rate, so this takes one second, and the whole file takes ten. */
    @Test
    void theSdkStreamsTheStartOfTheFile() {
        streamWithSdk("start", FILE.subList(0, 400));
    }

    @Test
    @Tag("long")
    void theSdkStreamsTheWholeFile() {
        streamWithSdk("whole", FILE);
    }

    private static void streamWithSdk(String topic, List<String> lines) {
        cluster.admin().createTopic(NewTopic.of(topic).withPartitions(PARTITIONS));
        QuickstartRecordVerifier audit = new QuickstartRecordVerifier(lines);
        PrintStream unseen = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        try (ProgressPrinter written = ProgressPrinter.ofSteps("written", lines.size(), unseen);
                Consumer member = cluster.consumer(topic)) {
            new QuickstartProducer(topic, lines, KEYS, written).write(cluster, () -> {});

            member.subscribe(topic);
            while (audit.missingCount() > 0) {
                for (ConsumerRecord record : member.poll(POLL)) {
                    take(audit, record.headers().getFirst().value(), record.key(), record.value());
                }
            }
            member.commitAsync().join();
        }
        assertAllReadAndCommitted(audit, topic, lines.size());
    }

    @Test
    void kafkasClientStreamsTheWholeFile() throws InterruptedException, ExecutionException {
        String topic = "kafka";
        cluster.admin().createTopic(NewTopic.of(topic).withPartitions(PARTITIONS));
        writeWithKafka(topic);

        QuickstartRecordVerifier audit = new QuickstartRecordVerifier(FILE);
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                kafka,
                "group.id",
                topic,
                "group.protocol",
                "consumer",
                "auto.offset.reset",
                "earliest");
        try (var member = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            member.subscribe(List.of(topic));
            while (audit.missingCount() > 0) {
                for (var record : member.poll(POLL)) {
                    take(
                            audit,
                            record.headers()
                                    .lastHeader(QuickstartProducer.LINE_HEADER)
                                    .value(),
                            record.key(),
                            record.value());
                }
            }
            member.commitSync();
        }
        assertAllReadAndCommitted(audit, topic, FILE.size());
    }

    private static void writeWithKafka(String topic) throws InterruptedException, ExecutionException {
        Map<String, Object> settings = Map.of("bootstrap.servers", kafka);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            List<Future<?>> acks = new ArrayList<>();
            for (int number = 0; number < FILE.size(); number++) {
                String line = FILE.get(number);
                var record = new org.apache.kafka.clients.producer.ProducerRecord<>(
                        topic, bytes(KEYS.keyOf(line).orElseThrow()), bytes(line));
                record.headers().add(QuickstartProducer.LINE_HEADER, bytes(Integer.toString(number)));
                acks.add(producer.send(record));
            }
            for (Future<?> ack : acks) {
                ack.get();
            }
        }
    }

    @Test
    void recordsThatNeedASchemaAreRefused() {
        cluster.admin().createTopic(NewTopic.of("checked").withConfig("value.schema.validation", "id"));
        try (Producer producer = cluster.producer()) {
            assertThatThrownBy(producer.send(ProducerRecord.of("checked", "hello"))::join)
                    .hasMessageContaining("this broker has no schema registry");
        }
    }

    @Test
    void itDoesNotStartWithAStoreThatItCannotUse(@TempDir Path directory) throws IOException, ConfigException {
        LoadedBrokerConfig config = configure(
                directory,
                "grpc://127.0.0.1:" + FreePorts.one(),
                "remote.storage.url=file://" + directory.resolve("store"));

        assertThatThrownBy(() -> BrokerNode.start(config, List.of(), FATAL::add))
                .hasMessageContaining("this broker has no option for remote storage");
    }

    private static void take(QuickstartRecordVerifier audit, byte[] number, byte[] key, byte[] line) {
        audit.read(Integer.parseInt(text(number)), Optional.of(text(key)), text(line), false);
    }

    private static void assertAllReadAndCommitted(QuickstartRecordVerifier audit, String group, int lineCount) {
        assertThat(audit.faultMessages()).isEmpty();
        assertThat(cluster.admin().groups().describe(group).partitions().stream()
                        .mapToLong(partition -> partition.committed().orElse(0))
                        .sum())
                .isEqualTo(lineCount);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(QuickstartProducer.CHARSET);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, QuickstartProducer.CHARSET);
    }
}
