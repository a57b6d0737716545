package io.lograft.client.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lograft.client.core.fetch.FetchCredit;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchServiceGrpc;
import io.lograft.proto.v1.FetchedPartition;
import io.lograft.wire.SharedAnswers;

/**
 * A consumer's gRPC fetch stream to one broker. Assignment changes and flow-control credit (how much more the consumer
 * is ready to receive) are batched until {@link #flush}. Owned by: client loop.
 */
final class FetchStream extends ClientCall.Listener<FetchResponse> {
    private static final int MESSAGES_REQUESTED = 4;
    private static final MethodDescriptor<FetchRequest, FetchResponse> FETCH =
            SharedAnswers.of(FetchServiceGrpc.getFetchMethod(), FetchResponse.parser());

    private final ConsumerRuntime runtime;
    private final int broker;
    private final FetchCredit credit;
    private final ClientCall<FetchRequest, FetchResponse> call;
    private FetchRequest.Builder next;
    private boolean isClosed;

    FetchStream(ConsumerRuntime runtime, int broker, Channel channel, FetchCredit credit, int maxPartitionBytes) {
        this.runtime = runtime;
        this.broker = broker;
        this.credit = credit;
        this.call = channel.newCall(FETCH, CallOptions.DEFAULT);
        this.next = FetchRequest.newBuilder().setCreditBytes(credit.open()).setMaxPartitionBytes(maxPartitionBytes);
    }

    int broker() {
        return broker;
    }

    void open() {
        call.start(this, new io.grpc.Metadata());
        call.request(MESSAGES_REQUESTED);
    }

    /** Returns the builder of the next request. */
    FetchRequest.Builder next() {
        if (next == null) {
            next = FetchRequest.newBuilder();
        }
        return next;
    }

    /** Bytes were taken by the application or dropped. */
    void consumed(long bytes) {
        long grant = credit.consumed(bytes);
        if (grant > 0) {
            next().setCreditBytes(next().getCreditBytes() + grant);
        }
    }

    void flush() {
        if (next != null && !isClosed) {
            call.sendMessage(next.build());
            next = null;
        }
    }

    void cancel(String why) {
        call.cancel(why, null);
    }

    @Override
    public void onMessage(FetchResponse response) {
        call.request(1);
        for (FetchedPartition partition : response.getPartitionsList()) {
            credit.received(partition.getRecords().size());
            runtime.onFetched(this, partition);
        }
        runtime.flushStreams();
    }

    @Override
    public void onClose(Status status, io.grpc.Metadata trailers) {
        isClosed = true;
        runtime.streamClosed(this, ClientRpcSender.failure(status.asRuntimeException(trailers)));
    }
}
