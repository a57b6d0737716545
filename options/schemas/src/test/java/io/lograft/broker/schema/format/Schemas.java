package io.lograft.broker.schema.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.parser.SchemaParser;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/** Schemas and records for tests. Single quotes stand for double ones. */
public final class Schemas {
    private Schemas() {}

    public static ParsedSchema parsed(SchemaFormat format, String text, NamedSchemaText... references)
            throws InvalidSchemaException {
        return SchemaParser.ofNew(format, json(text), List.of(references));
    }

    public static String json(String text) {
        return text.replace('\'', '"');
    }

    public static SchemaCompatibilityResult backward(ParsedSchema candidate, ParsedSchema earlier) {
        return SchemaCompatibilityResult.backward(candidate, earlier, "version 3", CompatibilityPolicy.STRICT);
    }

    /** Asserts that the verdict is a refusal with this text, or a pass if the text is null. */
    public static void assertVerdict(SchemaCompatibilityResult compatibility, String refusal) {
        if (refusal == null) {
            assertThat(compatibility.refusals()).isEmpty();
        } else {
            assertThat(compatibility.refusals())
                    .anySatisfy(message -> assertThat(message).contains(refusal, "; "));
        }
    }

    public static SchemaEnvelope envelope(byte[] payload) {
        return new SchemaEnvelope(1, null, null, ByteBuffer.wrap(payload));
    }

    public static SchemaEnvelope envelope(String hex) {
        return envelope(HexFormat.of().parseHex(hex));
    }

    public static String resource(String name) throws IOException {
        try (InputStream in = Schemas.class.getResourceAsStream("/schema/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        }
    }
}
