package io.lograft.broker.api.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.Caller;
import io.lograft.broker.api.BrokerClusterView;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.transport.FlushableMessageStream;
import io.lograft.broker.service.ProduceBatchDispatcher;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.ProduceBatch;
import io.lograft.proto.v1.ProduceRequest;
import io.lograft.proto.v1.ProduceResponse;
import io.lograft.proto.v1.ProduceResult;
import io.lograft.record.SentSequences;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one client's gRPC produce stream on the broker. Requests arrive on a network thread. The results of their
 * batches arrive from other threads, and are collected under a lock. When an event loop has finished a round of tasks,
 * the collected results are sent in one response.
 *
 * <p>The broker stops reading from the stream while a request waits for admission by the {@link ProduceBacklogLimiter},
 * while too many bytes are in flight, or while the client does not read its responses.
 */
final class GrpcProduceStreamHandler implements StreamObserver<ProduceRequest>, FlushableMessageStream {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcProduceStreamHandler.class);

    private final ServerCallStreamObserver<ProduceResponse> observer;
    private final BrokerClusterView cluster;
    private final ProduceLimits limits;
    private final ProduceBacklogLimiter backlog;
    private final ProduceBatchDispatcher intake;
    private final Optional<Caller> caller = GrpcCallerContext.current();
    private final Tenant tenant =
            caller.map(sender -> Tenant.of(sender.identity())).orElse(Tenant.at(""));
    /** Serves the requests that had to wait. */
    private final Executor deferredExecutor;

    @GuardedBy("this")
    private ProduceResponse.Builder collected = ProduceResponse.newBuilder();

    @GuardedBy("this")
    private long inFlightBytes;

    @GuardedBy("this")
    private boolean isReadingPaused;

    @GuardedBy("this")
    private int inFlightBatches;

    @GuardedBy("this")
    private boolean hasClientEnded;

    @GuardedBy("this")
    private boolean isClosed;

    GrpcProduceStreamHandler(
            ServerCallStreamObserver<ProduceResponse> observer, ProduceServiceApi.Environment environment, int number) {
        this.observer = observer;
        this.cluster = environment.cluster();
        this.limits = environment.limits();
        this.backlog = environment.backlog();
        this.intake = new ProduceBatchDispatcher(environment.intake(), number, this);
        this.deferredExecutor = environment.intake().codecs().loopFor(number);
        observer.disableAutoRequest();
        observer.setOnReadyHandler(this::resume);
        observer.setOnCancelHandler(this::closed);
        observer.request(1);
    }

    @Override
    public void onNext(ProduceRequest request) {
        List<ProduceBatch> batches = request.getBatchesList();
        long bytes = 0;
        for (ProduceBatch batch : batches) {
            bytes += batch.getRecords().size();
        }
        backlog.enter(tenant, bytes, started(batches.size(), bytes), new ProduceBacklogLimiter.Request() {
            @Override
            public void admitted(ProduceBacklogLimiter.Admission admission) {
                batches.forEach(batch -> accept(batch, admission));
                served();
            }

            @Override
            public void admittedLater(ProduceBacklogLimiter.Admission admission) {
                deferredExecutor.execute(() -> {
                    batches.forEach(batch -> acceptUnlessClosed(batch, admission));
                    served();
                });
            }

            @Override
            public void refused() {
                batches.forEach(GrpcProduceStreamHandler.this::refuse);
                served();
            }
        });
    }

    private void served() {
        flush();
        resumeOrPause();
    }

    /**
     * Accepts a batch that had to wait, unless its stream has broken. The client resends such batches, and these copies
     * would land behind its newer ones.
     */
    private void acceptUnlessClosed(ProduceBatch request, ProduceBacklogLimiter.Admission admission) {
        if (isClosed() && acks(request) != RequiredAcks.NONE) {
            admission.release(request.getRecords().size());
        } else {
            accept(request, admission);
        }
    }

    private void accept(ProduceBatch request, ProduceBacklogLimiter.Admission admission) {
        int size = request.getRecords().size();
        Runnable release = () -> {
            admission.release(size);
            released(size);
        };
        ProduceBatchDispatcher.Reply reply = replyFor(request, outcome -> release.run());
        partitionOf(request, reply).ifPresent(partition -> {
            if (acks(request) == RequiredAcks.ALL) {
                acceptUnlessStalled(request, partition, release);
            } else {
                submit(request, partition, reply);
            }
        });
    }

    private void acceptUnlessStalled(ProduceBatch request, PartitionId partition, Runnable release) {
        var pending = new StalledProducePartitionTracker.PendingBatch(
                partition, request.getRecords().size(), () -> {
                    release.run();
                    resume();
                });
        if (!backlog.stalled().tryAdd(pending)) {
            intake.refuseAsBusy(
                    partition,
                    "the partition commits nothing, and too many batches wait for it",
                    replyFor(request, outcome -> release.run()));
            return;
        }
        submit(request, partition, replyFor(request, outcome -> {
            if (backlog.stalled().complete(pending, outcome)) {
                release.run();
            }
        }));
    }

    private void submit(ProduceBatch request, PartitionId partition, ProduceBatchDispatcher.Reply reply) {
        try {
            intake.accept(partition, WireBytes.take(request.getRecords()), optionsOf(request), caller, reply);
        } catch (RuntimeException failed) {
            // Bad input from a client must not leak the budget or stop a shared loop.
            LOG.error("a produced batch could not be checked", failed);
            reply.complete(new ProduceOutcome.Refused(ErrorCode.INTERNAL, failed.toString()), -1);
        }
    }

    private ProduceOptions optionsOf(ProduceBatch request) {
        ProduceOptions options = new ProduceOptions(
                acks(request),
                limits.timeoutMs(request.getTimeoutMs()),
                request.getCurrentLeaderEpoch(),
                SentSequences.ofNamedProducer(request.getFirstSequence(), request.getPreviousSequence()),
                null);
        return request.getTransactionalId().isEmpty()
                ? options
                : options.inTransaction(request.getTransactionalId(), TransactionProtocolVersion.V2);
    }

    private void refuse(ProduceBatch request) {
        ProduceBatchDispatcher.Reply reply =
                replyFor(request, outcome -> released(request.getRecords().size()));
        partitionOf(request, reply)
                .ifPresent(partition ->
                        intake.refuseAsBusy(partition, "too many producers are waiting on this broker", reply));
    }

    /**
     * Returns a batch's completion callback. It does not retain the request, so the records can be freed once they are
     * written.
     */
    private ProduceBatchDispatcher.Reply replyFor(ProduceBatch request, Consumer<ProduceOutcome> first) {
        long correlationId = request.getCorrelationId();
        RequiredAcks acks = acks(request);
        return (outcome, appendTimeMs) -> {
            first.accept(outcome);
            completed(correlationId, acks, outcome, appendTimeMs);
        };
    }

    /** Returns the batch's partition. If the id is malformed, rejects the batch and returns empty. */
    private static Optional<PartitionId> partitionOf(ProduceBatch request, ProduceBatchDispatcher.Reply reply) {
        try {
            return Optional.of(new PartitionId(WireBytes.topicId(request.getTopicId()), request.getPartition()));
        } catch (IllegalArgumentException malformed) {
            reply.complete(new ProduceOutcome.Refused(ErrorCode.INVALID_REQUEST, malformed.getMessage()), -1);
            return Optional.empty();
        }
    }

    private static RequiredAcks acks(ProduceBatch request) {
        return switch (request.getAcks()) {
            case ACKS_LEADER -> RequiredAcks.LEADER_READABLE;
            case ACKS_NONE -> RequiredAcks.NONE;
            case ACKS_ALL, ACKS_UNSPECIFIED, UNRECOGNIZED -> RequiredAcks.ALL;
        };
    }

    private void completed(long correlationId, RequiredAcks acks, ProduceOutcome outcome, long appendTimeMs) {
        if (outcome instanceof ProduceOutcome.Acknowledged && acks == RequiredAcks.NONE) {
            ended();
            return;
        }
        ProduceResult.Builder result = switch (outcome) {
            case ProduceOutcome.Acknowledged acknowledged ->
                ProduceResult.newBuilder()
                        .setCorrelationId(correlationId)
                        .setBaseOffset(acknowledged.baseOffset())
                        .setLeaderEpoch(acknowledged.leaderEpoch())
                        .setLogAppendTimeMs(appendTimeMs)
                        .setLogStartOffset(acknowledged.logStartOffset())
                        .setReplicasHolding(acknowledged.replicasHolding())
                        .setReplicasFlushed(acknowledged.replicasFlushed())
                        .setDuplicate(acknowledged.duplicate());
            case ProduceOutcome.Refused refused -> {
                ProduceResult.Builder builder = ProduceResult.newBuilder()
                        .setCorrelationId(correlationId)
                        .setFailure(GrpcItemFailureBuilder.of(refused.failure()))
                        .setRefusedRecordCount(refused.records().size());
                if (isAboutLeadership(refused.code())) {
                    builder.setLeaderHint(cluster.hint(refused.leader(), refused.leaderEpoch()));
                }
                yield builder;
            }
        };
        finish(result);
    }

    /**
     * Returns whether the error carries a leader hint. An unknown outcome does, because the client retries and a
     * deposed leader knows its successor.
     */
    private static boolean isAboutLeadership(ErrorCode code) {
        return code == ErrorCode.NOT_LEADER
                || code == ErrorCode.FENCED_LEADER_EPOCH
                || code == ErrorCode.OUTCOME_UNKNOWN;
    }

    /** Counts new batches as in flight, and returns the stream's in-flight bytes. */
    private synchronized long started(int batches, long bytes) {
        inFlightBatches += batches;
        inFlightBytes += bytes;
        return inFlightBytes;
    }

    private synchronized void finish(ProduceResult.Builder result) {
        collected.addResults(result.setTakesFirstSequence(true));
        ended();
    }

    private synchronized void released(int size) {
        inFlightBytes -= size;
    }

    private synchronized void ended() {
        inFlightBatches--;
    }

    @Override
    public synchronized void flush() {
        if (isClosed) {
            return;
        }
        if (collected.getResultsCount() > 0) {
            ProduceResponse response = collected.build();
            collected = ProduceResponse.newBuilder();
            observer.onNext(response);
        }
        if (hasClientEnded && inFlightBatches == 0) {
            isClosed = true;
            observer.onCompleted();
        } else {
            resume();
        }
    }

    private synchronized void resumeOrPause() {
        if (mayRead()) {
            observer.request(1);
        } else {
            isReadingPaused = true;
        }
    }

    private synchronized void resume() {
        if (isReadingPaused && mayRead()) {
            isReadingPaused = false;
            observer.request(1);
        }
    }

    @GuardedBy("this")
    private boolean mayRead() {
        return !isClosed && inFlightBytes < backlog.streamBytesMax() && observer.isReady();
    }

    private synchronized boolean isClosed() {
        return isClosed;
    }

    private synchronized void closed() {
        isClosed = true;
    }

    @Override
    public void onError(Throwable failure) {
        closed();
    }

    @Override
    public void onCompleted() {
        synchronized (this) {
            hasClientEnded = true;
        }
        flush();
    }
}
