package io.lograft.broker.gateway;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.wire.GrpcErrors;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Handles the messages of one gRPC Subscribe stream, through which a client of the simple API consumes records. It
 * validates requests, queues them for the thread that serves the subscription, and sends that thread's responses.
 * Reading from the client pauses while the request queue is full. Thread-safe.
 */
final class SimpleApiSubscribeSession extends SimpleApiStreamSession<SubscribeRequest, SubscribeResponse> {
    private static final int INBOX_MAX = 64;
    private static final long NANOS_PER_MS = 1_000_000;

    @GuardedBy("this")
    private final ArrayDeque<SubscribeRequest> inbox = new ArrayDeque<>();

    @GuardedBy("this")
    private Runnable waker;

    @GuardedBy("this")
    private boolean isWoken;

    @GuardedBy("this")
    private boolean hasBegun;

    @GuardedBy("this")
    private boolean hasGroup;

    /** Begins to read. */
    SimpleApiSubscribeSession(ServerCallStreamObserver<SubscribeResponse> observer, SimpleApiRequestMemory memory) {
        super(observer, memory);
        begin();
    }

    @Override
    public synchronized void onNext(SubscribeRequest request) {
        if (isClosed || hasEnded) {
            return;
        }
        String fault = hasBegun
                ? SubscribeRequestValidator.faultOfNext(request, hasGroup)
                : SubscribeRequestValidator.faultOfFirst(request);
        if (fault != null) {
            end(GrpcErrors.exception(ErrorCode.INVALID_REQUEST, fault));
            return;
        }
        if (request.getSerializedSize() == 0) {
            answerHeartbeat(SubscribeResponse.getDefaultInstance());
            observer.request(1);
            return;
        }
        if (!memory.tryTake(request.getSerializedSize())) {
            end(memory.refusal());
            return;
        }
        if (!hasBegun) {
            hasBegun = true;
            hasGroup = !request.getStart().getGroup().isEmpty();
        }
        inbox.add(request);
        if (inbox.size() < INBOX_MAX) {
            observer.request(1);
        } else {
            isReadingPaused = true;
        }
        wake();
    }

    @Override
    protected synchronized void dropRequests() {
        inbox.clear();
    }

    /** Sets an action that each {@link #wake} runs as well; null for none. */
    synchronized void setWaker(Runnable newWaker) {
        waker = newWaker;
    }

    /** Wakes the stream's thread. */
    @Override
    protected synchronized void wake() {
        isWoken = true;
        notifyAll();
        if (waker != null) {
            waker.run();
        }
    }

    /** Takes the queued requests, oldest first. */
    void drain(Consumer<SubscribeRequest> handler) {
        for (SubscribeRequest request = poll(); request != null; request = poll()) {
            handler.accept(request);
        }
    }

    private synchronized SubscribeRequest poll() {
        SubscribeRequest request = inbox.poll();
        // The first request is kept for as long as the stream is open.
        if (request != null && !request.hasStart()) {
            memory.release(request.getSerializedSize());
        }
        if (request != null && isReadingPaused && !isClosed) {
            isReadingPaused = false;
            observer.request(1);
        }
        return request;
    }

    /** Waits until a request arrives, the stream is woken or ends, or the timeout passes. */
    synchronized void await(long waitMs) throws InterruptedException {
        long deadlineNs = System.nanoTime() + waitMs * NANOS_PER_MS;
        long leftMs = waitMs;
        while (!isWoken && inbox.isEmpty() && !isClosed && !hasEnded && leftMs > 0) {
            wait(leftMs);
            leftMs = (deadlineNs - System.nanoTime()) / NANOS_PER_MS;
        }
        isWoken = false;
    }

    /** Waits for the first message; null if none comes. */
    synchronized SubscribeRequest.Start awaitStart() throws InterruptedException {
        while (inbox.isEmpty()) {
            if (isClosed || hasEnded) {
                return null;
            }
            wait();
        }
        return poll().getStart();
    }

    /** Returns whether the stream is open and the client can receive another message. */
    synchronized boolean isReady() {
        return !isClosed && observer.isReady();
    }

    /** Returns whether the client has finished sending, or the stream is closed. */
    synchronized boolean hasEnded() {
        return hasEnded || isClosed;
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /** Sends a message, or drops it if the stream has ended. */
    synchronized void send(SubscribeResponse response) {
        if (!isClosed) {
            observer.onNext(response);
        }
    }

    @Override
    protected void stop() {
        end(GrpcErrors.exception(ErrorCode.UNAVAILABLE, "this broker is stopping; subscribe at another one"));
    }
}
