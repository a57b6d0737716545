package io.lograft.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.lograft.client.core.ClientMetadataCache;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientMetadataWaitDeadline;
import io.lograft.client.core.ServerAddress;
import io.lograft.client.core.TopicReplaced;
import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.DescribeClusterRequest;
import io.lograft.proto.v1.LeaderHint;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.WatchMetadataRequest;
import io.lograft.proto.v1.WatchMetadataResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Keeps the SDK's cluster metadata current through a stream of updates from one broker. It switches to the next broker
 * if the stream breaks, the first response is late, or a probe of the broker fails.
 *
 * <p>If the metadata seems stale, it opens a second stream to another broker. The first stream is kept until the second
 * delivers a response, because the second broker may be the faulty one.
 *
 * <p>Owned by: client loop, except for {@link #view}, {@link #await} and {@link #start}, which are thread-safe.
 */
public final class ClientMetadataUpdater {
    private static final long FIRST_ANSWER_MS = 3_000;
    private static final long PROBE_EVERY_MS = 2_000;
    private static final long PROBE_TIMEOUT_MS = 2_000;
    private static final long SUSPECT_AGAIN_MS = 2_000;

    /**
     * A broker that reports no controller this many times in a row may be partitioned away, and would then push no more
     * changes.
     */
    private static final int PROBES_WITHOUT_CONTROLLER = 4;

    private final ClientLoop loop;
    private final ClientConnectionPool connections;
    private final ClientMetadataCache cache = new ClientMetadataCache();
    private final List<Consumer<ClientMetadataSnapshot>> listeners = new ArrayList<>();
    private final List<Consumer<TopicReplaced>> replacementListeners = new ArrayList<>();
    private final List<Waiter> waiters = new ArrayList<>();

    private volatile ClientMetadataSnapshot view = ClientMetadataSnapshot.EMPTY;
    private boolean isStarted;
    private boolean isClosed;
    private Watch watch;
    /** The second watch; null while there is none. */
    private Watch secondWatch;

    private int attempts;
    private int failures;
    private long suspectedMs = Long.MIN_VALUE / 2;
    private Failure lastFailure = new Failure(ErrorCode.UNAVAILABLE, "no broker was asked yet");
    /** Why no broker provides metadata; null while one does, or some have not been tried. */
    private volatile Failure outage;

    private record Waiter(
            Predicate<ClientMetadataSnapshot> isEnough,
            ClientMetadataWaitDeadline deadline,
            CompletableFuture<ClientRpcSender.Reply<ClientMetadataSnapshot>> done) {}

    ClientMetadataUpdater(ClientLoop loop, ClientConnectionPool connections) {
        this.loop = loop;
        this.connections = connections;
    }

    /** The newest view. */
    public ClientMetadataSnapshot view() {
        return view;
    }

    /** Starts watching, unless that has begun. */
    public void start() {
        loop.execute(() -> {
            if (!isStarted && !isClosed) {
                isStarted = true;
                openNext();
            }
        });
    }

    /** Completes with the first view that satisfies the predicate, or with the last failure after the timeout. */
    public CompletableFuture<ClientRpcSender.Reply<ClientMetadataSnapshot>> await(
            Predicate<ClientMetadataSnapshot> isEnough, long timeoutMs) {
        return await(isEnough, timeoutMs, timeoutMs);
    }

    /**
     * Waits for a view that satisfies the predicate. {@code timeoutMs} runs only while a broker responds, and
     * {@code timeoutMsMax} limits the whole wait.
     */
    public CompletableFuture<ClientRpcSender.Reply<ClientMetadataSnapshot>> await(
            Predicate<ClientMetadataSnapshot> isEnough, long timeoutMs, long timeoutMsMax) {
        CompletableFuture<ClientRpcSender.Reply<ClientMetadataSnapshot>> done = new CompletableFuture<>();
        start();
        loop.execute(() -> {
            if (isEnough.test(view)) {
                done.complete(new ClientRpcSender.Reply<>(view, null));
                return;
            }
            Waiter waiter = new Waiter(
                    isEnough, new ClientMetadataWaitDeadline(timeoutMs, timeoutMsMax, ClientLoop.nowMs()), done);
            waiters.add(waiter);
            checkDeadline(waiter);
        });
        return loop.orAtEnd(done, new ClientRpcSender.Reply<>(ClientMetadataSnapshot.EMPTY, ClientLoop.CLOSED));
    }

    /** Returns why no known broker can be reached, or empty if one can. Thread-safe. */
    public Optional<Failure> outage() {
        return Optional.ofNullable(outage);
    }

    private void checkDeadline(Waiter waiter) {
        boolean isAnswered = watch != null && watch.hasAnswered;
        long leftMs = isClosed ? 0 : waiter.deadline().leftMs(isAnswered, ClientLoop.nowMs());
        if (leftMs > 0 && waiters.contains(waiter)) {
            loop.schedule(() -> checkDeadline(waiter), leftMs);
            return;
        }
        waiters.remove(waiter);
        waiter.done().complete(new ClientRpcSender.Reply<>(view, lastFailure));
    }

    /** Why the last watch ended. */
    Failure lastFailure() {
        return lastFailure;
    }

    /** Calls the listener on the loop with every view from now on. */
    public void onChange(Consumer<ClientMetadataSnapshot> listener) {
        listeners.add(listener);
    }

    /** Removes a listener. */
    public void removeListener(Consumer<ClientMetadataSnapshot> listener) {
        listeners.remove(listener);
    }

    /**
     * Calls the listener on the loop for each replaced topic: after {@link #view} shows it, and before the other
     * listeners.
     */
    public void onTopicReplaced(Consumer<TopicReplaced> listener) {
        replacementListeners.add(listener);
    }

    /** Removes a listener that {@link #onTopicReplaced} has added. */
    public void removeReplacementListener(Consumer<TopicReplaced> listener) {
        replacementListeners.remove(listener);
    }

    /** Applies a broker's leader hint at once. */
    void hint(TopicId topic, int partition, LeaderHint hint) {
        if (cache.applyHint(topic, partition, MetadataUpdateProtoDecoder.leader(hint), hint.getLeaderEpoch())) {
            publish(List.of());
        }
    }

    /** Opens a second watch to another broker, because the metadata seems stale. Rate-limited. */
    public void suspectStale() {
        long nowMs = ClientLoop.nowMs();
        if (watch == null || nowMs - suspectedMs < SUSPECT_AGAIN_MS) {
            return;
        }
        suspectedMs = nowMs;
        if (secondWatch != null) {
            secondWatch.cancel("it gave no answer in time");
        }
        ServerAddress address = nextAddress();
        if (address.equals(watch.address)) {
            address = nextAddress();
        }
        secondWatch = new Watch(address);
        secondWatch.open();
    }

    void close() {
        isClosed = true;
        if (watch != null) {
            watch.cancel("the client is closed");
        }
        if (secondWatch != null) {
            secondWatch.cancel("the client is closed");
        }
        waiters.forEach(waiter -> waiter.done().complete(new ClientRpcSender.Reply<>(view, ClientLoop.CLOSED)));
        waiters.clear();
    }

    private void openNext() {
        if (isClosed) {
            return;
        }
        watch = new Watch(nextAddress());
        watch.open();
    }

    private ServerAddress nextAddress() {
        List<ServerAddress> candidates = connections.candidates();
        return candidates.get(attempts++ % candidates.size());
    }

    private void onWatchEnded(Watch ended, Failure failure) {
        if (ended == secondWatch) {
            secondWatch = null;
        }
        if (ended != watch || isClosed) {
            return;
        }
        watch = secondWatch;
        secondWatch = null;
        lastFailure = failure;
        if (watch != null) {
            return;
        }
        if (failure.code() == ErrorCode.UNAUTHENTICATED
                && failures >= connections.candidates().size()) {
            // Every broker was asked, and waiting does not make a password right.
            List<Waiter> refused = List.copyOf(waiters);
            waiters.clear();
            refused.forEach(waiter -> waiter.done().complete(new ClientRpcSender.Reply<>(view, failure)));
        }
        failures++;
        int candidateCount = connections.candidates().size();
        outage = failures < candidateCount ? null : failure.withPrefix(ended.address + ": ");
        loop.schedule(this::openNext, failures < candidateCount ? 0 : Backoff.REQUESTS.delayMs(failures));
    }

    private void publish(List<TopicReplaced> replaced) {
        ClientMetadataSnapshot newest = cache.view();
        view = newest;
        connections.viewChanged(newest);
        List.copyOf(replacementListeners).forEach(replaced::forEach);
        for (Consumer<ClientMetadataSnapshot> listener : List.copyOf(listeners)) {
            listener.accept(newest);
        }
        waiters.removeIf(waiter -> {
            boolean isEnough = waiter.isEnough().test(newest);
            if (isEnough) {
                waiter.done().complete(new ClientRpcSender.Reply<>(newest, null));
            }
            return isEnough;
        });
    }

    /** One watch stream to one broker. */
    private final class Watch extends ClientCall.Listener<WatchMetadataResponse> {
        private final ServerAddress address;
        private final Channel channel;
        private final ClientCall<WatchMetadataRequest, WatchMetadataResponse> call;
        private boolean hasAnswered;
        private int probesWithoutController;

        private Watch(ServerAddress address) {
            this.address = address;
            this.channel = connections.watchChannelAt(address);
            this.call = channel.newCall(MetadataServiceGrpc.getWatchMetadataMethod(), CallOptions.DEFAULT);
        }

        private void open() {
            call.start(this, new io.grpc.Metadata());
            call.request(16);
            call.sendMessage(WatchMetadataRequest.newBuilder()
                    .setKnownIndex(view.index())
                    .setClusterId(view.clusterId())
                    .build());
            call.halfClose();
            loop.schedule(
                    () -> {
                        if (!hasAnswered) {
                            replace(new Failure(
                                    ErrorCode.REQUEST_TIMED_OUT,
                                    address + " gave no metadata within " + FIRST_ANSWER_MS + " ms"));
                        }
                    },
                    FIRST_ANSWER_MS);
        }

        private void cancel(String why) {
            call.cancel(why, null);
        }

        private boolean isInUse() {
            return this == watch || this == secondWatch;
        }

        private void replace(Failure why) {
            if (isInUse()) {
                cancel(why.message());
                onWatchEnded(this, why);
            }
        }

        /** Replaces the first watch with this one, which has now responded. */
        private void takeOver() {
            Watch former = watch;
            watch = this;
            secondWatch = null;
            former.cancel("another broker is watched");
        }

        @Override
        public void onMessage(WatchMetadataResponse message) {
            call.request(1);
            if (!isInUse()) {
                return;
            }
            List<TopicReplaced> replaced = new ArrayList<>();
            switch (cache.apply(MetadataUpdateProtoDecoder.update(message), replaced)) {
                case OTHER_CLUSTER ->
                    replace(new Failure(
                            ErrorCode.CLUSTER_ID_MISMATCH,
                            address + " belongs to cluster " + message.getClusterId() + ", not to "
                                    + view.clusterId()));
                case STALE -> replace(new Failure(ErrorCode.UNAVAILABLE, address + " lags behind"));
                case APPLIED -> {
                    failures = 0;
                    outage = null;
                    if (this == secondWatch) {
                        takeOver();
                    }
                    if (!hasAnswered) {
                        hasAnswered = true;
                        probe();
                    }
                    publish(replaced);
                }
            }
        }

        @Override
        public void onClose(Status status, io.grpc.Metadata trailers) {
            onWatchEnded(this, ClientRpcSender.failure(status.asRuntimeException(trailers)));
        }

        /** Learns which broker answers here, and notices when it stops answering. */
        private void probe() {
            if (!isInUse()) {
                return;
            }
            DescribeClusterRequest request = DescribeClusterRequest.getDefaultInstance();
            ClientRpcSender.unary(
                    channel, MetadataServiceGrpc.getDescribeClusterMethod(), request, PROBE_TIMEOUT_MS, reply -> {
                        if (reply.failure() == null) {
                            connections.learn(address, reply.response().getAnsweredBy());
                            loop.schedule(this::probe, PROBE_EVERY_MS);
                            probesWithoutController =
                                    reply.response().getControllerId() < 0 ? probesWithoutController + 1 : 0;
                            if (probesWithoutController >= PROBES_WITHOUT_CONTROLLER && this == watch && !isClosed) {
                                probesWithoutController = 0;
                                suspectStale();
                            }
                        } else {
                            replace(reply.failure());
                        }
                    });
        }
    }
}
