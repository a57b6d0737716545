package io.lograft.broker.vitals;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fsyncs a small file in one log directory while most brokers are sick. Their producers stall then, so this broker may have
 * nothing to flush, and would not notice that its disk hangs too. A probe is timed like any other operation on the disk.
 *
 * <p>Owned by: metadata loop. The disk is used only on its flush threads.
 */
public final class DiskProbe {
    private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
    private static final String FILE = ".probe";
    private static final long PERIOD_MS = 1_000;

    private enum Result {
        /** No probe has ended since the probes began. */
        NONE,
        PASSED,
        FAILED
    }

    private final FileStore store;
    private final Executor flushes;
    private final EventLoop loop;
    private Result result = Result.NONE;
    private boolean isRunning;
    private long nextMs = Long.MIN_VALUE;

    public DiskProbe(FileStore store, Executor flushes, EventLoop loop) {
        this.store = store;
        this.flushes = flushes;
        this.loop = loop;
    }

    /** Begins a probe, unless the last one is recent or still runs. */
    void probeIfDue(long nowMs) {
        if (isRunning || nowMs < nextMs) {
            return;
        }
        isRunning = true;
        nextMs = nowMs + PERIOD_MS;
        flushes.execute(() -> {
            try {
                writeAndDelete();
                loop.execute(this::passed);
            } catch (IOException failure) {
                loop.execute(() -> failed(failure));
            }
        });
    }

    /** Forgets the result, which says nothing about the next time that brokers fall sick. */
    void reset() {
        result = Result.NONE;
    }

    boolean hasPassed() {
        return result == Result.PASSED;
    }

    private void writeAndDelete() throws IOException {
        try (LogFile file = store.open(FILE, FileStore.OpenMode.REPLACE)) {
            file.write(0, ByteBuffer.allocate(1));
            file.force();
        } finally {
            store.delete(FILE);
        }
    }

    private void passed() {
        isRunning = false;
        result = Result.PASSED;
    }

    private void failed(IOException failure) {
        if (result != Result.FAILED) {
            LOG.warn("cannot write a probe into the log directory {}: {}", store, DiskFault.describe(failure));
        }
        isRunning = false;
        result = Result.FAILED;
    }
}
