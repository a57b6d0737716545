package io.lograft.broker.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Shows the bytes of a record's key or value as text. Pure. */
public final class RecordText {
    private RecordText() {}

    /** Decodes bytes as UTF-8, or returns empty if they are not valid. */
    public static Optional<String> of(ByteBuffer bytes) {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(bytes.duplicate())
                    .toString());
        } catch (CharacterCodingException binary) {
            return Optional.empty();
        }
    }
}
