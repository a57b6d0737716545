package io.lograft.broker.gateway.queue;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.lograft.broker.gateway.EmbeddedClientPool;
import io.lograft.broker.gateway.SimpleApiMemberIdentity;
import io.lograft.broker.gateway.SimpleApiQueues;
import io.lograft.broker.gateway.SimpleApiRecordConverter;
import io.lograft.broker.gateway.SimpleApiRequestMemory;
import io.lograft.client.LograftException;
import io.lograft.client.ReadMemory;
import io.lograft.client.queue.Delivery;
import io.lograft.client.queue.DeliveryOutcome;
import io.lograft.client.queue.QueueConsumer;
import io.lograft.client.queue.QueueOptions;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.WorkAction;
import io.lograft.proto.v1.WorkDelivery;
import io.lograft.proto.v1.WorkRequest;
import io.lograft.proto.v1.WorkResponse;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serves one gRPC {@code Work} stream, on which the broker consumes a queue on a client's behalf.
 *
 * <p>A dedicated thread sends as many records as the client is ready to receive. The client settles each record: it
 * acknowledges, retries, rejects or releases it. The thread that receives a settlement forwards it to the queue
 * directly, because forwarding does not block. The dedicated thread then sends the result to the client. Thread-safe.
 */
final class SimpleApiQueueWorkerSession extends SimpleApiQueues.WorkSession {
    private static final int UNSETTLED_MAX = 10_000;
    private static final int RECORDS_MAX = 500;
    private static final Duration WAIT = Duration.ofSeconds(5);

    /** Below the 4 MiB that gRPC clients take in one message unless told otherwise. */
    private static final int RESPONSE_BYTES_MAX = 3 << 20;

    private final SimpleApiQueues.Clients clients;

    @GuardedBy("this")
    private final Map<Long, Delivery> unsettled = new HashMap<>();

    /** The settlement results and lost leases that have not been sent yet. */
    @GuardedBy("this")
    private WorkResponse.Builder unsentResults = WorkResponse.newBuilder();

    @GuardedBy("this")
    private WorkRequest.Start start;

    /** Whether the first response is sent. It is empty, like the answer to a heartbeat, so it must come first. */
    @GuardedBy("this")
    private boolean hasStarted;

    @GuardedBy("this")
    private long credit;

    @GuardedBy("this")
    private long lastId;

    /** The client has said which delivery was its last. */
    @GuardedBy("this")
    private boolean isLeaving;

    /** Settlements whose results the client may not have read yet. The stream is not read while there are too many. */
    @GuardedBy("this")
    private int unansweredCount;

    /** The settlements whose results were sent since the stream was last seen ready. */
    @GuardedBy("this")
    private int unreadCount;

    /** The worker, while the stream's thread waits for its records. */
    @GuardedBy("this")
    private QueueConsumer receiving;

    /** Begins to read. */
    SimpleApiQueueWorkerSession(
            ServerCallStreamObserver<WorkResponse> observer,
            SimpleApiRequestMemory memory,
            SimpleApiQueues.Clients clients) {
        super(observer, memory);
        this.clients = clients;
        begin();
    }

    @Override
    public synchronized void onNext(WorkRequest request) {
        if (isClosed || hasEnded) {
            return;
        }
        try {
            accept(request);
        } catch (LograftException malformed) {
            end(GrpcErrors.exception(malformed.failure()));
            return;
        }
        isReadingPaused = true;
        resumeReading();
        wake();
    }

    private synchronized void accept(WorkRequest request) {
        SimpleApiQueueRequestValidator.check(
                request.hasStart() == (start == null), "the first message must carry start, and no other may");
        SimpleApiQueueRequestValidator.check(
                request.getCredit() >= 0, "credit " + request.getCredit() + " is negative");
        SimpleApiQueueRequestValidator.check(
                request.getSettleCount() <= UNSETTLED_MAX, "a message has more than " + UNSETTLED_MAX + " settlements");
        if (request.hasStart()) {
            SimpleApiQueueRequestValidator.checkQueue(
                    request.getStart().getQueue(), request.getStart().getTopicsList());
            if (!memory.tryTake(request.getStart().getSerializedSize())) {
                end(memory.refusal());
                return;
            }
            start = request.getStart();
        }
        if (request.getSerializedSize() == 0 && hasStarted) {
            answerHeartbeat(WorkResponse.getDefaultInstance());
        }
        credit += request.getCredit();
        request.getSettleList().forEach(this::settle);
        if (request.hasLastReceivedId()) {
            releaseAfter(request.getLastReceivedId());
        }
    }

    /** These deliveries have crossed the client's decision to stop, so no handler has seen them. */
    private synchronized void releaseAfter(long lastReceivedId) {
        isLeaving = true;
        unsettled.keySet().stream()
                .filter(id -> id > lastReceivedId)
                .toList()
                .forEach(id -> unsettled.remove(id).release());
    }

    private synchronized void resumeReading() {
        if (isReadingPaused && unansweredCount < UNSETTLED_MAX && !isClosed) {
            isReadingPaused = false;
            observer.request(1);
        }
    }

    private synchronized void settle(WorkRequest.Settle settle) {
        DeliveryOutcome outcome = SimpleApiQueueRequestValidator.outcome(settle);
        long id = settle.getId();
        boolean isFinal = settle.getAction() != WorkAction.WORK_ACTION_RENEW;
        Delivery delivery = isFinal ? unsettled.remove(id) : unsettled.get(id);
        unansweredCount++;
        if (delivery == null) {
            addResult(
                    id, new LograftException(ErrorCode.LEASE_LOST, "delivery " + id + " is lost, or settled already"));
            return;
        }
        try {
            delivery.settle(outcome).whenComplete((done, failure) -> addResult(id, failure));
        } catch (IllegalArgumentException beyondRetention) {
            // The client takes the record for settled, so it must not stay leased.
            delivery.retry(settle.getReason());
            addResult(
                    id,
                    new LograftException(
                            ErrorCode.INVALID_REQUEST,
                            beyondRetention.getMessage() + "; the record is retried after the queue's own pause"));
        }
    }

    private synchronized void addResult(long id, Throwable failure) {
        WorkResponse.Result.Builder result = WorkResponse.Result.newBuilder().setId(id);
        if (failure != null) {
            result.setFailure(
                    failure instanceof LograftException known
                            ? ErrorCodes.failure(known.failure())
                            : ErrorCodes.failure(ErrorCode.INTERNAL, failure.toString()));
        }
        unsentResults.addSettled(result);
        wake();
    }

    private synchronized void lost(long id) {
        if (unsettled.remove(id) != null) {
            unsentResults.addLost(id);
            wake();
        }
    }

    /** A warning is repeated while its cause lasts, so none is kept for a client that does not read. */
    private synchronized void warn(String warning) {
        if (observer.isReady()) {
            send(WorkResponse.newBuilder().setWarning(warning));
        }
    }

    // ---- the stream's thread

    @Override
    protected void run(SimpleApiMemberIdentity member, ReadMemory batches) {
        serve("Work", () -> {
            WorkRequest.Start startRequest = awaitStart();
            if (startRequest != null) {
                QueueOptions options =
                        QueueOptions.defaults().withClientId(member.clientId()).withMemory(batches);
                try (EmbeddedClientPool.Lease client = clients.of(member.user());
                        QueueConsumer worker = client.cluster().queue(startRequest.getQueue(), options)) {
                    worker.subscribe(startRequest.getTopicsList());
                    if (startRequest.getWarnings()) {
                        worker.onWarning(this::warn);
                    }
                    deliver(startRequest.getRenewManually() ? worker : worker.renewLeases());
                }
                sendResults();
            }
            complete();
        });
    }

    private synchronized WorkRequest.Start awaitStart() throws InterruptedException {
        while (start == null && !isClosed && !hasEnded) {
            wait();
        }
        return isClosed ? null : start;
    }

    private void deliver(QueueConsumer worker) throws InterruptedException {
        reportStart();
        for (int room = awaitRoom(worker); room > 0; room = awaitRoom(worker)) {
            sendAll(worker.receive(WAIT, room));
            if (Thread.interrupted() || worker.isClosed()) {
                throw new InterruptedException("the broker is stopping");
            }
        }
    }

    private synchronized void reportStart() {
        hasStarted = true;
        send(WorkResponse.newBuilder());
    }

    /** Returns how many records may be sent, or 0 once the client sends nothing more. */
    private synchronized int awaitRoom(QueueConsumer worker) throws InterruptedException {
        while (!isClosed && !hasEnded) {
            // A quota makes the stream unready, and must hold back only records.
            sendResults();
            if (observer.isReady()) {
                unansweredCount -= unreadCount;
                unreadCount = 0;
                resumeReading();
                int room = (int) Math.min(Math.min(credit, RECORDS_MAX), UNSETTLED_MAX - unsettled.size());
                if (room > 0 && !isLeaving) {
                    receiving = worker;
                    return room;
                }
            }
            wait();
        }
        return 0;
    }

    private synchronized void sendAll(List<Delivery> deliveries) {
        receiving = null;
        if (isClosed || hasEnded || isLeaving) {
            deliveries.forEach(Delivery::release);
            return;
        }
        WorkResponse.Builder response = WorkResponse.newBuilder();
        long sizeBytes = 0;
        for (Delivery delivery : deliveries) {
            long id = ++lastId;
            WorkDelivery message = WorkDelivery.newBuilder()
                    .setId(id)
                    .setRecord(SimpleApiRecordConverter.fromSdk(delivery.record()))
                    .setAttempt(delivery.attempt())
                    .build();
            if (sizeBytes > 0 && sizeBytes + message.getSerializedSize() > RESPONSE_BYTES_MAX) {
                send(response);
                response = WorkResponse.newBuilder();
                sizeBytes = 0;
            }
            response.addDeliveries(message);
            sizeBytes += message.getSerializedSize();
            credit--;
            unsettled.put(id, delivery);
            delivery.settled().whenComplete((done, failure) -> lost(id));
        }
        if (sizeBytes > 0) {
            send(response);
        }
    }

    private synchronized void sendResults() {
        if (unsentResults.getSettledCount() + unsentResults.getLostCount() > 0) {
            unreadCount += unsentResults.getSettledCount();
            send(unsentResults);
            unsentResults = WorkResponse.newBuilder();
        }
    }

    private synchronized void send(WorkResponse.Builder response) {
        if (!isClosed) {
            observer.onNext(response.build());
        }
    }

    @Override
    protected synchronized void wake() {
        notifyAll();
        if (receiving != null) {
            receiving.wakeup();
            receiving = null;
        }
    }

    @Override
    protected synchronized void dropRequests() {
        credit = 0;
    }

    @Override
    protected void stop() {
        end(GrpcErrors.exception(ErrorCode.UNAVAILABLE, "this broker is stopping; work at another one"));
    }
}
