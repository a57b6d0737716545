package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class DynamicSettingsTest {
    private static final SettingsOwner BROKER_2 = SettingsOwner.broker(new BrokerId(2));
    private static final SettingsOwner GROUP = SettingsOwner.group("billing");

    private final MetadataWorld world = MetadataWorld.withBrokers(2);

    @Test
    void clusterWideSettingsApplyToTopicsWithoutTheirOwn() {
        assertThat(set(SettingsOwner.ALL_BROKERS, "log.retention.ms", "1000").isOk())
                .isTrue();
        assertThat(set(SettingsOwner.ALL_BROKERS, "log.segment.bytes", "2048").isOk())
                .isTrue();
        PartitionId orders = world.topic("orders", 1, 1, Map.of("retention.ms", "5"));
        assertThat(new SettingLayers(world.image(), new BrokerId(1))
                        .overrides(world.image().topic(orders.topic()).orElseThrow()))
                .isEqualTo(Map.of("retention.ms", "5", "segment.bytes", "2048"));

        remove(SettingsOwner.ALL_BROKERS, "log.retention.ms");
        remove(SettingsOwner.ALL_BROKERS, "log.segment.bytes");
        assertThat(world.image().settings(SettingsOwner.ALL_BROKERS)).isEmpty();
    }

    @Test
    void eachOwnerHasItsOwnSettings() {
        assertThat(set(BROKER_2, ReplicationSettingTable.LEADER_RATE.key(), "1000000")
                        .isOk())
                .isTrue();
        assertThat(set(GROUP, "consumer.session.timeout.ms", "6000").isOk()).isTrue();
        assertThat(world.image().settings(BROKER_2))
                .isEqualTo(Map.of(ReplicationSettingTable.LEADER_RATE.key(), "1000000"));
        assertThat(world.image().settings(GROUP)).isEqualTo(Map.of("consumer.session.timeout.ms", "6000"));

        assertThat(set(BROKER_2, "consumer.session.timeout.ms", "6000").error()).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(set(GROUP, "log.retention.ms", "5").error()).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(set(GROUP, "consumer.session.timeout.ms", "soon").error()).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(set(SettingsOwner.ALL_BROKERS, "log.retention.ms", "long").error())
                .isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(set(SettingsOwner.broker(new BrokerId(9)), ReplicationSettingTable.LEADER_RATE.key(), "5")
                        .error())
                .isEqualTo(ErrorCode.UNKNOWN_BROKER);
    }

    @Test
    void aDefaultForOneBrokerOverridesThatForAll() {
        set(SettingsOwner.ALL_BROKERS, "log.retention.ms", "1000");
        assertThat(set(BROKER_2, "log.retention.ms", "2000").isOk()).isTrue();
        PartitionId orders = world.topic("orders", 1, 1, Map.of());
        TopicImage topic = world.image().topic(orders.topic()).orElseThrow();
        assertThat(new SettingLayers(world.image(), new BrokerId(1)).overrides(topic))
                .containsEntry("retention.ms", "1000");
        assertThat(new SettingLayers(world.image(), new BrokerId(2)).overrides(topic))
                .containsEntry("retention.ms", "2000");
    }

    @Test
    void rolesAndOneBrokersTopicDefaultsWaitForTheirMetadataVersion() {
        world.useVersion(4);

        assertThat(set(BROKER_2, "process.roles", "controller").error()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(set(BROKER_2, "log.retention.ms", "5").error()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
    }

    @Test
    void aControllerOnlyNodeGetsNoReplicas() {
        assertThat(set(BROKER_2, "process.roles", "controller").isOk()).isTrue();
        PartitionId orders = world.topic("orders", 4, 0, Map.of());
        TopicImage topic = world.image().topic(orders.topic()).orElseThrow();
        assertThat(topic.partitions())
                .allMatch(partition -> partition.replicaIds().equals(List.of(new BrokerId(1))));
        assertThat(topic.growth()).isEqualTo(TopicGrowth.NONE);
        assertThat(ManualAssignmentValidator.check(world.image(), List.of(List.of(new BrokerId(2))))
                        .orElseThrow()
                        .reply()
                        .message())
                .contains("process.roles=controller");
    }

    @Test
    void aBrokersSettingsGoWithIt() {
        set(BROKER_2, ReplicationSettingTable.LEADER_RATE.key(), "1000000");
        world.fence(2);
        assertThat(world.submit(new MetadataCommand.ForgetBroker(world.ref(2))).isOk())
                .isTrue();
        assertThat(world.image().settings(BROKER_2)).isEmpty();
    }

    private MetadataCommandReply set(SettingsOwner owner, String key, String value) {
        return world.submit(
                new MetadataCommand.AlterSettings(owner, new TreeMap<>(Map.of(key, value)), new TreeSet<>(), false));
    }

    private void remove(SettingsOwner owner, String key) {
        TreeSet<String> keys = new TreeSet<>();
        keys.add(key);
        assertThat(world.submit(new MetadataCommand.AlterSettings(owner, new TreeMap<>(), keys, false))
                        .isOk())
                .isTrue();
    }
}
