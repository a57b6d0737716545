package io.lograft.cli.perf;

import io.lograft.cli.LineReader;
import io.lograft.cli.load.LoadTestRateLimiter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Supplies the record values of a {@code perf} run, either generated or read from a file. Not thread-safe. */
sealed interface PerfValueSource extends LoadTestRateLimiter.Values<IOException>, AutoCloseable {

    @Override
    default void close() throws IOException {
        // Most sources hold nothing.
    }

    /** An endless sequence of self-checking values of one size. */
    final class FixedSize implements PerfValueSource {
        private final PerfPayload payload = new PerfPayload();
        private final int runId;
        private final byte[] value;
        private long sequence;

        FixedSize(int runId, int sizeBytes) {
            this.runId = runId;
            this.value = new byte[sizeBytes];
        }

        @Override
        public byte[] next() {
            payload.write(runId, sequence++, value);
            return value;
        }
    }

    /** The lines of a file without their terminators, optionally repeated. */
    final class FileLines implements PerfValueSource {
        private final Path file;
        private final boolean isRepeated;
        private InputStream in;
        private LineReader lines;

        FileLines(Path file, boolean isRepeated) throws IOException {
            this.file = file;
            this.isRepeated = isRepeated;
            open();
        }

        private void open() throws IOException {
            in = Files.newInputStream(file);
            lines = new LineReader(in);
        }

        @Override
        public byte[] next() throws IOException {
            byte[] line = lines.next();
            if (line == null && isRepeated) {
                in.close();
                open();
                line = lines.next();
            }
            return line;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
