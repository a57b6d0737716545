package io.lograft.bench.wide;

import static io.lograft.bench.wide.RowClients.VALUES;
import static io.lograft.bench.wide.RowFixtures.PARTITIONS;
import static io.lograft.bench.wide.WideRow.RECORDS;
import static io.lograft.bench.wide.WideRow.SECONDS;
import static io.lograft.bench.wide.WideRow.both;
import static io.lograft.bench.wide.WideRow.own;

import io.lograft.bench.load.MaxThroughputLoad;
import io.lograft.bench.run.BenchCase;
import io.lograft.bench.run.BenchTrial;
import java.io.BufferedOutputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The rows that pipe lines of 200 bytes through a command. The time includes the command's start. */
final class CommandRows {
    /** The program that writes or reads. */
    enum Tool {
        KCAT,
        LOGRAFT,

        /** Each system's own script of Kafka's name. */
        SCRIPT
    }

    private CommandRows() {}

    static List<WideRow> all() {
        return List.of(
                both("kcat writes 1 GB", RECORDS, produce(1_000, Tool.KCAT))
                        .needing(OutsideProgram.KCAT)
                        .lengthy(),
                own("`lograft produce` of 1 GB", RECORDS, produce(1_000, Tool.LOGRAFT))
                        .beside("kcat", produce(1_000, Tool.KCAT))
                        .needing(OutsideProgram.KCAT)
                        .lengthy(),
                own("`lograft consume` of 1 GB", RECORDS, consume(1_000, Tool.LOGRAFT))
                        .beside("kcat", consume(1_000, Tool.KCAT))
                        .needing(OutsideProgram.KCAT)
                        .lengthy(),
                both("`kafka-console-producer.sh`, 100 MB", RECORDS, produce(100, Tool.SCRIPT))
                        .lengthy(),
                both("`kafka-console-consumer.sh`, 100 MB", RECORDS, consume(100, Tool.SCRIPT))
                        .lengthy(),
                both("`kafka-topics.sh --list`", SECONDS, trial -> {
                    String topic = RowFixtures.topic(trial);
                    measure(trial, script(trial, "topics", "TopicCommand", "--list"), "^" + topic + "$", 1);
                }));
    }

    static BenchCase.Steps produce(int megabytes, Tool tool) {
        return trial -> {
            int count = trial.options().scaled(megabytes * 5_000L);
            String topic = trial.newTopic(PARTITIONS, Map.of());
            List<String> command = switch (tool) {
                case KCAT -> kcat(trial, topic, "-P", "enable.idempotence=true");
                case LOGRAFT -> trial.lograft().lograftCommand("produce", topic);
                case SCRIPT -> script(trial, "console-producer", "ConsoleProducer", "--topic", topic);
            };
            String input = lines(trial, count).toString();
            RowLoads.writing(trial, topic, () -> {
                trial.meter(() -> {
                    shell(trial, "\"$@\" < \"$0\"", input, command);
                    return count;
                });
                return count;
            });
        };
    }

    private static BenchCase.Steps consume(int megabytes, Tool tool) {
        return trial -> {
            int count = trial.options().scaled(megabytes * 5_000L);
            String topic = trial.sharedTopic(
                    PARTITIONS, Map.of(), name -> MaxThroughputLoad.fill(trial.kafkaClient(), name, VALUES, count));
            List<String> command = switch (tool) {
                // With its default, librdkafka rests for a second whenever its queue is full.
                case KCAT ->
                    kcat(trial, topic, "-Ceq", "queued.min.messages=10000000", "queued.max.messages.kbytes=2000000");
                case LOGRAFT -> trial.lograft().lograftCommand("consume", "--from-beginning", "--until-end", topic);
                case SCRIPT ->
                    script(
                            trial,
                            "console-consumer",
                            "consumer.ConsoleConsumer",
                            "--from-beginning",
                            "--max-messages",
                            String.valueOf(count),
                            "--topic",
                            topic);
            };
            trial.meter(() -> {
                RowLoads.expect("lines", count, Long.parseLong(shell(trial, "\"$@\" | wc -l", "bash", command)));
                return count;
            });
        };
    }

    /** Measures one run of a command, which must print so many lines that match a regular expression. */
    static void measure(BenchTrial trial, List<String> command, String pattern, long lines) throws Exception {
        RowLoads.once(
                trial,
                () -> RowLoads.expect(
                        "lines", lines, Long.parseLong(shell(trial, "\"$@\" | grep -c -E \"$0\"", pattern, command))));
    }

    /** Returns the command of the script {@code kafka-NAME.sh} of the system that is being measured. */
    static List<String> script(BenchTrial trial, String name, String kafkaClass, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(trial.brokers().script("kafka-" + name + ".sh", kafkaClass));
        command.addAll(List.of("--bootstrap-server", trial.brokers().kafkaAddresses()));
        command.addAll(List.of(arguments));
        return command;
    }

    private static List<String> kcat(BenchTrial trial, String topic, String mode, String... settings) throws Exception {
        return Stream.concat(
                        Stream.of("kcat", "-b", trial.brokers().kafkaAddresses(), mode, "-t", topic),
                        Stream.of(settings).flatMap(setting -> Stream.of("-X", setting)))
                .toList();
    }

    /** Runs a line of bash, in which {@code $0} is the word and {@code $@} the command. */
    private static String shell(BenchTrial trial, String line, String word, List<String> command) throws Exception {
        return trial.workbench()
                .run(Stream.concat(Stream.of("bash", "-o", "pipefail", "-c", line, word), command.stream())
                        .toArray(String[]::new));
    }

    private static Path lines(BenchTrial trial, int count) throws Exception {
        Path file = trial.workbench().scratch("lines-" + count);
        if (!Files.exists(file)) {
            try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20)) {
                for (int i = 0; i < count; i++) {
                    out.write(VALUES.value(i));
                    out.write('\n');
                }
            }
            trial.workbench().run("sync", file.toString());
        }
        return file;
    }
}
