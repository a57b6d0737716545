package io.lograft.broker.api.fetch;

import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.transport.SerializedGrpcResponse;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchResponse;
import io.lograft.proto.v1.FetchServiceGrpc;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves the gRPC {@code FetchService}, which pushes committed batches to consumers. The streams' event loops run on the network
 * threads, so records that are in memory reach the socket without waking a thread. Thread-safe.
 */
public final class FetchServiceApi implements BindableService {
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

    /** Binds the call with responses that are each a {@link FetchResponse}, or one that is serialized already. */
    @Override
    public ServerServiceDefinition bindService() {
        MethodDescriptor<FetchRequest, FetchResponse> declared = FetchServiceGrpc.getFetchMethod();
        MethodDescriptor<FetchRequest, Object> method = declared.toBuilder(
                        declared.getRequestMarshaller(),
                        SerializedGrpcResponse.marshaller(FetchResponse.class, declared.getResponseMarshaller()))
                .build();
        ServiceDescriptor service = ServiceDescriptor.newBuilder(FetchServiceGrpc.SERVICE_NAME)
                .setSchemaDescriptor(FetchServiceGrpc.getServiceDescriptor().getSchemaDescriptor())
                .addMethod(method)
                .build();
        return ServerServiceDefinition.builder(service)
                .addMethod(method, ServerCalls.asyncBidiStreamingCall(this::fetch))
                .build();
    }

    private StreamObserver<FetchRequest> fetch(StreamObserver<Object> responses) {
        EventLoop loop = loops.loopFor(sessions.getAndIncrement());
        return new GrpcFetchSession(environment, loop, (ServerCallStreamObserver<Object>) responses);
    }
}
