package io.lograft.broker.api.produce;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.ClusterFacts;
import io.lograft.broker.api.Failures;
import io.lograft.broker.service.OffsetAppends;
import io.lograft.broker.service.ProduceIntake;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.service.ProducerIds;
import io.lograft.broker.transport.Responder;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AllocateProducerIdRequest;
import io.lograft.proto.v1.AllocateProducerIdResponse;
import io.lograft.proto.v1.AppendAtOffsetRequest;
import io.lograft.proto.v1.AppendAtOffsetResponse;
import io.lograft.proto.v1.ProduceRequest;
import io.lograft.proto.v1.ProduceResponse;
import io.lograft.proto.v1.ProduceServiceGrpc;
import io.lograft.wire.WireBytes;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Serves the gRPC {@code ProduceService}, which accepts record batches for the partitions that this broker leads.
 * Thread-safe.
 */
public final class ProduceServiceApi extends ProduceServiceGrpc.ProduceServiceImplBase {
    private final Environment environment;
    private final ProducerIds producerIds;
    private final OffsetAppends appends;
    private final AtomicInteger sessionCount = new AtomicInteger();

    /** The parts of the broker that all produce streams share. */
    public record Environment(
            ProduceIntake.Environment intake, ClusterFacts facts, ProduceLimits limits, ProduceBacklog backlog) {}

    public ProduceServiceApi(Environment environment, ProducerIds producerIds) {
        this.environment = environment;
        this.producerIds = producerIds;
        this.appends = new OffsetAppends(environment.intake());
    }

    @Override
    public StreamObserver<ProduceRequest> produce(StreamObserver<ProduceResponse> responses) {
        return new ProduceSession(
                (ServerCallStreamObserver<ProduceResponse>) responses, environment, sessionCount.getAndIncrement());
    }

    @Override
    public void appendAtOffset(AppendAtOffsetRequest request, StreamObserver<AppendAtOffsetResponse> response) {
        ByteBuffer batches = WireBytes.take(request.getRecords());
        PartitionId partition;
        try {
            partition = new PartitionId(WireBytes.topicId(request.getTopicId()), request.getPartition());
        } catch (IllegalArgumentException malformed) {
            Responder.refuse(response, ErrorCode.INVALID_REQUEST, String.valueOf(malformed.getMessage()));
            return;
        }

        long timeoutMs = environment.limits().timeoutMs(request.getTimeoutMs());
        appends.accept(
                new OffsetAppends.Request(partition, batches, request.getCurrentLeaderEpoch(), timeoutMs),
                outcome -> Responder.answer(response, appended(outcome)));
    }

    private AppendAtOffsetResponse appended(OffsetAppends.Outcome outcome) {
        AppendAtOffsetResponse.Builder answer = AppendAtOffsetResponse.newBuilder();
        return switch (outcome) {
            case OffsetAppends.Appended done ->
                answer.setNextOffset(done.nextOffset()).build();
            case OffsetAppends.Stopped stopped ->
                answer.setFailure(Failures.of(stopped.refusal().failure()))
                        .setLeaderHint(environment
                                .facts()
                                .hint(
                                        stopped.refusal().leader(),
                                        stopped.refusal().leaderEpoch()))
                        .build();
        };
    }

    @Override
    public void allocateProducerId(
            AllocateProducerIdRequest request, StreamObserver<AllocateProducerIdResponse> response) {
        producerIds.next().whenComplete((id, failure) -> {
            if (failure != null) {
                Responder.refuse(response, ErrorCode.CONTROLLER_UNAVAILABLE, String.valueOf(failure.getMessage()));
                return;
            }
            Responder.answer(
                    response,
                    AllocateProducerIdResponse.newBuilder()
                            .setProducerId(id)
                            .setProducerEpoch(0)
                            .build());
        });
    }
}
