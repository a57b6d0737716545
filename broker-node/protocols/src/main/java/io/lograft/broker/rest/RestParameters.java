package io.lograft.broker.rest;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.http.QueryParameters;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The parameters of one REST API request. An unknown parameter is rejected, because ignoring a misspelt {@code key} or
 * {@code sequence} would change what is written. The route of webhooks rejects only those that look misspelt. Invalid
 * parameters cause a {@link RequestFailedException}. Not thread-safe.
 */
public final class RestParameters {
    private static final int VALUES_MAX = 1_000;

    private final Set<String> known;
    private final Map<String, List<ByteString>> values = new HashMap<>();

    RestParameters(RestApiRoute route, QueryParameters query) {
        this.known = route.parameters();
        query.values().forEach((name, all) -> {
            if (!route.ignoresForeignParameters() || known.stream().anyMatch(own -> resembles(name, own))) {
                all.forEach(value -> add(name, value));
            }
        });
    }

    /** Returns true if the names differ, apart from their case, by at most one character or one swap of two. */
    private static boolean resembles(String given, String own) {
        String name = given.toLowerCase(Locale.ROOT);
        int shorter = Math.min(name.length(), own.length());
        int same = 0;
        while (same < shorter && name.charAt(same) == own.charAt(same)) {
            same++;
        }
        int sameAtEnd = 0;
        while (same + sameAtEnd < shorter
                && name.charAt(name.length() - 1 - sameAtEnd) == own.charAt(own.length() - 1 - sameAtEnd)) {
            sameAtEnd++;
        }
        String sent = name.substring(same, name.length() - sameAtEnd);
        String meant = own.substring(same, own.length() - sameAtEnd);
        return (sent.length() <= 1 && meant.length() <= 1)
                || (sent.length() == 2
                        && new StringBuilder(sent).reverse().toString().equals(meant));
    }

    /** Adds the fields of a JSON object, if the body is not empty. */
    public void addFieldsOf(ByteString body) {
        if (!body.isEmpty()) {
            ByteString object = JsonBodies.withoutByteOrderMark(body);
            JsonBodies.readObject(object, json -> {
                for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                    addField(JsonBodies.readable(name), json, object);
                }
            });
        }
    }

    private void addField(String name, JsonParser json, ByteString body) throws IOException {
        if (json.nextToken() != JsonToken.START_ARRAY) {
            addScalar(name, json, body);
            return;
        }
        while (json.nextToken() != JsonToken.END_ARRAY) {
            addScalar(name, json, body);
        }
    }

    private void addScalar(String name, JsonParser json, ByteString body) throws IOException {
        if (!json.currentToken().isScalarValue()) {
            throw RestErrorException.invalid(
                    TopicNameAndConfigValidator.abbreviate(name) + " is neither a string nor a number");
        }
        if (json.currentToken() == JsonToken.VALUE_STRING) {
            add(name, ByteString.copyFromUtf8(JsonBodies.textOf(json, body)));
        } else if (json.currentToken() != JsonToken.VALUE_NULL) {
            add(name, ByteString.copyFromUtf8(json.getText()));
        }
    }

    private void add(String name, ByteString value) {
        if (!known.contains(name)) {
            throw RestErrorException.invalid("unknown parameter '" + TopicNameAndConfigValidator.abbreviate(name)
                    + "'; known are " + new TreeSet<>(known));
        }
        List<ByteString> all = values.computeIfAbsent(name, first -> new ArrayList<>());
        if (all.size() == VALUES_MAX) {
            throw RestErrorException.invalid(name + " is given more than " + VALUES_MAX + " times");
        }
        all.add(value);
    }

    public List<ByteString> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    Optional<ByteString> bytes(String name) {
        if (all(name).size() > 1) {
            throw RestErrorException.invalid(name + " is given more than once");
        }
        return all(name).stream().findFirst();
    }

    public Optional<String> text(String name) {
        return bytes(name).map(ByteString::toStringUtf8);
    }

    /** Returns the constant that a parameter names in lower case. */
    <E extends Enum<E>> Optional<E> choice(String name, Class<E> type) {
        List<E> constants = List.of(type.getEnumConstants());
        List<String> words = constants.stream()
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .toList();
        return text(name).map(word -> {
            if (!words.contains(word)) {
                throw RestErrorException.invalid(name + " must be one of " + String.join(", ", words));
            }
            return constants.get(words.indexOf(word));
        });
    }

    public Optional<Long> number(String name, long min, long max) {
        return text(name).map(text -> number(name, text, min, max));
    }

    static long number(String name, String text, long min, long max) {
        try {
            long number = Long.parseLong(text);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            throw notInRange(name, text, min, max);
        }
        throw notInRange(name, text, min, max);
    }

    private static RequestFailedException notInRange(String name, String text, long min, long max) {
        return RestErrorException.invalid(name + " is '" + TopicNameAndConfigValidator.abbreviate(text)
                + "', allowed is a whole number from " + min + (max == Long.MAX_VALUE ? " on" : " to " + max));
    }

    public static RequestFailedException missing(String name) {
        return RestErrorException.invalid("the parameter " + name + " is missing");
    }
}
