package io.lograft.broker.transport;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.lograft.broker.access.SecurityMode;
import io.lograft.client.transport.GrpcChannelBuilders;
import io.lograft.client.transport.Http2Tuning;
import io.lograft.client.transport.Http2WindowTuner;
import io.lograft.model.BrokerId;
import io.lograft.wire.CallHeaders;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The network threads of one broker, and the settings that all its gRPC servers and channels share. One group of
 * threads serves everything but heartbeats and HTTP, and runs the partitions' event loops too. gRPC callbacks run
 * directly on these threads ({@code directExecutor}), so a callback only decodes its message and passes it on, and must
 * never block.
 *
 * <p>With up to 512 MiB of heap, Netty pools no buffer above 16 KiB. That default is kept, although
 * {@code io.netty.allocator.lowMemory=false} would change it. The pool rounds buffers up to a power of two, and one
 * live buffer keeps a chunk of 8 MiB. So stalled readers could exhaust the direct memory before any limit refuses them.
 */
public final class GrpcTransport implements BrokerChannelFactory, AutoCloseable {
    /** Greatest size of one gRPC message from a client, in bytes. */
    public static final int MESSAGE_BYTES_MAX = 16 << 20;

    /**
     * The largest response from another broker. A log may hold batches of up to 64 MiB, which were accepted earlier or
     * came from Kafka, although no client may send them now. One that did not fit would repeatedly break the stream
     * that replicates all partitions of that leader.
     */
    static final int RESPONSE_BYTES_MAX = 80 << 20;

    private static final int CONNECT_TIMEOUT_MS = 2_000;
    /** gRPC allows no less. */
    private static final int KEEP_ALIVE_SECONDS = 10;

    private static final int UNANSWERED_SECONDS_MAX = 3;

    /** Tokens that name many groups are long. */
    private static final int HEADER_BYTES_MAX = 64 << 10;

    /**
     * gRPC's own pool frees a 2 MiB chunk when it is empty, so each burst of batches would allocate and zero a new one.
     */
    private static final ByteBufAllocator BUFFERS = ByteBufAllocator.DEFAULT;

    private final Optional<BrokerTls> tls;
    private final UnaryOperator<NettyChannelBuilder> dialling;
    private final ConnectionAdmission admission;
    private final Duration tickInterval;
    private final ProxiedClientAddresses proxiedAddresses = new ProxiedClientAddresses();
    private final EventLoopGroup eventLoops;
    private final EventLoopGroup heartbeatLoop;
    private final EventLoopGroup httpLoop;
    private final BlockedThreadSocketCloser blockedSockets = new BlockedThreadSocketCloser();
    private final ChannelFactory<ServerChannel> serverSockets;
    private final ChannelFactory<Channel> sockets;

    /** Starts {@code threads} network threads: epoll where the platform has it. */
    public GrpcTransport(int threads) {
        this(threads, ConnectionAdmission.unconfigured(), GrpcInboundRequestLimiter.TICK_INTERVAL);
    }

    GrpcTransport(int threads, ConnectionAdmission admission, Duration tickInterval) {
        this(threads, NetworkTransport.ofThisMachine(), admission, tickInterval);
    }

    GrpcTransport(int threads, NetworkTransport kind, ConnectionAdmission admission, Duration tickInterval) {
        this(threads, kind, Optional.empty(), NettyChannelBuilder::usePlaintext, admission, tickInterval);
    }

    /**
     * Starts the transport of a broker. It identifies itself to other brokers by TLS if it requires TLS itself, and
     * otherwise by a header.
     */
    public static GrpcTransport of(
            int threads, BrokerId self, SecurityMode mode, Optional<BrokerTls> tls, ConnectionAdmission admission) {
        Metadata brokerIdHeader = new Metadata();
        brokerIdHeader.put(CallHeaders.PLAINTEXT_BROKER, self.toString());
        return new GrpcTransport(
                threads,
                NetworkTransport.ofThisMachine(),
                tls,
                channel -> mode == SecurityMode.REQUIRED
                        ? channel.sslContext(tls.orElseThrow().dialling())
                        : channel.usePlaintext().intercept(MetadataUtils.newAttachHeadersInterceptor(brokerIdHeader)),
                admission,
                GrpcInboundRequestLimiter.TICK_INTERVAL);
    }

    private GrpcTransport(
            int threads,
            NetworkTransport kind,
            Optional<BrokerTls> tls,
            UnaryOperator<NettyChannelBuilder> dialling,
            ConnectionAdmission admission,
            Duration tickInterval) {
        this.admission = admission;
        this.tickInterval = tickInterval;
        this.tls = tls;
        this.dialling = dialling;
        IoHandlerFactory polling = kind.newPolling();
        serverSockets = () -> blockedSockets.register(kind.newPort());
        sockets = kind::newConnection;
        eventLoops = new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory("network"), polling);
        heartbeatLoop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("heartbeat"), polling);
        httpLoop = new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("http-sockets"), polling);
    }

    /** The network threads, for loops that share them. */
    public List<ScheduledExecutorService> threads() {
        List<ScheduledExecutorService> threads = new ArrayList<>();
        eventLoops.forEach(threads::add);
        return threads;
    }

    /** Runs the task on a network thread, once each of them has read the messages that have arrived by now. */
    public void afterSocketsAreRead(Runnable task) {
        List<ScheduledExecutorService> threads = threads();
        AtomicInteger unread = new AtomicInteger(threads.size());
        Runnable read = () -> {
            if (unread.decrementAndGet() == 0) {
                task.run();
            }
        };
        // A thread polls its sockets before it runs a task that it has scheduled itself.
        threads.forEach(thread -> thread.execute(() -> thread.schedule(read, 0, TimeUnit.MILLISECONDS)));
    }

    /** A builder for a server that listens at the address. */
    public NettyServerBuilder server(InetSocketAddress address) {
        NettyServerBuilder builder = Http2Tuning.applyTo(
                NettyServerBuilder.forAddress(address), this::throttledSocket, this::admitOnceRegistered);
        Duration idleMax = admission.config().idleMax();
        if (idleMax.isPositive()) {
            builder.maxConnectionIdle(idleMax.toMillis(), TimeUnit.MILLISECONDS);
        }
        return builder.protocolNegotiator(
                        watching(tls.map(BrokerTls::forGrpc).orElseGet(InternalProtocolNegotiators::serverPlaintext)))
                .bossEventLoopGroup(eventLoops)
                .workerEventLoopGroup(eventLoops)
                .withChildOption(ChannelOption.ALLOCATOR, BUFFERS)
                .directExecutor()
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .maxInboundMetadataSize(HEADER_BYTES_MAX)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    private ServerChannel throttledSocket() {
        ServerChannel listening = serverSockets.newChannel();
        listening.pipeline().addLast(admission.grpcAcceptThrottle());
        return listening;
    }

    private void admitOnceRegistered(Channel accepted) {
        accepted.pipeline().addLast(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel connection) {
                admission.acceptGrpc(connection);
            }
        });
    }

    private InternalProtocolNegotiator.ProtocolNegotiator watching(InternalProtocolNegotiator.ProtocolNegotiator next) {
        return new InternalProtocolNegotiator.ProtocolNegotiator() {
            @Override
            public AsciiString scheme() {
                return next.scheme();
            }

            @Override
            public ChannelHandler newHandler(GrpcHttp2ConnectionHandler calls) {
                ClientHeartbeatMonitor.install(calls, tickInterval);
                GrpcInboundRequestLimiter.install(calls, admission, tickInterval);
                return next.newHandler(calls);
            }

            @Override
            public void close() {
                next.close();
            }
        };
    }

    public ConnectionAdmission admission() {
        return admission;
    }

    /** Returns a bootstrap for a non-gRPC server on the same network threads. */
    public ServerBootstrap plainServer() {
        return new ServerBootstrap().group(eventLoops).channelFactory(serverSockets);
    }

    /**
     * Returns the first pipeline handler for a connection to a non-gRPC server. It proxies gRPC clients to this
     * address.
     */
    public ChannelHandler grpcDetector(InetSocketAddress grpc) {
        return new GrpcOnKafkaPortDetector(proxiedAddresses, grpc, Optional.empty());
    }

    /**
     * Returns a bootstrap for HTTP, on a thread that writes no log, so that probes get a response while a disk hangs.
     */
    public ServerBootstrap httpServer() {
        return new ServerBootstrap()
                .group(httpLoop)
                .channelFactory(serverSockets)
                .handler(new AcceptFailureCounter(admission.budgets().refusals()));
    }

    public BlockedThreadSocketCloser blockedSockets() {
        return blockedSockets;
    }

    public ProxiedClientAddresses proxiedAddresses() {
        return proxiedAddresses;
    }

    /**
     * Returns a channel to another broker, which connects on first use and reconnects by itself. The caller shuts it
     * down.
     *
     * <p>An unresponsive connection is closed after a few seconds: the kernel times out unacknowledged data, and pings
     * check an idle connection. Otherwise recovery from a network outage could take as long again as the outage.
     * Without epoll there are only the pings, which need 13 seconds.
     */
    @Override
    public ManagedChannel channel(String host, int port) {
        return channel(host, port, eventLoops, Http2WindowTuner.Memory.UNBOUNDED);
    }

    @Override
    public BrokerChannelFactory forRelays() {
        Http2WindowTuner.Memory memory =
                admission.windows().ofRelays(admission.budgets().relayedResponses(), eventLoops);
        return (host, port) -> channel(host, port, eventLoops, memory);
    }

    @Override
    public BrokerChannelFactory forHeartbeats() {
        return (host, port) -> channel(host, port, heartbeatLoop, Http2WindowTuner.Memory.UNBOUNDED);
    }

    private ManagedChannel channel(String host, int port, EventLoopGroup threads, Http2WindowTuner.Memory memory) {
        return dialling.apply(Http2Tuning.applyTo(GrpcChannelBuilders.to(host, port), sockets, memory))
                .eventLoopGroup(threads)
                .withOption(ChannelOption.ALLOCATOR, BUFFERS)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
                .directExecutor()
                .disableRetry()
                .maxInboundMessageSize(RESPONSE_BYTES_MAX)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(UNANSWERED_SECONDS_MAX, TimeUnit.SECONDS)
                .build();
    }

    /** Ends the network threads; servers and channels must have been shut down before. */
    @Override
    public void close() {
        Stream.of(eventLoops, heartbeatLoop, httpLoop)
                .map(threads -> threads.shutdownGracefully(0, 1_000, TimeUnit.MILLISECONDS))
                .toList()
                .forEach(ended -> ended.awaitUninterruptibly(2_000));
    }
}
