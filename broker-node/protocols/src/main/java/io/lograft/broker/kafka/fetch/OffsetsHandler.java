package io.lograft.broker.kafka.fetch;

import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.connection.RequestHandler;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaFields;
import io.lograft.broker.service.offset.LeaderOffsets;
import io.lograft.broker.service.offset.OffsetFinding;
import io.lograft.broker.service.offset.OffsetQuestion;
import io.lograft.broker.service.offset.OffsetQuestion.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Kafka's ListOffsets request, which returns a partition's earliest or latest offset, or the offset for a
 * timestamp.
 */
public final class OffsetsHandler implements RequestHandler {
    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final long GREATEST_TIME = -3;
    private static final long EARLIEST_LOCAL = -4;
    /** The last offset in tiered storage, and the first that is not there yet. */
    private static final long LAST_TIERED = -5;

    private static final long FIRST_NOT_TIERED = -6;

    /** The first version whose response has the offset's leader epoch. */
    private static final int LEADER_EPOCHS = 4;

    private final KafkaCluster cluster;
    private final LeaderOffsets offsets;

    public OffsetsHandler(KafkaCluster cluster, LeaderOffsets offsets) {
        this.cluster = cluster;
        this.offsets = offsets;
    }

    @Override
    public void handle(Call call) {
        ListOffsetsRequestData request = call.request();
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        List<CompletableFuture<?>> open = new ArrayList<>();
        for (ListOffsetsTopic topic : request.topics()) {
            ListOffsetsTopicResponse answer = new ListOffsetsTopicResponse().setName(topic.name());
            for (ListOffsetsPartition asked : topic.partitions()) {
                ListOffsetsPartitionResponse partition =
                        new ListOffsetsPartitionResponse().setPartitionIndex(asked.partitionIndex());
                answer.partitions().add(partition);
                open.add(find(call, topic.name(), asked, partition));
            }
            response.topics().add(answer);
        }
        call.answerWith(
                CompletableFuture.allOf(open.toArray(CompletableFuture[]::new)).thenApply(done -> response));
    }

    private CompletableFuture<?> find(
            Call call, String topic, ListOffsetsPartition asked, ListOffsetsPartitionResponse answer) {
        Position position;
        if (asked.timestamp() == LATEST) {
            position = new Position.Latest();
        } else if (asked.timestamp() == EARLIEST_LOCAL) {
            position = new Position.EarliestLocal();
        } else if (asked.timestamp() == EARLIEST) {
            position = new Position.Earliest();
        } else if (asked.timestamp() == GREATEST_TIME) {
            position = new Position.GreatestTime();
        } else if (asked.timestamp() == LAST_TIERED) {
            position = new Position.LastUploaded();
        } else if (asked.timestamp() == FIRST_NOT_TIERED) {
            position = new Position.FirstNotUploaded();
        } else if (asked.timestamp() < 0) {
            answer.setErrorCode(Errors.INVALID_REQUEST.code());
            return CompletableFuture.completedFuture(null);
        } else {
            position = new Position.AtOrAfter(asked.timestamp());
        }
        ListOffsetsRequestData request = call.request();
        return offsets.find(new OffsetQuestion(
                        cluster.partition(topic, Uuid.ZERO_UUID, asked.partitionIndex()),
                        asked.currentLeaderEpoch(),
                        position,
                        KafkaFields.isolation(request.isolationLevel())))
                .thenAccept(finding -> fill(call, answer, finding));
    }

    private static void fill(Call call, ListOffsetsPartitionResponse answer, OffsetFinding finding) {
        switch (finding) {
            case OffsetFinding.Found found ->
                answer.setOffset(found.offset())
                        .setTimestamp(found.timestampMs())
                        .setLeaderEpoch(call.version() >= LEADER_EPOCHS ? found.offsetEpoch() : -1);
            case OffsetFinding.Refused refused -> answer.setErrorCode(KafkaErrors.code(call.api(), refused.code()));
        }
    }
}
