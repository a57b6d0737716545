package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.BrokerId;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What voters accept at the released metadata versions. If the table changed that, old logs would replay differently. */
final class StoredSettingsTest {
    private static final int RELEASED = 4;

    @ParameterizedTest
    @CsvSource({
        "compression.gzip.level, -1, 9",
        "compression.lz4.level, 1, 17",
        "compression.zstd.level, -131072, 22",
        "delete.retention.ms, 0, 9223372036854775807",
        "index.interval.bytes, 0, 2147483647",
        "max.compaction.lag.ms, 1, 9223372036854775807",
        "max.message.bytes, 1, 2147483647",
        "message.timestamp.after.max.ms, 0, 9223372036854775807",
        "message.timestamp.before.max.ms, 0, 9223372036854775807",
        "min.compaction.lag.ms, 0, 9223372036854775807",
        "min.insync.replicas, 1, 32767",
        "retention.bytes, -1, 9223372036854775807",
        "retention.ms, -1, 9223372036854775807",
        "segment.bytes, 1024, 2147483647",
        "segment.ms, 1, 9223372036854775807",
    })
    void rangesStay(String key, BigInteger min, BigInteger max) {
        assertThat(List.of(min.subtract(BigInteger.ONE), min, max, max.add(BigInteger.ONE)))
                .map(number -> accepts(key, number.toString(), RELEASED))
                .containsExactly(false, true, true, false);
    }

    @ParameterizedTest
    @CsvSource({"cleanup.policy, ''", "min.cleanable.dirty.ratio, 1.0E-4", "preallocate, true", "flush.ms, 5"})
    void newKeysAndValuesWaitForTheUpgrade(String key, String value) {
        assertThat(accepts(key, value, RELEASED)).isFalse();
        assertThat(accepts(key, value, 5)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"value.schema.validation, id", "schema.validation.mode, count", "confluent.key.schema.validation, true"
    })
    void schemaValidationWaitsForVersion6(String key, String value) {
        assertThat(accepts(key, value, 5)).isFalse();
        assertThat(accepts(key, value, 6)).isTrue();
    }

    @Test
    void theSettingsOfKafka44WaitForVersion8() {
        for (String key : List.of("remote.copy.lag.ms", "remote.copy.lag.bytes", "max.decompressed.message.bytes")) {
            assertThat(accepts(key, "1", 7)).isFalse();
            assertThat(accepts(key, "1", 8)).isTrue();
        }
        MetadataWorld world = MetadataWorld.withBrokers(1);
        for (int version : List.of(7, 8)) {
            world.useVersion(version);
            Map.of(
                            "max.decompressed.message.bytes", SettingsOwner.ALL_BROKERS,
                            "consumer.assignment.interval.ms", SettingsOwner.group("billing"),
                            "share.assignment.interval.ms", SettingsOwner.group("billing"))
                    .forEach((key, owner) -> assertThat(world.submit(new MetadataCommand.AlterSettings(
                                            owner, new TreeMap<>(Map.of(key, "1")), new TreeSet<>(), true))
                                    .isOk())
                            .as(key)
                            .isEqualTo(version == 8));
        }
    }

    @Test
    void topicsKeepTheirKeys() {
        assertThat(SettingTable.ofTopics().keySet())
                .filteredOn(key -> accepts(
                        key,
                        SettingTable.ofTopics()
                                .get(key)
                                .defaultText()
                                .orElse(key.equals("flush.mode") ? "commit" : "5000"),
                        RELEASED))
                .hasSize(20)
                .contains(
                        "cleanup.policy",
                        "compression.type",
                        "flush.mode",
                        "message.timestamp.type",
                        "min.cleanable.dirty.ratio");
    }

    @Test
    void brokersAndGroupsKeepTheirKeys() {
        List<String> ofAny = List.of(
                "follower.replication.throttled.rate",
                "leader.replication.throttled.rate",
                "logging.format",
                "logging.level");
        assertThat(accepted(SettingsOwner.group("billing"))).containsExactly("consumer.session.timeout.ms");
        assertThat(accepted(SettingsOwner.broker(new BrokerId(1))))
                .hasSize(5)
                .containsAll(ofAny)
                .contains("broker.rack");
        assertThat(accepted(SettingsOwner.ALL_BROKERS))
                .hasSize(17)
                .containsAll(ofAny)
                .contains(
                        "compression.type",
                        "log.cleaner.delete.retention.ms",
                        "log.cleaner.max.compaction.lag.ms",
                        "log.cleaner.min.cleanable.ratio",
                        "log.cleaner.min.compaction.lag.ms",
                        "log.cleanup.policy",
                        "log.index.interval.bytes",
                        "log.retention.bytes",
                        "log.retention.ms",
                        "log.roll.ms",
                        "log.segment.bytes",
                        "message.max.bytes",
                        "message.timestamp.type");
    }

    private static List<String> accepted(SettingsOwner owner) {
        MetadataWorld world = MetadataWorld.withBrokers(1);
        world.useVersion(RELEASED);
        return (owner.kind() == SettingsOwner.Kind.GROUP ? SettingTable.ofGroups() : SettingTable.ofBrokers())
                .entrySet().stream()
                        .filter(row -> world.submit(new MetadataCommand.AlterSettings(
                                        owner,
                                        new TreeMap<>(Map.of(
                                                row.getKey(),
                                                row.getValue().defaultText().orElse("5000"))),
                                        new TreeSet<>(),
                                        true))
                                .isOk())
                        .map(Map.Entry::getKey)
                        .toList();
    }

    private static boolean accepts(String key, String value, int version) {
        MetadataWorld world = MetadataWorld.withBrokers(1);
        world.topic("orders", 1, 1, Map.of());
        world.useVersion(version);
        return world.submit(new MetadataCommand.AlterTopic(
                        "orders", new TreeMap<>(Map.of(key, value)), new TreeSet<>(), true))
                .isOk();
    }
}
