package io.lograft.cli;

import io.lograft.client.ConsumerRecord;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Replaces a command's {@link OutputFormat} with Kafka's format when the command runs as one of Kafka's tools.
 *
 * @param results receives the results, which the command then does not print
 * @param records returns the bytes to print for a record
 */
public record KafkaToolOutputFormat(
        Optional<Consumer<CliCommandResult>> results, Optional<Function<ConsumerRecord, byte[]>> records) {
    public static final KafkaToolOutputFormat NONE = new KafkaToolOutputFormat(Optional.empty(), Optional.empty());

    public static KafkaToolOutputFormat ofResults(Consumer<CliCommandResult> results) {
        return new KafkaToolOutputFormat(Optional.of(results), Optional.empty());
    }

    public static KafkaToolOutputFormat ofRecords(Function<ConsumerRecord, byte[]> records) {
        return new KafkaToolOutputFormat(Optional.empty(), Optional.of(records));
    }
}
