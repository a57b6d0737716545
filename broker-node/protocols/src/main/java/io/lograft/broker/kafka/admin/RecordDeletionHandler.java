package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.broker.service.RecordDeletionService;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;

/** Handles Kafka's DeleteRecords request for the partitions that this broker leads. */
public final class RecordDeletionHandler implements KafkaRequestHandler {
    private final KafkaMetadataView cluster;
    private final RecordDeletionService deletions;
    private final ProduceLimits limits;

    public RecordDeletionHandler(KafkaMetadataView cluster, RecordDeletionService deletions, ProduceLimits limits) {
        this.cluster = cluster;
        this.deletions = deletions;
        this.limits = limits;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        DeleteRecordsRequestData request = call.request();
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        List<CompletableFuture<Void>> open = new ArrayList<>();
        for (DeleteRecordsTopic topic : request.topics()) {
            DeleteRecordsTopicResult result = new DeleteRecordsTopicResult().setName(topic.name());
            response.topics().add(result);
            for (DeleteRecordsPartition requested : topic.partitions()) {
                DeleteRecordsPartitionResult partition = new DeleteRecordsPartitionResult()
                        .setPartitionIndex(requested.partitionIndex())
                        .setLowWatermark(-1);
                result.partitions().add(partition);
                open.add(delete(
                        cluster.partition(topic.name(), Uuid.ZERO_UUID, requested.partitionIndex()),
                        requested.offset(),
                        limits.timeoutMs(request.timeoutMs()),
                        partition));
            }
        }
        call.respondWith(
                CompletableFuture.allOf(open.toArray(CompletableFuture[]::new)).thenApply(done -> response));
    }

    private CompletableFuture<Void> delete(
            PartitionId id, long before, long timeoutMs, DeleteRecordsPartitionResult result) {
        return deletions
                .delete(id, before, timeoutMs)
                .thenAccept(outcome -> result.setErrorCode(KafkaErrors.code(ApiKeys.DELETE_RECORDS, outcome.code()))
                        .setLowWatermark(outcome.logStartOffset()));
    }
}
