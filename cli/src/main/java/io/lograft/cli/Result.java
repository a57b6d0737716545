package io.lograft.cli;

import io.lograft.broker.report.Json;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The result of a CLI command, independent of the output format. {@link OutputFormat} prints the text or the document,
 * and Kafka's tools print the document in Kafka's format.
 *
 * @param document a record or a list of records, which {@link Json} writes
 * @param text prints the human-readable form
 * @param afterwards runs once the result is printed; it adds notes, or throws if the result means failure
 */
public record Result(Optional<Object> document, Consumer<ResultStream> text, Runnable afterwards) {
    /** The empty result, for a command that has already printed its output. */
    public static final Result NONE = onlyAsText(out -> {});

    /** The JSON result of a delete command. Its field is null if there was nothing to delete. */
    public record Deleted(Optional<String> deleted) {
        public Deleted(String name) {
            this(Optional.of(name));
        }
    }

    public static Result of(Record document, Consumer<ResultStream> text) {
        return new Result(Optional.of(document), text, () -> {});
    }

    public static Result of(Record document, String line) {
        return of(document, out -> out.println(line));
    }

    public static Result of(Record document, Table table) {
        return of(document, out -> out.print(table));
    }

    public static Result of(List<? extends Record> rows, Consumer<ResultStream> text) {
        return new Result(Optional.of(rows), text, () -> {});
    }

    public static Result of(List<? extends Record> rows, Table table) {
        return of(rows, out -> out.print(table));
    }

    public static Result onlyAsText(Consumer<ResultStream> text) {
        return new Result(Optional.empty(), text, () -> {});
    }

    public static Result onlyAsDocument(Record document) {
        return of(document, out -> {});
    }

    /** Returns a copy that runs this action as {@link #afterwards}. */
    public Result then(Runnable next) {
        return new Result(document, text, next);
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
