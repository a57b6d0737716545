package io.lograft.broker.kafka.cluster;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.Cursor;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponsePartition;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData.DescribeTopicPartitionsResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Kafka's DescribeTopicPartitions request. Returns topics in pages, sorted by name, with their eligible leader
 * replicas.
 */
public final class DescribeTopicPartitionsHandler implements KafkaRequestHandler {
    private static final int PARTITIONS_MAX = 2_000;

    private final KafkaMetadataView cluster;

    public DescribeTopicPartitionsHandler(KafkaMetadataView cluster) {
        this.cluster = cluster;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        DescribeTopicPartitionsRequestData request = call.request();
        Map<String, Optional<TopicImage>> topics = new TreeMap<>();
        if (request.topics().isEmpty()) {
            cluster.image().topics().stream()
                    .filter(topic ->
                            topic.isListedForPatterns() && call.caller().maySee(topic.name()))
                    .forEach(topic -> topics.put(topic.name(), Optional.of(topic)));
        }
        Set<String> denied = new HashSet<>();
        for (TopicRequest requested : request.topics()) {
            call.caller()
                    .authorize(Operation.DESCRIBE, Resource.topic(requested.name()))
                    .ifPresent(why -> denied.add(requested.name()));
            topics.put(
                    requested.name(),
                    cluster.image().topic(requested.name()).filter(topic -> !denied.contains(topic.name())));
        }
        String first = request.cursor() == null ? "" : request.cursor().topicName();
        int partition = request.cursor() == null ? 0 : request.cursor().partitionIndex();
        Page page = new Page(
                cluster.brokers(call.connection().listener()).keySet(),
                Math.clamp(request.responsePartitionLimit(), 1, PARTITIONS_MAX));
        for (Map.Entry<String, Optional<TopicImage>> topic : topics.entrySet()) {
            int order = topic.getKey().compareTo(first);
            if (order >= 0 && !page.add(topic.getKey(), topic.getValue(), order == 0 ? partition : 0)) {
                break;
            }
        }
        page.response.topics().stream()
                .filter(topic -> denied.contains(topic.name()))
                .forEach(topic -> topic.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code()));
        call.respond(page.response);
    }

    /** Builds one page of the response. */
    private static final class Page {
        private final DescribeTopicPartitionsResponseData response = new DescribeTopicPartitionsResponseData();
        private final Set<BrokerId> reachable;
        private int room;

        private Page(Set<BrokerId> reachable, int room) {
            this.reachable = reachable;
            this.room = room;
        }

        /** Adds a topic. Returns false if the page is full, and the client must request the rest. */
        private boolean add(String name, Optional<TopicImage> topic, int firstPartition) {
            if (room == 0) {
                response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(firstPartition));
                return false;
            }
            DescribeTopicPartitionsResponseTopic described = new DescribeTopicPartitionsResponseTopic().setName(name);
            response.topics().add(described);
            if (topic.isEmpty()) {
                described.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
                return true;
            }
            described
                    .setTopicId(KafkaMetadataView.uuid(topic.get().id()))
                    .setIsInternal(topic.get().internal());
            int partitionCount = topic.get().partitions().size();
            int end = Math.min(partitionCount, Math.max(0, firstPartition) + room);
            for (int index = Math.max(0, firstPartition); index < end; index++) {
                described.partitions().add(described(topic.get().partitions().get(index)));
                room--;
            }
            if (end < partitionCount) {
                response.setNextCursor(new Cursor().setTopicName(name).setPartitionIndex(end));
            }
            return end == partitionCount;
        }

        private DescribeTopicPartitionsResponsePartition described(PartitionImage partition) {
            boolean isLed = partition.hasLeader() && reachable.contains(new BrokerId(partition.leader()));
            return new DescribeTopicPartitionsResponsePartition()
                    .setPartitionIndex(partition.partition())
                    .setErrorCode((isLed ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE).code())
                    .setLeaderId(isLed ? partition.leader() : -1)
                    .setLeaderEpoch(partition.leaderEpoch())
                    .setReplicaNodes(MetadataHandler.replicas(partition))
                    .setIsrNodes(MetadataHandler.numbers(partition.isr()))
                    .setEligibleLeaderReplicas(MetadataHandler.numbers(partition.eligible()))
                    .setLastKnownElr(MetadataHandler.numbers(partition.doubtful()))
                    .setOfflineReplicas(MetadataHandler.offline(partition, reachable));
        }
    }
}
