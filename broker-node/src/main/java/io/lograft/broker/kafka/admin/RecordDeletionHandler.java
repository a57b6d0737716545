package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.connection.RequestHandler;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.service.LeadershipBarrier;
import io.lograft.broker.service.Leaderships;
import io.lograft.broker.service.ProduceLimits;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;

/** Deletes the oldest records of partitions that are led here. */
public final class RecordDeletionHandler implements RequestHandler {
    private final KafkaCluster cluster;
    private final PartitionRegistry partitions;
    private final Leaderships leaderships;
    private final LeadershipBarrier barrier;
    private final ProduceLimits limits;

    public RecordDeletionHandler(
            KafkaCluster cluster,
            PartitionRegistry partitions,
            Leaderships leaderships,
            LeadershipBarrier barrier,
            ProduceLimits limits) {
        this.cluster = cluster;
        this.partitions = partitions;
        this.leaderships = leaderships;
        this.barrier = barrier;
        this.limits = limits;
    }

    @Override
    public void handle(Call call) {
        DeleteRecordsRequestData request = call.request();
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        List<CompletableFuture<Void>> open = new ArrayList<>();
        for (DeleteRecordsTopic topic : request.topics()) {
            DeleteRecordsTopicResult answer = new DeleteRecordsTopicResult().setName(topic.name());
            response.topics().add(answer);
            for (DeleteRecordsPartition asked : topic.partitions()) {
                DeleteRecordsPartitionResult partition = new DeleteRecordsPartitionResult()
                        .setPartitionIndex(asked.partitionIndex())
                        .setLowWatermark(-1);
                answer.partitions().add(partition);
                open.add(delete(
                        cluster.partition(topic.name(), Uuid.ZERO_UUID, asked.partitionIndex()),
                        asked.offset(),
                        limits.timeoutMs(request.timeoutMs()),
                        partition));
            }
        }
        call.answerWith(
                CompletableFuture.allOf(open.toArray(CompletableFuture[]::new)).thenApply(done -> response));
    }

    /** After a barrier: a deposed leader that does not know yet may have another idea of what is committed. */
    private CompletableFuture<Void> delete(
            PartitionId id, long before, long timeoutMs, DeleteRecordsPartitionResult answer) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        barrier.pass().whenComplete((passed, failure) -> {
            Optional<PartitionRuntime> partition = partitions.find(id);
            if (failure != null) {
                refuse(answer, ErrorCode.OFFSET_NOT_AVAILABLE, done);
            } else if (partition.isEmpty()) {
                refuse(answer, leaderships.absence(id).code(), done);
            } else if (!partition.get().deleteRecords(before, timeoutMs, deleted -> {
                answer.setErrorCode(KafkaErrors.code(ApiKeys.DELETE_RECORDS, deleted.code()))
                        .setLowWatermark(deleted.logStartOffset());
                done.complete(null);
            })) {
                refuse(answer, ErrorCode.BUSY, done);
            }
        });
        return done;
    }

    private static void refuse(DeleteRecordsPartitionResult answer, ErrorCode code, CompletableFuture<Void> done) {
        answer.setErrorCode(KafkaErrors.code(ApiKeys.DELETE_RECORDS, code));
        done.complete(null);
    }
}
