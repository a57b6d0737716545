package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.kafka.KafkaTools;
import io.lograft.client.Admin;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicListing;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Shell;
import io.lograft.model.TopicPartition;
import io.lograft.record.RecordHeader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Gives each command line of {@code kafka-tool-lines.txt} to Kafka's real tool and to Lograft's script, and compares the
 * status and the effect. Both use one broker, each with a topic and a group of its own.
 */
@Tag("kafka")
@Tag("long")
@Timeout(120)
class KafkaToolParityTest {
    private static final ClusterProcesses BROKER = new ClusterProcesses(1).withKafka();
    private static final int RECORDS = 5;
    private static final long START_MS =
            System.currentTimeMillis() - Duration.ofHours(RECORDS).toMillis();

    @TempDir
    private static Path directory;

    private static RealKafkaTools realTools;
    private static Lograft cluster;
    private static int runCount;

    private interface Tool {
        Shell.Result run(List<String> words) throws Exception;
    }

    /** What a command line has done. The effect is the state afterwards, and the output if that is the tool's purpose. */
    private record Outcome(int status, List<String> before, List<String> effect, String printed) {
        boolean isRefusal() {
            return status != 0 && effect.equals(before);
        }

        @Override
        public String toString() {
            return "status " + status + ", " + effect + ", printed " + printed;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        realTools = new RealKafkaTools();
        BROKER.start(
                directory,
                "offsets.topic.num.partitions=1",
                "share.coordinator.state.topic.num.partitions=1",
                "group.initial.rebalance.delay.ms=0");
        cluster = Lograft.connect(BROKER.bootstrap());
    }

    @AfterAll
    static void stop() throws IOException {
        try (var _ = realTools;
                var _ = cluster) {
            BROKER.end();
        }
    }

    static Stream<String> lines() throws IOException {
        return Files.readAllLines(Shell.ROOT.resolve("it-tests/src/test/resources/kafka-tool-lines.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"));
    }

    @ParameterizedTest
    @MethodSource("lines")
    void aScriptDoesWhatKafkasToolDoesOrRefuses(String markedLine) throws Exception {
        String[] parts = markedLine.split(" +", 2);
        Outcome kafka = outcome(realTools::run, parts[1]);
        Outcome own = outcome(KafkaToolParityTest::runScript, parts[1]);

        String relation;
        if (own.status() == kafka.status() && own.effect().equals(kafka.effect())) {
            relation = own.status() == 0 ? "done" : "fails";
        } else if (own.isRefusal()) {
            relation = "refused";
        } else {
            relation = kafka.isRefusal() && own.status() == 0 ? "added" : "different";
        }
        assertThat(relation).as("%nKafka: %s%nLograft: %s%n", kafka, own).isEqualTo(parts[0]);
    }

    private static Shell.Result runScript(List<String> words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = KafkaTools.run(
                words, Map.of(), CommandOutputStream.to(out), new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Shell.Result(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private static Outcome outcome(Tool tool, String line) throws Exception {
        String name = "run%03d".formatted(runCount++);
        prepare(name);
        List<String> before = state(name);
        String[] parts = line.replace("NAME", name)
                .replace("HOUR_2", Long.toString(timeOf(2)))
                .split(" *<<< ?", 2);
        String input = parts.length == 1 ? "" : parts[1].replace("\\n", "\n").replace("\\t", "\t");
        Path file = Files.writeString(directory.resolve(name + ".txt"), input);
        List<String> words =
                new ArrayList<>(List.of(("kafka-" + parts[0].replace("FILE", file.toString())).split(" +")));
        words.addAll(1, List.of("--bootstrap-server", BROKER.kafkaBootstrap()));

        InputStream realInput = System.in;
        System.setIn(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)));
        Shell.Result result;
        try {
            result = tool.run(words);
        } finally {
            System.setIn(realInput);
        }

        List<String> effect = state(name);
        if (result.status() == 0 && line.matches("(get-offsets|console-consumer|topics --list) .*|.* --export.*")) {
            // Kafka's tools write their log to the standard output.
            result.out()
                    .lines()
                    .filter(one -> !one.isBlank()
                            && !one.matches("\\d{4}-\\d\\d-\\d\\dT.*|\\s.*|[a-z.]+\\.[A-Za-z]+Exception.*"))
                    .map(one -> one.replace(name, "NAME"))
                    .sorted()
                    .forEach(effect::add);
        }
        for (String topic : topics(name)) {
            cluster.admin().deleteTopic(topic);
        }
        return new Outcome(
                result.status(),
                before,
                effect,
                (result.err() + result.out())
                        .lines()
                        .filter(one -> !one.isBlank() && !one.matches("null|\\tat .*|.*ToolExit"))
                        .limit(4)
                        .toList()
                        .toString());
    }

    private static long timeOf(int offset) {
        return START_MS + Duration.ofHours(offset).toMillis();
    }

    /** Creates a topic of two partitions, each with a record for each of the last hours, and a group at offset 3. */
    private static void prepare(String name) {
        cluster.admin().createTopic(new NewTopic(name, 2, 1, Map.of("segment.ms", "86400000")));
        try (Producer producer = cluster.producer()) {
            for (int i = 0; i < 2 * RECORDS; i++) {
                producer.send(ProducerRecord.of(name, "k" + i, "v" + i)
                        .withPartition(i % 2)
                        .withTimestamp(timeOf(i / 2)));
            }
        }
        cluster.admin().groups().alter(name, Map.of(new TopicPartition(name, 0), 3L, new TopicPartition(name, 1), 3L));
    }

    private static List<String> topics(String prefix) {
        return cluster.admin().listTopics().stream()
                .map(TopicListing::name)
                .filter(topic -> topic.startsWith(prefix))
                .sorted()
                .toList();
    }

    private static List<String> state(String name) {
        Admin admin = cluster.admin();
        List<String> state = new ArrayList<>();
        for (String topic : topics(name)) {
            List<TopicPartition> partitions = admin.describeTopic(topic).partitions().stream()
                    .map(partition -> new TopicPartition(topic, partition.number()))
                    .toList();
            state.add(topic + " starts at " + new TreeMap<>(admin.beginningOffsets(partitions)));
            admin.operations().topicSettings(topic).stream()
                    .filter(setting -> setting.source().equals("topic"))
                    .forEach(setting -> state.add(setting.name() + "=" + setting.value()));
            state.addAll(writtenRecords(admin.endOffsets(partitions), topic.equals(name) ? RECORDS : 0));
        }
        state.add("committed " + new TreeMap<>(admin.groups().committed(name)));
        state.replaceAll(fact -> fact.replace(name, "NAME"));
        return state;
    }

    /** Returns the records from this offset on. The partition of a record without a key is a matter of chance. */
    private static List<String> writtenRecords(Map<TopicPartition, Long> ends, long from) {
        List<TopicPartition> grown = ends.keySet().stream()
                .filter(partition -> ends.get(partition) > from)
                .toList();
        if (grown.isEmpty()) {
            return List.of();
        }
        List<String> records = new ArrayList<>();
        try (Consumer consumer = cluster.consumer(ConsumerOptions.builder().build())) {
            consumer.assign(grown);
            grown.forEach(partition -> consumer.seek(partition, from));
            while (grown.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> records.add(
                                (record.key() == null ? "no key" : record.keyText() + " in " + record.partition())
                                        + ": " + record.valueText() + " "
                                        + record.headers().stream()
                                                .map(RecordHeader::key)
                                                .toList()));
            }
        }
        return records.stream().sorted().toList();
    }
}
