package io.lograft.broker.schema.format;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import java.io.StringReader;
import java.util.regex.Pattern;

/**
 * Creates readers that take exactly the grammar of JSON. That allows half of a surrogate pair in a string, which registered
 * schemas and records may have, but which Gson's strict mode refuses.
 */
public final class StrictJsonReaders {
    /** The first digit of a surrogate's escape, or half of a pair itself. A zero in its place leaves the grammar as it is. */
    private static final Pattern SURROGATE = Pattern.compile("(?<=\\\\u)[dD]|\\p{Cs}");

    private StrictJsonReaders() {}

    /** Returns a reader of this text. Invalid JSON is reported by the reader, or here by a {@code JsonParseException}. */
    public static JsonReader of(String text, int nestingMax) {
        String masked = SURROGATE.matcher(text).replaceAll("0");
        if (masked.equals(text)) {
            return reader(text, Strictness.STRICT, nestingMax);
        }
        JsonElement unused = JsonParser.parseReader(reader(masked, Strictness.STRICT, nestingMax));
        return reader(text, Strictness.LEGACY_STRICT, nestingMax);
    }

    private static JsonReader reader(String text, Strictness strictness, int nestingMax) {
        JsonReader in = new JsonReader(new StringReader(text));
        in.setStrictness(strictness);
        in.setNestingLimit(nestingMax);
        return in;
    }
}
