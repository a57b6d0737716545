package io.lograft.broker.console;

import com.fasterxml.jackson.core.JsonParser;
import io.lograft.broker.decode.DecodedKeyOrValue;
import io.lograft.broker.text.JsonText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/**
 * A filter expression of the web console's record search, such as {@code customer.city = "Bern" and total > 100}. It
 * applies to records that are JSON, or that a schema decodes to JSON. Pure.
 *
 * @param alternatives the parts joined by "or"; a record matches if it meets all conditions of one part; empty to match
 *     every record
 */
record RecordSearchJsonFilter(List<List<JsonFieldCondition>> alternatives) {
    /** A larger key or value is not searched, as its text takes several times its size in memory. */
    static final int BYTES_MAX = 8 << 20;

    /** A key or a value. {@code bytes} may be null. */
    record Part(ByteBuffer bytes, Supplier<DecodedKeyOrValue> decoding) {}

    /** Whether a record matches. If it could not be searched, the text says why; otherwise it is empty. */
    record MatchResult(boolean isMatch, String error) {}

    static RecordSearchJsonFilter parse(String text) {
        return new RecordSearchJsonFilter(new JsonFieldFilterParser(text).parse());
    }

    MatchResult evaluate(Part key, Part value) {
        Document ofKey = new Document(key, "key");
        Document ofValue = new Document(value, "value");
        boolean isMatch = alternatives.isEmpty()
                || alternatives.stream()
                        .anyMatch(all -> all.stream()
                                .allMatch(condition -> (condition.isOfKey() ? ofKey : ofValue).meets(condition)));
        return new MatchResult(isMatch, isMatch ? "" : ofValue.error.isEmpty() ? ofKey.error : ofValue.error);
    }

    /** A part's JSON, which is decoded when the first condition needs it. */
    private static final class Document {
        private final Part part;
        private final String name;
        private String json;
        private String error = "";

        Document(Part part, String name) {
            this.part = part;
            this.name = name;
        }

        boolean meets(JsonFieldCondition condition) {
            if (json == null) {
                json = text();
            }
            if (json.isEmpty()) {
                return false;
            }
            try (JsonParser parser = JsonText.parser(json)) {
                return condition.holdsIn(parser);
            } catch (IOException malformed) {
                json = unreadable("is not JSON");
                return false;
            }
        }

        private String text() {
            if (part.bytes() == null) {
                return "";
            }
            if (part.bytes().remaining() > BYTES_MAX) {
                return unreadable("has more than " + (BYTES_MAX >> 20) + " MiB");
            }
            return switch (part.decoding().get()) {
                case DecodedKeyOrValue.Decoded decoded -> decoded.json();
                case DecodedKeyOrValue.Undecoded why -> unreadable("cannot be decoded: " + why.reason());
                case DecodedKeyOrValue.Plain _ ->
                    StandardCharsets.UTF_8.decode(part.bytes().duplicate()).toString();
            };
        }

        private String unreadable(String why) {
            error = "the " + name + " " + why;
            return "";
        }
    }
}
