package io.lograft.client.transport;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.lograft.client.core.produce.ProducerBatch;
import io.lograft.model.Backoff;
import io.lograft.model.Failure;
import io.lograft.proto.v1.ProduceBatch;
import io.lograft.proto.v1.ProduceRequest;
import io.lograft.proto.v1.ProduceResponse;
import io.lograft.proto.v1.ProduceResult;
import io.lograft.proto.v1.ProduceServiceGrpc;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A producer's gRPC stream to one broker. {@link #flush} sends the added batches, several per message, as far as flow
 * control allows. Owned by: client loop.
 */
final class ProduceStream extends ClientCall.Listener<ProduceResponse> {
    private static final int MESSAGE_BYTES_TARGET = 1 << 20;
    private static final int RESPONSES_REQUESTED = 64;

    /** The external and the advertised address may fail before a relay works, and a channel notes its failure a little late. */
    private static final int PROBES_MAX = 6;

    private final ProducerRuntime runtime;
    private final int broker;
    private final Channel channel;
    private final ArrayDeque<ProduceBatch> outbox = new ArrayDeque<>();
    private final Map<Long, Sent> sent = new HashMap<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    /** Null until the route is known. */
    private ClientCall<ProduceRequest, ProduceResponse> call;

    private long correlationId;
    private boolean isFinishing;

    /** A batch in flight. */
    record Sent(ProducerPartitionWriter lane, ProducerBatch batch, long senderCorrelationId) {}

    ProduceStream(ProducerRuntime runtime, int broker, Channel channel) {
        this.runtime = runtime;
        this.broker = broker;
        this.channel = channel;
    }

    int broker() {
        return broker;
    }

    /** Completes when the stream has ended, for whatever reason. */
    CompletableFuture<Void> closed() {
        return closed;
    }

    void open(ClientLoop loop) {
        if (runtime.settings().sender().expectsAcks()) {
            start();
        } else {
            probeRoute(loop, 1);
        }
    }

    /** Batches with acks=none are never sent again, so an empty request finds out whether an address leads to the broker. */
    private void probeRoute(ClientLoop loop, int attempt) {
        ClientRpcSender.probe(channel, failure -> loop.execute(() -> onProbed(loop, attempt, failure)));
    }

    private void onProbed(ClientLoop loop, int attempt, Failure failure) {
        if (closed.isDone()) {
            return;
        }
        if (failure != null && failure.code().isRetriable() && attempt < PROBES_MAX) {
            loop.schedule(() -> probeRoute(loop, attempt + 1), Backoff.REQUESTS.delayMs(attempt));
        } else {
            start();
            flush();
        }
    }

    private void start() {
        call = channel.newCall(
                ProduceServiceGrpc.getProduceMethod(),
                CallOptions.DEFAULT.withOnReadyThreshold(ClientLoop.ON_READY_THRESHOLD_BYTES));
        call.start(this, new io.grpc.Metadata());
        call.request(RESPONSES_REQUESTED);
    }

    /** Adds a batch behind all that was added before. */
    void add(ProducerPartitionWriter lane, ProducerBatch batch, int leaderEpoch) {
        ProducerRuntimeSettings settings = runtime.settings();
        long id = correlationId++;
        if (settings.sender().expectsAcks()) {
            sent.put(id, new Sent(lane, batch, batch.correlationId()));
        }
        ProduceBatch.Builder request = ProduceBatch.newBuilder()
                .setCorrelationId(id)
                .setTopicId(WireBytes.topicId(lane.topicId()))
                .setPartition(lane.partition().partition())
                .setCurrentLeaderEpoch(leaderEpoch)
                .setAcks(settings.acks())
                .setTransactionalId(settings.transactionalId())
                .setTimeoutMs(settings.requestTimeoutMs())
                .setRecords(UnsafeByteOperations.unsafeWrap(batch.bytes()));
        if (settings.sender().isNamed()) {
            request.setProducerName(settings.name());
            request.setPreviousSequence(batch.previousSequence());
            request.setFirstSequence(batch.hasSequenceGaps() ? batch.firstSequence() : 0);
        }
        outbox.add(request.build());
    }

    /** Sends the added batches, as far as the stream takes them now; the rest follows by itself. */
    void flush() {
        if (call == null) {
            return;
        }
        while (!closed.isDone() && !outbox.isEmpty() && call.isReady()) {
            ProduceRequest.Builder request = ProduceRequest.newBuilder();
            int bytes = 0;
            while (!outbox.isEmpty() && (bytes == 0 || bytes + sizeOf(outbox.peek()) <= MESSAGE_BYTES_TARGET)) {
                ProduceBatch batch = outbox.poll();
                bytes += sizeOf(batch);
                request.addBatches(batch);
            }
            call.sendMessage(request.build());
        }
        if (isFinishing && !closed.isDone() && outbox.isEmpty()) {
            isFinishing = false;
            call.halfClose();
        }
    }

    /** Sends the added batches, then ends the sending side; the broker ends the stream once it has all of them. */
    void finish() {
        isFinishing = true;
        flush();
    }

    void cancel(String why) {
        if (call != null) {
            call.cancel(why, null);
        } else if (!closed.isDone()) {
            onClose(Status.CANCELLED.withDescription(why), new io.grpc.Metadata());
        }
    }

    private static int sizeOf(ProduceBatch batch) {
        return batch.getRecords().size();
    }

    @Override
    public void onReady() {
        flush();
    }

    @Override
    public void onMessage(ProduceResponse response) {
        call.request(1);
        for (ProduceResult result : response.getResultsList()) {
            Sent answered = sent.remove(result.getCorrelationId());
            if (answered != null) {
                runtime.onResult(answered, result);
            } else {
                runtime.onUnawaited(ErrorCodes.read(result.getFailure()));
            }
        }
        if (response.getThrottled()) {
            runtime.onThrottled(broker);
        }
        runtime.flushStreams();
    }

    @Override
    public void onClose(Status status, io.grpc.Metadata trailers) {
        closed.complete(null);
        Failure failure = ClientRpcSender.failure(status.asRuntimeException(trailers));
        if (!outbox.isEmpty()) {
            runtime.warnIfUnacknowledged(failure);
        }
        outbox.clear();
        List<Sent> unanswered = List.copyOf(new TreeMap<>(sent).values());
        sent.clear();
        runtime.streamClosed(this, failure, unanswered);
    }
}
