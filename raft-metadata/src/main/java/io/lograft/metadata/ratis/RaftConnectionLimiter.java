package io.lograft.metadata.ratis;

import io.lograft.access.PendingConnections;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;

/**
 * Limits the number and lifetime of connections to the Raft port that have not yet made a call that
 * {@link RaftPortAuthenticator} accepts. A real voter makes a call as soon as it connects. Thread-safe.
 */
final class RaftConnectionLimiter implements ServerInterceptor {
    static final int WAITING_MAX = 32;

    private static final long WAIT_SECONDS_MAX = 30;

    private final PendingConnections<Channel> pending = new PendingConnections<>();
    private final Map<SocketAddress, Channel> byRemoteEnd = new HashMap<>();

    /** Wraps a protocol negotiator, so that its connections are limited. */
    InternalProtocolNegotiator.ProtocolNegotiator wrap(InternalProtocolNegotiator.ProtocolNegotiator next) {
        return new InternalProtocolNegotiator.ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
                return next.scheme();
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
                return new ChannelInboundHandlerAdapter() {
                    @Override
                    public void handlerAdded(ChannelHandlerContext context) {
                        context.pipeline().replace(this, null, next.newHandler(grpc));
                        addPending(context.channel());
                    }
                };
            }

            @Override
            public void close() {
                next.close();
            }
        };
    }

    private synchronized void addPending(Channel connection) {
        InetSocketAddress remote = (InetSocketAddress) connection.remoteAddress();
        pending.add(connection, remote.getAddress().getHostAddress());
        byRemoteEnd.put(remote, connection);
        Runnable expiry = () -> {
            if (removePending(remote, connection)) {
                closeNow(connection);
            }
        };
        Future<?> timer = connection.eventLoop().schedule(expiry, WAIT_SECONDS_MAX, TimeUnit.SECONDS);
        connection.closeFuture().addListener(closed -> {
            timer.cancel(false);
            removePending(remote, connection);
        });
        if (pending.size() > WAITING_MAX) {
            closeNow(pending.evict());
        }
    }

    private synchronized boolean removePending(SocketAddress remote, Channel connection) {
        byRemoteEnd.remove(remote, connection);
        return pending.remove(connection);
    }

    /** Closes below gRPC, which would wait for the client. */
    private static void closeNow(Channel connection) {
        ChannelHandlerContext first = connection.pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        synchronized (this) {
            pending.remove(byRemoteEnd.remove(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
        }
        return next.startCall(call, headers);
    }
}
