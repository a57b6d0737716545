package io.lograft.cli.kafka;

import io.lograft.cli.ResultStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Where {@code consume} writes its records, a line of JSON each, to be printed in the format of Kafka's console
 * consumer.
 */
final class RecordLinesOut extends OutputStream {
    private final ResultStream out;
    private final ConsoleFormat format;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private long count;

    RecordLinesOut(ResultStream out, ConsoleFormat format) {
        this.out = out;
        this.format = format;
    }

    /** Records printed so far. */
    long count() {
        return count;
    }

    @Override
    public void write(int b) {
        if (b != '\n') {
            line.write(b);
            return;
        }
        out.writeBytes(format.print(line.toString(StandardCharsets.UTF_8)));
        line.reset();
        count++;
    }

    /** Fails as a pipe does whose reader has gone, so that reading ends. */
    @Override
    public void flush() throws IOException {
        if (!out.deliver()) {
            throw new IOException("Broken pipe");
        }
    }
}
