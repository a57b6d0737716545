package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.group.Groups;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code consume --group} run again and again, and ended in each way there is: together the runs print every record. */
@Tag("commands")
@Tag("long")
class ConsumeRunsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 4;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1);

    @TempDir
    Path directory;

    private final List<Run> runs = new ArrayList<>();
    private Lograft cluster;
    private Groups groups;
    private int written;

    /** One run of the command, which writes to a file. */
    private record Run(Process process, Path output) {
        private List<String> lines() throws IOException {
            return Files.readAllLines(output);
        }

        /** Ended as by Ctrl-C or a service manager. */
        private void end() throws InterruptedException {
            process.destroy();
            process.waitFor();
        }

        private void kill() throws InterruptedException {
            process.toHandle().destroyForcibly();
            process.waitFor();
        }
    }

    @AfterEach
    void killAll() throws InterruptedException {
        for (Run run : runs) {
            run.kill();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void theRunsOfAGroupPrintEveryRecordBetweenThem() throws Exception {
        brokers.start(directory);
        cluster = Lograft.connect(brokers.bootstrap());
        groups = cluster.admin().groups();
        cluster.admin().createTopic(NewTopic.of(TOPIC).withPartitions(PARTITIONS));

        Run idle = consume();
        awaitCommitted(PARTITIONS);
        idle.end();
        assertThat(idle.lines()).as("nothing was written yet").isEmpty();
        write(100);

        Run killed = consume();
        Eventually.holds(TIMEOUT, "a run prints", () -> !killed.lines().isEmpty());
        killed.kill();
        write(100);

        // One of two members dies, and its idle partitions get records before the other one reads them.
        Run first = consume();
        Run second = consume();
        Eventually.holds(
                TIMEOUT,
                "two members share the partitions and have read all",
                () -> memberSizes().equals(List.of(2, 2)) && printed().size() == written);
        first.kill();
        write(PARTITIONS);
        Eventually.holds(TIMEOUT, "the other member reads on", () -> printed().size() == written);
        cluster.admin().addPartitions(TOPIC, PARTITIONS + 2);
        write(PARTITIONS + 2);
        Eventually.holds(TIMEOUT, "new partitions are read", () -> printed().size() == written);
        second.end();

        write(100);
        Run last = consume("--until-end");
        assertThat(last.process().waitFor()).isZero();

        assertThat(printed()).containsExactlyElementsOf(all());
        assertThat(last.lines()).as("what is committed is not printed again").hasSize(100);
    }

    @Test
    void aPartitionThatCameBetweenTwoRunsIsReadWhateverItsTimestamps() throws Exception {
        brokers.start(directory, "offsets.topic.num.partitions=1");
        cluster = Lograft.connect(brokers.bootstrap());
        cluster.admin().createTopic(NewTopic.of(TOPIC));
        for (String group : List.of("billing", "by-hand")) {
            cluster.admin().groups().alter(group, Map.of(new TopicPartition(TOPIC, 0), 0L));
        }
        cluster.admin().addPartitions(TOPIC, 2);
        Operator operator = new Operator(brokers);
        try (Lograft later = Lograft.connect(brokers.bootstrap())) {
            later.producer()
                    .send(ProducerRecord.of(TOPIC, "of yesterday")
                            .withPartition(1)
                            .withTimestamp(System.currentTimeMillis() - 86_400_000))
                    .join();

            assertThat(operator.runs("consume orders --group billing --until-end"))
                    .isEqualTo("of yesterday\n");
            Consumer byHand = later.consumer(
                    "by-hand",
                    ConsumerOptions.builder().offsetReset(OffsetReset.LATEST).build());
            byHand.assign(new TopicPartition(TOPIC, 1));
            assertThat(byHand.position(new TopicPartition(TOPIC, 1))).isZero();
        }
    }

    private Run consume(String... options) throws IOException {
        Path output = directory.resolve("run-" + runs.size());
        List<String> command = new ArrayList<>(List.of(
                Shell.ROOT.resolve("bin/lograft").toString(),
                "--bootstrap",
                brokers.bootstrap(),
                "consume",
                TOPIC,
                "--group",
                "billing"));
        command.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(ProcessBuilder.Redirect.INHERIT);

        builder.environment().putAll(Shell.asBuilt().environment());
        Run run = new Run(builder.start(), output);
        runs.add(run);
        return run;
    }

    /** So many records, into each partition in turn. */
    private void write(int count) {
        int partitions = cluster.admin().describeTopic(TOPIC).partitions().size();
        try (Producer producer = cluster.producer()) {
            for (int i = 0; i < count; i++) {
                producer.send(ProducerRecord.of(TOPIC, String.format("%04d", written++))
                        .withPartition(i % partitions));
            }
        }
    }

    private SortedSet<String> all() {
        TreeSet<String> all = new TreeSet<>();
        IntStream.range(0, written).forEach(i -> all.add(String.format("%04d", i)));
        return all;
    }

    private SortedSet<String> printed() throws IOException {
        TreeSet<String> printed = new TreeSet<>();
        for (Run run : runs) {
            printed.addAll(run.lines());
        }
        return printed;
    }

    private void awaitCommitted(int partitions) {
        Eventually.holds(
                TIMEOUT,
                "the group knows where it began",
                () -> groups.committed("billing").size() == partitions);
    }

    private List<Integer> memberSizes() {
        return groups.describe("billing").members().stream()
                .map(member -> member.partitions().size())
                .toList();
    }
}
