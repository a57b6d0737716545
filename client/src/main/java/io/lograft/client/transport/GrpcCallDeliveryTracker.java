package io.lograft.client.transport;

import io.grpc.ClientStreamTracer;

/**
 * Traces whether a gRPC call was sent, and whether a response arrived. gRPC reports a refused connection and one that
 * broke during the call alike, but only the latter may have applied a change. Thread-safe.
 */
final class GrpcCallDeliveryTracker extends ClientStreamTracer.Factory {
    private volatile boolean isSent;
    private volatile boolean isAnswered;

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, io.grpc.Metadata headers) {
        isAnswered = false; // A call with a refused credential may be repeated.
        return new ClientStreamTracer() {
            @Override
            public void outboundHeaders() {
                isSent = true;
            }

            @Override
            public void inboundTrailers(io.grpc.Metadata trailers) {
                isAnswered = true;
            }
        };
    }

    boolean isSent() {
        return isSent;
    }

    boolean isAnswered() {
        return isAnswered;
    }
}
