package io.lograft.cli;

import io.lograft.client.ConsumerRecord;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Makes a CLI command print in Kafka's format instead of its usual {@link OutputFormat}, when the command stands in for
 * one of Kafka's command-line tools.
 *
 * @param results if present, the command passes its results to this callback instead of printing them
 * @param records if present, converts a consumed record to the bytes to print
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
