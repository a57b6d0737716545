package io.lograft.broker.sim;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.proto.v1.ConsultRequest;
import io.lograft.proto.v1.ControllerServiceGrpc;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/**
 * One gRPC call between two processes. Each direction keeps its order. Messages wait while the link is cut, until the
 * keep-alive breaks the call; then those under way are lost, or arrive after their sender has seen the break.
 */
public final class SimCall<Q, R> extends ClientCall<Q, R> {
    private static final long KEEPALIVE_MS = 1_500;
    private static final long STALL_CHECK_MS = 40;
    private static final int FULL_AT = 6;
    private static final int LATE_MS_MAX = 75;
    /** gRPC counts deadlines on the machine's clock, so virtual time has its own. */
    private static final Map<String, Long> DEADLINES_MS =
            Map.of("Probe", 250L, "FindController", 1_000L, "Submit", 15_000L, "VerifyReplica", 10_000L);

    private static final Status REFUSED = Status.UNAVAILABLE.withCause(new ConnectException("connection refused"));

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimNetwork network;
    private final MethodDescriptor<Q, R> method;
    private final String name;
    private final SimProcess client;
    /** Null where no process listens. */
    private final SimProcess server;

    private final Direction up;
    private final Direction down;
    private Listener<R> atClient;
    private ServerCall.Listener<Q> atServer;
    private boolean isBroken;
    private boolean isFull;

    public SimCall(SimCluster cluster, MethodDescriptor<Q, R> method, SimProcess client, SimProcess server) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.network = cluster.network();
        this.method = method;
        this.name = method.getBareMethodName();
        this.client = client;
        this.server = server;
        this.up = new Direction(client, server);
        this.down = new Direction(server, client);
    }

    /** A stuck write blocks a broker's sockets, but for its own calls to controllers, which have their own thread. */
    private boolean isBlocked() {
        return (server != null && server.isAlive() && server.machine().areSocketsUnread())
                || (client.isAlive()
                        && client.machine().areSocketsUnread()
                        && !ControllerServiceGrpc.SERVICE_NAME.equals(method.getServiceName()));
    }

    boolean isSessionOf(SimProcess broker) {
        return client == broker && name.equals("Session");
    }

    boolean isReplication() {
        return name.equals("Replicate");
    }

    @Override
    public void start(Listener<R> listener, Metadata headers) {
        atClient = listener;
        if (server == null) {
            isBroken = true;
            down.add(() -> closeClient(REFUSED, new Metadata()));
            return;
        }
        client.calls().add(this);
        server.calls().add(this);
        up.send(() -> atServer = startServer(server.serving(method), headers));
        if (DEADLINES_MS.containsKey(name)) {
            // The table's deadlines are shorter than the real ones, so a slow link must not use them up.
            long roundTripMs = 2L * network.linkDelayMs(client.id(), server.id());
            world.after(DEADLINES_MS.get(name) + roundTripMs, () -> giveUp(Status.DEADLINE_EXCEEDED));
        }
    }

    private <A> ServerCall.Listener<Q> startServer(ServerMethodDefinition<Q, A> served, Metadata headers) {
        return served.getServerCallHandler().startCall(new ServerSide<>(served.getMethodDescriptor()), headers);
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendMessage(Q message) {
        up.send(() -> atServer.onMessage(message));
        if (message instanceof ConsultRequest questions && server != null && client.isAlive()) {
            cluster.transactions().ifPresent(run -> run.consulted(server.id(), questions));
        }
    }

    @Override
    public void halfClose() {
        up.send(() -> atServer.onHalfClose());
    }

    @Override
    public void cancel(String message, Throwable cause) {
        giveUp(Status.CANCELLED);
    }

    private void giveUp(Status status) {
        if (!down.isClosed) {
            up.send(this::cancelServer);
            closeClient(status, new Metadata());
        }
    }

    private void closeClient(Status status, Metadata trailers) {
        down.isClosed = true;
        client.calls().remove(this);
        if (server != null) {
            server.calls().remove(this);
        }
        atClient.onClose(status, trailers);
    }

    private void cancelServer() {
        up.isClosed = true;
        if (atServer != null) {
            atServer.onCancel();
        }
    }

    /** Both sides notice, each in its own time. */
    void breakNow() {
        if (isBroken) {
            return;
        }
        isBroken = true;
        world.trace(() -> name + " " + client.id() + "->" + server.id() + " breaks");
        if (world.chance(0.7)) {
            up.waiting.clear();
            down.waiting.clear();
        }
        up.add(this::cancelServer);
        down.add(() -> closeClient(Status.UNAVAILABLE, new Metadata()));
    }

    /** Answers go through the marshallers of both sides, as a follower reads its leader's in a way of its own. */
    private final class ServerSide<A> extends ServerCall<Q, A> {
        private final MethodDescriptor<Q, A> served;

        ServerSide(MethodDescriptor<Q, A> served) {
            this.served = served;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(A message) {
            down.send(() -> atClient.onMessage(method.parseResponse(served.streamResponse(message))));
            isFull |= down.waiting.size() >= FULL_AT;
        }

        @Override
        public boolean isReady() {
            return !isFull;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            up.isClosed = true;
            down.send(() -> closeClient(status, trailers));
        }

        @Override
        public boolean isCancelled() {
            return up.isClosed;
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return served;
        }
    }

    private final class Direction {
        private final SimProcess from;
        private final SimProcess to;
        private final Deque<Runnable> waiting = new ArrayDeque<>();
        private boolean isPumping;
        /** The receiver takes nothing more. */
        private boolean isClosed;

        private long stalledSinceMs = Long.MAX_VALUE;

        /** When the last message leaves a slow link. Later ones must not overtake it after the link has healed. */
        private long delayedUntilMs = -1;

        Direction(SimProcess from, SimProcess to) {
            this.from = from;
            this.to = to;
        }

        void send(Runnable delivery) {
            if (isBroken || isClosed || !from.isAlive()) {
                return;
            }
            int linkMs = network.linkDelayMs(from.id(), to.id());
            if (linkMs == 0 && delayedUntilMs < world.nowMs()) {
                add(delivery);
                return;
            }
            delayedUntilMs = Math.max(delayedUntilMs, world.nowMs() + linkMs);
            world.after(delayedUntilMs - world.nowMs(), () -> {
                if (!isBroken) {
                    add(delivery);
                }
            });
        }

        void add(Runnable delivery) {
            waiting.add(delivery);
            if (!isPumping) {
                isPumping = true;
                boolean isToController = name.equals("Session") || name.equals("Submit");
                world.after(delayMs() + (isToController ? network.sessionDelayMs() : 0), this::pump);
            }
        }

        private long delayMs() {
            return isBroken && waiting.size() > 1 ? world.between(0, LATE_MS_MAX) : network.delayMs();
        }

        private void pump() {
            if (isClosed || !to.isAlive()) {
                return;
            }
            if (to.isPaused() || isBlocked()) {
                world.after(STALL_CHECK_MS, this::pump);
            } else if (!isBroken && !network.isUp(from.id(), to.id())) {
                stall();
            } else {
                deliver();
            }
        }

        private void stall() {
            stalledSinceMs = Math.min(stalledSinceMs, world.nowMs());
            if (world.nowMs() - stalledSinceMs >= KEEPALIVE_MS) {
                breakNow();
            }
            world.after(STALL_CHECK_MS, this::pump);
        }

        private void deliver() {
            stalledSinceMs = Long.MAX_VALUE;
            for (int count = world.between(1, 4); count > 0 && !waiting.isEmpty() && !isClosed; count--) {
                waiting.remove().run();
            }
            if (isFull && down.waiting.size() <= FULL_AT / 2 && !up.isClosed) {
                isFull = false;
                atServer.onReady();
            }
            isPumping = !waiting.isEmpty();
            if (isPumping) {
                world.after(delayMs(), this::pump);
            }
        }
    }
}
