package io.lograft.it.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Work beside that of a test: threads that spin without a pause, each a rival of the brokers for the processors, and one
 * that writes to the disk and forces it, until this is closed.
 */
final class BusyMachine implements AutoCloseable {
    private static final int BLOCK_BYTES = 1 << 20;
    private static final int FILE_BLOCKS = 64;

    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isOver;

    /** Nothing at all for none. */
    BusyMachine(int threadCount, Path file) {
        for (int i = 0; i < threadCount; i++) {
            threads.add(Thread.ofPlatform().daemon().name("busy-" + i).start(this::spin));
        }
        if (threadCount > 0) {
            threads.add(Thread.ofPlatform().daemon().name("busy-disk").start(() -> write(file)));
        }
    }

    private void spin() {
        while (!isOver) {
            Thread.onSpinWait();
        }
    }

    private void write(Path file) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            for (long block = 0; !isOver; block++) {
                channel.write(ByteBuffer.allocate(BLOCK_BYTES), block % FILE_BLOCKS * BLOCK_BYTES);
                channel.force(false);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        isOver = true;
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
