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
public record ToolFormat(Optional<Consumer<Result>> results, Optional<Function<ConsumerRecord, byte[]>> records) {
    public static final ToolFormat NONE = new ToolFormat(Optional.empty(), Optional.empty());

    public static ToolFormat ofResults(Consumer<Result> results) {
        return new ToolFormat(Optional.of(results), Optional.empty());
    }

    public static ToolFormat ofRecords(Function<ConsumerRecord, byte[]> records) {
        return new ToolFormat(Optional.empty(), Optional.of(records));
    }
}
