package io.lograft.broker.kafka.mapping;

import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Extracts the partitions that a Kafka request names, for request types that normally go to a partition's leader, such
 * as Produce and Fetch.
 */
public final class KafkaRequestPartitionExtractor {
    private KafkaRequestPartitionExtractor() {}

    /** Returns the request's partitions, or none if any broker or a coordinator serves it. */
    public static List<PartitionId> of(ApiMessage request, KafkaMetadataView cluster) {
        List<PartitionId> named = new ArrayList<>();
        ObjIntConsumer<String> byName = (topic, index) -> named.add(cluster.partition(topic, Uuid.ZERO_UUID, index));
        switch (request) {
            case ProduceRequestData produce ->
                produce.topicData()
                        .forEach(topic -> topic.partitionData()
                                .forEach(each ->
                                        named.add(cluster.partition(topic.name(), topic.topicId(), each.index()))));
            case FetchRequestData fetch ->
                fetch.topics()
                        .forEach(topic -> topic.partitions()
                                .forEach(each -> named.add(
                                        cluster.partition(topic.topic(), topic.topicId(), each.partition()))));
            case ShareFetchRequestData fetch ->
                fetch.topics()
                        .forEach(topic -> topic.partitions()
                                .forEach(each ->
                                        named.add(cluster.partition("", topic.topicId(), each.partitionIndex()))));
            case ListOffsetsRequestData offsets ->
                offsets.topics()
                        .forEach(topic ->
                                topic.partitions().forEach(each -> byName.accept(topic.name(), each.partitionIndex())));
            case OffsetForLeaderEpochRequestData epochs ->
                epochs.topics()
                        .forEach(topic ->
                                topic.partitions().forEach(each -> byName.accept(topic.topic(), each.partition())));
            case DeleteRecordsRequestData deletion ->
                deletion.topics()
                        .forEach(topic ->
                                topic.partitions().forEach(each -> byName.accept(topic.name(), each.partitionIndex())));
            case DescribeProducersRequestData producers ->
                producers
                        .topics()
                        .forEach(
                                topic -> topic.partitionIndexes().forEach(index -> byName.accept(topic.name(), index)));
            case null, default -> {}
        }
        return named;
    }
}
