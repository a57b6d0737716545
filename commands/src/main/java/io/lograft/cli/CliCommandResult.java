package io.lograft.cli;

import io.lograft.broker.report.Json;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The result of a CLI command, independent of the output format. It has two forms: text for people, and a structured
 * document. {@link OutputFormat} prints one of them, and the Kafka-compatible tools print the document in Kafka's
 * format.
 *
 * <p>The two forms share no list of columns, because many values need a formatter or belong to only one form. Such a
 * list would also turn the record into an untyped map, and {@code answers.d.ts} and Kafka's tools depend on its type.
 *
 * @param document a record or a list of records, which {@link Json} writes
 * @param text prints the human-readable form
 * @param afterwards runs once the result is printed; it adds notes, or throws if the result means failure
 */
public record CliCommandResult(Optional<Object> document, Consumer<CommandOutputStream> text, Runnable afterwards) {
    /** The empty result, for a command that has already printed its output. */
    public static final CliCommandResult NONE = onlyAsText(out -> {});

    /** The JSON result of a delete command. Its field is null if there was nothing to delete. */
    public record Deleted(Optional<String> deleted) {}

    public static CliCommandResult of(Record document, Consumer<CommandOutputStream> text) {
        return new CliCommandResult(Optional.of(document), text, () -> {});
    }

    public static CliCommandResult of(Record document, String line) {
        return of(document, out -> out.println(line));
    }

    public static CliCommandResult of(Record document, TextTable table) {
        return of(document, out -> out.print(table));
    }

    public static CliCommandResult of(List<? extends Record> rows, Consumer<CommandOutputStream> text) {
        return new CliCommandResult(Optional.of(rows), text, () -> {});
    }

    public static CliCommandResult of(List<? extends Record> rows, TextTable table) {
        return of(rows, out -> out.print(table));
    }

    public static CliCommandResult onlyAsText(Consumer<CommandOutputStream> text) {
        return new CliCommandResult(Optional.empty(), text, () -> {});
    }

    public static CliCommandResult onlyAsDocument(Record document) {
        return of(document, out -> {});
    }

    /** Returns a copy that runs this action as {@link #afterwards}. */
    public CliCommandResult then(Runnable next) {
        return new CliCommandResult(document, text, next);
    }

    /** The document, for a caller that knows which command it has run. */
    public <D extends Record> D as(Class<D> type) {
        return type.cast(document.orElseThrow());
    }

    /** Returns the document as a list. A single record becomes a list of one. */
    public <D extends Record> List<D> rows(Class<D> type) {
        return document.orElseThrow() instanceof List<?> rows
                ? rows.stream().map(type::cast).toList()
                : List.of(as(type));
    }
}
