package io.lograft.broker.transport;

import io.lograft.broker.budget.AcceptPace;
import io.lograft.broker.budget.Budgets;
import io.lograft.broker.budget.ConnectionConfig;
import io.lograft.broker.budget.ConnectionRoom;
import io.lograft.broker.budget.ConnectionTable;
import io.lograft.broker.budget.ConnectionTable.Closing;
import io.lograft.broker.budget.Limit;
import io.lograft.broker.budget.MemoryUse;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.UnverifiedMemory;
import io.lograft.client.transport.Http2Tuning;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Applies the {@link ConnectionTable} to the ports of a broker: gives each accepted connection a {@link Seat}, and
 * closes those that have to go. Safe for use by several threads.
 */
public final class Doors {
    /** A client that has to sign in may take this long. */
    public static final Duration SIGN_IN_TIME = Duration.ofSeconds(30);

    private final ConnectionConfig config;
    private final ConnectionRoom room;
    private final Budgets budgets;
    private final Optional<Duration> signInTime;
    private final AcceptPace pace;
    /** A large frame is buffered until it is complete, so only a few connections may send such frames. */
    private final Semaphore largeFrames =
            new Semaphore((int) (MemoryUse.LARGE_FRAMES.bytesOfThisProcess() / Http2Tuning.FRAME_BYTES_MAX));

    private final UnverifiedMemory<Seat> unverified;
    private final Map<List<SocketAddress>, Seat> grpcSeats = new ConcurrentHashMap<>();
    /** Guarded by its own monitor. */
    private final ConnectionTable<Seat> table;

    /**
     * Knows no connection yet.
     *
     * @param signInTime empty if clients need no identity: they may connect long before their first request
     */
    public Doors(ConnectionConfig config, ConnectionRoom room, Budgets budgets, Optional<Duration> signInTime) {
        this.config = config;
        this.room = room;
        this.budgets = budgets;
        this.signInTime = signInTime;
        this.pace = new AcceptPace(config.perSecondMax());
        this.unverified = new UnverifiedMemory<>(budgets.unverifiedBytesMax());
        this.table = new ConnectionTable<>(config, room);
    }

    /** With the default settings, for a process whose open files are not limited. */
    static Doors unconfigured() {
        return new Doors(
                ConnectionConfig.DEFAULT,
                ConnectionRoom.of(Integer.MAX_VALUE, Runtime.getRuntime().maxMemory(), ConnectionConfig.UNLIMITED),
                Budgets.ofThisProcess(),
                Optional.empty());
    }

    public ConnectionConfig config() {
        return config;
    }

    public ConnectionRoom room() {
        return room;
    }

    public Budgets budgets() {
        return budgets;
    }

    Semaphore largeFrames() {
        return largeFrames;
    }

    public ConnectionTable.Census census() {
        return decide(ConnectionTable::census);
    }

    /** The seat of the gRPC connection with these ends; empty if it is closed. */
    public Optional<Seat> seatAt(SocketAddress remote, SocketAddress local) {
        return Optional.ofNullable(grpcSeats.get(List.of(remote, local)));
    }

    /** On the connection's loop, before it is read; the same for the next two. */
    void enterGrpc(Channel connection) {
        Seat seat = seat(connection);
        List<SocketAddress> ends = List.of(connection.remoteAddress(), connection.localAddress());
        grpcSeats.put(ends, seat);
        connection.closeFuture().addListener(closed -> grpcSeats.remove(ends, seat));
        decide(all -> all.arrive(seat, seat.address())).forEach(this::close);
        awaitSignIn(seat, connection);
    }

    public void enterKafka(Channel connection) {
        Seat seat = seat(connection);
        decide(all -> all.arriveAsClient(seat, seat.address())).forEach(this::close);
        awaitSignIn(seat, connection);
    }

    public void enterHttp(Channel connection) {
        Seat seat = seat(connection);
        decide(all -> all.arriveForHttp(seat, seat.address())).forEach(this::close);
    }

    private Seat seat(Channel connection) {
        Seat seat = new Seat(this, connection);
        connection.closeFuture().addListener(closed -> decide(all -> all.remove(seat)));
        return seat;
    }

    private void awaitSignIn(Seat seat, Channel connection) {
        signInTime.ifPresent(time -> {
            Runnable check = () -> {
                if (!seat.isSettled()) {
                    String why = "a client at " + seat.address() + " did not sign in within " + time.toSeconds() + " s";
                    budgets.refusals().refuse(Limit.SIGN_IN_TIME, why);
                    Closings.soon(connection);
                }
            };
            Future<?> timer = connection.eventLoop().schedule(check, time.toMillis(), TimeUnit.MILLISECONDS);
            connection.closeFuture().addListener(closed -> timer.cancel(false));
        });
    }

    /** Returns why the client is refused; its connection is left to the caller then. */
    Optional<String> signIn(Seat seat, String address, Tenant tenant) {
        Optional<Closing<Seat>> closing = decide(all -> all.signIn(seat, address, tenant));
        if (closing.isPresent() && closing.get().connection() == seat) {
            return closing.map(own -> budgets.refusals().refuse(own.limit(), own.why()));
        }
        closing.ifPresent(this::close);
        return Optional.empty();
    }

    boolean signInBroker(Seat seat) {
        return decide(all -> all.signInBroker(seat));
    }

    boolean signInUnverified(Seat seat) {
        Optional<Closing<Seat>> displaced;
        boolean isSeated;
        synchronized (table) {
            displaced = table.makeRoomForUnverified();
            isSeated = table.signInUnverified(seat, seat.address());
        }
        displaced.ifPresent(this::close);
        if (isSeated) {
            unverified.open(seat, seat.address());
            seat.channel().closeFuture().addListener(closed -> unverified.remove(seat));
        }
        return isSeated;
    }

    /** Called while a frame is read or a lease is locked, so connections are closed in a task of their own. */
    void countUnverified(Seat seat, long bytes) {
        for (Seat largest : unverified.count(seat, bytes)) {
            String why = "closed a connection from " + largest.address()
                    + " that claims to be a broker's, because such connections hold too much memory";
            largest.channel().eventLoop().execute(() -> close(new Closing<>(largest, Limit.UNVERIFIED_BROKERS, why)));
        }
    }

    void carry(Seat seat) {
        synchronized (table) {
            table.carry(seat);
        }
    }

    private <T> T decide(Function<ConnectionTable<Seat>, T> question) {
        synchronized (table) {
            return question.apply(table);
        }
    }

    private void close(Closing<Seat> closing) {
        budgets.refusals().refuse(closing.limit(), closing.why());
        Closings.now(closing.connection().channel());
    }

    /** For the pipeline of a listening socket: leaves connections in the kernel's queue while they come too fast. */
    public ChannelHandler pacing() {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext port, Object accepted) {
                long pauseMs = pace.pauseMs(
                        TimeUnit.NANOSECONDS.toMillis(port.executor().ticker().nanoTime()));
                if (pauseMs > 0) {
                    port.channel().config().setAutoRead(false);
                    port.executor()
                            .schedule(() -> port.channel().config().setAutoRead(true), pauseMs, TimeUnit.MILLISECONDS);
                }
                port.fireChannelRead(accepted);
            }
        };
    }
}
