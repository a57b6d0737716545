package io.lograft.broker.schema.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/** Schemas and records for tests. Single quotes stand for double ones. */
final class Schemas {
    private Schemas() {}

    static ParsedSchema parsed(SchemaFormat format, String text, SchemaSource... references)
            throws InvalidSchemaException {
        return ParsedSchema.ofNew(format, json(text), List.of(references));
    }

    static String json(String text) {
        return text.replace('\'', '"');
    }

    static Verdict backward(ParsedSchema candidate, ParsedSchema earlier) {
        return Verdict.backward(candidate, earlier, "version 3", CompatibilityPolicy.STRICT);
    }

    /** Asserts that the verdict is a refusal with this text, or a pass if the text is null. */
    static void assertVerdict(Verdict verdict, String refusal) {
        if (refusal == null) {
            assertThat(verdict.refusals()).isEmpty();
        } else {
            assertThat(verdict.refusals())
                    .anySatisfy(message -> assertThat(message).contains(refusal, "; "));
        }
    }

    static SchemaEnvelope envelope(byte[] payload) {
        return new SchemaEnvelope(1, null, null, ByteBuffer.wrap(payload));
    }

    static SchemaEnvelope envelope(String hex) {
        return envelope(HexFormat.of().parseHex(hex));
    }

    static String resource(String name) throws IOException {
        try (InputStream in = Schemas.class.getResourceAsStream("/schema/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        }
    }
}
