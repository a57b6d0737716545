package io.lograft.broker.app.listeners;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Reserves a TCP port for a starting broker until its listener opens. Meanwhile connections to the port are refused, as
 * if the broker were stopped. On systems other than Linux, it only checks that the port is free, and does not hold it.
 */
final class ReservedPort implements AutoCloseable {
    /** Other systems drop the connections to a bound port that does not listen, so clients would wait for a timeout. */
    private static final boolean IS_HELD = System.getProperty("os.name").equals("Linux");

    private static final int LISTEN_ATTEMPTS = 40;
    private static final Duration LISTEN_BACKOFF = Duration.ofMillis(50);

    /** Opens a listener. */
    @FunctionalInterface
    interface ListenerFactory<T> {
        T listenAt(InetSocketAddress address) throws IOException;
    }

    private final SocketChannel socket;
    private final InetSocketAddress address;

    private ReservedPort(SocketChannel socket, InetSocketAddress address) {
        this.socket = socket;
        this.address = address;
    }

    /** Throws if another program listens there, or if the address is none of this machine. */
    static ReservedPort at(InetSocketAddress address) throws IOException {
        if (address.isUnresolved()) {
            throw new UnknownHostException("the host " + address.getHostString() + " has no address");
        }
        try {
            return bind(SocketChannel.open(), address);
        } catch (BindException inUse) {
            // The connections of the last run may linger. Such a reservation does not keep other programs out.
            return bind(SocketChannel.open().setOption(StandardSocketOptions.SO_REUSEADDR, true), address);
        }
    }

    private static ReservedPort bind(SocketChannel socket, InetSocketAddress address) throws IOException {
        try {
            int port = socket.bind(address).socket().getLocalPort();
            if (!IS_HELD) {
                socket.close();
            }
            return new ReservedPort(socket, new InetSocketAddress(address.getAddress(), port));
        } catch (IOException unusable) {
            socket.close();
            throw unusable;
        }
    }

    /** Returns the bound address, with the actual port if port 0 was requested. */
    InetSocketAddress address() {
        return address;
    }

    /**
     * Frees the port, and opens its listener. The port can stay in use for a moment, for example while a program that
     * lists open files refers to the reservation. So this tries for two seconds before it throws.
     */
    <T> T openListener(ListenerFactory<T> factory) throws IOException {
        close();
        for (int attempt = 1; attempt < LISTEN_ATTEMPTS; attempt++) {
            try {
                return factory.listenAt(address);
            } catch (IOException stillInUse) {
                LockSupport.parkNanos(LISTEN_BACKOFF.toNanos());
            }
        }
        return factory.listenAt(address);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
