package io.lograft.broker.gateway;

import io.lograft.broker.gateway.PublishStreamRequestTracker.PublishResults;
import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.proto.v1.PublishBatchResponse;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.PublishResponse;
import java.util.function.Function;

/**
 * Gives the messages of the gRPC Publish (one record) and PublishBatch streams a common form, so that a
 * {@link SimpleApiPublishSession} can treat a single record as a batch of one. Pure.
 */
record PublishMessageAdapter<Q, R>(Function<Q, PublishBatchRequest> batch, Function<PublishResults, R> response) {
    static final PublishMessageAdapter<PublishRequest, PublishResponse> SINGLE = new PublishMessageAdapter<>(
            PublishMessageAdapter::batchOfOne,
            ready -> ready.results()
                    .getFirst()
                    .setCorrelationId(ready.correlationId())
                    .build());
    static final PublishMessageAdapter<PublishBatchRequest, PublishBatchResponse> BATCH =
            new PublishMessageAdapter<>(request -> request, PublishMessageAdapter::batchResponse);

    private static PublishBatchRequest batchOfOne(PublishRequest request) {
        PublishOneRequest.Builder record = PublishOneRequest.newBuilder().setTopic(request.getTopic());
        if (request.hasPartition()) {
            record.setPartition(request.getPartition());
        }
        if (request.hasRecord()) {
            record.setRecord(request.getRecord());
        }
        return PublishBatchRequest.newBuilder()
                .setCorrelationId(request.getCorrelationId())
                .setProducerName(request.getProducerName())
                .setFirstSequence(request.getSequence())
                .addRecords(record)
                .build();
    }

    private static PublishBatchResponse batchResponse(PublishResults ready) {
        PublishBatchResponse.Builder response = PublishBatchResponse.newBuilder()
                .setCorrelationId(ready.correlationId())
                .setPendingCount(ready.pendingCount());
        int failedCount = 0;
        for (PublishResponse.Builder result : ready.results()) {
            response.addResults(result);
            failedCount += result.hasFailure() ? 1 : 0;
        }
        return response.setFailedCount(failedCount).build();
    }
}
