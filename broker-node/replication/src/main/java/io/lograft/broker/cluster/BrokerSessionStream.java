package io.lograft.broker.cluster;

import io.grpc.ManagedChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.SessionRequest;
import io.lograft.proto.v1.SessionResponse;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The gRPC stream of a broker's session with the controller. For flow control, the broker first requests a fixed number
 * of messages, and then one more for each message that it has handled.
 *
 * <p>Owned by: metadata loop, which also runs the callbacks.
 */
final class BrokerSessionStream implements ClientResponseObserver<SessionRequest, SessionResponse> {
    private static final int MESSAGES_AHEAD = 32;

    /** The stream's callbacks; {@code from} tells a stale stream from the present one. */
    interface Events {
        void received(BrokerSessionStream from, SessionResponse response);

        /** Called last, when the stream has ended. */
        void ended(BrokerSessionStream from, RemoteError reason);
    }

    private final EventLoop loop;
    private final Events events;
    private final AtomicInteger waitingCount = new AtomicInteger();
    private ClientCallStreamObserver<SessionRequest> call;

    private BrokerSessionStream(EventLoop loop, Events events) {
        this.loop = loop;
        this.events = events;
    }

    static BrokerSessionStream open(ManagedChannel channel, EventLoop loop, Events events) {
        BrokerSessionStream stream = new BrokerSessionStream(loop, events);
        ControllerServiceGrpc.newStub(channel).session(stream);
        return stream;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<SessionRequest> started) {
        call = started;
        started.disableAutoRequestWithInitial(MESSAGES_AHEAD);
    }

    /** Returns false while the stream's send buffer is full. */
    boolean isReady() {
        return call.isReady();
    }

    /** Returns true if received messages are waiting for the loop. */
    boolean hasWaiting() {
        return waitingCount.get() > 0;
    }

    void send(SessionRequest request) {
        call.onNext(request);
    }

    void cancel(String reason) {
        call.cancel(reason, null);
    }

    @Override
    public void onNext(SessionResponse response) {
        waitingCount.incrementAndGet();
        loop.execute(() -> {
            waitingCount.decrementAndGet();
            events.received(this, response);
            call.request(1);
        });
    }

    @Override
    public void onError(Throwable failure) {
        loop.execute(() -> events.ended(this, GrpcErrors.of(failure)));
    }

    @Override
    public void onCompleted() {
        RemoteError ended = new RemoteError(ErrorCode.UNAVAILABLE, "the controller ended the session", Map.of());
        loop.execute(() -> events.ended(this, ended));
    }
}
