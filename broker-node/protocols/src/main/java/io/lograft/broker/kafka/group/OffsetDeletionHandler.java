package io.lograft.broker.kafka.group;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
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
public final class OffsetDeletionHandler implements KafkaRequestHandler {
    private final KafkaMetadataView cluster;
    private final GroupCoordinatorService groups;

    public OffsetDeletionHandler(KafkaMetadataView cluster, GroupCoordinatorService groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        OffsetDeleteRequestData request = call.request();
        OffsetDeleteResponseData response = new OffsetDeleteResponseData();
        List<PartitionId> partitions = new ArrayList<>();
        List<OffsetDeleteResponsePartition> partitionResults = new ArrayList<>();
        for (OffsetDeleteRequestTopic topic : request.topics()) {
            OffsetDeleteResponseTopic result = new OffsetDeleteResponseTopic().setName(topic.name());
            Optional<TopicImage> known = cluster.topic(topic.name(), Uuid.ZERO_UUID);
            for (OffsetDeleteRequestPartition requested : topic.partitions()) {
                OffsetDeleteResponsePartition partition =
                        new OffsetDeleteResponsePartition().setPartitionIndex(requested.partitionIndex());
                result.partitions().add(partition);
                if (known.filter(image ->
                                image.partition(requested.partitionIndex()).isPresent())
                        .isEmpty()) {
                    partition.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
                    continue;
                }
                partitionResults.add(partition);
                partitions.add(new PartitionId(known.get().id(), requested.partitionIndex()));
            }
            response.topics().add(result);
        }
        call.respondWith(groups.handle(new GroupRequest.DeleteOffsets(request.groupId(), partitions), call.finished())
                .thenApply(reply -> {
                    if (!(reply instanceof GroupReply.Committed deleted)) {
                        return new OffsetDeleteResponseData().setErrorCode(KafkaErrors.code(call.api(), reply));
                    }
                    for (int i = 0; i < partitionResults.size(); i++) {
                        partitionResults
                                .get(i)
                                .setErrorCode(KafkaErrors.code(
                                        call.api(), deleted.results().get(i)));
                    }
                    return response;
                }));
    }
}
