package io.lograft.broker.api.leadership;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.api.admin.AdminServiceApi;
import io.lograft.broker.service.PartitionAdminService;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.proto.v1.ReassignPartitionsRequest;
import io.lograft.proto.v1.ReassignPartitionsResponse;
import io.lograft.proto.v1.ReassignmentResult;
import java.util.concurrent.CompletableFuture;

/** Serves the gRPC admin call that reassigns partitions to other replicas. Thread-safe. */
public final class ReassignmentAdminOperations implements AdminServiceApi.Assignment {
    private final PartitionAdminService changes;

    public ReassignmentAdminOperations(PartitionAdminService changes) {
        this.changes = changes;
    }

    @Override
    public void reassignPartitions(
            ReassignPartitionsRequest request, StreamObserver<ReassignPartitionsResponse> client) {
        CompletableFuture<PartitionAdminService.Outcome> outcome = changes.reassign(
                request.getTargetsList().stream()
                        .map(target -> new PartitionAdminService.Target(
                                target.getTopic(), target.getPartition(), target.getReplicasList()))
                        .toList(),
                request.getThrottleBytesPerSecond(),
                request.getValidateOnly());
        GrpcUnaryResponder.respondLater(client, outcome.thenApply(ReassignmentAdminOperations::response));
    }

    private static ReassignPartitionsResponse response(PartitionAdminService.Outcome outcome) {
        GrpcUnaryResponder.check(outcome.whole());
        ReassignPartitionsResponse.Builder response = ReassignPartitionsResponse.newBuilder();
        outcome.partitions().forEach((partition, reply) -> {
            ReassignmentResult.Builder result =
                    response.addResultsBuilder().setTopic(partition.topic()).setPartition(partition.partition());
            if (!reply.isOk()) {
                result.setFailure(GrpcItemFailureBuilder.of(reply));
            }
        });
        return response.build();
    }
}
