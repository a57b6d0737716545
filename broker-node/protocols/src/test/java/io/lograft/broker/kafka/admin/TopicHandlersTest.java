package io.lograft.broker.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.service.DynamicConfigService;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** New topics and partitions with replicas where a client wants them. */
final class TopicHandlersTest {
    private final ServedBroker broker = new ServedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aTopicThatIsNamedTwiceGetsNoPartitions() {
        CreatePartitionsRequestData request = new CreatePartitionsRequestData();
        for (int count : List.of(4, 5)) {
            request.topics()
                    .add(new CreatePartitionsTopic()
                            .setName("orders")
                            .setCount(count)
                            .setAssignments(null));
        }
        assertThat(((CreatePartitionsResponseData) broker.ask(ApiKeys.CREATE_PARTITIONS, request)).results())
                .extracting(result -> Errors.forCode(result.errorCode()))
                .containsExactly(Errors.INVALID_REQUEST, Errors.INVALID_REQUEST);
        assertThat(replicas("orders")).hasSize(3);
    }

    @Test
    void replicasAreWhereTheClientWantsThem() {
        CreatableTopicResult made = create("placed", List.of(1, 2), List.of(2, 1));
        assertThat(made.errorMessage()).isNull();
        assertThat(made.numPartitions()).isEqualTo(2);
        assertThat(made.replicationFactor()).isEqualTo((short) 2);
        assertThat(addPartition("placed", 3, List.of(2, 1))).isEqualTo(Errors.NONE);
        assertThat(replicas("placed")).containsExactly(List.of(1, 2), List.of(2, 1), List.of(2, 1));
    }

    @Test
    void anImpossibleReplicaAssignmentIsRefused() {
        assertThat(Errors.forCode(create("a", List.of(1, 77)).errorCode()))
                .isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(Errors.forCode(create("a", List.of(1, -2)).errorCode()))
                .isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(Errors.forCode(create("a", List.of(1), List.of(1, 2)).errorCode()))
                .isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(addPartition("orders", 4, List.of(1))).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(addPartition("orders", 4, List.of())).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
    }

    @Test
    void aReservedNameExistsForKafkasClients() {
        FuzzedMetadata metadata = broker.metadata();
        new DynamicConfigService(metadata::submit)
                .alter(
                        SettingsOwner.ALL_BROKERS,
                        Map.of("topic.policy.reserve.deleted.pattern", ".*"),
                        List.of(),
                        false)
                .join();
        var tiered = new TreeMap<>(Map.of("remote.storage.enable", "true"));
        metadata.submit(new MetadataCommand.CreateTopic(
                new TopicId(9, 9), "kept", 1, 1, tiered, TopicDefaults.STANDARD, 0, false, false, false));
        metadata.submit(new MetadataCommand.DeleteTopic("kept", Optional.empty()));

        assertThat(List.of(create("kept"), create("kept", List.of(1)))).allSatisfy(result -> {
            assertThat(Errors.forCode(result.errorCode())).isEqualTo(Errors.TOPIC_ALREADY_EXISTS);
            assertThat(result.errorMessage()).contains("keeps its name");
        });
    }

    @SafeVarargs
    private CreatableTopicResult create(String name, List<Integer>... replicas) {
        CreatableTopic topic =
                new CreatableTopic().setName(name).setNumPartitions(-1).setReplicationFactor((short) -1);
        for (List<Integer> brokers : replicas) {
            topic.assignments()
                    .add(new CreatableReplicaAssignment()
                            .setPartitionIndex(topic.assignments().size())
                            .setBrokerIds(brokers));
        }
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics().add(topic);
        CreateTopicsResponseData response = (CreateTopicsResponseData) broker.ask(ApiKeys.CREATE_TOPICS, request);
        return response.topics().find(name);
    }

    private Errors addPartition(String name, int count, List<Integer> replicas) {
        CreatePartitionsRequestData request = new CreatePartitionsRequestData();
        request.topics()
                .add(new CreatePartitionsTopic()
                        .setName(name)
                        .setCount(count)
                        .setAssignments(List.of(new CreatePartitionsAssignment().setBrokerIds(replicas))));
        CreatePartitionsResponseData response =
                (CreatePartitionsResponseData) broker.ask(ApiKeys.CREATE_PARTITIONS, request);
        return Errors.forCode(response.results().getFirst().errorCode());
    }

    private List<List<Integer>> replicas(String name) {
        DescribeTopicPartitionsResponseData response = (DescribeTopicPartitionsResponseData) broker.ask(
                ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                new DescribeTopicPartitionsRequestData().setTopics(List.of(new TopicRequest().setName(name))));
        List<List<Integer>> replicas = new ArrayList<>();
        response.topics().find(name).partitions().forEach(partition -> replicas.add(partition.replicaNodes()));
        return replicas;
    }
}
