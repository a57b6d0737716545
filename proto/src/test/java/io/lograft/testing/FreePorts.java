package io.lograft.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Finds ports that stay free while a test has its server stopped. They lie below those of outgoing connections. Each
 * test process on the machine locks a range for as long as it lives, and hands out its ports in turn.
 */
public final class FreePorts {
    static final int RANGE_SIZE = 2_500;
    private static final int RANGES = 9;

    /** Byte N stands for range N. The path is the same for all users and checkouts, whatever their temporary directory is. */
    private static final Path LOCK_FILE = Path.of("/tmp/lograft-test-ports.lock");

    private static final FileLock RANGE = lockRange();
    private static final int FIRST = 10_000 + (int) RANGE.position() * RANGE_SIZE;

    /** The start varies, because connections of the range's previous owner may linger. */
    private static int next = ThreadLocalRandom.current().nextInt(RANGE_SIZE);

    private FreePorts() {}

    public static int one() {
        return inARow(1);
    }

    /** A port from which on there are those of so many brokers, ten apart. */
    public static int forBrokers(int count) {
        return inARow(10 * count);
    }

    private static synchronized int inARow(int count) {
        for (int tried = 0; tried < RANGE_SIZE; tried += count) {
            int start = next + count > RANGE_SIZE ? 0 : next;
            next = start + count;
            if (IntStream.range(FIRST + start, FIRST + next).allMatch(FreePorts::isFree)) {
                return FIRST + start;
            }
        }
        throw new IllegalStateException("no " + count + " free ports from " + FIRST + " on");
    }

    /** Locks the first free range. If all are taken, it waits for the last. */
    private static FileLock lockRange() {
        try {
            if (LOCK_FILE.toFile().createNewFile()) {
                Files.setPosixFilePermissions(LOCK_FILE, PosixFilePermissions.fromString("rw-rw-rw-"));
            }
            // Closing the channel would release the lock.
            FileChannel channel = FileChannel.open(LOCK_FILE, StandardOpenOption.WRITE);
            for (int range = 0; range < RANGES - 1; range++) {
                FileLock lock = channel.tryLock(range, 1, false);
                if (lock != null) {
                    return lock;
                }
            }
            return channel.lock(RANGES - 1, 1, false);
        } catch (IOException failed) {
            throw new UncheckedIOException("cannot lock a range of ports in " + LOCK_FILE, failed);
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
