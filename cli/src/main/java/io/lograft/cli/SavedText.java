package io.lograft.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.channels.Channels;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * Text as programs save it: drops the byte order mark of UTF-8, and turns UTF-16 and UTF-32 that begin with their mark
 * into UTF-8. Everything else passes as it is, whatever its bytes mean. For one thread.
 */
public final class SavedText extends InputStream {
    /** The charsets with a byte order mark; a longer mark comes before the one that it begins with. */
    private static final List<Charset> MARKED = List.of(
            StandardCharsets.UTF_8,
            Charset.forName("UTF-32LE"),
            Charset.forName("UTF-32BE"),
            StandardCharsets.UTF_16LE,
            StandardCharsets.UTF_16BE);

    private static final int CHARS = 8 << 10;

    private final InputStream in;
    private final byte[] head = new byte[4];
    private int headStart;
    private int headEnd;
    private boolean isMarkRead;
    private Charset charset;
    private Reader converted;
    private ByteBuffer encoded = ByteBuffer.allocate(0);

    public SavedText(InputStream in) {
        this.in = in;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (!isMarkRead) {
            isMarkRead = true;
            readMark();
        }
        if (converted != null) {
            return readConverted(bytes, offset, length);
        }
        return readPlain(bytes, offset, length);
    }

    /** Reads no further than a mark may reach, since at a terminal the next byte comes when the user types it. */
    private void readMark() throws IOException {
        while (MARKED.stream().anyMatch(each -> mark(each).length > headEnd && mayBe(each))) {
            int next = in.read();
            if (next < 0) {
                break;
            }
            head[headEnd++] = (byte) next;
        }
        for (Charset each : MARKED) {
            if (headEnd >= mark(each).length && mayBe(each)) {
                headStart = mark(each).length;
                charset = each;
                if (!each.equals(StandardCharsets.UTF_8)) {
                    converted = Channels.newReader(Channels.newChannel(new Plain()), each.newDecoder(), -1);
                }
                return;
            }
        }
    }

    private static byte[] mark(Charset charset) {
        return "\ufeff".getBytes(charset);
    }

    /** Whether the head, as far as it was read, is that of a text in this charset. */
    private boolean mayBe(Charset each) {
        int length = Math.min(headEnd, mark(each).length);
        return Arrays.equals(head, 0, length, mark(each), 0, length);
    }

    private int readPlain(byte[] bytes, int offset, int length) throws IOException {
        if (headStart == headEnd) {
            return in.read(bytes, offset, length);
        }
        int count = Math.min(length, headEnd - headStart);
        System.arraycopy(head, headStart, bytes, offset, count);
        headStart += count;
        return count;
    }

    private int readConverted(byte[] bytes, int offset, int length) throws IOException {
        if (!encoded.hasRemaining()) {
            char[] text = new char[CHARS];
            int count;
            try {
                count = converted.read(text, 0, text.length - 1);
                if (count > 0 && Character.isHighSurrogate(text[count - 1])) {
                    count += Math.max(0, converted.read(text, count, 1));
                }
            } catch (CharacterCodingException e) {
                throw new IOException("it begins like " + charset + " text, but is not valid", e);
            }
            if (count < 0) {
                return -1;
            }
            encoded = StandardCharsets.UTF_8.encode(CharBuffer.wrap(text, 0, count));
        }
        int count = Math.min(length, encoded.remaining());
        encoded.get(bytes, offset, count);
        return count;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    /** The bytes behind the mark. */
    private final class Plain extends InputStream {
        @Override
        public int read() throws IOException {
            return headStart < headEnd ? head[headStart++] & 0xff : in.read();
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return readPlain(bytes, offset, length);
        }
    }
}
