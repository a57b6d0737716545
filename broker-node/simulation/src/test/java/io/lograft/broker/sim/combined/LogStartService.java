package io.lograft.broker.sim.combined;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.ListOffsetsResponse;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.OffsetAnswer;
import io.lograft.proto.v1.OffsetQuery;
import io.lograft.wire.WireBytes;
import java.util.concurrent.CompletableFuture;

/** Answers a coordinator that asks a leader for the first records of its logs. */
record LogStartService(CombinedBroker broker) implements BindableService {
    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(MetadataServiceGrpc.SERVICE_NAME)
                .addMethod(MetadataServiceGrpc.getListOffsetsMethod(), ServerCalls.asyncUnaryCall(this::list))
                .build();
    }

    private void list(ListOffsetsRequest request, StreamObserver<ListOffsetsResponse> client) {
        GrpcUnaryResponder.respondLater(
                client,
                Futures.all(request.getQueriesList().stream().map(this::answer).toList())
                        .thenApply(answers -> ListOffsetsResponse.newBuilder()
                                .addAllAnswers(answers)
                                .build()));
    }

    private CompletableFuture<OffsetAnswer> answer(OffsetQuery query) {
        OffsetAnswer.Builder answer =
                OffsetAnswer.newBuilder().setTopicId(query.getTopicId()).setPartition(query.getPartition());
        return broker.start(new PartitionId(WireBytes.topicId(query.getTopicId()), query.getPartition()))
                .thenApply(result -> switch (result) {
                    case OffsetLookupResult.Found found ->
                        answer.setOffset(found.offset()).build();
                    case OffsetLookupResult.Refused refused ->
                        answer.setFailure(GrpcItemFailureBuilder.of(refused.failure()))
                                .build();
                });
    }
}
