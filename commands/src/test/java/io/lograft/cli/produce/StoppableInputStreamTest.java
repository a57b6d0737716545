package io.lograft.cli.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.LineReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class StoppableInputStreamTest {
    /** A pipe whose other end is this test; counts what was taken from it. */
    private static final class Pipe extends InputStream {
        private final BlockingQueue<String> pieces = new LinkedBlockingQueue<>();
        private final Semaphore reads = new Semaphore(0);

        @Override
        public int read() {
            throw new UnsupportedOperationException("pieces only");
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            reads.release();
            try {
                byte[] piece = pieces.take().getBytes(StandardCharsets.UTF_8);
                System.arraycopy(piece, 0, bytes, offset, piece.length);
                return piece.length == 0 ? -1 : piece.length;
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        }
    }

    private final Pipe pipe = new Pipe();
    private final StoppableInputStream input = new StoppableInputStream(pipe);
    private final LineReader lines = new LineReader(input, input::isStopped);

    @Test
    void handsOverWhatWasTakenAndTakesNoMore() throws Exception {
        pipe.pieces.add("one\ntwo\nthr");
        assertThat(next()).isEqualTo("one");

        input.stop();

        assertThat(next()).isEqualTo("two");
        assertThat(next()).isNull();
        assertThat(lines.count()).isEqualTo(2);
        assertThat(lines.restBytes()).isEqualTo(3);
    }

    @Test
    void aReadThatWasUnderWayWhenItWasStoppedIsNotLost() throws Exception {
        pipe.pieces.add("one\n");
        assertThat(next()).isEqualTo("one");
        pipe.reads.acquire(2);
        input.stop();
        assertThat(next()).isNull();

        pipe.pieces.add("typed before, seen late\n");
        pipe.pieces.add("stays in the pipe\n");
        synchronized (input) {
            while (!input.hasMore()) {
                input.wait();
            }
        }

        assertThat(next()).isEqualTo("typed before, seen late");
        assertThat(next()).isNull();
        assertThat(pipe.pieces).hasSize(1);
    }

    @Test
    void theEndAndFailuresComeThrough() throws Exception {
        pipe.pieces.add("no line feed");
        pipe.pieces.add("");
        assertThat(next()).isEqualTo("no line feed");
        assertThat(next()).isNull();

        InputStream broken = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("Is a directory");
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return read();
            }
        };
        assertThatThrownBy(() -> new StoppableInputStream(broken).read())
                .isInstanceOf(IOException.class)
                .hasMessage("Is a directory");
    }

    @Test
    void largeInputComesThroughUnchanged() throws Exception {
        byte[] bytes = new byte[1_000_000];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i * 31 + i / 251);
        }
        assertThat(new StoppableInputStream(new ByteArrayInputStream(bytes)).readAllBytes())
                .isEqualTo(bytes);
    }

    private String next() throws IOException {
        byte[] line = lines.next();
        return line == null ? null : new String(line, StandardCharsets.UTF_8);
    }
}
