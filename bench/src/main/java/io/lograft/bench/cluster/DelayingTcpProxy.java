package io.lograft.bench.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy that delays each direction, to simulate network latency in benchmarks. Unlike the kernel's netem, it
 * needs neither root nor a kernel module.
 */
final class DelayingTcpProxy implements Closeable {
    private static final int CHUNKS_MAX = 256;

    private final ServerSocket server;
    private final int targetPort;
    private final long delayNs;

    /** An empty chunk is the end of the stream. */
    private record Chunk(long dueNs, ByteBuffer bytes) {}

    DelayingTcpProxy(int port, int targetPort, Duration delay) throws IOException {
        server = new ServerSocket(port, 128, InetAddress.getLoopbackAddress());
        this.targetPort = targetPort;
        delayNs = delay.toNanos();
        Thread.ofPlatform().daemon().start(this::accept);
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                connect(server.accept());
            } catch (IOException e) {
                // The relay was closed, or the broker is down. The client sees that its connection has ended.
            }
        }
    }

    private void connect(Socket client) throws IOException {
        try {
            Socket broker = new Socket(InetAddress.getLoopbackAddress(), targetPort);
            forward(client, broker);
            forward(broker, client);
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    private void forward(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        BlockingQueue<Chunk> line = new ArrayBlockingQueue<>(CHUNKS_MAX);
        Thread reader = Thread.ofPlatform().daemon().start(() -> read(from, line));
        Thread.ofPlatform().daemon().start(() -> {
            write(line, to);
            reader.interrupt();
        });
    }

    private void read(Socket from, BlockingQueue<Chunk> line) {
        byte[] buffer = new byte[64 << 10];
        try {
            int count;
            do {
                count = readOrZero(from, buffer);
                line.put(new Chunk(System.nanoTime() + delayNs, ByteBuffer.wrap(Arrays.copyOf(buffer, count))));
            } while (count > 0);
        } catch (InterruptedException writerHasEnded) {
            Thread.currentThread().interrupt();
        }
    }

    private static int readOrZero(Socket from, byte[] buffer) {
        try {
            return Math.max(0, from.getInputStream().read(buffer));
        } catch (IOException broken) {
            return 0;
        }
    }

    /** Closing the socket ends the other direction too. */
    private static void write(BlockingQueue<Chunk> line, Socket to) {
        try (to) {
            for (Chunk chunk = line.take(); chunk.bytes().hasRemaining(); chunk = line.take()) {
                while (chunk.dueNs() - System.nanoTime() > 0) {
                    LockSupport.parkNanos(chunk.dueNs() - System.nanoTime());
                }
                to.getOutputStream().write(chunk.bytes().array());
            }
        } catch (IOException | InterruptedException broken) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
