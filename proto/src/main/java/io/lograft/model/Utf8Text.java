package io.lograft.model;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/** Turns the bytes of a text file into text. Every such file is UTF-8, with or without a byte order mark. Pure. */
public final class Utf8Text {
    private Utf8Text() {}

    /** Returns the text without its byte order mark. A zero byte is refused too, because UTF-16 is full of them. */
    public static String decode(byte[] bytes) throws NotUtf8Exception {
        CharBuffer decoded = CharBuffer.allocate(bytes.length);
        boolean isMalformed = StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes), decoded, true)
                .isError();
        String text = decoded.flip().toString();
        int zero = text.indexOf(0);
        if (isMalformed || zero >= 0) {
            String before = zero >= 0 ? text.substring(0, zero) : text;
            throw new NotUtf8Exception(1 + before.chars().filter(c -> c == '\n').count());
        }
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }
}
