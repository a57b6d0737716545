package io.lograft.broker.gateway;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The superclass for the broker's end of a stream of the simple API. The streams are Publish (produce), Subscribe
 * (consume) and Work (consume from a share group). Requests are read one at a time, so that a subclass can pause
 * reading. A stream ends exactly once, whether the client ends it, the thread that serves it does, or the broker stops.
 * Thread-safe.
 */
public abstract class SimpleApiStreamSession<Q, R> implements StreamObserver<Q> {
    private static final Logger LOG = LoggerFactory.getLogger(SimpleApiStreamSession.class);

    protected final ServerCallStreamObserver<R> observer;
    protected final SimpleApiRequestMemory memory;

    @GuardedBy("this")
    protected boolean isReadingPaused;

    /** No more requests are taken, but responses may still be sent. */
    @GuardedBy("this")
    protected boolean hasEnded;

    /** No response can be sent any more. */
    @GuardedBy("this")
    protected boolean isClosed;

    /** The work of the stream's thread. */
    protected interface Work {
        void run() throws InterruptedException;
    }

    protected SimpleApiStreamSession(ServerCallStreamObserver<R> observer, SimpleApiRequestMemory memory) {
        this.observer = observer;
        this.memory = memory;
    }

    /** Continues after the client has become ready for responses, or has sent its last request, or the stream closed. */
    protected abstract void wake();

    /** Drops the requests that wait. */
    protected abstract void dropRequests();

    /** Ends the stream because the broker stops, and tells the client what that means for it. */
    protected abstract void stop();

    /** Begins to read. The subclass calls it once it is constructed. */
    protected final void begin() {
        observer.disableAutoRequest();
        observer.setOnReadyHandler(this::wake);
        observer.setOnCancelHandler(this::abandon);
        observer.request(1);
    }

    /** Answers a heartbeat, so that a proxy does not take the stream for idle. Responses that wait do that as well. */
    protected final synchronized void answerHeartbeat(R empty) {
        if (!isClosed && observer.isReady()) {
            observer.onNext(empty);
        }
    }

    /** Does the work on the calling thread, and ends the stream with the reason if it fails. */
    protected final void serve(String method, Work work) {
        try {
            work.run();
        } catch (InterruptedException stopped) {
            stop();
        } catch (LograftException e) {
            end(GrpcErrors.exception(e.failure()));
        } catch (RuntimeException e) {
            // A failure of the embedded client must not stop the broker, whose state it does not affect.
            LOG.error("a {} stream failed", method, e);
            end(GrpcErrors.exception(ErrorCode.INTERNAL, "the stream failed in the broker: " + e));
        }
    }

    @Override
    public final synchronized void onCompleted() {
        hasEnded = true;
        wake();
    }

    @Override
    public final void onError(Throwable failure) {
        abandon();
    }

    /** Ends the stream successfully, unless it has already ended. */
    protected final synchronized void complete() {
        if (!isClosed) {
            abandon();
            observer.onCompleted();
        }
    }

    /** Ends the stream with a failure, if it has not ended. */
    protected final synchronized void end(StatusRuntimeException failure) {
        if (!isClosed) {
            abandon();
            observer.onError(failure);
        }
    }

    private synchronized void abandon() {
        isClosed = true;
        dropRequests();
        notifyAll();
        wake();
    }
}
