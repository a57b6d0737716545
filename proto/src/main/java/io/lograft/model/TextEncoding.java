package io.lograft.model;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Detects the encoding of a text file and decodes it: UTF-8 with or without a byte order mark, UTF-16 ("Unicode" on
 * Windows), or UTF-32 with a mark. Legacy code pages are not detected.
 */
public final class TextEncoding {
    /** The charsets with a byte order mark; a longer mark comes before the one that it begins with. */
    private static final List<Charset> MARKED = List.of(
            StandardCharsets.UTF_8,
            Charset.forName("UTF-32LE"),
            Charset.forName("UTF-32BE"),
            StandardCharsets.UTF_16LE,
            StandardCharsets.UTF_16BE);

    private TextEncoding() {}

    /**
     * Decodes the text without its byte order mark. Throws CharacterCodingException if the encoding is not supported.
     */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        Optional<Charset> marked = marked(bytes);
        int start = marked.map(TextEncoding::markBytes).orElse(0);
        return marked.orElseGet(() -> unmarked(bytes))
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes, start, bytes.length - start))
                .toString();
    }

    /** The charset whose byte order mark these bytes begin with. */
    public static Optional<Charset> marked(byte[] head) {
        return MARKED.stream()
                .filter(each -> head.length >= markBytes(each) && mayBe(head, each))
                .findFirst();
    }

    /** Returns true if these bytes are an incomplete byte order mark. */
    public static boolean isPartOfMark(byte[] head) {
        return MARKED.stream().anyMatch(each -> head.length < markBytes(each) && mayBe(head, each));
    }

    /** The size of a charset's byte order mark. */
    public static int markBytes(Charset charset) {
        return mark(charset).length;
    }

    private static byte[] mark(Charset charset) {
        return "\ufeff".getBytes(charset);
    }

    private static boolean mayBe(byte[] head, Charset charset) {
        int length = Math.min(head.length, markBytes(charset));
        return Arrays.equals(head, 0, length, mark(charset), 0, length);
    }

    /** Detects UTF-16 by the zero byte in the first character, which is ASCII in all of Lograft's files. */
    private static Charset unmarked(byte[] bytes) {
        if (bytes.length < 2 || (bytes[0] == 0) == (bytes[1] == 0)) {
            return StandardCharsets.UTF_8;
        }
        return bytes[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
    }
}
