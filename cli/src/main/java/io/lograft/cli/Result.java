package io.lograft.cli;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a command has to tell. The command does not know how it is shown: {@link OutputFormat} prints the text or the
 * document, and Kafka's tools print the document in Kafka's format.
 *
 * @param document for programs, of maps (in their iteration order), lists, strings, numbers, booleans and null
 * @param text prints it for a person
 * @param details values that Kafka's format needs, and that are no part of the document
 * @param afterwards runs once the result is printed; it adds notes, or throws if the result means failure
 */
public record Result(
        Optional<Object> document, Consumer<ResultStream> text, Map<String, Object> details, Runnable afterwards) {
    /** Of a command that has printed as it went along. */
    public static final Result NONE = onlyAsText(out -> {});

    public static Result of(Object document, Consumer<ResultStream> text) {
        return new Result(Optional.of(document), text, Map.of(), () -> {});
    }

    public static Result of(Object document, String line) {
        return of(document, out -> out.println(line));
    }

    public static Result of(Object document, Table table) {
        return of(document, out -> out.print(table));
    }

    public static Result onlyAsText(Consumer<ResultStream> text) {
        return new Result(Optional.empty(), text, Map.of(), () -> {});
    }

    public static Result onlyAsDocument(Object document) {
        return of(document, out -> {});
    }

    /** The same with another detail. */
    public Result with(String name, Object value) {
        Map<String, Object> more = new HashMap<>(details);
        more.put(name, value);
        return new Result(document, text, more, afterwards);
    }

    /** The same with this as {@link #afterwards}. */
    public Result then(Runnable next) {
        return new Result(document, text, details, next);
    }
}
