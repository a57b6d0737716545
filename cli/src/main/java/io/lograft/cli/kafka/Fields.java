package io.lograft.cli.kafka;

import io.lograft.broker.report.Json;
import io.lograft.broker.text.TerminalText;
import io.lograft.cli.Result;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A command's result, or a part of it, as Kafka's formats read it. Texts are escaped, so that no name can forge a row. */
final class Fields {
    private final Object value;

    /** Takes a map, or a collection of maps. */
    Fields(Object value) {
        this.value = value;
    }

    /** The document of a result, with its details as further fields. */
    static Fields of(Result result) {
        Object document = result.document().orElseThrow();
        if (document instanceof Map<?, ?> fields) {
            Map<Object, Object> all = new LinkedHashMap<>(fields);
            all.putAll(result.details());
            return new Fields(all);
        }
        return new Fields(document);
    }

    private Object get(String name) {
        return ((Map<?, ?>) value).get(name);
    }

    Fields part(String name) {
        return new Fields(get(name));
    }

    /** The elements of a collection, or else this one. */
    List<Fields> items() {
        return value instanceof Collection<?> all
                ? all.stream().map(Fields::new).toList()
                : List.of(this);
    }

    List<Fields> items(String name) {
        return part(name).items();
    }

    List<String> names() {
        return ((Map<?, ?>) value).keySet().stream().map(String::valueOf).toList();
    }

    String text(String name) {
        return TerminalText.escapeLine(get(name).toString());
    }

    /** The same for a field that may be null or missing. */
    String text(String name, String otherwise) {
        return get(name) == null ? otherwise : text(name);
    }

    Number number(String name) {
        return (Number) get(name);
    }

    boolean is(String name) {
        return (Boolean) get(name);
    }

    /** Numbers with commas between. */
    String list(String name) {
        return ((Collection<?>) get(name)).stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    String json(String name) {
        return TerminalText.escapeLine(Json.write(get(name)));
    }
}
