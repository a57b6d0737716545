package io.lograft.broker.kafka.produce;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.service.LocalReplicaDescriber;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Handles Kafka's DescribeProducers request from the producer state of this broker's leader and follower replicas. */
public final class DescribeProducersHandler implements KafkaRequestHandler {
    private final KafkaMetadataView cluster;
    private final LocalReplicaDescriber replicas;

    public DescribeProducersHandler(KafkaMetadataView cluster, LocalReplicaDescriber replicas) {
        this.cluster = cluster;
        this.replicas = replicas;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        DescribeProducersRequestData request = call.request();
        // A partition that is named again would repeat all its producers.
        Map<String, Set<Integer>> wanted = new LinkedHashMap<>();
        request.topics()
                .forEach(topic -> wanted.computeIfAbsent(topic.name(), name -> new LinkedHashSet<>())
                        .addAll(topic.partitionIndexes()));
        List<CompletableFuture<TopicResponse>> topics = new ArrayList<>();
        wanted.forEach((name, numbers) -> topics.add(KafkaRequestContext.all(
                numbers.stream().map(number -> describe(name, number)).toList(),
                all -> new TopicResponse().setName(name).setPartitions(all))));
        call.respondWith(KafkaRequestContext.all(topics, all -> new DescribeProducersResponseData().setTopics(all)));
    }

    private CompletableFuture<PartitionResponse> describe(String topic, int number) {
        PartitionResponse result = new PartitionResponse().setPartitionIndex(number);
        PartitionId id = cluster.partition(topic, Uuid.ZERO_UUID, number);
        return replicas.producers(id).thenApply(known -> switch (known.code()) {
            case NONE ->
                result.setActiveProducers(known.producers().stream()
                        .map(DescribeProducersHandler::stateOf)
                        .toList());
            // Kafka's admin client asks again after this error only.
            case BUSY -> result.setErrorCode(Errors.NOT_LEADER_OR_FOLLOWER.code());
            default -> result.setErrorCode(KafkaErrors.code(ApiKeys.DESCRIBE_PRODUCERS, known.code()));
        });
    }

    private static ProducerState stateOf(LocalReplicaDescriber.KnownProducer producer) {
        return new ProducerState()
                .setProducerId(producer.id())
                .setProducerEpoch(producer.epoch())
                .setLastSequence(producer.lastSequence())
                .setLastTimestamp(producer.timestampMs())
                .setCoordinatorEpoch(producer.markerNumber())
                .setCurrentTxnStartOffset(producer.openOffset());
    }
}
