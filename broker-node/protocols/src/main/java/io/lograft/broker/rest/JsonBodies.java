package io.lograft.broker.rest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.http.WebResponse;
import io.lograft.broker.text.JsonText;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads and writes the REST API's JSON as a stream of tokens, so that a body takes no more memory than its records.
 * Pure.
 *
 * <p>A body's parser reads each byte as one character. So it tells the byte at which a value begins, and a record that is
 * not UTF-8 does not spoil the others. Take a string from it with {@link #textOf}.
 */
public final class JsonBodies {
    /** By default a factory would keep thousands of names of any length. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private static final ByteString BYTE_ORDER_MARK = ByteString.copyFromUtf8("\uFEFF");

    /** Reads JSON from the parser's current position on. */
    interface Reading {
        void read(JsonParser json) throws IOException;
    }

    private JsonBodies() {}

    public static WebResponse response(int status, JsonText.Writing writing) {
        ByteString.Output bytes = ByteString.newOutput();
        try (JsonGenerator json = FACTORY.createGenerator(bytes)) {
            writing.write(json);
            json.writeRaw('\n');
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return WebResponse.of(status, "application/json", bytes.toByteString());
    }

    /** Writes bytes that are one JSON value as they are. The generator must be that of {@link #response}. */
    static void writeVerbatim(JsonGenerator json, byte[] value) throws IOException {
        // The empty value gets the separator, and the bytes follow it without becoming a string.
        json.writeRawValue("");
        json.flush();
        ((OutputStream) json.getOutputTarget()).write(value);
    }

    /** Removes the byte order mark with which editors on Windows begin a file. */
    static ByteString withoutByteOrderMark(ByteString body) {
        return body.startsWith(BYTE_ORDER_MARK) ? body.substring(BYTE_ORDER_MARK.size()) : body;
    }

    /** Reads a body that is one JSON object. Throws {@link RequestFailedException} with the place of a mistake. */
    static void readObject(ByteString body, Reading reading) {
        read(body, json -> {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw RestErrorException.invalid("the body is not a JSON object");
            }
            reading.read(json);
            if (json.nextToken() != null) {
                throw RestErrorException.invalid("the body has more than one JSON value");
            }
        });
    }

    /**
     * Passes on each JSON value of a body, or its elements if it is an array. Throws {@link RequestFailedException} with
     * the place of a mistake.
     */
    static void readElements(ByteString body, Consumer<ByteString> onElement) {
        read(body, json -> {
            while (json.nextToken() != null) {
                if (json.currentToken() == JsonToken.START_ARRAY) {
                    while (json.nextToken() != JsonToken.END_ARRAY) {
                        onElement.accept(bytesOf(json, body));
                    }
                } else {
                    onElement.accept(bytesOf(json, body));
                }
            }
        });
    }

    /** Returns the current value byte for byte, so that no number loses a digit, and moves to its end. */
    static ByteString bytesOf(JsonParser json, ByteString body) throws IOException {
        int start = (int) json.currentTokenLocation().getCharOffset();
        if (json.currentToken().isNumeric()) {
            // Outside of arrays and objects, the parser has also read the space that ends a number.
            return body.substring(start, start + json.getTextLength());
        }
        json.skipChildren().finishToken();
        return body.substring(start, (int) json.currentLocation().getCharOffset());
    }

    /** Returns the content of the current string. */
    static String textOf(JsonParser json, ByteString body) throws IOException {
        try (JsonParser string = FACTORY.createParser(bytesOf(json, body).toStringUtf8())) {
            return string.nextTextValue();
        }
    }

    /**
     * Decodes a name or a message of the parser, to quote it in an error. It stays as it is unless its characters are the
     * bytes of UTF-8 text, which those of an escape or of a cut character are not.
     */
    static String readable(String parsed) {
        ByteString bytes = ByteString.copyFrom(parsed, StandardCharsets.ISO_8859_1);
        boolean isBytes = bytes.toString(StandardCharsets.ISO_8859_1).equals(parsed);
        return isBytes && bytes.isValidUtf8() ? bytes.toStringUtf8() : parsed;
    }

    /** Returns why a record with this part of a body is refused, although the other records can be read. */
    static Optional<Failure> textFault(ByteString part) {
        return part.isValidUtf8()
                ? Optional.empty()
                : Optional.of(new Failure(ErrorCode.INVALID_REQUEST, "it is not UTF-8 text"));
    }

    /**
     * Returns a valid JSON value as Confluent's proxy writes it. Spaces, escapes and the spelling of numbers then no
     * longer depend on the sender's library. A number that a double cannot hold stays as it was sent, and so does half
     * of a surrogate pair, so that two different keys never become one.
     */
    static ByteString compact(ByteString value) throws IOException {
        ByteString.Output bytes = ByteString.newOutput();
        try (JsonParser json = FACTORY.createParser(value.toStringUtf8());
                JsonGenerator out = FACTORY.createGenerator(bytes)) {
            while (json.nextToken() != null) {
                if (json.currentToken() == JsonToken.VALUE_NUMBER_FLOAT) {
                    out.writeNumber(asDouble(json.getText()));
                } else {
                    out.copyCurrentEvent(json);
                }
            }
        }
        return bytes.toByteString();
    }

    private static String asDouble(String number) {
        String rewritten = Double.toString(Double.parseDouble(number));
        try {
            return new BigDecimal(rewritten).compareTo(new BigDecimal(number)) == 0 ? rewritten : number;
        } catch (NumberFormatException beyondRange) {
            return number;
        }
    }

    private static void read(ByteString body, Reading reading) {
        try (JsonParser json =
                FACTORY.createParser(new InputStreamReader(body.newInput(), StandardCharsets.ISO_8859_1))) {
            try {
                reading.read(json);
            } catch (JsonProcessingException malformed) {
                throw RestErrorException.invalid(
                        "the body is malformed at " + readable(JsonText.describe(malformed, json))
                                + (body.isValidUtf8() ? "" : "; it is not UTF-8 text"));
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
