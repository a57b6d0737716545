package io.lograft.broker.transport;

import io.netty.channel.Channel;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

/** The kind of sockets that a broker's network threads use. */
public enum NetworkTransport {
    /** Netty's native library for Linux. */
    EPOLL,
    /** The JDK's sockets, which every system has. They cannot limit how long sent data may stay unacknowledged. */
    NIO;

    static NetworkTransport ofThisMachine() {
        return Epoll.isAvailable() ? EPOLL : NIO;
    }

    /** Returns a line for the broker's log, with the reason if there is no epoll. */
    public static String describeThisMachine() {
        return switch (ofThisMachine()) {
            case EPOLL -> "the network transport is epoll";
            case NIO -> "the network transport is NIO, because epoll is not available: " + whyNoEpoll();
        };
    }

    /** The outer error may be an {@code ExceptionInInitializerError}, which has no message. */
    private static Throwable whyNoEpoll() {
        Throwable reason = Epoll.unavailabilityCause();
        while (reason.getCause() != null) {
            reason = reason.getCause();
        }
        return reason;
    }

    IoHandlerFactory newPolling() {
        return this == EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    }

    ServerChannel newPort() {
        return this == EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
    }

    Channel newConnection() {
        return this == EPOLL ? new EpollSocketChannel() : new NioSocketChannel();
    }
}
