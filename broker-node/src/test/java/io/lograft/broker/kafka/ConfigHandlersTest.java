package io.lograft.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Settings that change while brokers run; by the file of this one the retention is 1000 ms. */
final class ConfigHandlersTest {
    private static final byte TOPIC = ConfigDescriptions.TOPIC;
    private static final byte BROKER = ConfigDescriptions.BROKER;
    private static final byte GROUP = ConfigDescriptions.GROUP;
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte APPEND = 2;

    private final ServedBroker broker = new ServedBroker();

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aValueIsShownWithWhereItComesFrom() {
        assertThat(described(TOPIC, "orders", "retention.ms")).isEqualTo("1000 of 5");
        assertThat(alter(BROKER, "", SET, "log.retention.ms", "2000")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "retention.ms")).isEqualTo("2000 of 3, 1000 of 5");
        assertThat(alter(TOPIC, "orders", SET, "retention.ms", "3000")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "retention.ms")).isEqualTo("3000 of 1, 2000 of 3, 1000 of 5");
        assertThat(alter(TOPIC, "orders", DELETE, "retention.ms", null)).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "retention.ms")).isEqualTo("2000 of 3, 1000 of 5");
    }

    @Test
    void listsAreAddedTo() {
        assertThat(alter(TOPIC, "orders", SET, "cleanup.policy", "delete")).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", APPEND, "cleanup.policy", "compact")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "cleanup.policy")).isEqualTo("delete,compact of 1, delete of 5");
    }

    @Test
    void brokersAndGroupsHaveFewSettingsOfTheirOwn() {
        assertThat(alter(BROKER, "1", SET, "leader.replication.throttled.rate", "5000"))
                .isEqualTo(Errors.NONE);
        assertThat(described(BROKER, "1", "leader.replication.throttled.rate")).isEqualTo("5000 of 2");
        assertThat(alter(BROKER, "1", SET, "num.io.threads", "9")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(GROUP, "billing", SET, "consumer.session.timeout.ms", "9000"))
                .isEqualTo(Errors.NONE);
        assertThat(alter((byte) 7, "metrics", SET, "interval.ms", "9000")).isEqualTo(Errors.INVALID_REQUEST);
    }

    /** Which Kafka's tool does before and after each move with a limit. */
    @Test
    void replicasToBeThrottledAreKnownByTheMove() {
        String key = "leader.replication.throttled.replicas";
        assertThat(alter(TOPIC, "orders", SET, key, "0:1,0:2".repeat(500))).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", DELETE, key, null)).isEqualTo(Errors.NONE);
        assertThat(alter(BROKER, "1", DELETE, "leader.replication.throttled.rate", null))
                .isEqualTo(Errors.NONE);
    }

    /** A Kafka would refuse a topic that a tool makes there with all its own settings. */
    @Test
    void theUsualFlushModeIsNoSettingOfTheTopicItself() {
        assertThat(described(TOPIC, "orders", "flush.mode")).isEqualTo("commit of 5");
    }

    @Test
    void aSettingThatEveryTopicHasGoesBackToTheDefault() {
        assertThat(alter(TOPIC, "orders", SET, "flush.mode", "os")).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", DELETE, "flush.mode", null)).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "flush.mode")).isEqualTo("commit of 5");
    }

    @Test
    void settingsOfKafkaAreTakenUnlessTheyPromiseWhatIsNotThere() {
        assertThat(alter(TOPIC, "orders", SET, "segment.index.bytes", "52428800"))
                .isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", SET, "unclean.leader.election.enable", "false"))
                .isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", SET, "unclean.leader.election.enable", "true"))
                .isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(TOPIC, "orders", SET, "flush.mode", "os")).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", SET, "flush.messages", "1")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "flush.mode")).isEqualTo("commit of 5");
    }

    private Errors alter(byte type, String name, byte operation, String key, String value) {
        AlterConfigsResource resource =
                new AlterConfigsResource().setResourceType(type).setResourceName(name);
        resource.configs()
                .add(new AlterableConfig().setName(key).setValue(value).setConfigOperation(operation));
        IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        IncrementalAlterConfigsResponseData response =
                (IncrementalAlterConfigsResponseData) broker.ask(ApiKeys.INCREMENTAL_ALTER_CONFIGS, request);
        return Errors.forCode(response.responses().getFirst().errorCode());
    }

    private String described(byte type, String name, String key) {
        DescribeConfigsResponseData response = (DescribeConfigsResponseData) broker.ask(
                ApiKeys.DESCRIBE_CONFIGS,
                new DescribeConfigsRequestData()
                        .setIncludeSynonyms(true)
                        .setResources(List.of(new DescribeConfigsResource()
                                .setResourceType(type)
                                .setResourceName(name)
                                .setConfigurationKeys(List.of(key)))));
        DescribeConfigsResourceResult config =
                response.results().getFirst().configs().getFirst();
        assertThat(config.value()).isEqualTo(config.synonyms().getFirst().value());
        return String.join(
                ", ",
                config.synonyms().stream()
                        .map(synonym -> synonym.value() + " of " + synonym.source())
                        .toList());
    }
}
