package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster of three brokers with the default of three replicas, two of which must be in sync. */
final class NewTopicReplicaGuardTest {
    private static final BrokerId THIRD = new BrokerId(3);

    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final TopicAdminService topics =
            new TopicAdminService(metadata::submit, ConfiguredTopicDefaults.STANDARD, metadata::image);

    @BeforeEach
    void addThirdBrokerAndDrainIt() {
        metadata.submit(MetadataCommandFixture.registerBroker(
                THIRD, new UUID(0, 3), "", new BrokerAddress("host-3", 7400, ""), List.of(), true));
        unfence(THIRD);
        metadata.submit(new MetadataCommand.DrainBroker(
                metadata.image().brokers().get(THIRD).ref(), false));
    }

    @Test
    void twoLiveBrokersAreEnough() {
        assertThat(create("orders", 0, Map.of()).isOk()).isTrue();
        assertThat(replicaCount("orders")).isEqualTo(2);
    }

    @Test
    void aTopicIsRefusedUntilEnoughBrokersAreBack() {
        fence(FuzzedMetadata.OTHER);

        assertRefused(create("orders", 0, Map.of()));
        assertRefused(topics.createAutomatically("orders").join());
        assertRefused(topics.create("orders", 1, 0, Map.of(), true).join());
        assertThat(metadata.image().topic("orders")).isEmpty();

        unfence(FuzzedMetadata.OTHER);
        assertThat(topics.createAutomatically("orders").join().isOk()).isTrue();
    }

    @Test
    void theTopicsOwnMinimumCounts() {
        assertThat(create("strict", 0, Map.of("min.insync.replicas", "3")).error())
                .isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);

        fence(FuzzedMetadata.OTHER);
        assertThat(create("lax", 0, Map.of("min.insync.replicas", "1")).isOk()).isTrue();
    }

    @Test
    void aUserMayAskForOneReplica() {
        fence(FuzzedMetadata.OTHER);

        assertThat(create("counted", 1, Map.of()).isOk()).isTrue();
        assertThat(topics.addPartitions("counted", 5).join().isOk()).isTrue();
        assertThat(topics.create("placed", List.of(List.of(1)), Map.of(), false)
                        .join()
                        .isOk())
                .isTrue();
    }

    @Test
    void aClusterWithFewerBrokersThanTheMinimumUsesThemAll() {
        FuzzedMetadata ofTwo = new FuzzedMetadata();
        TopicAdminService service =
                new TopicAdminService(ofTwo::submit, ConfiguredTopicDefaults.STANDARD, ofTwo::image);

        assertThat(service.create("orders", 1, 0, Map.of("min.insync.replicas", "3"), false)
                        .join()
                        .isOk())
                .isTrue();
    }

    @Test
    void anErrorThatWaitingDoesNotCureComesFirst() {
        create("orders", 0, Map.of());
        fence(FuzzedMetadata.OTHER);

        assertThat(create("orders", 0, Map.of()).error()).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        assertThat(create("no name", 0, Map.of()).error()).isEqualTo(ErrorCode.INVALID_TOPIC_NAME);
        assertThat(create("wrong", 0, Map.of("min.insync.replicas", "two")).error())
                .isEqualTo(ErrorCode.INVALID_CONFIG);
    }

    /** Version 0.8.0 created such topics. */
    @Test
    void aTopicThatStillLacksItsReplicasGetsNoPartitions() {
        fence(FuzzedMetadata.OTHER);
        metadata.submit(new MetadataCommand.CreateTopic(
                new TopicId(1, 1), "orders", 1, 0, new TreeMap<>(), topics.defaults(), 0, false, false, false));
        assertThat(replicaCount("orders")).isOne();

        assertRefused(topics.addPartitions("orders", 2).join());
        assertThat(topics.addPartitions("orders", 1).join().isOk()).isTrue();
    }

    private static void assertRefused(MetadataCommandReply reply) {
        assertThat(reply.error()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(reply.message())
                .contains("topic orders", "min.insync.replicas", "broker 2 is down", "broker 3 is drained");
    }

    private MetadataCommandReply create(String name, int replicationFactor, Map<String, String> settings) {
        return topics.create(name, 1, replicationFactor, settings, false).join();
    }

    private int replicaCount(String name) {
        return metadata.image().topic(name).orElseThrow().replicationFactor();
    }

    private void fence(BrokerId broker) {
        metadata.submit(new MetadataCommand.FenceBrokers(
                List.of(metadata.image().brokers().get(broker).ref())));
    }

    private void unfence(BrokerId broker) {
        metadata.submit(new MetadataCommand.UnfenceBroker(
                metadata.image().brokers().get(broker).ref(), List.of()));
    }
}
