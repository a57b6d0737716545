package io.lograft.broker.api.fetch;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchServiceGrpc;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves the gRPC {@code FetchService}, which pushes committed batches to consumers. The streams' event loops run on the network
 * threads, so records that are in memory reach the socket without waking a thread. Thread-safe.
 */
public final class FetchServiceApi extends FetchServiceGrpc.FetchServiceImplBase {
    private final GrpcFetchSession.Environment environment;
    private final EventLoopGroup loops;
    private final AtomicInteger sessions = new AtomicInteger();

    /**
     * Creates the service.
     *
     * @param environment the dependencies that all sessions share
     * @param loops the loops to which sessions are assigned round-robin
     */
    public FetchServiceApi(GrpcFetchSession.Environment environment, EventLoopGroup loops) {
        this.environment = environment;
        this.loops = loops;
    }

    @Override
    public StreamObserver<FetchRequest> fetch(StreamObserver<FetchResponse> responses) {
        return new GrpcFetchSession(
                environment, loops.loopFor(sessions.getAndIncrement()), (ServerCallStreamObserver<FetchResponse>)
                        responses);
    }
}
