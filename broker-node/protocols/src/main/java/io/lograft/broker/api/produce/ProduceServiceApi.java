package io.lograft.broker.api.produce;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.BrokerClusterView;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.service.OffsetPreservingAppender;
import io.lograft.broker.service.ProduceBatchDispatcher;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.service.ProducerIdAllocator;
import io.lograft.broker.transport.GrpcUnaryResponder;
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
    private final ProducerIdAllocator producerIds;
    private final OffsetPreservingAppender appends;
    private final AtomicInteger sessionCount = new AtomicInteger();

    /** The parts of the broker that all produce streams share. */
    public record Environment(
            ProduceBatchDispatcher.Environment intake,
            BrokerClusterView cluster,
            ProduceLimits limits,
            ProduceBacklogLimiter backlog) {}

    public ProduceServiceApi(Environment environment, ProducerIdAllocator producerIds) {
        this.environment = environment;
        this.producerIds = producerIds;
        this.appends = new OffsetPreservingAppender(environment.intake());
    }

    @Override
    public StreamObserver<ProduceRequest> produce(StreamObserver<ProduceResponse> responses) {
        return new GrpcProduceStreamHandler(
                (ServerCallStreamObserver<ProduceResponse>) responses, environment, sessionCount.getAndIncrement());
    }

    @Override
    public void appendAtOffset(AppendAtOffsetRequest request, StreamObserver<AppendAtOffsetResponse> response) {
        ByteBuffer batches = WireBytes.take(request.getRecords());
        PartitionId partition;
        try {
            partition = new PartitionId(WireBytes.topicId(request.getTopicId()), request.getPartition());
        } catch (IllegalArgumentException malformed) {
            GrpcUnaryResponder.refuse(response, ErrorCode.INVALID_REQUEST, String.valueOf(malformed.getMessage()));
            return;
        }

        long timeoutMs = environment.limits().timeoutMs(request.getTimeoutMs());
        appends.accept(
                new OffsetPreservingAppender.Request(partition, batches, request.getCurrentLeaderEpoch(), timeoutMs),
                outcome -> GrpcUnaryResponder.respond(response, appended(outcome)));
    }

    private AppendAtOffsetResponse appended(OffsetPreservingAppender.Outcome outcome) {
        AppendAtOffsetResponse.Builder response = AppendAtOffsetResponse.newBuilder();
        return switch (outcome) {
            case OffsetPreservingAppender.Appended done ->
                response.setNextOffset(done.nextOffset()).build();
            case OffsetPreservingAppender.Stopped stopped ->
                response.setFailure(GrpcItemFailureBuilder.of(stopped.refusal().failure()))
                        .setLeaderHint(environment
                                .cluster()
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
                GrpcUnaryResponder.refuse(
                        response, ErrorCode.CONTROLLER_UNAVAILABLE, String.valueOf(failure.getMessage()));
                return;
            }
            GrpcUnaryResponder.respond(
                    response,
                    AllocateProducerIdResponse.newBuilder()
                            .setProducerId(id)
                            .setProducerEpoch(0)
                            .build());
        });
    }
}
