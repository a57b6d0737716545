package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.BoundedStringWriter;
import io.lograft.broker.schema.format.CanonicalJson;
import io.lograft.broker.schema.format.PayloadDecodeException;
import io.lograft.broker.schema.format.PayloadJsonRenderer;
import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.broker.text.JsonText;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Renders a JSON Schema payload as single-line JSON, keeping the digits of numbers. It does not validate against the
 * schema.
 */
public final class JsonPayloadMinifier implements PayloadJsonRenderer {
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
            copy(CanonicalJson.unescapeSurrogates(json), text);
        } catch (CharacterCodingException binary) {
            throw new PayloadDecodeException("it is not UTF-8 text");
        } catch (JsonProcessingException malformed) {
            throw new PayloadDecodeException(
                    "it is not valid JSON, or is nested more than " + JsonText.DEPTH_MAX + " levels deep");
        }
        return new Rendering("", text.toString());
    }

    private static void copy(String json, Writer text) throws IOException {
        try (JsonParser in = JsonText.parser(json)) {
            JsonGenerator out = JsonText.generator(text);
            do {
                JsonToken token = in.nextToken();
                if (token == null) {
                    throw new JsonParseException(in, "the text is empty");
                } else if (token.isNumeric()) {
                    out.writeNumber(in.getText());
                } else {
                    out.copyCurrentEvent(in);
                }
            } while (!in.getParsingContext().inRoot());
            if (in.nextToken() != null) {
                throw new JsonParseException(in, "there is text after the JSON");
            }
            out.close();
        }
    }
}
