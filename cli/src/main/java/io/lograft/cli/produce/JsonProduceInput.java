package io.lograft.cli.produce;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.BooleanSupplier;

/** Reads the input of {@code produce --input json} through a {@link JsonRecordScanner}. Not thread-safe. */
final class JsonProduceInput implements ProduceInput {
    private final InputStream in;
    private final BooleanSupplier isCutOff;
    private final JsonRecordScanner scanner = new JsonRecordScanner();
    private final byte[] buffer = new byte[64 << 10];
    private int start;
    private int end;

    /** If {@code isCutOff} is true at the end of the input, an unfinished record is dropped without an error. */
    JsonProduceInput(InputStream in, BooleanSupplier isCutOff) {
        this.in = in;
        this.isCutOff = isCutOff;
    }

    @Override
    public byte[] next() throws IOException {
        while (true) {
            while (start < end) {
                if (scanner.accept(buffer[start++] & 0xff)) {
                    return scanner.takeRecord();
                }
            }
            int count = in.read(buffer, 0, buffer.length);
            if (count < 0) {
                return !isCutOff.getAsBoolean() && scanner.end() ? scanner.takeRecord() : null;
            }
            start = 0;
            end = count;
        }
    }

    @Override
    public Place place() {
        return scanner.place();
    }

    @Override
    public long lineCount() {
        return scanner.lineCount();
    }

    @Override
    public int restBytes() {
        return scanner.recordSizeBytes();
    }
}
