package io.lograft.cli.schema;

import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.schema.format.CanonicalJson;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.text.JsonText;
import io.lograft.broker.text.JsonTrees;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.Deadline;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetReset;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schema infer}: prints a JSON Schema for a sample of a topic's values. */
@Command(
        name = "infer",
        description = "Print a JSON Schema that fits the newest JSON values of a topic. It registers nothing.",
        footer = {"", "Example:", "  lograft schema infer clicks > click.json"})
final class InferSchemaCommand extends ConnectedCommand {
    /** How long the reading may take. An open transaction can hold back the end of a partition. */
    private static final Duration READ_MAX = Duration.ofSeconds(30);

    private record Inferred(String topic, long values, long skipped, String schema) {}

    @Parameters(paramLabel = "TOPIC", description = "The topic.")
    private String topic;

    @Option(
            names = "--sample",
            paramLabel = "N",
            description = "How many offsets to read from the end of each partition. Default: 1000.")
    private int sample = 1_000;

    private final JsonSchemaInference inference = new JsonSchemaInference();
    private long values;
    private long skipped;

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws IOException {
        if (sample < 1) {
            throw new CliFailure(CliFailure.USAGE, "--sample must be 1 or more");
        }
        context.checkTopic(cluster, topic);
        ConsumerOptions options = ConsumerOptions.builder()
                .isolation(Isolation.COMMITTED)
                .offsetReset(OffsetReset.EARLIEST)
                .build();
        try (Consumer consumer = cluster.consumer(options);
                var _ = WaitNotice.of(context.err(), "reading a sample of " + topic)) {
            readSample(consumer);
        }
        if (values == 0) {
            throw new CliFailure("INVALID_RECORD", "the sample of " + topic + " has no JSON value");
        }
        if (skipped > 0) {
            context.err()
                    .println(
                            "warning: skipped " + skipped + " of " + (skipped + values) + " values, which are no JSON");
        }
        ObjectNode schema = JsonTrees.newObject();
        schema.put("$schema", "http://json-schema.org/draft-07/schema#");
        schema.setAll(inference.schema());
        String text = JsonText.write(json -> JsonTrees.write(schema, json.setPrettyPrinter(indenting())));
        Inferred inferred = new Inferred(topic, values, skipped, text);
        return CliCommandResult.of(inferred, out -> text.lines().forEach(out::println));
    }

    private static DefaultPrettyPrinter indenting() {
        DefaultIndenter lines = new DefaultIndenter("  ", "\n");
        return new DefaultPrettyPrinter(Separators.createDefaultInstance()
                        .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                        .withObjectEmptySeparator(""))
                .withObjectIndenter(lines)
                .withArrayIndenter(lines);
    }

    private void readSample(Consumer consumer) throws IOException {
        List<TopicPartition> partitions = consumer.partitionsOf(topic);
        consumer.assign(partitions);
        Map<TopicPartition, Long> ends = new HashMap<>(consumer.endOffsets(partitions));
        consumer.beginningOffsets(partitions)
                .forEach((partition, start) -> consumer.seek(partition, Math.max(start, ends.get(partition) - sample)));
        Deadline deadline = new Deadline(READ_MAX);
        while (!deadline.isExpired()
                && partitions.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
            for (ConsumerRecord record : consumer.poll(Duration.ofMillis(200))) {
                if (record.value() != null) {
                    add(new String(record.value(), StandardCharsets.UTF_8));
                }
            }
        }
    }

    private void add(String text) throws IOException {
        JsonNode value;
        try {
            value = CanonicalJson.parseRecord(text);
        } catch (PayloadDecodeException notJson) {
            skipped++;
            return;
        }
        if (value.size() == 2 && value.has("payload") && value.path("schema").has("optional")) {
            throw new CliFailure(
                    "INVALID_RECORD",
                    "the values carry Kafka Connect's schema, so 'table run' decodes them without a subject");
        }
        inference.add(value);
        values++;
    }
}
