package io.lograft.broker.rest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The parameters of one REST API request. An unknown parameter is rejected, because ignoring a misspelt {@code key} or
 * {@code sequence} would change what is written. Invalid parameters cause a {@link RequestFailedException}. Not
 * thread-safe.
 */
final class RestParameters {
    private static final int VALUES_MAX = 1_000;

    private final Set<String> known;
    private final Map<String, List<ByteString>> values = new HashMap<>();

    RestParameters(Set<String> known, String query) {
        this.known = known;
        for (String pair : query.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            if (!pair.isEmpty()) {
                add(decoded(parts[0]).toStringUtf8(), decoded(parts.length > 1 ? parts[1] : ""));
            }
        }
    }

    /** In a path, a plus sign is not a space. */
    static String pathPart(String raw) {
        return decoded(raw.replace("+", "%2B")).toStringUtf8();
    }

    /** A key may be any bytes, so each escape is one byte. The port has refused malformed escapes. */
    private static ByteString decoded(String raw) {
        return ByteString.copyFrom(URLDecoder.decode(raw, ISO_8859_1), ISO_8859_1);
    }

    /** Adds the fields of a JSON object, if the body is not empty. */
    void addFieldsOf(ByteString body) {
        if (!body.isEmpty()) {
            JsonBodies.readObject(JsonBodies.withoutByteOrderMark(body), json -> {
                for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                    addField(name, json);
                }
            });
        }
    }

    private void addField(String name, JsonParser json) throws IOException {
        if (json.nextToken() != JsonToken.START_ARRAY) {
            addScalar(name, json);
            return;
        }
        while (json.nextToken() != JsonToken.END_ARRAY) {
            addScalar(name, json);
        }
    }

    private void addScalar(String name, JsonParser json) throws IOException {
        if (!json.currentToken().isScalarValue()) {
            throw RestErrorException.invalid(
                    TopicNameAndConfigValidator.abbreviate(name) + " is neither a string nor a number");
        }
        if (json.currentToken() != JsonToken.VALUE_NULL) {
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

    List<ByteString> all(String name) {
        return values.getOrDefault(name, List.of());
    }

    Optional<ByteString> bytes(String name) {
        if (all(name).size() > 1) {
            throw RestErrorException.invalid(name + " is given more than once");
        }
        return all(name).stream().findFirst();
    }

    Optional<String> text(String name) {
        return bytes(name).map(ByteString::toStringUtf8);
    }

    Optional<Long> number(String name, long min, long max) {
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

    static RequestFailedException missing(String name) {
        return RestErrorException.invalid("the parameter " + name + " is missing");
    }
}
