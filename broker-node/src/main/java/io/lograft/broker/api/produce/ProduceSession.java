package io.lograft.broker.api.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.ClusterFacts;
import io.lograft.broker.api.Failures;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.transport.Flushable;
import io.lograft.broker.service.ProduceIntake;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.ProduceBatch;
import io.lograft.proto.v1.ProduceRequest;
import io.lograft.proto.v1.ProduceResponse;
import io.lograft.proto.v1.ProduceResult;
import io.lograft.record.SentSequences;
import io.lograft.wire.WireBytes;
import java.nio.ByteBuffer;

/**
 * One produce stream. Requests come on a network thread; results come from other threads, are collected under a lock
 * and sent once per loop batch. No more is read from the stream while too many bytes wait for their answer, or while
 * the client does not read the answers.
 */
final class ProduceSession implements StreamObserver<ProduceRequest>, Flushable {
    private final ServerCallStreamObserver<ProduceResponse> observer;
    private final ClusterFacts facts;
    private final ProduceLimits limits;
    private final ProduceIntake intake;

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

    ProduceSession(
            ServerCallStreamObserver<ProduceResponse> observer, ProduceServiceApi.Environment environment, int number) {
        this.observer = observer;
        this.facts = environment.facts();
        this.limits = environment.limits();
        this.intake = new ProduceIntake(environment.intake(), number, this);
        observer.disableAutoRequest();
        observer.setOnReadyHandler(this::resume);
        observer.setOnCancelHandler(this::closed);
        observer.request(1);
    }

    @Override
    public void onNext(ProduceRequest request) {
        for (ProduceBatch batch : request.getBatchesList()) {
            started(batch.getRecords().size());
            accept(batch);
        }
        flush();
        resumeOrPause();
    }

    private void accept(ProduceBatch request) {
        ByteBuffer batch = WireBytes.take(request.getRecords());
        int size = batch.remaining();
        PartitionId partition;
        try {
            partition = new PartitionId(WireBytes.topicId(request.getTopicId()), request.getPartition());
        } catch (IllegalArgumentException malformed) {
            finish(result(request.getCorrelationId(), ErrorCode.INVALID_REQUEST, malformed.getMessage()), size);
            return;
        }
        intake.accept(
                new ProduceIntake.Batch(
                        partition,
                        batch,
                        acks(request),
                        limits.timeoutMs(request.getTimeoutMs()),
                        request.getCurrentLeaderEpoch(),
                        new SentSequences(request.getFirstSequence(), request.getPreviousSequence())),
                (outcome, appendTimeMs) -> completed(request, size, outcome, appendTimeMs));
    }

    private static RequiredAcks acks(ProduceBatch request) {
        return switch (request.getAcks()) {
            case ACKS_LEADER -> RequiredAcks.LEADER;
            case ACKS_NONE -> RequiredAcks.NONE;
            case ACKS_ALL, ACKS_UNSPECIFIED, UNRECOGNIZED -> RequiredAcks.ALL;
        };
    }

    private static ProduceResult.Builder result(long correlationId, ErrorCode code, String message) {
        return ProduceResult.newBuilder().setCorrelationId(correlationId).setFailure(Failures.of(code, message));
    }

    private void completed(ProduceBatch request, int size, ProduceOutcome outcome, long appendTimeMs) {
        if (outcome instanceof ProduceOutcome.Acknowledged && request.getAcks() == io.lograft.proto.v1.Acks.ACKS_NONE) {
            ended(size);
            return;
        }
        long correlationId = request.getCorrelationId();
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
                ProduceResult.Builder builder = result(correlationId, refused.code(), refused.message());
                if (isAboutLeadership(refused.code())) {
                    builder.setLeaderHint(facts.hint(refused.leader(), refused.leaderEpoch()));
                }
                yield builder;
            }
        };
        finish(result, size);
    }

    /** With an unknown outcome the client sends again; a deposed leader knows where to. */
    private static boolean isAboutLeadership(ErrorCode code) {
        return code == ErrorCode.NOT_LEADER
                || code == ErrorCode.FENCED_LEADER_EPOCH
                || code == ErrorCode.OUTCOME_UNKNOWN;
    }

    private synchronized void started(int size) {
        inFlightBytes += size;
        inFlightBatches++;
    }

    private synchronized void finish(ProduceResult.Builder result, int size) {
        collected.addResults(result.setTakesFirstSequence(facts.metadataVersion() >= MetadataVersion.NAMED_GAPS));
        ended(size);
    }

    private synchronized void ended(int size) {
        inFlightBytes -= size;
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
        return !isClosed && inFlightBytes < limits.inFlightBytesMax() && observer.isReady();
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
