package io.lograft.broker.gateway;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.PublishResponse;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import java.util.ArrayDeque;
import java.util.function.Function;

/**
 * One Publish stream. Requests come on a network thread and are queued; a thread of the stream's own, which may wait,
 * hands them to the writer; answers come on any thread and are sent in the order of the requests. No more is read while
 * too many bytes wait to be written or too many records wait for their answer, which includes answers that the client
 * does not read.
 */
final class PublishSession extends GatewaySession<PublishRequest, PublishResponse> {
    /** How much of a stream may be under way; a request that is read at the bound may pass that of the bytes. */
    record Limits(int recordsMax, long sizeBytesMax) {}

    /** A request that was read; its record is released once it is written, its answer once it is sent. */
    private static final class Entry {
        private final long correlationId;
        private PublishRequest request;
        private long sizeBytes;
        private PublishResponse response;
        private StatusRuntimeException end;

        Entry(long correlationId) {
            this.correlationId = correlationId;
        }
    }

    private final Function<String, RecordWriter> writers;
    private final Limits limits;
    private final PublishOrder order = new PublishOrder();
    /** Owned by: the stream's thread. Null before the first record. */
    private RecordWriter writer;

    @GuardedBy("this")
    private final ArrayDeque<Entry> unanswered = new ArrayDeque<>();

    @GuardedBy("this")
    private final ArrayDeque<Entry> unwritten = new ArrayDeque<>();

    @GuardedBy("this")
    private long sizeBytes;

    /**
     * Begins to read.
     *
     * @param writers makes the stream's writer from the producer's name, which may be empty
     */
    PublishSession(
            ServerCallStreamObserver<PublishResponse> observer,
            Function<String, RecordWriter> writers,
            Limits limits,
            QueuedBytes memory) {
        super(observer, memory);
        this.writers = writers;
        this.limits = limits;
        begin();
    }

    @Override
    public synchronized void onNext(PublishRequest request) {
        if (hasEnded || isClosed) {
            return;
        }
        Entry entry = new Entry(request.getCorrelationId());
        unanswered.add(entry);
        PublishOrder.Breach breach = order.next(request);
        String fault = breach == null ? RecordChecks.fault(request) : null;
        if (breach != null) {
            entry.end = GrpcErrors.exception(breach.code(), breach.message(), breach.details());
            hasEnded = true;
        } else if (fault != null) {
            entry.response = failure(entry, ErrorCode.INVALID_REQUEST, fault);
        } else if (!memory.tryCover(sizeBytes + request.getSerializedSize())) {
            // Refusing only this record would let the next one overtake it.
            entry.end = memory.refusal();
            hasEnded = true;
        } else {
            entry.request = request;
            entry.sizeBytes = request.getSerializedSize();
            sizeBytes += entry.sizeBytes;
            unwritten.add(entry);
        }
        isReadingPaused = true;
        wake();
    }

    @Override
    void stop() {
        end(GrpcErrors.exception(
                ErrorCode.UNAVAILABLE, "this broker is stopping; records without an answer may have been written"));
    }

    @Override
    synchronized void dropRequests() {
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
        for (Entry entry = next(); entry != null; entry = next()) {
            if (writer == null) {
                writer = writers.apply(producerName());
            }
            write(entry);
        }
    }

    private synchronized String producerName() {
        return order.producerName();
    }

    /** The next record to be written; null once nothing is left to do. */
    private synchronized Entry next() throws InterruptedException {
        while (unwritten.isEmpty()) {
            if (isClosed || (hasEnded && unanswered.isEmpty())) {
                return null;
            }
            wait();
        }
        return unwritten.poll();
    }

    private void write(Entry entry) throws InterruptedException {
        PublishRequest request = entry.request;
        entry.request = null;
        writer.write(PlainRecords.toSdk(request), request.getSequence(), new RecordWriter.Answer() {
            @Override
            public void written(RecordGateway.Written written) {
                answered(
                        entry,
                        PublishResponse.newBuilder()
                                .setCorrelationId(entry.correlationId)
                                .setPartition(written.partition())
                                .setOffset(written.offset())
                                .setTimestampMs(written.timestampMs())
                                .setDuplicate(written.isDuplicate())
                                .build());
            }

            @Override
            public void failed(ErrorCode code, String message) {
                answered(entry, failure(entry, code, message));
            }
        });
    }

    private static PublishResponse failure(Entry entry, ErrorCode code, String message) {
        return PublishResponse.newBuilder()
                .setCorrelationId(entry.correlationId)
                .setFailure(ErrorCodes.failure(code, message))
                .build();
    }

    private synchronized void answered(Entry entry, PublishResponse response) {
        entry.response = response;
        sizeBytes -= entry.sizeBytes;
        memory.tryCover(sizeBytes);
        wake();
    }

    /** Sends the answers that are next, as far as the client takes them, and reads on if there is room. */
    @Override
    synchronized void wake() {
        while (!isClosed && !unanswered.isEmpty() && observer.isReady()) {
            Entry head = unanswered.peek();
            if (head.end != null) {
                end(head.end);
                return;
            }
            if (head.response == null) {
                break;
            }
            observer.onNext(unanswered.poll().response);
        }
        if (isClosed) {
            return;
        }
        if (hasEnded && unanswered.isEmpty()) {
            complete();
        } else if (isReadingPaused && mayRead()) {
            isReadingPaused = false;
            observer.request(1);
        }
        notifyAll();
    }

    @GuardedBy("this")
    private boolean mayRead() {
        return !hasEnded
                && unanswered.size() < limits.recordsMax()
                && sizeBytes < limits.sizeBytesMax()
                && (sizeBytes == 0 || !memory.isScarce());
    }
}
