package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.it.fixtures.CommittedEnds;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Kafka Connect brings the lines of one file into a topic and from there into another file, and Kafka Streams counts the
 * words of that topic. For one thread.
 */
final class FileAndWords implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String LINES = "lines";
    private static final String COUNTS = "counts";
    private static final String CONVERTER = "org.apache.kafka.connect.storage.StringConverter";

    private final Lograft cluster;
    private final Path directory;
    private final List<Process> processes = new ArrayList<>();
    private int written;

    private FileAndWords(Lograft cluster, Path directory) {
        this.cluster = cluster;
        this.directory = directory;
    }

    static FileAndWords start(Lograft cluster, String kafkaAddress, int restPort, Path directory) throws IOException {
        FileAndWords run = new FileAndWords(cluster, directory);
        for (String topic : List.of(LINES, COUNTS)) {
            ReplicatedTopics.create(
                    cluster.admin(), NewTopic.of(topic).withPartitions(3).withReplication(3));
        }
        run.connect(kafkaAddress, restPort);
        run.launch(
                "words",
                "WordCount",
                kafkaAddress,
                LINES,
                COUNTS,
                directory.resolve("state").toString());
        return run;
    }

    private void connect(String kafkaAddress, int restPort) throws IOException {
        Files.createFile(directory.resolve("source.txt"));
        Path worker = properties(
                "worker",
                "bootstrap.servers=" + kafkaAddress,
                "key.converter=" + CONVERTER,
                "value.converter=" + CONVERTER,
                "plugin.discovery=service_load",
                "listeners=http://127.0.0.1:" + restPort,
                "offset.flush.interval.ms=1000",
                "offset.storage.file.filename=" + directory.resolve("connect-offsets"));
        Path source = properties(
                "source",
                "name=source",
                "connector.class=FileStreamSource",
                "file=" + directory.resolve("source.txt"),
                "topic=" + LINES);
        Path sink = properties(
                "sink",
                "name=sink",
                "connector.class=FileStreamSink",
                "file=" + directory.resolve("sink.txt"),
                "topics=" + LINES);
        launch(
                "connect",
                "org.apache.kafka.connect.cli.ConnectStandalone",
                worker.toString(),
                source.toString(),
                sink.toString());
    }

    private Path properties(String name, String... lines) throws IOException {
        return Files.write(directory.resolve(name + ".properties"), List.of(lines));
    }

    private void launch(String name, String mainClass, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(ExampleClients.java(mainClass)));
        command.addAll(List.of(arguments));
        processes.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(new File("/dev/null"))
                .redirectOutput(directory.resolve(name + ".out").toFile())
                .start());
    }

    /** Adds lines to the file. */
    void write(int count) throws IOException {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            lines.add("line " + written++);
        }
        Files.write(directory.resolve("source.txt"), lines, StandardOpenOption.APPEND);
    }

    /** Returns once all lines are in the other file, and all their words are counted. */
    void awaitAll(Duration timeout) {
        Eventually.holds(timeout, () -> "all lines are in the other file; Connect said\n" + said("connect"), () -> {
            List<String> lines = Files.readAllLines(directory.resolve("sink.txt"));
            return lines.stream().distinct().count() == written;
        });
        // A source without transactions may bring a line twice after a fault, and so may a count.
        long inLog = CommittedEnds.total(cluster, LINES);
        assertThat(inLog).isGreaterThanOrEqualTo(written);
        try (Consumer consumer = cluster.consumer()) {
            consumer.assign(consumer.partitionsOf(COUNTS));
            Map<String, Long> counts = new HashMap<>();
            Eventually.holds(
                    timeout,
                    () -> "all words are counted: " + counts.get("line") + " of " + inLog + "; Streams said\n"
                            + said("words"),
                    () -> {
                        consumer.poll(POLL)
                                .forEach(record -> counts.put(
                                        new String(record.key(), StandardCharsets.UTF_8),
                                        ByteBuffer.wrap(record.value()).getLong()));
                        return counts.getOrDefault("line", 0L) >= inLog && counts.size() == written + 1;
                    });
        }
    }

    private String said(String name) {
        try {
            String all = Files.readString(directory.resolve(name + ".out"));
            return all.substring(Math.max(0, all.length() - 4_000));
        } catch (IOException e) {
            return "(its output cannot be read: " + e + ")";
        }
    }

    @Override
    public void close() {
        processes.forEach(Process::destroyForcibly);
    }
}
