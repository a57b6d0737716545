package io.lograft.broker.dump.format;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Bytes encoded for JSON output: as text if they are valid UTF-8, and otherwise in Base64.
 *
 * @param text null if the bytes are null
 * @param encoding {@code utf8} or {@code base64}; null if the bytes are null
 */
record TextOrBase64Bytes(String text, String encoding) {
    static TextOrBase64Bytes of(byte[] bytes) {
        if (bytes == null) {
            return new TextOrBase64Bytes(null, null);
        }
        try {
            String text = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
            return new TextOrBase64Bytes(text, "utf8");
        } catch (CharacterCodingException notText) {
            return new TextOrBase64Bytes(Base64.getEncoder().encodeToString(bytes), "base64");
        }
    }
}
