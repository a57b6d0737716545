package io.lograft.broker.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonpCharacterEscapes;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;

/**
 * Creates Jackson's parsers and generators for JSON text. It uses no {@code ObjectMapper}, whose loading would delay
 * each command. Thread-safe.
 *
 * <p>The escapes that it writes are part of stored data, such as the keys of tables, and must not change: hexadecimal
 * digits are in lower case, and U+2028 and U+2029 are escaped.
 */
public final class JsonText {
    /** Writes one JSON value. */
    public interface Writing {
        void write(JsonGenerator json) throws IOException;
    }

    /** The usual limit for open brackets. */
    public static final int DEPTH_MAX = 255;

    /** Calculating with a number takes more than linear time. */
    private static final int NUMBER_CHARS_MAX = 1_024;

    private static final JsonFactory FACTORY = factory(DEPTH_MAX);

    private JsonText() {}

    /** Returns a factory for text whose length the caller has limited. */
    public static JsonFactory factory(int depthMax) {
        return new JsonFactoryBuilder()
                // By default a factory would keep thousands of the senders' names, of any length.
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(depthMax)
                        .maxNumberLength(NUMBER_CHARS_MAX)
                        .maxNameLength(Integer.MAX_VALUE)
                        .maxStringLength(Integer.MAX_VALUE)
                        .build())
                .streamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(Integer.MAX_VALUE)
                        .build())
                .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
                .characterEscapes(JsonpCharacterEscapes.instance())
                .build();
    }

    /** Returns a parser that takes exactly the grammar of JSON, after a byte order mark if there is one. */
    public static JsonParser parser(String text) throws IOException {
        return parser(FACTORY, text);
    }

    static JsonParser parser(JsonFactory factory, String text) throws IOException {
        return factory.createParser(text.startsWith("\uFEFF") ? text.substring(1) : text);
    }

    /** Returns a generator of JSON on one line. The text is complete after a flush. */
    public static JsonGenerator generator(Writer text) throws IOException {
        return FACTORY.createGenerator(text);
    }

    public static String write(Writing writing) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = generator(text)) {
            writing.write(json);
        } catch (IOException impossible) {
            throw new UncheckedIOException("writing to memory failed", impossible);
        }
        return text.toString();
    }

    /** Returns the place and the cause of a mistake, as in "line 2, column 7: …". The cause may quote the text. */
    public static String describe(JsonProcessingException mistake, JsonParser json) {
        JsonLocation place = placeOf(mistake, json);
        return "line " + place.getLineNr() + ", column " + place.getColumnNr() + ": " + causeOf(mistake);
    }

    /** An exceeded limit has no place of its own. */
    public static JsonLocation placeOf(JsonProcessingException mistake, JsonParser json) {
        return mistake.getLocation() == null ? json.currentLocation() : mistake.getLocation();
    }

    /** Returns Jackson's message without its advice for programmers. */
    public static String causeOf(JsonProcessingException mistake) {
        return mistake.getOriginalMessage()
                .replaceFirst(" \\((start marker at|for \\w+ starting at|not recognized as one) .*|: enable `.*", "")
                .replaceFirst(", from `[^`]*`", "");
    }
}
