package io.lograft.broker.schema.format;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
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

    /** Returns a reader of this text. Invalid JSON is reported by the reader, or already here. */
    public static JsonReader of(String text, int nestingMax) throws IOException {
        String masked = SURROGATE.matcher(text).replaceAll("0");
        if (masked.equals(text)) {
            return reader(text, Strictness.STRICT, nestingMax);
        }
        readToEnd(reader(masked, Strictness.STRICT, nestingMax));
        return reader(text, Strictness.LEGACY_STRICT, nestingMax);
    }

    /** Builds no tree, which for a large record takes many times its size. {@code skipValue} would not check the strings. */
    private static void readToEnd(JsonReader in) throws IOException {
        for (JsonToken token = in.peek(); token != JsonToken.END_DOCUMENT; token = in.peek()) {
            switch (token) {
                case BEGIN_ARRAY -> in.beginArray();
                case END_ARRAY -> in.endArray();
                case BEGIN_OBJECT -> in.beginObject();
                case END_OBJECT -> in.endObject();
                case NAME -> {
                    var _ = in.nextName();
                }
                case STRING -> {
                    var _ = in.nextString();
                }
                default -> in.skipValue();
            }
        }
    }

    private static JsonReader reader(String text, Strictness strictness, int nestingMax) {
        JsonReader in = new JsonReader(new StringReader(text));
        in.setStrictness(strictness);
        in.setNestingLimit(nestingMax);
        return in;
    }
}
