package io.lograft.broker.gateway;

import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.proto.v1.PublishBatchResponse;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.PublishResponse;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The messages of Publish or of PublishBatch. A {@link PublishSession} treats a single record as a batch of one. Pure.
 *
 * @param response makes the response from the request's correlation id and the results of its records
 */
record PublishForm<Q, R>(
        Function<Q, PublishBatchRequest> batch, BiFunction<Long, List<PublishResponse.Builder>, R> response) {
    static final PublishForm<PublishRequest, PublishResponse> SINGLE = new PublishForm<>(
            PublishForm::batchOfOne,
            (id, results) -> results.getFirst().setCorrelationId(id).build());
    static final PublishForm<PublishBatchRequest, PublishBatchResponse> BATCH =
            new PublishForm<>(request -> request, PublishForm::batchResponse);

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

    private static PublishBatchResponse batchResponse(long correlationId, List<PublishResponse.Builder> results) {
        PublishBatchResponse.Builder response =
                PublishBatchResponse.newBuilder().setCorrelationId(correlationId);
        int failedCount = 0;
        for (PublishResponse.Builder result : results) {
            response.addResults(result.setCorrelationId(response.getResultsCount()));
            failedCount += result.hasFailure() ? 1 : 0;
        }
        return response.setFailedCount(failedCount).build();
    }
}
