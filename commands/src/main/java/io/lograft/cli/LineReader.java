package io.lograft.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Reads the CLI's input lines as raw bytes, so that no character decoding alters them. A line ends with LF, CR LF or
 * the end of the input. A UTF-8 byte order mark at the start of the input is no part of the first line. Not thread-safe.
 */
public final class LineReader {
    public static final int LINE_BYTES_MAX = 8 << 20;

    /** The advice for a line that has carriage returns in it. */
    public static final String CONVERT_RETURNS = "if those are line endings, convert them: tr '\\r' '\\n'";

    private static final byte[] BYTE_ORDER_MARK = "\ufeff".getBytes(StandardCharsets.UTF_8);

    private final InputStream in;
    private final BooleanSupplier isCutOff;
    private byte[] buffer = new byte[64 << 10];
    private int start;
    private int end;
    private long count;

    public LineReader(InputStream in) {
        this(in, () -> false);
    }

    /**
     * Creates a reader for an input that may be cut off.
     *
     * @param isCutOff called at the end of the input; if true, an unterminated last line is dropped
     */
    public LineReader(InputStream in, BooleanSupplier isCutOff) {
        this.in = in;
        this.isCutOff = isCutOff;
    }

    /** The next line without its end, or null at the end of the input. */
    public byte[] next() throws IOException {
        int scanned = start;
        while (true) {
            for (int i = scanned; i < end; i++) {
                if (buffer[i] == '\n') {
                    byte[] line = line(i);
                    start = i + 1;
                    return line;
                }
            }
            scanned = end;
            int lengthBefore = start;
            makeRoom();
            scanned -= lengthBefore - start;
            int read = in.read(buffer, end, buffer.length - end);
            if (read < 0) {
                if (start + markBytes(end) == end || isCutOff.getAsBoolean()) {
                    return null;
                }
                byte[] rest = line(end);
                start = end;
                return rest;
            }
            end += read;
        }
    }

    /** Lines read so far: the number of the last one, counted from 1. */
    public long count() {
        return count;
    }

    /**
     * Returns the number of buffered bytes after the last line. At the end of the input, they belong to a line that was
     * cut off.
     */
    public int restBytes() {
        return end - start;
    }

    private byte[] line(int lineEnd) {
        int from = start + markBytes(lineEnd);
        count++;
        int to = lineEnd > from && buffer[lineEnd - 1] == '\r' ? lineEnd - 1 : lineEnd;
        return Arrays.copyOfRange(buffer, from, to);
    }

    private int markBytes(int lineEnd) {
        int length = BYTE_ORDER_MARK.length;
        boolean isMarked = count == 0
                && lineEnd - start >= length
                && Arrays.equals(buffer, start, start + length, BYTE_ORDER_MARK, 0, length);
        return isMarked ? length : 0;
    }

    private boolean hasReturn() {
        return IntStream.range(start, end - 1).anyMatch(i -> buffer[i] == '\r');
    }

    private void makeRoom() throws IOException {
        if (start > 0) {
            System.arraycopy(buffer, start, buffer, 0, end - start);
            end -= start;
            start = 0;
        }
        if (end == buffer.length) {
            if (buffer.length >= LINE_BYTES_MAX) {
                throw new IOException("line " + (count + 1) + " is longer than " + LINE_BYTES_MAX + " bytes"
                        + (hasReturn() ? "; it has carriage returns in it; " + CONVERT_RETURNS : ""));
            }
            buffer = Arrays.copyOf(buffer, 2 * buffer.length);
        }
    }
}
