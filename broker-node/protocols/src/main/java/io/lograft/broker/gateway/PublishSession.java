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
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * One Publish or PublishBatch stream. Requests come on a network thread and are queued; a thread of the stream's own, which may wait,
 * hands them to the writer; answers come on any thread and are sent in the order of the requests. No more is read while
 * too many bytes wait to be written or too many records wait for their answer, which includes answers that the client
 * does not read.
 */
final class PublishSession<Q, R> extends GatewaySession<Q, R> {
    /** About what the objects of a record and of its result take. A batch of empty records is small only on the wire. */
    static final int RECORD_OVERHEAD_BYTES = 200;

    /** How much of a stream may be under way; a request that is read at a bound may pass it. */
    record Limits(int recordsMax, long sizeBytesMax) {}

    /** A request that was read; its records are released once they are written, its results once they are sent. */
    private static final class Entry {
        private final long correlationId;
        private PublishBatchRequest request;
        private long sizeBytes;
        private PublishResponse.Builder[] results = new PublishResponse.Builder[0];
        private int missingCount;
        private StatusRuntimeException end;

        Entry(long correlationId) {
            this.correlationId = correlationId;
        }

        /** An empty batch counts too, as its response may be left unread. */
        int weight() {
            return Math.max(1, results.length);
        }
    }

    private final PublishForm<Q, R> form;
    private final Function<String, RecordWriter> writers;
    private final Function<String, Optional<Failure>> refusals;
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

    @GuardedBy("this")
    private int unansweredRecords;

    /**
     * Begins to read.
     *
     * @param writers makes the stream's writer from the producer's name, which may be empty
     * @param refusals tells why the client may not write to a topic. Only the records for that topic fail
     */
    PublishSession(
            PublishForm<Q, R> form,
            ServerCallStreamObserver<R> observer,
            Function<String, RecordWriter> writers,
            Function<String, Optional<Failure>> refusals,
            Limits limits,
            QueuedBytes memory) {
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
        Entry entry = new Entry(request.getCorrelationId());
        PublishOrder.Breach breach = order.next(request);
        if (breach != null) {
            entry.end = GrpcErrors.exception(breach.code(), breach.message(), breach.details());
            hasEnded = true;
        } else if (!memory.tryCover(heldBytes() + request.getSerializedSize() + count * (long) RECORD_OVERHEAD_BYTES)) {
            // Refusing only this request would let the next one overtake it.
            entry.end = memory.refusal();
            hasEnded = true;
        } else if (count > 0) {
            entry.request = request;
            entry.results = new PublishResponse.Builder[count];
            entry.missingCount = count;
            entry.sizeBytes = request.getSerializedSize();
            sizeBytes += entry.sizeBytes;
            unwritten.add(entry);
        }
        unanswered.add(entry);
        unansweredRecords += entry.weight();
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
            PublishBatchRequest request = entry.request;
            entry.request = null;
            Map<String, Optional<Failure>> byTopic = new HashMap<>();
            for (int index = 0; index < request.getRecordsCount() && isOpen(); index++) {
                PublishOneRequest record = request.getRecords(index);
                Optional<Failure> refusal = byTopic.computeIfAbsent(record.getTopic(), refusals);
                if (refusal.isPresent()) {
                    answered(
                            entry,
                            index,
                            failure(refusal.get().code(), refusal.get().message()));
                } else {
                    write(entry, index, record, request.getFirstSequence() + index);
                }
            }
        }
    }

    private synchronized boolean isOpen() {
        return !isClosed;
    }

    private synchronized String producerName() {
        return order.producerName();
    }

    /** The next request to be written; null once nothing is left to do. */
    private synchronized Entry next() throws InterruptedException {
        while (unwritten.isEmpty()) {
            if (isClosed || (hasEnded && unanswered.isEmpty())) {
                return null;
            }
            wait();
        }
        return unwritten.poll();
    }

    private void write(Entry entry, int index, PublishOneRequest record, long sequence) throws InterruptedException {
        String fault = RecordChecks.fault(record);
        if (fault != null) {
            answered(entry, index, failure(ErrorCode.INVALID_REQUEST, fault));
            return;
        }
        if (writer == null) {
            writer = writers.apply(producerName());
        }
        writer.write(PlainRecords.toSdk(record), sequence, new RecordWriter.Answer() {
            @Override
            public void written(RecordGateway.Written written) {
                answered(
                        entry,
                        index,
                        PublishResponse.newBuilder()
                                .setPartition(written.partition())
                                .setOffset(written.offset())
                                .setTimestampMs(written.timestampMs())
                                .setDuplicate(written.isDuplicate()));
            }

            @Override
            public void failed(ErrorCode code, String message) {
                answered(entry, index, failure(code, message));
            }
        });
    }

    private static PublishResponse.Builder failure(ErrorCode code, String message) {
        return PublishResponse.newBuilder().setFailure(ErrorCodes.failure(code, message));
    }

    private synchronized void answered(Entry entry, int index, PublishResponse.Builder result) {
        entry.results[index] = result;
        if (--entry.missingCount == 0) {
            sizeBytes -= entry.sizeBytes;
            wake();
        }
    }

    @GuardedBy("this")
    private long heldBytes() {
        return sizeBytes + unansweredRecords * (long) RECORD_OVERHEAD_BYTES;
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
            if (head.missingCount > 0) {
                break;
            }
            unanswered.poll();
            unansweredRecords -= head.weight();
            observer.onNext(form.response().apply(head.correlationId, Arrays.asList(head.results)));
        }
        if (isClosed) {
            return;
        }
        memory.tryCover(heldBytes());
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
                && unansweredRecords < limits.recordsMax()
                && sizeBytes < limits.sizeBytesMax()
                && (sizeBytes == 0 || !memory.isScarce());
    }
}
