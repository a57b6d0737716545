package io.lograft.client.transport;

import io.grpc.ManagedChannel;
import io.lograft.client.core.ClientMetadataSnapshot;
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
    /** Long enough for a busy machine. A channel that outlives the loop makes Netty log a warning. */
    private static final long CLOSE_MS_MAX = 5_000;

    private final ClientLoop loop;
    private final ClientMetricsObservers observers = new ClientMetricsObservers();
    private final ClientConnectionPool connections;
    private final ClientMetadataUpdater metadata;
    private final ClientRpcSender calls;
    private final ListOffsetsClient offsets;

    private final AppendAtOffsetSender transfers;
    private final boolean isEncrypted;
    private final long connectTimeoutMs;

    /** The session whose loop this one shares, or null. */
    private final Session owner;

    private volatile ClientTracer tracer;

    /** Creates a session. One bootstrap broker must be reachable within the connect timeout. */
    public Session(List<ServerAddress> bootstrap, long connectTimeoutMs, ClientChannelSecurity security) {
        this.connectTimeoutMs = connectTimeoutMs;
        owner = null;
        loop = new ClientLoop();
        isEncrypted = security.isEncrypted();
        connections = new ClientConnectionPool(loop, bootstrap, security);
        metadata = new ClientMetadataUpdater(loop, connections);
        calls = new ClientRpcSender(loop, metadata, connections, connectTimeoutMs);
        offsets = new ListOffsetsClient(calls, metadata, new OffsetQueryBatcher(loop, connections));
        transfers = new AppendAtOffsetSender(loop, metadata, connections);
    }

    /** Shares the loop, connections and metadata of another session, and adds headers to its own calls. */
    public Session(Session shared, ClientChannelSecurity headers) {
        connectTimeoutMs = shared.connectTimeoutMs;
        owner = shared;
        loop = shared.loop;
        isEncrypted = shared.isEncrypted;
        connections = new ClientConnectionPool(shared.connections, headers);
        metadata = shared.metadata;
        calls = new ClientRpcSender(loop, metadata, connections, connectTimeoutMs);
        offsets = new ListOffsetsClient(calls, metadata, new OffsetQueryBatcher(loop, connections));
        transfers = new AppendAtOffsetSender(loop, metadata, connections);
    }

    public ClientLoop loop() {
        return loop;
    }

    public ClientConnectionPool connections() {
        return connections;
    }

    public ClientMetadataUpdater metadata() {
        return metadata;
    }

    public ClientRpcSender calls() {
        return calls;
    }

    public ListOffsetsClient offsets() {
        return offsets;
    }

    public AppendAtOffsetSender transfers() {
        return transfers;
    }

    /**
     * Waits for a topic like {@link ClientMetadataUpdater#await}. The metadata omits topics that the user may not see,
     * so this also requests it by name. An authorization error ends the wait with an empty view.
     */
    public CompletableFuture<ClientRpcSender.Reply<ClientMetadataSnapshot>> awaitTopic(
            String topic, long timeoutMs, long timeoutMsMax) {
        CompletableFuture<ClientRpcSender.Reply<ClientMetadataSnapshot>> known =
                metadata.await(view -> view.topics().containsKey(topic), timeoutMs, timeoutMsMax);
        if (isEncrypted) {
            DescribeTopicsRequest request =
                    DescribeTopicsRequest.newBuilder().addNames(topic).build();
            calls.anyBroker(
                    new ClientRpcSender.Request<>(
                            MetadataServiceGrpc.getDescribeTopicsMethod(), request, Session::refusal),
                    timeoutMs,
                    reply -> {
                        if (reply.failure() != null && reply.failure().code().isDenial()) {
                            known.complete(new ClientRpcSender.Reply<>(ClientMetadataSnapshot.EMPTY, reply.failure()));
                        }
                    });
        }
        return known;
    }

    private static Failure refusal(DescribeTopicsResponse response) {
        return response.getTopicsList().stream()
                .filter(description -> description.hasFailure())
                .map(description -> ErrorCodes.read(description.getFailure()))
                .findFirst()
                .orElse(null);
    }

    /** Returns true if called on the client loop, the thread that runs callbacks and must not block. */
    public boolean isInLoop() {
        return loop.isInLoop();
    }

    public ClientMetricsObservers observers() {
        return observers;
    }

    /** Returns this session's tracer, or else that of the session which it shares, or null if nothing is traced. */
    public ClientTracer tracer() {
        ClientTracer own = tracer;
        return own != null || owner == null ? own : owner.tracer();
    }

    public void traceWith(ClientTracer installed) {
        tracer = installed;
    }

    public ProducerRuntime producer(ProducerRuntimeSettings settings) {
        return new ProducerRuntime(loop, metadata, connections, calls, settings, observers);
    }

    public ConsumerRuntime consumer(ConsumerRuntime.Settings settings) {
        return new ConsumerRuntime(loop, metadata, connections, offsets, settings);
    }

    /** Ends all calls and the thread. Pending calls fail. Does nothing if the thread is another session's. */
    @Override
    public void close() {
        if (owner != null) {
            return;
        }
        CompletableFuture<List<ManagedChannel>> ended = loop.orAtEnd(new CompletableFuture<>(), List.of());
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
