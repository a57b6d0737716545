package io.lograft.broker.kafka.cluster;

import io.lograft.access.Operation;
import io.lograft.broker.access.Caller;
import io.lograft.broker.kafka.admin.AutoTopicCreator;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.security.KafkaRequestAuthorizer;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.Failure;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Handles Kafka's Metadata request, which returns the brokers, topics and partition leaders. */
public final class MetadataHandler implements KafkaRequestHandler {
    private final KafkaMetadataView cluster;
    private final AutoTopicCreator creation;

    public MetadataHandler(KafkaMetadataView cluster, AutoTopicCreator creation) {
        this.cluster = cluster;
        this.creation = creation;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        MetadataRequestData request = call.request();
        ClusterImage image = cluster.image();
        MetadataResponseData response = new MetadataResponseData().setClusterId(image.clusterId());
        var brokers = cluster.brokers(call.connection().listener());
        brokers.forEach((id, address) -> response.brokers()
                .add(new MetadataResponseBroker()
                        .setNodeId(id.value())
                        .setRack(cluster.rack(id))
                        .setHost(address.host())
                        .setPort(address.port())));
        // Any broker accepts controller requests, so the client is given one that it can reach.
        response.setControllerId(cluster.state()
                .controller()
                .filter(brokers.keySet()::contains)
                .orElse(cluster.self())
                .value());
        boolean isAboutAll = request.topics() == null
                || (call.version() == 0 && request.topics().isEmpty());
        if (isAboutAll) {
            cluster.image().topics().stream()
                    .filter(topic ->
                            topic.isListedForPatterns() && call.caller().maySee(topic.name()))
                    .forEach(topic -> response.topics().add(described(topic, brokers.keySet())));
        } else {
            Set<Object> answered = new HashSet<>();
            for (MetadataRequestTopic requested : request.topics()) {
                if (answered.add(
                        requested.name() == null || requested.name().isEmpty()
                                ? requested.topicId()
                                : requested.name())) {
                    response.topics().add(topicResponse(call.caller(), requested, brokers.keySet()));
                }
            }
            if (request.allowAutoTopicCreation()) {
                createUnknown(call.caller(), response);
            }
            omitUnresolvedIds(response);
        }
        call.respond(response);
    }

    /**
     * Java's consumer asks for the names of the topics that its pattern has matched. It would take the empty name of an
     * error for the topic's name, and never read that topic. If the id is left out, it asks again. The cause may be a
     * broker that lags, or a connection with an older token. Java's admin client reports a missing id as unknown, as it
     * does any error for an id.
     */
    private static void omitUnresolvedIds(MetadataResponseData response) {
        response.topics()
                .removeIf(topic -> "".equals(topic.name()) && !topic.topicId().equals(Uuid.ZERO_UUID));
    }

    private void createUnknown(Caller caller, MetadataResponseData response) {
        List<MetadataResponseTopic> unknown = response.topics().stream()
                .filter(topic -> topic.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                .toList();
        if (!unknown.isEmpty()) {
            Map<String, Errors> errors = creation.autoCreate(
                    caller, unknown.stream().map(MetadataResponseTopic::name).toList());
            unknown.forEach(topic -> topic.setErrorCode(errors.get(topic.name()).code()));
        }
    }

    private MetadataResponseTopic topicResponse(
            Caller caller, MetadataRequestTopic requested, Set<BrokerId> reachable) {
        Optional<Failure> refusal = KafkaRequestAuthorizer.authorizeTopic(
                caller, Operation.DESCRIBE, requested.name(), requested.topicId());
        Optional<TopicImage> topic = cluster.topic(requested.name(), requested.topicId());
        if (topic.isPresent() && refusal.isEmpty()) {
            return described(topic.get(), reachable);
        }
        // Java's clients send an empty name with an id, others none.
        boolean isById = requested.name() == null
                || (requested.name().isEmpty() && !requested.topicId().equals(Uuid.ZERO_UUID));
        MetadataResponseTopic unknown =
                new MetadataResponseTopic().setName(requested.name()).setTopicId(requested.topicId());
        if (refusal.isPresent()) {
            return unknown.setErrorCode(
                    KafkaErrors.code(ApiKeys.METADATA, refusal.get().code(), isById));
        }
        if (isById) {
            return unknown.setErrorCode(Errors.UNKNOWN_TOPIC_ID.code());
        }
        return unknown.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }

    static MetadataResponseTopic described(TopicImage topic, Set<BrokerId> reachable) {
        MetadataResponseTopic described = new MetadataResponseTopic()
                .setName(topic.name())
                .setTopicId(KafkaMetadataView.uuid(topic.id()))
                .setIsInternal(topic.internal());
        List<MetadataResponsePartition> partitions =
                new ArrayList<>(topic.partitions().size());
        for (PartitionImage partition : topic.partitions()) {
            boolean isLed = partition.hasLeader() && reachable.contains(new BrokerId(partition.leader()));
            partitions.add(new MetadataResponsePartition()
                    .setPartitionIndex(partition.partition())
                    .setErrorCode((isLed ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE).code())
                    .setLeaderId(isLed ? partition.leader() : -1)
                    .setLeaderEpoch(partition.leaderEpoch())
                    .setReplicaNodes(replicas(partition))
                    .setIsrNodes(numbers(partition.isr()))
                    .setOfflineReplicas(offline(partition, reachable)));
        }
        return described.setPartitions(partitions);
    }

    // These run for each partition of the cluster, where streams would cost more than all the rest.

    static List<Integer> replicas(PartitionImage partition) {
        List<Integer> numbers = new ArrayList<>(partition.replicas().size());
        for (ReplicaAssignment replica : partition.replicas()) {
            numbers.add(replica.broker().value());
        }
        return numbers;
    }

    static List<Integer> offline(PartitionImage partition, Set<BrokerId> reachable) {
        List<Integer> numbers = new ArrayList<>(0);
        for (ReplicaAssignment replica : partition.replicas()) {
            if (!reachable.contains(replica.broker())) {
                numbers.add(replica.broker().value());
            }
        }
        return numbers;
    }

    static List<Integer> numbers(List<BrokerId> brokers) {
        List<Integer> numbers = new ArrayList<>(brokers.size());
        for (BrokerId broker : brokers) {
            numbers.add(broker.value());
        }
        return numbers;
    }
}
