package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.Main;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.kafka.sample.KafkaSample;
import io.lograft.model.TopicPartition;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The log directories that a real Kafka left, see {@code src/test/resources/kafka-directory}, come into a cluster: every
 * client finds there what Kafka's consumers found in Kafka.
 */
@Tag("kafka")
@Tag("long")
class KafkaImportTest {
    private static final Path SAMPLE = Path.of("src/test/resources/kafka-directory");
    private static final TopicPartition TRANSFERS = new TopicPartition("transfers", 0);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3).withKafka();

    @TempDir
    Path directory;

    private final ByteArrayOutputStream said = new ByteArrayOutputStream();

    @Test
    void everythingIsThereOnceAndAtItsOffset() throws Exception {
        brokers.start(directory.resolve("brokers"), "offsets.topic.num.partitions=2");
        Path kafka = unpack("kafka");
        List<String> expected = Files.readAllLines(SAMPLE.resolve("expected.txt"));
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            refusesWhatIsInUse(kafka);
            refusesATopicWithOtherRecords(cluster, kafka);
            takesWhatIsWholeOfADamagedDirectory(cluster);
            assertThat(run(kafka)).isOne();
            assertThat(said()).contains("open transaction of transactional id t2", "nothing was written");
            assertThat(run(kafka, "--incomplete")).as(this::said).isOne();
            assertThat(KafkaSample.read(brokers.kafkaBootstrap())).containsExactlyElementsOf(expected);
            assertThat(read(cluster, TRANSFERS))
                    .containsExactlyElementsOf(expected.stream()
                            .filter(line -> line.startsWith("record " + TRANSFERS))
                            .map(line -> line.split(" ", -1)[2])
                            .toList());
            assertThat(settings(cluster, "latest")).containsEntry("cleanup.policy", "compact");
            assertThat(settings(cluster, "orders")).containsEntry("retention.ms", "2592000000");
            assertThat(settings(cluster, "empty")).doesNotContainKey("retention.ms");
            assertThat(run(kafka, "--exclude", TRANSFERS.topic()))
                    .as(this::said)
                    .isZero();
            assertThat(run(kafka, "--incomplete")).as(this::said).isOne();
            assertThat(said()).contains("\"records\":0").doesNotContainPattern("\"records\":[1-9]");
            assertThat(read(cluster, TRANSFERS)).hasSize(9);
        }
    }

    private void refusesWhatIsInUse(Path kafka) throws IOException {
        Path file = kafka.resolve("1a/.lock");
        try (FileChannel held = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            assertThat(held.tryLock()).isNotNull();
            assertThat(run(kafka)).isOne();
            assertThat(said()).contains("Kafka is running on");
        }
    }

    private void refusesATopicWithOtherRecords(Lograft cluster, Path kafka) {
        cluster.admin().createTopic(NewTopic.of("orders").withPartitions(3));
        cluster.producer()
                .send(ProducerRecord.of("orders", "a", "of somebody else"))
                .join();
        assertThat(run(kafka, "--incomplete")).isOne();
        assertThat(said()).contains("TOPIC_ALREADY_EXISTS: topic orders has other records");
        assertThat(cluster.admin().listTopics())
                .singleElement()
                .satisfies(topic -> assertThat(topic.name()).isEqualTo("orders"));
        cluster.admin().deleteTopic("orders");
    }

    /** The import of the whole directory goes on where this one had to stop. */
    private void takesWhatIsWholeOfADamagedDirectory(Lograft cluster) throws IOException {
        Path damaged = unpack("damaged");
        try (Stream<Path> files = Files.walk(damaged)) {
            Path segment = files.filter(file -> file.endsWith("orders-1/00000000000000000000.log"))
                    .findFirst()
                    .orElseThrow();
            try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
                file.setLength(file.length() - 10);
            }
        }
        assertThat(run(damaged, "--topic", "orders")).isOne();
        assertThat(said()).contains("orders-1/00000000000000000000.log is damaged at position", "nothing was written");
        assertThat(cluster.admin().listTopics()).isEmpty();
        assertThat(run(damaged, "--topic", "orders", "--incomplete")).isOne();
        assertThat(read(cluster, new TopicPartition("orders", 1))).hasSizeBetween(1, 19);
        assertThat(read(cluster, new TopicPartition("orders", 2))).hasSize(20);
    }

    private Path unpack(String name) throws IOException {
        Path target = directory.resolve(name);
        try (InputStream file = Files.newInputStream(SAMPLE.resolve("kafka.zip"));
                ZipInputStream zip = new ZipInputStream(file)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path path = target.resolve(entry.getName());
                Files.createDirectories(path.getParent());
                if (!entry.isDirectory()) {
                    Files.write(path, zip.readAllBytes());
                }
            }
        }
        return target;
    }

    private int run(Path kafka, String... options) {
        List<String> arguments = new ArrayList<>(List.of("-b", brokers.bootstrap(), "-o", "json", "kafka", "import"));
        arguments.addAll(
                List.of(kafka.resolve("1a").toString(), kafka.resolve("1b").toString()));
        // One topic of the sample has the times at which Kafka appended its records.
        arguments.add("--allow-deletion");
        arguments.addAll(List.of(options));
        said.reset();
        PrintStream print = new PrintStream(said, true, StandardCharsets.UTF_8);
        return Main.run(arguments.toArray(String[]::new), Map.of(), print, print);
    }

    private String said() {
        return said.toString(StandardCharsets.UTF_8);
    }

    private static Map<String, String> settings(Lograft cluster, String topic) {
        TopicDescription description = cluster.admin().describeTopic(topic);
        return description.configs();
    }

    /** The offsets of all records. */
    private static List<String> read(Lograft cluster, TopicPartition partition) {
        List<String> offsets = new ArrayList<>();
        try (Consumer consumer = cluster.consumer()) {
            consumer.assign(partition);
            consumer.seekToBeginning(partition);
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                for (ConsumerRecord record : consumer.poll(Duration.ofMillis(100))) {
                    offsets.add(Long.toString(record.offset()));
                }
            }
        }
        return offsets;
    }
}
