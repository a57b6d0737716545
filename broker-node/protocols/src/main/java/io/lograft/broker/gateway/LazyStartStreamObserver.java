package io.lograft.broker.gateway;

import io.grpc.stub.StreamObserver;

/**
 * Wraps the request stream of a gRPC {@code LogService} call, and starts the call's work when the first request
 * arrives. The call gets its thread only then, after that request is authorized, so an unauthorized client cannot hold
 * a thread. Called by one thread at a time.
 */
final class LazyStartStreamObserver<Q> implements StreamObserver<Q> {
    private final StreamObserver<Q> session;
    private final Runnable onFirst;
    private final Runnable onEndWithout;
    private boolean hasFired;

    /** Exactly one of the two actions runs: {@code onFirst} before the session gets the request. */
    LazyStartStreamObserver(StreamObserver<Q> session, Runnable onFirst, Runnable onEndWithout) {
        this.session = session;
        this.onFirst = onFirst;
        this.onEndWithout = onEndWithout;
    }

    @Override
    public void onNext(Q request) {
        if (!hasFired) {
            hasFired = true;
            onFirst.run();
        }
        session.onNext(request);
    }

    @Override
    public void onError(Throwable failure) {
        session.onError(failure);
        ended();
    }

    @Override
    public void onCompleted() {
        session.onCompleted();
        ended();
    }

    private void ended() {
        if (!hasFired) {
            hasFired = true;
            onEndWithout.run();
        }
    }
}
