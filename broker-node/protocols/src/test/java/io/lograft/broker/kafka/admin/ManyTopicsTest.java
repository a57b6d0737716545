package io.lograft.broker.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.ratis.MetadataRevision;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A request about many topics is served as one. */
final class ManyTopicsTest {
    private static final List<String> NAMES =
            IntStream.range(0, 100).mapToObj(number -> "t" + number).toList();

    private final ServedBroker broker = new ServedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void eachRequestIsOneCommandWithinItsTimeout() {
        assertThat(create(NAMES, 2, false)).containsOnly(Errors.NONE);
        assertThat(grow(NAMES, 3, false)).containsOnly(Errors.NONE);
        assertThat(partitionCounts()).hasSize(100).containsOnly(3);
        var elected = (ElectLeadersResponseData) broker.ask(
                ApiKeys.ELECT_LEADERS,
                new ElectLeadersRequestData().setTopicPartitions(null).setTimeoutMs(50_000));
        assertThat(elected.replicaElectionResults()).hasSize(102);
        IncrementalAlterConfigsRequestData change = new IncrementalAlterConfigsRequestData();
        for (String name : NAMES) {
            var topic = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                    .setResourceType(KafkaProtocolConstants.TOPIC_CONFIG)
                    .setResourceName(name);
            topic.configs().add(new AlterableConfig().setName("retention.ms").setValue("5000"));
            change.resources().add(topic);
        }
        broker.ask(ApiKeys.INCREMENTAL_ALTER_CONFIGS, change);
        assertThat(broker.metadata().image().topic("t99").orElseThrow().configs())
                .containsEntry("retention.ms", "5000");
        DeleteTopicsRequestData deletion = new DeleteTopicsRequestData().setTimeoutMs(50_000);
        NAMES.forEach(name -> deletion.topics().add(new DeleteTopicState().setName(name)));
        assertThat(((DeleteTopicsResponseData) broker.ask(ApiKeys.DELETE_TOPICS, deletion)).responses())
                .hasSize(100)
                .allMatch(topic -> topic.errorCode() == 0);

        assertThat(partitionCounts()).isEmpty();
        // The election is about 102 topics, and so takes two commands.
        assertThat(broker.submitted()).hasSize(6);
        // A change of settings names no timeout.
        assertThat(broker.submitted())
                .filteredOn(command -> command.timeoutMs() <= 50_000)
                .hasSizeGreaterThanOrEqualTo(5);
        broker.metadata().check();
    }

    @Test
    void eachTopicHasItsOwnOutcome() {
        assertThat(create(List.of("a", "no name", ServedBroker.TOPIC, "b"), 1, false))
                .containsExactly(Errors.NONE, Errors.INVALID_TOPIC_EXCEPTION, Errors.TOPIC_ALREADY_EXISTS, Errors.NONE);
    }

    @Test
    void noTopicIsCreatedAutomaticallyWhileTheMetadataIsUnconfirmed() {
        broker.metadata()
                .submit(new MetadataCommand.AlterSettings(
                        SettingsOwner.ALL_BROKERS, new MetadataRevision(1, 1).asUnconfirmed(), new TreeSet<>(), false));
        MetadataRequestData request = new MetadataRequestData().setAllowAutoTopicCreation(true);
        request.topics().add(new MetadataRequestTopic().setName(NAMES.getFirst()));

        assertThat(((MetadataResponseData) broker.ask(ApiKeys.METADATA, request)).topics())
                .map(topic -> Errors.forCode(topic.errorCode()))
                .containsExactly(Errors.LEADER_NOT_AVAILABLE);
        assertThat(broker.submitted()).isEmpty();
    }

    @Test
    void topicsThatAClientWantsToUseAreCreatedTogether() {
        MetadataRequestData request = new MetadataRequestData().setAllowAutoTopicCreation(true);
        NAMES.forEach(name -> request.topics().add(new MetadataRequestTopic().setName(name)));

        assertThat(((MetadataResponseData) broker.ask(ApiKeys.METADATA, request)).topics())
                .allMatch(topic -> topic.errorCode() == Errors.LEADER_NOT_AVAILABLE.code());
        assertThat(partitionCounts()).hasSize(100);
        assertThat(broker.submitted()).hasSize(1);
    }

    @Test
    void javasConsumerGetsNoEmptyNameForAnUnknownId() {
        MetadataRequest request =
                MetadataRequest.Builder.forTopicIds(Set.of(new Uuid(404, 404))).build();
        request.data().setAllowAutoTopicCreation(true);

        assertThat(((MetadataResponseData) broker.ask(ApiKeys.METADATA, request.data())).topics())
                .isEmpty();
        assertThat(broker.submitted()).isEmpty();
    }

    @Test
    void anUnknownIdIsNotTakenForANameToCreate() {
        MetadataRequestData request = new MetadataRequestData().setAllowAutoTopicCreation(true);
        request.topics().add(new MetadataRequestTopic().setName(null).setTopicId(new Uuid(404, 404)));

        assertThat(((MetadataResponseData) broker.ask(ApiKeys.METADATA, request)).topics())
                .singleElement()
                .matches(topic -> topic.errorCode() == Errors.UNKNOWN_TOPIC_ID.code());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRequestForTooManyPartitionsChangesNothing(boolean validateOnly) {
        assertThat(create(NAMES, 101, validateOnly)).containsOnly(Errors.POLICY_VIOLATION);
        assertThat(create(List.of("a"), 10_001, validateOnly)).containsOnly(Errors.INVALID_PARTITIONS);
        assertThat(partitionCounts()).isEmpty();
        create(NAMES, 1, false);
        assertThat(grow(NAMES, 102, validateOnly)).containsOnly(Errors.POLICY_VIOLATION);
        assertThat(partitionCounts()).containsOnly(1);
    }

    @Test
    void newPartitionsAreValidatedByTheRulesOfTheController() {
        List<String> orders = List.of(ServedBroker.TOPIC);

        assertThat(grow(orders, 10_000, true)).containsOnly(Errors.NONE);
        assertThat(grow(orders, 10_001, true)).containsOnly(Errors.INVALID_PARTITIONS);
        assertThat(grow(List.of("none"), 2, true)).containsOnly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        CreatePartitionsRequestData placed = growth(orders, 4, true);
        placed.topics()
                .forEach(topic ->
                        topic.setAssignments(List.of(new CreatePartitionsAssignment().setBrokerIds(List.of(1, 77)))));
        assertThat(grow(placed)).containsOnly(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(broker.submitted()).isEmpty();
    }

    private List<Errors> create(List<String> names, int partitionCount, boolean validateOnly) {
        CreateTopicsRequestData request =
                new CreateTopicsRequestData().setTimeoutMs(50_000).setValidateOnly(validateOnly);
        names.forEach(name -> request.topics()
                .add(new CreatableTopic()
                        .setName(name)
                        .setNumPartitions(partitionCount)
                        .setReplicationFactor((short) 1)));
        return ((CreateTopicsResponseData) broker.ask(ApiKeys.CREATE_TOPICS, request))
                .topics().stream()
                        .map(topic -> Errors.forCode(topic.errorCode()))
                        .toList();
    }

    private List<Errors> grow(List<String> names, int partitionCount, boolean validateOnly) {
        return grow(growth(names, partitionCount, validateOnly));
    }

    private List<Errors> grow(CreatePartitionsRequestData request) {
        return ((CreatePartitionsResponseData) broker.ask(ApiKeys.CREATE_PARTITIONS, request))
                .results().stream()
                        .map(topic -> Errors.forCode(topic.errorCode()))
                        .toList();
    }

    private static CreatePartitionsRequestData growth(List<String> names, int partitionCount, boolean validateOnly) {
        CreatePartitionsRequestData request =
                new CreatePartitionsRequestData().setTimeoutMs(50_000).setValidateOnly(validateOnly);
        names.forEach(name -> request.topics()
                .add(new CreatePartitionsTopic()
                        .setName(name)
                        .setCount(partitionCount)
                        .setAssignments(null)));
        return request;
    }

    private List<Integer> partitionCounts() {
        return NAMES.stream()
                .flatMap(name -> broker.metadata().image().topic(name).stream())
                .map(topic -> topic.partitions().size())
                .toList();
    }
}
