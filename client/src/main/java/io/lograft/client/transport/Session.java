package io.lograft.client.transport;

import io.grpc.ManagedChannel;
import io.lograft.client.core.ClusterView;
import io.lograft.client.core.ServerAddress;
import io.lograft.model.Failure;
import io.lograft.proto.v1.DescribeTopicsRequest;
import io.lograft.proto.v1.DescribeTopicsResponse;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.wire.ErrorCodes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The shared internals of one SDK connection: its event loop, broker connections and metadata. It creates the producer
 * and consumer runtimes that use them. Thread-safe; connects on first use.
 */
public final class Session implements AutoCloseable {
    private static final long CLOSE_MS_MAX = 1_000;

    private final ClientLoop loop;
    private final ClientObservers observers = new ClientObservers();
    private final Connections connections;
    private final Metadata metadata;
    private final Calls calls;
    private final OffsetLookup offsets;

    private final LogTransfers transfers;
    private final boolean isEncrypted;
    private final long connectTimeoutMs;
    private final boolean ownsLoop;

    /** Creates a session. One bootstrap broker must be reachable within the connect timeout. */
    public Session(List<ServerAddress> bootstrap, long connectTimeoutMs, ChannelSecurity security) {
        this.connectTimeoutMs = connectTimeoutMs;
        ownsLoop = true;
        loop = new ClientLoop();
        isEncrypted = security.isEncrypted();
        connections = new Connections(loop, bootstrap, security);
        metadata = new Metadata(loop, connections);
        calls = new Calls(loop, metadata, connections, connectTimeoutMs);
        offsets = new OffsetLookup(calls, metadata);
        transfers = new LogTransfers(loop, metadata, connections);
    }

    /** Shares the loop, connections and metadata of another session, and adds headers to its own calls. */
    public Session(Session shared, ChannelSecurity headers) {
        connectTimeoutMs = shared.connectTimeoutMs;
        ownsLoop = false;
        loop = shared.loop;
        isEncrypted = shared.isEncrypted;
        connections = new Connections(shared.connections, headers);
        metadata = shared.metadata;
        calls = new Calls(loop, metadata, connections, connectTimeoutMs);
        offsets = new OffsetLookup(calls, metadata);
        transfers = new LogTransfers(loop, metadata, connections);
    }

    public ClientLoop loop() {
        return loop;
    }

    public Connections connections() {
        return connections;
    }

    public Metadata metadata() {
        return metadata;
    }

    public Calls calls() {
        return calls;
    }

    public OffsetLookup offsets() {
        return offsets;
    }

    public LogTransfers transfers() {
        return transfers;
    }

    /**
     * Waits for a topic like {@link Metadata#await}. The metadata omits topics that the user may not see, so this also
     * requests it by name. An authorization error ends the wait with an empty view.
     */
    public CompletableFuture<Calls.Reply<ClusterView>> awaitTopic(String topic, long timeoutMs, long timeoutMsMax) {
        CompletableFuture<Calls.Reply<ClusterView>> known =
                metadata.await(view -> view.topics().containsKey(topic), timeoutMs, timeoutMsMax);
        if (isEncrypted) {
            DescribeTopicsRequest request =
                    DescribeTopicsRequest.newBuilder().addNames(topic).build();
            calls.anyBroker(
                    new Calls.Question<>(MetadataServiceGrpc.getDescribeTopicsMethod(), request, Session::refusal),
                    timeoutMs,
                    reply -> {
                        if (reply.failure() != null && reply.failure().code().isDenial()) {
                            known.complete(new Calls.Reply<>(ClusterView.EMPTY, reply.failure()));
                        }
                    });
        }
        return known;
    }

    private static Failure refusal(DescribeTopicsResponse answer) {
        return answer.getTopicsList().stream()
                .filter(told -> told.hasFailure())
                .map(told -> ErrorCodes.read(told.getFailure()))
                .findFirst()
                .orElse(null);
    }

    /** True on the thread that runs callbacks, which must not block. */
    public boolean isInLoop() {
        return loop.isInLoop();
    }

    public ClientObservers observers() {
        return observers;
    }

    public ProducerRuntime producer(ProducerSettings settings) {
        return new ProducerRuntime(loop, metadata, connections, calls, settings, observers);
    }

    public ConsumerRuntime consumer(ConsumerRuntime.Settings settings) {
        return new ConsumerRuntime(loop, metadata, connections, offsets, settings);
    }

    /** Ends all calls and the thread. Pending calls fail. Does nothing if the thread is another session's. */
    @Override
    public void close() {
        if (!ownsLoop) {
            return;
        }
        CompletableFuture<List<ManagedChannel>> ended = new CompletableFuture<>();
        loop.execute(() -> {
            metadata.close();
            ended.complete(connections.close());
        });
        if (!loop.isInLoop()) {
            // The loop stops even if this wait times out.
            awaitEnd(ended.completeOnTimeout(List.of(), CLOSE_MS_MAX, TimeUnit.MILLISECONDS)
                    .join());
        }
        loop.close();
    }

    /** Waits for the channels to terminate. One that was about to connect still needs the loop for that. */
    private static void awaitEnd(List<ManagedChannel> channels) {
        long deadlineMs = ClientLoop.nowMs() + CLOSE_MS_MAX;
        try {
            for (ManagedChannel channel : channels) {
                if (!channel.awaitTermination(deadlineMs - ClientLoop.nowMs(), TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
