package io.lograft.model;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * How editors, shells and spreadsheets save a text: as UTF-8, with or without a byte order mark, as UTF-16, which
 * some programs on Windows call Unicode, or as UTF-32 with its mark. Code pages are not told apart and not guessed.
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

    /** The text without its byte order mark; throws CharacterCodingException where it is in none of these encodings. */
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

    /** True if further bytes could make a byte order mark of these. */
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

    /** UTF-16 shows by the zero in its first character, which is an ASCII one in all files of ours. */
    private static Charset unmarked(byte[] bytes) {
        if (bytes.length < 2 || (bytes[0] == 0) == (bytes[1] == 0)) {
            return StandardCharsets.UTF_8;
        }
        return bytes[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE;
    }
}
