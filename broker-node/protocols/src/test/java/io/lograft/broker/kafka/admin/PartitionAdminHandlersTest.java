package io.lograft.broker.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.metadata.command.MetadataCommand;
import java.util.List;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData.OngoingPartitionReassignment;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Moves and elections as Kafka's administrators ask for them. */
final class PartitionAdminHandlersTest {
    private static final int SELF = FuzzedBroker.SELF.value();
    private static final int OTHER = FuzzedBroker.OTHER.value();

    private final ServedBroker broker = new ServedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aMoveIsListedUntilItIsCancelled() {
        assertThat(codes(reassign(true, to(0, SELF)))).containsExactly(Errors.NONE);
        assertThat(moves()).isEmpty();

        assertThat(codes(reassign(true, to(0, SELF, OTHER)))).containsExactly(Errors.NONE);
        assertThat(moves())
                .containsExactly(new OngoingPartitionReassignment()
                        .setReplicas(List.of(SELF, OTHER))
                        .setAddingReplicas(List.of(OTHER)));

        ReassignablePartition cancelled = new ReassignablePartition().setReplicas(null);
        assertThat(codes(reassign(true, cancelled))).containsExactly(Errors.NONE);
        assertThat(moves()).isEmpty();
        assertThat(codes(reassign(true, cancelled))).containsExactly(Errors.NO_REASSIGNMENT_IN_PROGRESS);
    }

    @Test
    void neitherAnUnknownNorALiveBrokerIsUnregistered() {

        assertThat(List.of(9, OTHER))
                .map(id -> (UnregisterBrokerResponseData)
                        broker.ask(ApiKeys.UNREGISTER_BROKER, new UnregisterBrokerRequestData().setBrokerId(id)))
                .map(response -> Errors.forCode(response.errorCode()))
                .containsExactly(Errors.BROKER_ID_NOT_REGISTERED, Errors.POLICY_VIOLATION);
    }

    @Test
    void eachPartitionIsRefusedByItself() {
        assertThat(codes(reassign(false, to(0), to(1, SELF), to(2, OTHER, SELF), to(9, SELF))))
                .containsExactly(
                        Errors.INVALID_REPLICATION_FACTOR,
                        Errors.INVALID_REPLICATION_FACTOR,
                        Errors.NONE,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(codes(reassign(true, to(-1, SELF), to(0, -1), to(1, -1), to(1, SELF, OTHER))))
                .containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.INVALID_REPLICA_ASSIGNMENT, Errors.NONE);
    }

    @Test
    void anElectionOfAllTellsOnlyOfThoseThatChanged() {
        ElectLeadersRequestData some = new ElectLeadersRequestData();
        some.topicPartitions()
                .add(new ElectLeadersRequestData.TopicPartitions()
                        .setTopic("orders")
                        .setPartitions(List.of(0, 9)));
        assertThat(elect(some))
                .extracting(PartitionResult::errorCode)
                .containsExactly(Errors.ELECTION_NOT_NEEDED.code(), Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(elect(new ElectLeadersRequestData().setTopicPartitions(null)))
                .isEmpty();
    }

    @Test
    void aPreferredLeaderThatIsDownIsCalledSo() {
        FuzzedMetadata metadata = broker.metadata();
        int preferringOther = metadata.image().topic("orders").orElseThrow().partitions().stream()
                .filter(partition -> partition.replicaIds().getFirst().equals(FuzzedBroker.OTHER))
                .findFirst()
                .orElseThrow()
                .partition();
        metadata.submit(new MetadataCommand.FenceBrokers(
                List.of(metadata.image().brokers().get(FuzzedBroker.OTHER).ref())));
        ElectLeadersRequestData request = new ElectLeadersRequestData();
        request.topicPartitions()
                .add(new ElectLeadersRequestData.TopicPartitions()
                        .setTopic("orders")
                        .setPartitions(List.of(preferringOther)));

        assertThat(elect(request))
                .extracting(PartitionResult::errorCode)
                .containsExactly(Errors.PREFERRED_LEADER_NOT_AVAILABLE.code());
    }

    @Test
    void aReplicaIsListedInItsDirectory() {
        DescribeLogDirsResponseData response = (DescribeLogDirsResponseData)
                broker.ask(ApiKeys.DESCRIBE_LOG_DIRS, new DescribeLogDirsRequestData().setTopics(null));
        assertThat(response.results())
                .extracting(result -> result.logDir() + " " + Errors.forCode(result.errorCode()))
                .containsExactly("/a NONE", "/b KAFKA_STORAGE_ERROR");
        assertThat(response.results().getFirst().topics().getFirst().partitions())
                .containsExactly(new DescribeLogDirsResponseData.DescribeLogDirsPartition().setPartitionSize(1));
    }

    private static ReassignablePartition to(int partition, Integer... replicas) {
        return new ReassignablePartition().setPartitionIndex(partition).setReplicas(List.of(replicas));
    }

    private AlterPartitionReassignmentsResponseData reassign(boolean mayChangeCount, ReassignablePartition... wanted) {
        return (AlterPartitionReassignmentsResponseData) broker.ask(
                ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                new AlterPartitionReassignmentsRequestData()
                        .setAllowReplicationFactorChange(mayChangeCount)
                        .setTopics(List.of(
                                new ReassignableTopic().setName("orders").setPartitions(List.of(wanted)))));
    }

    private static List<Errors> codes(AlterPartitionReassignmentsResponseData response) {
        assertThat(response.errorCode()).isZero();
        return response.responses().getFirst().partitions().stream()
                .map(ReassignablePartitionResponse::errorCode)
                .map(Errors::forCode)
                .toList();
    }

    private List<OngoingPartitionReassignment> moves() {
        ListPartitionReassignmentsResponseData response = (ListPartitionReassignmentsResponseData) broker.ask(
                ApiKeys.LIST_PARTITION_REASSIGNMENTS, new ListPartitionReassignmentsRequestData().setTopics(null));
        return response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    private List<PartitionResult> elect(ElectLeadersRequestData request) {
        ElectLeadersResponseData response = (ElectLeadersResponseData) broker.ask(ApiKeys.ELECT_LEADERS, request);
        return response.replicaElectionResults().stream()
                .flatMap(topic -> topic.partitionResult().stream())
                .toList();
    }
}
