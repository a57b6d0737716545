package io.lograft.broker.gateway;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.PublishResponse;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves one Publish or PublishBatch stream of the simple API.
 *
 * <p>Requests arrive on a network thread and are queued. A dedicated thread, which may block, produces their records.
 * Results arrive on any thread, and {@link PublishStreamRequestTracker} decides when to send the responses. Reading
 * from the client pauses while too many bytes are unwritten, or too many records have no response that the client has
 * read.
 */
final class SimpleApiPublishSession<Q, R> extends SimpleApiStreamSession<Q, R> {
    /**
     * The approximate memory of the objects of a record and its result. A batch of empty records is small only on the
     * wire.
     */
    static final int RECORD_OVERHEAD_BYTES = 200;

    private static final long TICK_NS = 250_000_000;

    /** Limits the records and bytes that a stream has in flight. The last request that was read may exceed them. */
    record Limits(int recordsMax, long sizeBytesMax) {}

    private record Entry(PublishBatchRequest request, PublishStreamRequestTracker.PendingRequest pending) {}

    private final PublishMessageAdapter<Q, R> form;
    private final Function<String, PublishStreamWriter> writers;
    private final Function<String, Optional<Failure>> refusals;
    private final Limits limits;
    private final PublishSequenceValidator order = new PublishSequenceValidator();
    /** Owned by: the stream's thread. Null before the first record. */
    private PublishStreamWriter writer;

    @GuardedBy("this")
    private final PublishStreamRequestTracker unanswered = new PublishStreamRequestTracker();

    @GuardedBy("this")
    private final ArrayDeque<Entry> unwritten = new ArrayDeque<>();

    /** Ends the stream after the responses to earlier requests. */
    @GuardedBy("this")
    private StatusRuntimeException ending;

    @GuardedBy("this")
    private long tickedNs = System.nanoTime();

    /**
     * Begins to read.
     *
     * @param writers makes the stream's writer from the producer's name, which may be empty
     * @param refusals tells why the client may not write to a topic. Only the records for that topic fail
     */
    SimpleApiPublishSession(
            PublishMessageAdapter<Q, R> form,
            ServerCallStreamObserver<R> observer,
            Function<String, PublishStreamWriter> writers,
            Function<String, Optional<Failure>> refusals,
            Limits limits,
            SimpleApiRequestMemory memory) {
        super(observer, memory);
        this.form = form;
        this.writers = writers;
        this.refusals = refusals;
        this.limits = limits;
        begin();
    }

    @Override
    public synchronized void onNext(Q message) {
        if (hasEnded || isClosed) {
            return;
        }
        PublishBatchRequest request = form.batch().apply(message);
        int count = request.getRecordsCount();
        if (request.getPartialResponses()) {
            unanswered.allowPartialResponses();
        }
        Failure breach = order.next(request);
        if (breach != null) {
            ending = GrpcErrors.exception(breach);
            hasEnded = true;
        } else if (!memory.tryCover(
                unanswered.heldBytes() + request.getSerializedSize() + count * (long) RECORD_OVERHEAD_BYTES)) {
            // Refusing only this request would let the next one overtake it.
            ending = memory.refusal();
            hasEnded = true;
        } else {
            var pending = unanswered.add(request.getCorrelationId(), count, request.getSerializedSize());
            if (count > 0) {
                unwritten.add(new Entry(request, pending));
            }
        }
        isReadingPaused = true;
        wake();
    }

    @Override
    protected void stop() {
        end(GrpcErrors.exception(
                ErrorCode.UNAVAILABLE, "this broker is stopping; records without an answer may have been written"));
    }

    @Override
    protected synchronized void dropRequests() {
        unwritten.clear();
        unanswered.clear();
    }

    /** Writes the incoming records until the stream has ended and everything is answered. On a thread that may wait. */
    void run() {
        try {
            serve("Publish", this::writeAll);
        } finally {
            // Closing may wait for records in flight, so the client is told of a failure first.
            if (writer != null) {
                writer.close();
            }
        }
    }

    private void writeAll() throws InterruptedException {
        while (awaitRequest()) {
            writeNext();
        }
    }

    /** Writes the next request. This is a separate method so that the thread retains no request while it waits. */
    private void writeNext() throws InterruptedException {
        Entry entry;
        synchronized (this) {
            entry = unwritten.poll();
        }
        Map<String, Optional<Failure>> byTopic = new HashMap<>();
        for (int index = 0; isOpen() && index < entry.request().getRecordsCount(); index++) {
            PublishOneRequest record = entry.request().getRecords(index);
            Consumer<PublishResponse.Builder> onResult =
                    resultCallback(entry.pending(), index, record.getSerializedSize());
            Optional<Failure> refusal = byTopic.computeIfAbsent(record.getTopic(), refusals);
            if (refusal.isPresent()) {
                onResult.accept(failure(refusal.get()));
            } else {
                write(record, entry.request().getFirstSequence() + index, onResult);
            }
        }
    }

    private synchronized boolean isOpen() {
        return !isClosed;
    }

    private synchronized String producerName() {
        return order.producerName();
    }

    /**
     * Waits for a request, and returns false once the stream is closed. Also runs the ticks that mark requests as late.
     */
    private synchronized boolean awaitRequest() throws InterruptedException {
        while (!isClosed) {
            long untilTickNs = tickedNs + TICK_NS - System.nanoTime();
            if (untilTickNs <= 0) {
                tickedNs = System.nanoTime();
                unanswered.tick();
                wake();
            } else if (!unwritten.isEmpty()) {
                return true;
            } else if (unanswered.needsTicks()) {
                TimeUnit.NANOSECONDS.timedWait(this, untilTickNs);
            } else {
                wait();
            }
        }
        return false;
    }

    private void write(PublishOneRequest record, long sequence, Consumer<PublishResponse.Builder> onResult)
            throws InterruptedException {
        String fault = PublishRecordValidator.fault(record);
        if (fault != null) {
            onResult.accept(failure(new Failure(ErrorCode.INVALID_REQUEST, fault)));
            return;
        }
        if (writer == null) {
            writer = writers.apply(producerName());
        }
        writer.write(SimpleApiRecordConverter.toSdk(record), sequence, new PublishStreamWriter.ResultCallback() {
            @Override
            public void written(SimpleApiBackend.Written written) {
                onResult.accept(PublishResponse.newBuilder()
                        .setPartition(written.partition())
                        .setOffset(written.offset())
                        .setTimestampMs(written.timestampMs())
                        .setDuplicate(written.isDuplicate())
                        .setUnverified(written.isUnverified()));
            }

            @Override
            public void failed(Failure failure) {
                onResult.accept(failure(failure));
            }
        });
    }

    private static PublishResponse.Builder failure(Failure failure) {
        return PublishResponse.newBuilder().setFailure(ErrorCodes.failure(failure));
    }

    private Consumer<PublishResponse.Builder> resultCallback(
            PublishStreamRequestTracker.PendingRequest request, int index, int sizeBytes) {
        return result -> {
            synchronized (this) {
                if (!isClosed && unanswered.addResult(request, result.setCorrelationId(index), sizeBytes)) {
                    wake();
                }
            }
        };
    }

    /** Sends the ready responses while the client accepts them, and resumes reading if the limits allow. */
    @Override
    protected synchronized void wake() {
        while (!isClosed && unanswered.hasResponse() && observer.isReady()) {
            observer.onNext(form.response().apply(unanswered.takeResponse()));
        }
        if (isClosed) {
            return;
        }
        memory.tryCover(unanswered.heldBytes());
        if (ending != null && unanswered.isDrained()) {
            end(ending);
        } else if (hasEnded && unanswered.isEmpty()) {
            complete();
        } else if (isReadingPaused && mayRead()) {
            isReadingPaused = false;
            observer.request(1);
        }
        notifyAll();
    }

    @GuardedBy("this")
    private boolean mayRead() {
        return !hasEnded && unanswered.hasRoom(limits) && (!unanswered.isWriting() || !memory.isScarce());
    }
}
