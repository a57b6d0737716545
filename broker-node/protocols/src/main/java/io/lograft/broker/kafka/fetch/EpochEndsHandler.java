package io.lograft.broker.kafka.fetch;

import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.connection.RequestHandler;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.service.offset.LeaderOffsets;
import io.lograft.broker.service.offset.OffsetFinding;
import io.lograft.broker.service.offset.OffsetQuestion;
import io.lograft.broker.service.offset.OffsetQuestion.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Handles Kafka's OffsetForLeaderEpoch request, which returns the end offset of a leader epoch. Consumers send it after
 * a leader change to detect log truncation.
 */
public final class EpochEndsHandler implements RequestHandler {
    private final KafkaCluster cluster;
    private final LeaderOffsets offsets;

    public EpochEndsHandler(KafkaCluster cluster, LeaderOffsets offsets) {
        this.cluster = cluster;
        this.offsets = offsets;
    }

    @Override
    public void handle(Call call) {
        OffsetForLeaderEpochRequestData request = call.request();
        OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
        List<CompletableFuture<?>> open = new ArrayList<>();
        for (OffsetForLeaderTopic topic : request.topics()) {
            OffsetForLeaderTopicResult answer = new OffsetForLeaderTopicResult().setTopic(topic.topic());
            for (OffsetForLeaderPartition asked : topic.partitions()) {
                EpochEndOffset end = new EpochEndOffset().setPartition(asked.partition());
                answer.partitions().add(end);
                open.add(offsets.find(new OffsetQuestion(
                                cluster.partition(topic.topic(), Uuid.ZERO_UUID, asked.partition()),
                                asked.currentLeaderEpoch(),
                                new Position.EndOfEpoch(asked.leaderEpoch())))
                        .thenAccept(finding -> fill(end, finding)));
            }
            response.topics().add(answer);
        }
        call.answerWith(
                CompletableFuture.allOf(open.toArray(CompletableFuture[]::new)).thenApply(done -> response));
    }

    private static void fill(EpochEndOffset answer, OffsetFinding finding) {
        switch (finding) {
            case OffsetFinding.Found found ->
                answer.setLeaderEpoch(found.offsetEpoch()).setEndOffset(found.offset());
            case OffsetFinding.Refused refused ->
                answer.setErrorCode(KafkaErrors.code(ApiKeys.OFFSET_FOR_LEADER_EPOCH, refused.code()));
        }
    }
}
