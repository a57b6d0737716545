package io.lograft.broker.schema.format.json;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ValueNode;
import io.lograft.broker.schema.format.CanonicalJson;
import io.lograft.broker.schema.format.PayloadDecodeException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Parses JSON schemas and payloads into Jackson trees in which equal numbers are equal nodes, as keywords such as
 * {@code const} need.
 */
final class JsonTreeParser {
    /** Calculating with 1e999999999 would not end. Such a number becomes a double, as it does for every consumer. */
    private static final int EXPONENT_MAX = 400;

    private static final ObjectMapper USUAL = mapper(true);
    private static final ObjectMapper OF_DRAFT_4 = mapper(false);

    private JsonTreeParser() {}

    static JsonNode schema(String text) throws IOException {
        return USUAL.readTree(CanonicalJson.unescapeSurrogates(text));
    }

    /** Deserializers take only UTF-8 without a byte order mark. In draft 4, 1.0 is no integer. */
    static JsonNode payload(ByteBuffer bytes, JsonSchemaDraftVersion draft) throws PayloadDecodeException {
        try {
            String text =
                    StandardCharsets.UTF_8.newDecoder().decode(bytes.slice()).toString();
            if (text.startsWith("\uFEFF")) {
                throw new PayloadDecodeException("it begins with a byte order mark");
            }
            JsonNode document = (draft == JsonSchemaDraftVersion.V4 ? OF_DRAFT_4 : USUAL)
                    .readTree(CanonicalJson.unescapeSurrogates(text));
            if (document.isMissingNode()) {
                throw new PayloadDecodeException("it is empty, which is not valid JSON");
            }
            return document;
        } catch (CharacterCodingException binary) {
            throw new PayloadDecodeException("it is not UTF-8 text");
        } catch (JacksonException | NumberFormatException malformed) {
            throw new PayloadDecodeException("it is not valid JSON");
        }
    }

    private static ObjectMapper mapper(boolean dropsZeroFraction) {
        // By default a factory would keep thousands of the producers' field names, of any length.
        JsonFactory factory = JsonFactory.builder()
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .build();
        return new ObjectMapper(factory)
                .enable(
                        DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS,
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .setNodeFactory(new JsonNodeFactory() {
                    private static final long serialVersionUID = 1;

                    @Override
                    public ValueNode numberNode(BigDecimal value) {
                        if (Math.abs((long) value.scale()) > EXPONENT_MAX) {
                            return numberNode(Math.clamp(value.doubleValue(), -Double.MAX_VALUE, Double.MAX_VALUE));
                        }
                        if (!dropsZeroFraction || value.scale() > 0) {
                            return super.numberNode(value);
                        }
                        BigInteger whole = value.toBigInteger();
                        return whole.bitLength() < Integer.SIZE
                                ? numberNode(whole.intValue())
                                : whole.bitLength() < Long.SIZE ? numberNode(whole.longValue()) : numberNode(whole);
                    }
                });
    }
}
