package io.lograft.broker.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.setting.SettingTable;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.config.TopicConfig;
import org.junit.jupiter.api.Test;

/** Kafka refuses to create a topic with a setting that it does not know, so MirrorMaker must copy none of Lograft's own. */
final class OwnTopicKeysTest {
    /** Kafka's brokers know these too, but its client has no constants for them. */
    private static final Set<String> OF_KAFKAS_BROKERS = Set.of(
            "leader.replication.throttled.replicas",
            "follower.replication.throttled.replicas",
            "message.format.version",
            "message.timestamp.difference.max.ms");

    @Test
    void thePatternMatchesExactlyTheKeysThatKafkaLacks() throws IllegalAccessException {
        Set<String> ofKafka = new HashSet<>(OF_KAFKAS_BROKERS);
        for (Field field : TopicConfig.class.getFields()) {
            if (field.getName().endsWith("_CONFIG")) {
                ofKafka.add((String) field.get(null));
            }
        }

        assertThat(SettingTable.ofTopics().keySet())
                .allSatisfy(key -> assertThat(DescribeConfigsHandler.OWN_TOPIC_KEYS
                                .matcher(key)
                                .matches())
                        .as(key)
                        .isNotEqualTo(ofKafka.contains(key)));
    }

    @Test
    void theManualsFileForMirrorMakerExcludesThem() throws IOException {
        assertThat(Files.readString(Path.of("../../docs/book/coming-from-kafka.md")))
                .contains(DescribeConfigsHandler.OWN_TOPIC_KEYS.pattern());
    }
}
