package io.lograft.client.transport;

import io.grpc.ClientStreamTracer;

/**
 * How far one call has come. gRPC reports a refused connection and one that broke under the call alike, but only the
 * second may have made a change. Safe for use by several threads.
 */
final class CallProgress extends ClientStreamTracer.Factory {
    private volatile boolean isSent;
    private volatile boolean isAnswered;

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, io.grpc.Metadata headers) {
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
