package io.lograft.cli.perf;

import io.lograft.client.Acks;
import io.lograft.client.Admin;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerOptions;
import io.lograft.record.Compression;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options for producer and topic that {@code perf produce} and {@code perf latency} share. */
final class PerfProducerOptions {
    @Option(names = "--acks", paramLabel = "all|leader|none", defaultValue = "all", description = "Default: all.")
    private Acks acks;

    @Option(
            names = "--compression",
            paramLabel = "none|gzip|snappy|lz4|zstd",
            defaultValue = "none",
            description = "Default: none.")
    private Compression compression;

    @Option(names = "--batch-bytes", paramLabel = "B", description = "Size of a batch. Default: the SDK's.")
    private Integer batchBytes;

    @Option(
            names = "--linger-min-ms",
            paramLabel = "MS",
            description = "How long a batch that is not full waits for more records. Default: 0.")
    private int lingerMinMs;

    @Option(names = "--create", description = "Create the topic first.")
    private boolean isCreating;

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "P",
            description = "Partitions of a topic to be created.")
    private int partitions;

    @Option(
            names = {"-r", "--replicas"},
            paramLabel = "R",
            description = "Replicas of a topic to be created.")
    private int replicas;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "K=V",
            description = "Setting of a topic to be created.")
    private Map<String, String> configs = Map.of();

    /** Creates the topic if that was requested, and returns its durability settings. */
    TopicDurabilitySettings prepare(Admin admin, String topic) {
        if (isCreating) {
            admin.createTopic(new NewTopic(topic, partitions, replicas, configs));
        }
        return TopicDurabilitySettings.of(admin.describeTopic(topic));
    }

    /** Builds the producer options, and throws a usage error if they are invalid. */
    ProducerOptions producer(CommandSpec spec) {
        ProducerOptions.Builder options =
                ProducerOptions.builder().acks(acks).compression(compression).lingerMin(Duration.ofMillis(lingerMinMs));
        try {
            return (batchBytes == null ? options : options.batchBytes(batchBytes)).build();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    Acks acks() {
        return acks;
    }

    String text(TopicDurabilitySettings settings) {
        return settings.text() + "; acks " + acksWord() + ", compression " + compression.label();
    }

    PerfJson.WriteSettings json(TopicDurabilitySettings settings, CommandSpec spec) {
        return new PerfJson.WriteSettings(
                acksWord(),
                settings,
                acks != Acks.NONE,
                compression.label(),
                producer(spec).batchBytes(),
                lingerMinMs);
    }

    private String acksWord() {
        return acks.name().toLowerCase(Locale.ROOT);
    }
}
