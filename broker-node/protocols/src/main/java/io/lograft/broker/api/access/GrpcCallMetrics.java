package io.lograft.broker.api.access;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.transport.GrpcRelayHandlerRegistry;
import io.lograft.broker.transport.SerializedGrpcResponse;
import io.lograft.broker.usage.ClientConnectionUsageMeter;
import io.lograft.broker.usage.ClientSoftware;
import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.broker.usage.ConnectionMeters;
import io.lograft.broker.usage.RequestMeters;
import io.lograft.model.Failure;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.ProduceServiceGrpc;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.proto.v1.TransactionServiceGrpc;
import io.lograft.wire.CallHeaders;
import io.lograft.wire.GrpcErrors;
import java.util.Set;

/**
 * Records the metrics of one gRPC call, by method and by client. Thread-safe.
 *
 * <p>Calls between brokers are not counted. Neither are calls that a broker makes on behalf of a client of the simple
 * API, whose original call is already counted. A call that one broker forwards to another is counted by the broker that
 * serves it.
 */
final class GrpcCallMetrics {
    /** The failures of operators' calls often only tell of a problem that is known, such as a broker that is down. */
    private static final Set<String> SERVICES_OF_APPLICATIONS = Set.of(
            LogServiceGrpc.SERVICE_NAME,
            ProduceServiceGrpc.SERVICE_NAME,
            GroupServiceGrpc.SERVICE_NAME,
            TransactionServiceGrpc.SERVICE_NAME,
            QueueServiceGrpc.SERVICE_NAME);

    private final BrokerAuthorizer authorizer;
    private final MethodDescriptor<?, ?> method;
    private final long startNs = System.nanoTime();

    /** Null while the call does not count. */
    private volatile RequestMeters.Kind kind;

    private volatile ClientConnectionUsageMeter meter = ClientConnectionUsageMeter.UNCOUNTED;
    private volatile boolean isIdentified;

    /** Null unless a broker makes the call for a client. */
    private ConnectionMeters callMeters;

    private boolean isTerminated;

    GrpcCallMetrics(BrokerAuthorizer authorizer, MethodDescriptor<?, ?> method) {
        this.authorizer = authorizer;
        this.method = method;
    }

    /** Attributes the call to its authenticated caller, and returns that client's meter. */
    synchronized ClientConnectionUsageMeter identified(
            CallerIdentity who, String clientId, Metadata headers, ConnectionMeters connection) {
        isIdentified = true;
        boolean isOnBehalf = headers.containsKey(CallHeaders.ON_BEHALF_OF);
        if (isTerminated || who.isBroker() || (isOnBehalf && headers.containsKey(CallHeaders.CHARGED))) {
            return meter;
        }
        if (isOnBehalf) {
            callMeters = new ConnectionMeters(authorizer.clients(), ClientUsageKey.GRPC, who.host(), 0);
            callMeters.setSoftware(ClientSoftware.ofUserAgent(headers.get(CallHeaders.CALLERS_AGENT)));
        } else if (!connection.knowsSoftware()) {
            connection.setSoftware(ClientSoftware.ofUserAgent(headers.get(CallHeaders.USER_AGENT)));
        }
        meter = (isOnBehalf ? callMeters : connection).of(who.name(), clientId);
        if (!method.getFullMethodName().startsWith(GrpcRelayHandlerRegistry.PREFIX)) {
            kind = authorizer.requests().ofGrpc(method.getBareMethodName());
        }
        return meter;
    }

    void received(Object request) {
        RequestMeters.Kind counted = kind;
        if (counted != null) {
            counted.arrived();
            meter.received(sizeOf(request));
        }
    }

    void sent(Object response) {
        if (kind != null) {
            meter.sent(sizeOf(response));
        }
    }

    /** Returns the serialized size, or 0 for a request that could not be decoded. */
    private static int sizeOf(Object message) {
        return SerializedGrpcResponse.sizeOf(message);
    }

    /** Records the duration and the error of a call that the broker ends. */
    void ended(Status status, Metadata trailers) {
        // A failed authentication is counted for the method, but not for any client.
        RequestMeters.Kind counted = isIdentified ? kind : authorizer.requests().ofGrpc(method.getBareMethodName());
        if (counted == null) {
            return;
        }
        if (method.getType() == MethodDescriptor.MethodType.UNARY) {
            counted.took(System.nanoTime() - startNs);
        }
        if (status.isOk()) {
            counted.served();
            return;
        }
        Failure failure = GrpcErrors.of(status.asRuntimeException(trailers)).failure();
        counted.failed(failure.code().name());
        if (isIdentified
                && method.getType() == MethodDescriptor.MethodType.UNARY
                && SERVICES_OF_APPLICATIONS.contains(method.getServiceName())) {
            counted.refused(failure);
        }
    }

    /** Releases the call's meters, whichever side has ended it. */
    synchronized void terminated() {
        isTerminated = true;
        if (callMeters != null) {
            callMeters.close();
        }
    }
}
