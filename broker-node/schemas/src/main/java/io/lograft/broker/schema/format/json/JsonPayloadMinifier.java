package io.lograft.broker.schema.format.json;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import com.google.gson.stream.MalformedJsonException;
import io.lograft.broker.schema.format.BoundedStringWriter;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.PayloadJsonRenderer;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.schema.format.SchemaFormat;
import io.lograft.broker.schema.format.StrictJsonReaders;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Renders a JSON Schema payload as single-line JSON, keeping the digits of numbers. It does not validate against the
 * schema.
 */
public final class JsonPayloadMinifier implements PayloadJsonRenderer {
    private static final int NESTING_MAX = 255;

    @Override
    public SchemaFormat format() {
        return SchemaFormat.JSON;
    }

    @Override
    public Rendering render(SchemaEnvelope envelope, int jsonCharsMax) throws IOException {
        BoundedStringWriter text = new BoundedStringWriter(jsonCharsMax);
        try {
            String json = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(envelope.payload().slice())
                    .toString();
            copy(StrictJsonReaders.of(json, NESTING_MAX), new JsonWriter(text));
        } catch (CharacterCodingException binary) {
            throw new PayloadDecodeException("it is not UTF-8 text");
        } catch (MalformedJsonException | EOFException malformed) {
            throw new PayloadDecodeException(
                    "it is not valid JSON, or is nested more than " + NESTING_MAX + " levels deep");
        }
        return new Rendering("", text.toString());
    }

    private static void copy(JsonReader in, JsonWriter out) throws IOException {
        for (JsonToken token = in.peek(); token != JsonToken.END_DOCUMENT; token = in.peek()) {
            switch (token) {
                case BEGIN_ARRAY -> {
                    in.beginArray();
                    out.beginArray();
                }
                case END_ARRAY -> {
                    in.endArray();
                    out.endArray();
                }
                case BEGIN_OBJECT -> {
                    in.beginObject();
                    out.beginObject();
                }
                case END_OBJECT -> {
                    in.endObject();
                    out.endObject();
                }
                case NAME -> out.name(in.nextName());
                case STRING -> out.value(in.nextString());
                case NUMBER -> out.jsonValue(in.nextString());
                case BOOLEAN -> out.value(in.nextBoolean());
                default -> {
                    in.nextNull();
                    out.nullValue();
                }
            }
        }
    }
}
