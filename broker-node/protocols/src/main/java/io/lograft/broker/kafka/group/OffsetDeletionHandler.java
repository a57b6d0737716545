package io.lograft.broker.kafka.group;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.service.GroupCoordination;
import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.connection.RequestHandler;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Kafka's OffsetDelete request, which removes a group's committed offsets so that topics it no longer reads
 * show no lag.
 */
public final class OffsetDeletionHandler implements RequestHandler {
    private final KafkaCluster cluster;
    private final GroupCoordination groups;

    public OffsetDeletionHandler(KafkaCluster cluster, GroupCoordination groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    @Override
    public void handle(Call call) {
        OffsetDeleteRequestData request = call.request();
        OffsetDeleteResponseData response = new OffsetDeleteResponseData();
        List<PartitionId> partitions = new ArrayList<>();
        List<OffsetDeleteResponsePartition> answers = new ArrayList<>();
        for (OffsetDeleteRequestTopic topic : request.topics()) {
            OffsetDeleteResponseTopic answer = new OffsetDeleteResponseTopic().setName(topic.name());
            Optional<TopicImage> known = cluster.topic(topic.name(), Uuid.ZERO_UUID);
            for (OffsetDeleteRequestPartition asked : topic.partitions()) {
                OffsetDeleteResponsePartition partition =
                        new OffsetDeleteResponsePartition().setPartitionIndex(asked.partitionIndex());
                answer.partitions().add(partition);
                if (known.filter(
                                image -> image.partition(asked.partitionIndex()).isPresent())
                        .isEmpty()) {
                    partition.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
                    continue;
                }
                answers.add(partition);
                partitions.add(new PartitionId(known.get().id(), asked.partitionIndex()));
            }
            response.topics().add(answer);
        }
        call.answerWith(groups.handle(new GroupRequest.DeleteOffsets(request.groupId(), partitions), call.over())
                .thenApply(reply -> {
                    if (!(reply instanceof GroupReply.Committed deleted)) {
                        return new OffsetDeleteResponseData().setErrorCode(KafkaErrors.code(call.api(), reply));
                    }
                    for (int i = 0; i < answers.size(); i++) {
                        answers.get(i)
                                .setErrorCode(KafkaErrors.code(
                                        call.api(), deleted.results().get(i)));
                    }
                    return response;
                }));
    }
}
