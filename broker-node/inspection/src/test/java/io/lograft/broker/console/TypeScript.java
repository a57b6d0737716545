package io.lograft.broker.console;

import io.lograft.broker.report.Json;
import io.lograft.model.TopicId;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Declares in TypeScript what {@link Json} writes for records. Each record becomes a type of its simple name. */
final class TypeScript {
    private static final Set<Class<?>> NUMBERS =
            Set.of(int.class, long.class, double.class, Instant.class, Duration.class);

    private final Map<String, Class<?>> records = new HashMap<>();
    private final Map<String, String> declarations = new TreeMap<>();

    /** Returns the declarations of the records that {@link #name} has first met since the last call. */
    String takeDeclarations() {
        String text = String.join("", declarations.values());
        declarations.clear();
        return text;
    }

    String name(Type type) {
        return switch (type) {
            case TypeVariable<?> variable -> variable.getName();
            case ParameterizedType generic ->
                generic(
                        (Class<?>) generic.getRawType(),
                        Stream.of(generic.getActualTypeArguments())
                                .map(this::name)
                                .toList());
            case Class<?> plain -> plain(plain);
            default -> throw new IllegalArgumentException("no TypeScript for " + type);
        };
    }

    private String generic(Class<?> type, List<String> arguments) {
        String last = arguments.getLast();
        if (type == Optional.class) {
            return last + " | null";
        }
        if (type == List.class) {
            return last.contains("|") ? "(" + last + ")[]" : last + "[]";
        }
        return (type == Map.class ? "Record" : declare(type)) + "<" + String.join(", ", arguments) + ">";
    }

    private String plain(Class<?> type) {
        if (NUMBERS.contains(type) || Number.class.isAssignableFrom(type)) {
            return "number";
        }
        if (type == String.class || type == TopicId.class || type.isEnum()) {
            return "string";
        }
        if (type == boolean.class || type == Boolean.class) {
            return "boolean";
        }
        return type == OptionalLong.class ? "number | null" : declare(type);
    }

    private String declare(Class<?> type) {
        String name = type.getSimpleName();
        if (!type.isRecord()) {
            throw new IllegalArgumentException("no TypeScript for " + type + ", which is no record");
        }
        Class<?> known = records.putIfAbsent(name, type);
        if (known == null) {
            String variables =
                    Stream.of(type.getTypeParameters()).map(this::name).collect(Collectors.joining(", "));
            declarations.put(
                    name,
                    "type " + name + (variables.isEmpty() ? "" : "<" + variables + ">") + " = " + body(type) + ";\n");
        } else if (known != type) {
            throw new IllegalArgumentException("rename one of " + known.getName() + " and " + type.getName());
        }
        return name;
    }

    private String body(Class<?> type) {
        List<String> parts = new ArrayList<>();
        StringBuilder fields = new StringBuilder();
        for (RecordComponent component : type.getRecordComponents()) {
            if (component.isAnnotationPresent(Json.Hidden.class)) {
                continue;
            }
            String written = name(component.getGenericType());
            String present = written.replaceFirst(" \\| null$", "");
            if (component.isAnnotationPresent(Json.Flat.class)) {
                parts.add(present.equals(written) ? written : "Partial<" + present + ">");
            } else {
                boolean mayLack = component.isAnnotationPresent(Json.IfPresent.class);
                fields.append("  " + component.getName() + (mayLack ? "?: " + present : ": " + written) + ";\n");
            }
        }
        if (!fields.isEmpty()) {
            parts.add("{\n" + fields + "}");
        }
        return parts.isEmpty() ? "object" : String.join(" & ", parts);
    }
}
