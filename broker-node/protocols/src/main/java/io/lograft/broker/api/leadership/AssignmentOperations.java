package io.lograft.broker.api.leadership;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.Failures;
import io.lograft.broker.api.admin.AdminServiceApi;
import io.lograft.broker.service.PartitionChanges;
import io.lograft.proto.v1.ReassignPartitionsRequest;
import io.lograft.proto.v1.ReassignPartitionsResponse;
import io.lograft.proto.v1.ReassignmentResult;
import io.lograft.wire.GrpcErrors;

/** Other replicas for partitions, on behalf of administrators. Safe for use by several threads. */
public final class AssignmentOperations implements AdminServiceApi.Assignment {
    private final PartitionChanges changes;

    public AssignmentOperations(PartitionChanges changes) {
        this.changes = changes;
    }

    @Override
    public void reassignPartitions(
            ReassignPartitionsRequest request, StreamObserver<ReassignPartitionsResponse> client) {
        var unused = changes.reassign(
                        request.getTargetsList().stream()
                                .map(target -> new PartitionChanges.Target(
                                        target.getTopic(), target.getPartition(), target.getReplicasList()))
                                .toList(),
                        request.getThrottleBytesPerSecond(),
                        request.getValidateOnly())
                .thenAccept(outcome -> answer(outcome, client));
    }

    private static void answer(PartitionChanges.Outcome outcome, StreamObserver<ReassignPartitionsResponse> client) {
        if (!outcome.whole().isOk()) {
            client.onError(GrpcErrors.exception(
                    outcome.whole().error(), outcome.whole().message()));
            return;
        }
        ReassignPartitionsResponse.Builder response = ReassignPartitionsResponse.newBuilder();
        outcome.partitions().forEach((partition, reply) -> {
            ReassignmentResult.Builder result =
                    response.addResultsBuilder().setTopic(partition.topic()).setPartition(partition.partition());
            if (!reply.isOk()) {
                result.setFailure(Failures.of(reply));
            }
        });
        client.onNext(response.build());
        client.onCompleted();
    }
}
