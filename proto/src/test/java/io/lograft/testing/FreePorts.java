package io.lograft.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Finds ports that stay free while a test has its server stopped. They lie below those of outgoing connections, each test
 * process of a build has a range of its own, and it hands that out in turn.
 */
public final class FreePorts {
    private static final int RANGES = 4;
    private static final int RANGE_SIZE = 2_500;
    private static final int FIRST = 10_000 + Integer.getInteger("test.fork", 0) % RANGES * RANGE_SIZE;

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

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException taken) {
            return false;
        }
    }
}
