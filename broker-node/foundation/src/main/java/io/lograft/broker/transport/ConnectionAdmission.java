package io.lograft.broker.transport;

import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.ConnectionLimitTracker;
import io.lograft.broker.budget.ConnectionLimitTracker.Closing;
import io.lograft.broker.budget.ConnectionLimits;
import io.lograft.broker.budget.ConnectionLimitsConfig;
import io.lograft.broker.budget.ConnectionRateLimiter;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.budget.UnverifiedBrokerMemoryLimiter;
import io.lograft.client.transport.Http2Tuning;
import io.lograft.model.Failure;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Enforces the connection limits on a broker's ports. Gives each accepted connection a {@link ConnectionPermit}, and
 * closes those that the {@link ConnectionLimitTracker} rejects or evicts. Thread-safe.
 */
public final class ConnectionAdmission {
    /** The time within which a client must authenticate. */
    public static final Duration AUTHENTICATION_TIMEOUT = Duration.ofSeconds(30);

    /**
     * If more connections than this are waiting to be registered or closed, the ports pause briefly after each accept.
     */
    private static final int IN_TRANSIT_MAX = 16;

    private static final long ACCEPT_BACKOFF_MS = 2;

    private static final int LARGE_FRAMES_MAX =
            (int) (MemoryPlan.ofThisProcess().bytes(MemoryBudgetCategory.LARGE_FRAMES) / Http2Tuning.FRAME_BYTES_MAX);

    /** Connections that wait for their loop, to be admitted or to be closed. With many loops, a port can outrun them. */
    private final AtomicInteger inTransit = new AtomicInteger();

    private final BrokerResourcePools budgets;
    private final Optional<Duration> authenticationTimeout;
    private final ConnectionRateLimiter rateLimiter;
    private final Http2WindowMemoryBudget windows = new Http2WindowMemoryBudget();
    /** A large frame is buffered until it is complete, so only a few connections may send such frames. */
    private final Semaphore largeFrames = new Semaphore(LARGE_FRAMES_MAX);

    private final TenantFairSharePool fetchesOfBrokers;

    private final UnverifiedBrokerMemoryLimiter<ConnectionPermit> unverified;
    private final Map<List<SocketAddress>, ConnectionPermit> grpcPermits = new ConcurrentHashMap<>();
    /** Guarded by its own monitor. */
    private final ConnectionLimitTracker<ConnectionPermit> table;

    /**
     * Starts without connections.
     *
     * @param authenticationTimeout empty if clients need not authenticate, in which case they may connect long before
     *     their first request
     */
    public ConnectionAdmission(
            ConnectionLimitsConfig config,
            ConnectionLimits limits,
            BrokerResourcePools budgets,
            Optional<Duration> authenticationTimeout) {
        this.budgets = budgets;
        this.authenticationTimeout = authenticationTimeout;
        this.rateLimiter = new ConnectionRateLimiter(config.perSecondMax());
        this.fetchesOfBrokers =
                new TenantFairSharePool(budgets.heap().plan().bytes(MemoryBudgetCategory.FETCHES_OF_BROKERS));
        this.unverified = new UnverifiedBrokerMemoryLimiter<>(budgets.unverifiedBytesMax());
        this.table =
                new ConnectionLimitTracker<>(config, limits, budgets.heap().account(MemoryBudgetCategory.CONNECTIONS));
    }

    /** Creates an instance with the default settings, and no limit on open files. */
    static ConnectionAdmission unconfigured() {
        return new ConnectionAdmission(
                ConnectionLimitsConfig.DEFAULT,
                ConnectionLimits.of(
                        Integer.MAX_VALUE, MemoryPlan.ofThisProcess().heapBytes(), ConnectionLimitsConfig.UNLIMITED),
                BrokerResourcePools.ofThisProcess(),
                Optional.empty());
    }

    public ConnectionLimitsConfig config() {
        return withTable(ConnectionLimitTracker::config);
    }

    public ConnectionLimits limits() {
        return withTable(ConnectionLimitTracker::limits);
    }

    /** Applies other limits to the connections that arrive from now on. As in Kafka, open connections stay open. */
    public void reconfigure(ConnectionLimitsConfig config) {
        rateLimiter.limitTo(config.perSecondMax());
        synchronized (table) {
            table.reconfigure(
                    config, table.limits().withClientsMax(budgets.heap().plan().heapBytes(), config.clientsMax()));
        }
    }

    public BrokerResourcePools budgets() {
        return budgets;
    }

    Http2WindowMemoryBudget windows() {
        return windows;
    }

    Semaphore largeFrames() {
        return largeFrames;
    }

    TenantFairSharePool fetchesOfBrokers() {
        return fetchesOfBrokers;
    }

    /** Returns the bytes that gRPC connections hold of each kind of network buffer. */
    public Map<MemoryBudgetCategory, LongSupplier> bufferUsage() {
        return Map.of(
                MemoryBudgetCategory.RESPONSES, budgets.responses()::held,
                MemoryBudgetCategory.ORDINARY_REQUESTS, budgets.ordinaryRequests()::held,
                MemoryBudgetCategory.LARGE_REQUESTS, budgets.largeRequests()::held,
                MemoryBudgetCategory.RELAYED_RESPONSES, budgets.relayedResponses()::held,
                MemoryBudgetCategory.FETCHES_OF_BROKERS, fetchesOfBrokers::held,
                MemoryBudgetCategory.GROWN_WINDOWS, windows::heldBytes,
                MemoryBudgetCategory.UNVERIFIED_BROKERS, unverified::heldBytes,
                MemoryBudgetCategory.LARGE_FRAMES, this::largeFrameBytes);
    }

    private long largeFrameBytes() {
        return (long) (LARGE_FRAMES_MAX - largeFrames.availablePermits()) * Http2Tuning.FRAME_BYTES_MAX;
    }

    public ConnectionLimitTracker.Counts counts() {
        return withTable(ConnectionLimitTracker::counts);
    }

    /** The permit of the gRPC connection with these ends; empty if it is closed. */
    public Optional<ConnectionPermit> permitAt(SocketAddress remote, SocketAddress local) {
        return Optional.ofNullable(grpcPermits.get(List.of(remote, local)));
    }

    /**
     * Registers a new gRPC connection. Like the other accept methods, it must run on the connection's loop before the
     * first read.
     */
    void acceptGrpc(Channel connection) {
        ConnectionPermit permit = permit(connection);
        List<SocketAddress> ends = List.of(connection.remoteAddress(), connection.localAddress());
        grpcPermits.put(ends, permit);
        connection.closeFuture().addListener(closed -> grpcPermits.remove(ends, permit));
        withTable(all -> all.arrive(permit, permit.address())).forEach(this::close);
        awaitAuthentication(permit, connection);
    }

    public void acceptKafka(Channel connection) {
        ConnectionPermit permit = permit(connection);
        withTable(all -> all.arriveAsClient(permit, permit.address())).forEach(this::close);
        awaitAuthentication(permit, connection);
    }

    public void acceptHttp(Channel connection) {
        ConnectionPermit permit = permit(connection);
        withTable(all -> all.arriveForHttp(permit, permit.address())).forEach(this::close);
    }

    public void acceptRegistry(Channel connection) {
        ConnectionPermit permit = permit(connection);
        withTable(all -> all.arriveForRegistry(permit, permit.address())).forEach(this::close);
    }

    public void acceptRest(Channel connection) {
        ConnectionPermit permit = permit(connection);
        withTable(all -> all.arriveForRest(permit, permit.address())).forEach(this::close);
    }

    private ConnectionPermit permit(Channel connection) {
        ConnectionPermit permit = new ConnectionPermit(this, connection);
        connection.closeFuture().addListener(closed -> withTable(all -> all.remove(permit)));
        return permit;
    }

    private void awaitAuthentication(ConnectionPermit permit, Channel connection) {
        authenticationTimeout.ifPresent(time -> {
            Runnable check = () -> {
                if (!permit.isAdmitted()) {
                    String why =
                            "a client at " + permit.address() + " did not sign in within " + time.toSeconds() + " s";
                    budgets.refusals().refuse(OverloadLimitName.SIGN_IN_TIME, why);
                    ConnectionCloser.closeGracefully(connection);
                }
            };
            Future<?> timer = connection.eventLoop().schedule(check, time.toMillis(), TimeUnit.MILLISECONDS);
            connection.closeFuture().addListener(closed -> timer.cancel(false));
        });
    }

    /** Applies the client limits. Returns the limit that leaves no room for the client, if there is one. */
    Optional<Closing<ConnectionPermit>> admitClient(ConnectionPermit permit, String address, Tenant tenant) {
        Optional<Closing<ConnectionPermit>> closing = withTable(all -> all.admitClient(permit, address, tenant));
        if (closing.isPresent() && closing.get().connection() == permit) {
            return closing;
        }
        closing.ifPresent(this::close);
        return Optional.empty();
    }

    Failure refuse(Closing<ConnectionPermit> closing) {
        return budgets.refusals().refuse(closing.limit(), closing.why());
    }

    boolean admitBroker(ConnectionPermit permit) {
        return withTable(all -> all.admitBroker(permit));
    }

    boolean admitUnverified(ConnectionPermit permit) {
        Optional<Closing<ConnectionPermit>> displaced;
        boolean isAdmitted;
        synchronized (table) {
            displaced = table.makeRoomForUnverified();
            isAdmitted = table.admitUnverified(permit, permit.address());
        }
        displaced.ifPresent(this::close);
        if (isAdmitted) {
            unverified.open(permit, permit.address());
            permit.channel().closeFuture().addListener(closed -> unverified.remove(permit));
        }
        return isAdmitted;
    }

    /** Called while a frame is read or a lease is locked, so connections are closed in a task of their own. */
    void countUnverified(ConnectionPermit permit, long bytes) {
        for (ConnectionPermit largest : unverified.count(permit, bytes)) {
            String why = "closed a connection from " + largest.address()
                    + " that claims to be a broker's, because such connections hold too much memory";
            largest.channel()
                    .eventLoop()
                    .execute(() -> close(new Closing<>(largest, OverloadLimitName.UNVERIFIED_BROKERS, why)));
        }
    }

    void markProxied(ConnectionPermit permit) {
        synchronized (table) {
            table.markProxied(permit);
        }
    }

    private <T> T withTable(Function<ConnectionLimitTracker<ConnectionPermit>, T> action) {
        synchronized (table) {
            return action.apply(table);
        }
    }

    private void close(Closing<ConnectionPermit> closing) {
        budgets.refusals().refuse(closing.limit(), closing.why());
        Channel connection = closing.connection().channel();
        inTransit.incrementAndGet();
        connection.closeFuture().addListener(closed -> inTransit.decrementAndGet());
        ConnectionCloser.closeNow(connection);
    }

    /**
     * Returns a handler for a listening socket that leaves connections in the kernel's queue while they arrive too
     * fast.
     */
    public ChannelHandler acceptThrottle() {
        return acceptThrottle(rateLimiter, () -> withTable(ConnectionLimitTracker::isCrowdedByProxied));
    }

    /**
     * Returns a handler like {@link #acceptThrottle}, but without the configured rate limit, which must not delay
     * brokers.
     */
    ChannelHandler grpcAcceptThrottle() {
        return acceptThrottle(new ConnectionRateLimiter(ConnectionLimitsConfig.UNLIMITED), () -> false);
    }

    private ChannelHandler acceptThrottle(ConnectionRateLimiter rate, BooleanSupplier isCrowded) {
        return new AcceptFailureCounter(budgets.refusals()) {
            @Override
            public void channelRead(ChannelHandlerContext port, Object accepted) {
                long nowMs =
                        TimeUnit.NANOSECONDS.toMillis(port.executor().ticker().nanoTime());
                if (rate.hasDelayed(nowMs)) {
                    budgets.refusals().refuse(OverloadLimitName.CONNECTION_RATE, "new connections have to wait");
                }
                long pauseMs = rate.pauseMs(nowMs);
                // Connections that were accepted together may still come after a pause has begun.
                if (port.channel().config().isAutoRead()) {
                    boolean isAhead = inTransit.get() > IN_TRANSIT_MAX || isCrowded.getAsBoolean();
                    pause(port, isAhead ? Math.max(pauseMs, ACCEPT_BACKOFF_MS) : pauseMs);
                }
                port.fireChannelRead(accepted);
                if (accepted instanceof Channel connection && connection.isOpen()) {
                    countUntilRegistered(connection.eventLoop());
                }
            }
        };
    }

    /** The loop runs this task after the one that registers the connection. */
    private void countUntilRegistered(EventLoop loop) {
        if (!loop.isShuttingDown()) {
            inTransit.incrementAndGet();
            loop.execute(inTransit::decrementAndGet);
        }
    }

    private void pause(ChannelHandlerContext port, long forRateMs) {
        long pauseMs = forRateMs > 0 ? forRateMs : withTable(ConnectionLimitTracker::takeAcceptPauseMs);
        port.channel().config().setAutoRead(pauseMs == 0);
        if (pauseMs > 0) {
            port.executor().schedule(() -> pause(port, 0), pauseMs, TimeUnit.MILLISECONDS);
        }
    }
}
