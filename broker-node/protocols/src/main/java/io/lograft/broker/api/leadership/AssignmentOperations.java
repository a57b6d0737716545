package io.lograft.broker.api.leadership;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.Failures;
import io.lograft.broker.api.admin.AdminServiceApi;
import io.lograft.broker.service.PartitionChanges;
import io.lograft.broker.transport.Responder;
import io.lograft.proto.v1.ReassignPartitionsRequest;
import io.lograft.proto.v1.ReassignPartitionsResponse;
import io.lograft.proto.v1.ReassignmentResult;
import java.util.concurrent.CompletableFuture;

/** Serves the gRPC admin call that reassigns partitions to other replicas. Thread-safe. */
public final class AssignmentOperations implements AdminServiceApi.Assignment {
    private final PartitionChanges changes;

    public AssignmentOperations(PartitionChanges changes) {
        this.changes = changes;
    }

    @Override
    public void reassignPartitions(
            ReassignPartitionsRequest request, StreamObserver<ReassignPartitionsResponse> client) {
        CompletableFuture<PartitionChanges.Outcome> outcome = changes.reassign(
                request.getTargetsList().stream()
                        .map(target -> new PartitionChanges.Target(
                                target.getTopic(), target.getPartition(), target.getReplicasList()))
                        .toList(),
                request.getThrottleBytesPerSecond(),
                request.getValidateOnly());
        Responder.answerLater(client, outcome.thenApply(AssignmentOperations::response));
    }

    private static ReassignPartitionsResponse response(PartitionChanges.Outcome outcome) {
        Responder.check(outcome.whole());
        ReassignPartitionsResponse.Builder response = ReassignPartitionsResponse.newBuilder();
        outcome.partitions().forEach((partition, reply) -> {
            ReassignmentResult.Builder result =
                    response.addResultsBuilder().setTopic(partition.topic()).setPartition(partition.partition());
            if (!reply.isOk()) {
                result.setFailure(Failures.of(reply));
            }
        });
        return response.build();
    }
}
