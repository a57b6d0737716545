package io.lograft.cli;

import io.lograft.model.TextEncoding;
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
import java.util.Optional;

/**
 * Converts input that starts with a {@linkplain TextEncoding byte order mark} (UTF-8, UTF-16 or UTF-32) to UTF-8
 * without the mark. Any other input passes unchanged. Not thread-safe.
 */
public final class BomDecodingInputStream extends InputStream {
    private static final int CHARS = 8 << 10;

    private final InputStream in;
    private byte[] head = {};
    private int headStart;
    private boolean isMarkRead;
    private Charset charset;
    private Reader converted;
    private ByteBuffer encoded = ByteBuffer.allocate(0);

    public BomDecodingInputStream(InputStream in) {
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
        while (TextEncoding.isPartOfMark(head)) {
            int next = in.read();
            if (next < 0) {
                break;
            }
            head = Arrays.copyOf(head, head.length + 1);
            head[head.length - 1] = (byte) next;
        }
        Optional<Charset> marked = TextEncoding.marked(head);
        headStart = marked.map(TextEncoding::markBytes).orElse(0);
        charset = marked.orElse(StandardCharsets.UTF_8);
        if (!charset.equals(StandardCharsets.UTF_8)) {
            converted = Channels.newReader(Channels.newChannel(new Plain()), charset.newDecoder(), -1);
        }
    }

    private int readPlain(byte[] bytes, int offset, int length) throws IOException {
        if (headStart == head.length) {
            return in.read(bytes, offset, length);
        }
        int count = Math.min(length, head.length - headStart);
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
            return headStart < head.length ? head[headStart++] & 0xff : in.read();
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return readPlain(bytes, offset, length);
        }
    }
}
