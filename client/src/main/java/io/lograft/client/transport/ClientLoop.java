package io.lograft.client.transport;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.lograft.client.core.ServerAddress;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The single event loop thread of an SDK connection. It does the network I/O, runs callbacks and timers, and owns the
 * client's state. gRPC uses {@code directExecutor}, so nothing that runs here may block. All methods are thread-safe.
 */
public final class ClientLoop implements AutoCloseable {
    static final int MESSAGE_BYTES_MAX = 80 << 20;
    /** A stream takes about this much before it is no longer ready. */
    static final int ON_READY_THRESHOLD_BYTES = 1 << 20;

    /** The failure of calls that are pending when the client closes. */
    public static final Failure CLOSED = new Failure(ErrorCode.UNAVAILABLE, "the client is closed");

    static {
        GrpcCoreProviders.registerMissing();
    }

    private final EventLoopGroup group;
    private final EventLoop loop;
    private final ChannelFactory<Channel> sockets;
    /** Each completes a future that the loop has not completed yet. */
    private final Set<Runnable> endings = ConcurrentHashMap.newKeySet();

    private final ClientLoopExitWatcher exitWatcher = new ClientLoopExitWatcher(this::end);

    private volatile boolean hasEnded;

    public ClientLoop() {
        boolean isEpoll = Epoll.isAvailable();
        DefaultThreadFactory threads = new DefaultThreadFactory("lograft-client", true);
        ThreadFactory watched = task -> exitWatcher.watch(threads.newThread(task));
        group = new MultiThreadIoEventLoopGroup(
                1, watched, isEpoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        loop = group.next();
        sockets = isEpoll ? EpollSocketChannel::new : NioSocketChannel::new;
    }

    /** Milliseconds of a monotonic clock, the same for all threads. */
    public static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }

    /** Runs the task on the loop, after those handed over before. */
    public void execute(Runnable task) {
        if (!loop.isShuttingDown()) {
            loop.execute(task);
        }
    }

    /** Runs the task on the loop after a delay. */
    public void schedule(Runnable task, long delayMs) {
        if (!loop.isShuttingDown()) {
            loop.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * Returns the future, and completes it with {@code atEnd} if the loop stops first. A stopped loop drops its tasks
     * and timers, so every future that an application may wait for must pass through here.
     */
    public <T> CompletableFuture<T> orAtEnd(CompletableFuture<T> future, T atEnd) {
        return endWith(future, () -> future.complete(atEnd));
    }

    /** Returns the future, and fails it if the loop stops first. */
    public <T> CompletableFuture<T> failAtEnd(CompletableFuture<T> future, Supplier<Throwable> failure) {
        return endWith(future, () -> future.completeExceptionally(failure.get()));
    }

    private <T> CompletableFuture<T> endWith(CompletableFuture<T> future, Runnable ending) {
        endings.add(ending);
        future.whenComplete((result, failure) -> endings.remove(ending));
        if (hasEnded) {
            ending.run();
        }
        return future;
    }

    /** Returns the future, and completes it with {@link #CLOSED} if the loop stops first. */
    public <R> CompletableFuture<ClientRpcSender.Reply<R>> orClosed(CompletableFuture<ClientRpcSender.Reply<R>> reply) {
        return orAtEnd(reply, ClientRpcSender.Reply.failed(CLOSED));
    }

    /** Returns true once the loop is closed, or a callback has called {@code System.exit} on it. */
    public boolean hasEnded() {
        return hasEnded;
    }

    /** Returns true if the caller runs on the client loop's thread, where nothing may block. */
    public boolean isInLoop() {
        return loop.inEventLoop();
    }

    ManagedChannel channel(
            ServerAddress address,
            int connectTimeoutMs,
            ClientChannelSecurity security,
            ClientInterceptor... interceptors) {
        NettyChannelBuilder channel = security.tunnel()
                .map(ClientLoop::toTunnel)
                .orElseGet(() ->
                        Http2Tuning.applyTo(GrpcChannelBuilders.ofClient(address.host(), address.port()), sockets));
        return security.applyTo(channel)
                .intercept(interceptors)
                .eventLoopGroup(group)
                .userAgent(userAgent())
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectTimeoutMs)
                .directExecutor()
                .disableRetry()
                .disableServiceConfigLookUp()
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS)
                .build();
    }

    private static NettyChannelBuilder toTunnel(Path socket) {
        NettyChannelBuilder channel = Epoll.isAvailable()
                ? Http2Tuning.applyTo(
                        NettyChannelBuilder.forAddress(new DomainSocketAddress(socket.toFile())),
                        EpollDomainSocketChannel::new)
                : Http2Tuning.applyTo(
                        NettyChannelBuilder.forAddress(UnixDomainSocketAddress.of(socket)),
                        NioDomainSocketChannel::new);
        // Such a socket has no keep-alive, and Netty would warn of the option.
        return channel.overrideAuthority("localhost").withOption(ChannelOption.SO_KEEPALIVE, null);
    }

    /** The manifest of an application's own jar may have replaced ours, and its version is not the SDK's. */
    private static String userAgent() {
        Package own = ClientLoop.class.getPackage();
        boolean isOurs = "Lograft".equals(own.getImplementationTitle());
        return isOurs ? "lograft-java/" + own.getImplementationVersion() : "lograft-java";
    }

    /**
     * Stops the thread without a quiet period. An exiting JVM waits for threads in native code, where this one almost
     * always is.
     */
    @Override
    public void close() {
        var ended = group.shutdownGracefully(0, 200, TimeUnit.MILLISECONDS);
        if (!isInLoop()) {
            ended.awaitUninterruptibly(500);
        }
        exitWatcher.close();
        end();
    }

    private void end() {
        hasEnded = true;
        endings.forEach(Runnable::run);
    }
}
