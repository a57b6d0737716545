package io.lograft.broker.api.queue;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.QueueAcquireRequest;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.WorkerIsolation;
import io.lograft.broker.queue.service.QueueOperations;
import io.lograft.broker.queue.service.WorkerSession;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.LeaseRecordsRequest;
import io.lograft.proto.v1.LeaseRecordsResponse;
import io.lograft.proto.v1.LeasedRecords;
import io.lograft.proto.v1.PartitionSettled;
import io.lograft.proto.v1.PartitionSettlements;
import io.lograft.wire.GrpcErrors;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the broker's end of the gRPC stream on which a queue worker acquires and acknowledges records.
 *
 * <p>The worker announces how many more records it has room for (its credit). The handler tries to acquire that many
 * immediately, and waits for new records only if it gets none. Everything except the gRPC callbacks runs on one event
 * loop, which owns the state. The output of one loop iteration goes into one response.
 */
final class QueueWorkerStreamHandler implements StreamObserver<LeaseRecordsRequest> {
    private static final int BYTES_DEFAULT = 1 << 20;
    private static final int BYTES_MAX = 8 << 20;
    private static final int ITEMS_MAX = 100_000;
    private static final long WAIT_MS = 60_000;

    /** The stream is not read while this many settlements wait for the store. */
    private static final int UNANSWERED_MAX = 1_000;

    /** The stream is not read while the client may have this many unread settlement results. */
    static final int UNREAD_MAX = 10_000;

    private final QueueOperations queues;
    private final QueueSettingsView settingsView;
    private final EventLoop loop;
    private final ServerCallStreamObserver<LeaseRecordsResponse> observer;

    // Owned by the loop.
    private final Map<TopicId, Long> retentionsMs = new HashMap<>();
    private ClusterImage image;
    private QueueDeliverySettings policy;
    private LeaseRecordsRequest.Start start;
    private WorkerSession worker;
    private List<PartitionId> partitions = List.of();
    private LeaseRecordsResponse.Builder next;
    private int credit;
    private WorkerIsolation workerIsolation = WorkerIsolation.UNKNOWN;
    private boolean isTaking;
    private long takeCount;
    private int unansweredCount;

    /** The settlements that were answered since the stream was last seen ready. */
    private int unreadCount;

    private boolean isReadingPaused;
    private boolean isClosed;

    QueueWorkerStreamHandler(
            QueueOperations queues,
            QueueSettingsView settingsView,
            EventLoop loop,
            ServerCallStreamObserver<LeaseRecordsResponse> observer) {
        this.queues = queues;
        this.settingsView = settingsView;
        this.loop = loop;
        this.observer = observer;
        observer.disableAutoRequest();
        observer.setOnReadyHandler(() -> onLoop(() -> {
            resumeReading();
            take();
        }));
        observer.setOnCancelHandler(() -> loop.execute(this::close));
        observer.request(1);
    }

    // ---- callbacks

    @Override
    public void onNext(LeaseRecordsRequest request) {
        onLoop(() -> {
            try {
                accept(request);
            } catch (IllegalArgumentException malformed) {
                abort(GrpcErrors.exception(ErrorCode.INVALID_REQUEST, malformed.getMessage()));
            } catch (StatusRuntimeException refused) {
                abort(refused);
            }
        });
    }

    @Override
    public void onError(Throwable failure) {
        loop.execute(this::close);
    }

    @Override
    public void onCompleted() {
        onLoop(() -> {
            flush();
            close();
            observer.onCompleted();
        });
    }

    private void onLoop(Runnable task) {
        loop.execute(() -> {
            if (!isClosed) {
                task.run();
            }
        });
    }

    // ---- on the loop

    private void accept(LeaseRecordsRequest request) {
        if (request.hasStart() == (start != null)) {
            throw new IllegalArgumentException("the first message must carry start, and no other may");
        }
        if (request.hasStart()) {
            open(request.getStart());
        }
        if (request.hasAssignment()) {
            QueueServiceCodec.checkCount("assignment", request.getAssignment().getPartitionsCount(), ITEMS_MAX);
            partitions = request.getAssignment().getPartitionsList().stream()
                    .map(QueueServiceCodec::partition)
                    .distinct()
                    .toList();
        }
        QueueServiceCodec.checkCount("settlements", request.getSettlementsCount(), ITEMS_MAX);
        request.getSettlementsList().forEach(this::settle);
        if (request.getCredit() < 0 || (request.getCredit() > 0 && (credit > 0 || isTaking))) {
            throw new IllegalArgumentException("credit is negative, or the credit before it is not answered yet");
        }
        if (request.getCredit() > 0) {
            credit = request.getCredit();
            // A session that keeps its leases only passes the records on, and does not know where they run.
            workerIsolation =
                    start.getKeepLeases() ? WorkerIsolation.UNKNOWN : QueueServiceCodec.isolation(request.getCompany());
        }
        take();
        isReadingPaused = true;
        resumeReading();
    }

    private void resumeReading() {
        if (unreadCount >= UNREAD_MAX && observer.isReady()) {
            unreadCount = 0;
        }
        if (isReadingPaused && unansweredCount < UNANSWERED_MAX && unreadCount < UNREAD_MAX) {
            isReadingPaused = false;
            observer.request(1);
        }
    }

    private void open(LeaseRecordsRequest.Start requested) {
        settingsView.requireMetadataIndex(requested.getMetadataIndex());
        worker = queues.open(
                QueueServiceCodec.queue(requested.getQueue()),
                QueueServiceCodec.member(requested.getMember()),
                QueueWorkerKind.NATIVE,
                (partition, offsets) -> onLoop(() -> next().addLostBuilder()
                        .setPartition(QueueServiceCodec.message(partition))
                        .addAllOffsets(QueueServiceCodec.messages(offsets))));
        start = requested;
    }

    private void settle(PartitionSettlements request) {
        unansweredCount++;
        settle(worker, request)
                .thenAccept(settled -> onLoop(() -> {
                    unansweredCount--;
                    unreadCount++;
                    next().addSettled(settled);
                    resumeReading();
                }));
    }

    /** Reclaims the leases that the request lists, and settles its offset ranges. */
    static CompletableFuture<PartitionSettled> settle(WorkerSession worker, PartitionSettlements request) {
        PartitionId partition = QueueServiceCodec.partition(request.getPartition());
        List<QueueSettlement> settlements = request.getSpansList().stream()
                .map(QueueServiceCodec::settlement)
                .toList();
        List<QueueOffsetRange> shown = request.getReclaimList().stream()
                .map(span -> new QueueOffsetRange(span.getFirst(), span.getLast()))
                .toList();
        CompletableFuture<QueueSettleResult> none = CompletableFuture.completedFuture(QueueSettleResult.OK);
        CompletableFuture<QueueSettleResult> reclaimed = shown.isEmpty() ? none : worker.reclaim(partition, shown);
        return reclaimed.thenCombine(
                settlements.isEmpty() ? none : worker.settle(partition, settlements),
                (first, second) -> QueueServiceCodec.settled(request.getNumber(), first, second));
    }

    /** Leases records for the current credit, unless the client is not reading or is throttled. */
    private void take() {
        if (isClosed || credit == 0 || !observer.isReady()) {
            return;
        }
        int bytesMax = start.getMaxBytes() <= 0 ? BYTES_DEFAULT : Math.min(start.getMaxBytes(), BYTES_MAX);
        QueueAcquireRequest demand = new QueueAcquireRequest(partitions, credit, bytesMax, true, 0, workerIsolation);
        credit = 0;
        unreadCount = 0;
        isTaking = true;
        takeCount++;
        worker.acquire(demand).thenAccept(acquired -> onLoop(() -> taken(acquired)));
    }

    private void taken(List<QueueAcquireResult> acquired) {
        isTaking = false;
        refreshSettings();
        LeaseRecordsResponse.Taken.Builder taken = LeaseRecordsResponse.Taken.newBuilder();
        for (QueueAcquireResult part : acquired) {
            LeasedRecords.Builder leased = QueueServiceCodec.leased(part);
            if (!leased.hasFailure()) {
                leased.setOrdered(policy.rules().isOrdered())
                        .setRenewable(policy.allowsRenewal())
                        .setReceiptSuffix(
                                QueueReceiptSuffix.of(image, part.partition().topic()))
                        .setRetentionMs(retentionsMs.computeIfAbsent(
                                part.partition().topic(), id -> settingsView.retentionMs(image.topic(id))));
            }
            taken.addPartitions(leased);
        }
        next().setTaken(taken.setWantsIdleWorker(acquired.stream().anyMatch(QueueAcquireResult::wantsIdleWorker)));
        // Flush now, so that the loss of a lease is never reported before its delivery.
        flush();
        if (acquired.isEmpty()) {
            awaitWork(takeCount);
        }
    }

    private void refreshSettings() {
        ClusterImage now = settingsView.state().image();
        if (image == null || image.index() != now.index()) {
            image = now;
            policy = queues.policy(start.getQueue());
            retentionsMs.clear();
        }
    }

    private void awaitWork(long afterTake) {
        worker.awaitWork(partitions, WAIT_MS)
                .thenAccept(found -> onLoop(() -> {
                    if (afterTake == takeCount && found.isEmpty()) {
                        awaitWork(afterTake);
                    } else if (afterTake == takeCount) {
                        next().setHasWork(true);
                    }
                }));
    }

    private LeaseRecordsResponse.Builder next() {
        if (next == null) {
            next = LeaseRecordsResponse.newBuilder();
            onLoop(this::flush);
        }
        return next;
    }

    private void flush() {
        if (next != null) {
            LeaseRecordsResponse response = next.build();
            next = null;
            observer.onNext(response);
        }
    }

    private void abort(StatusRuntimeException failure) {
        close();
        observer.onError(failure);
    }

    private void close() {
        if (!isClosed && worker != null) {
            if (start.getKeepLeases()) {
                worker.stopWaiting();
            } else {
                worker.close();
            }
        }
        isClosed = true;
    }
}
