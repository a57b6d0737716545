package io.lograft.broker.api.fetch;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchServiceGrpc;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves the gRPC {@code FetchService}, which pushes committed batches to consumers. Reading old records may block on
 * the disk. So the consumers' fetch streams run on separate event loops, where they cannot delay the event loops that
 * run the partitions. Thread-safe.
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
