package io.lograft.broker.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.api.ClusterFixture;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.broker.service.SettingLimitChecker;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.TopicDeletionGuard;
import io.lograft.broker.service.policy.TopicPolicyGuard;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.control.TopicSettingConflictFinder;
import io.lograft.metadata.setting.HiddenSettings;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.StorageSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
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
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Settings that change while brokers run; by the file of this one the retention is 1000 ms. */
final class AlterConfigsHandlersTest {
    private static final byte TOPIC = KafkaProtocolConstants.TOPIC_CONFIG;
    private static final byte BROKER = KafkaProtocolConstants.BROKER_CONFIG;
    private static final byte GROUP = KafkaProtocolConstants.GROUP_CONFIG;
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;

    private GroupConfigGuard guard = (caller, change, submission) -> submission.apply(change);
    private final ServedBroker broker = new ServedBroker((table, parts) ->
            table.guardGroupConfigsWith((caller, change, submission) -> guard.change(caller, change, submission)));

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aValueIsShownWithWhereItComesFrom() {
        assertThat(described(TOPIC, "orders", "retention.ms")).isEqualTo("1000 of 4, 604800000 of 5");
        assertThat(alter(BROKER, "", SET, "log.retention.ms", "2000")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "retention.ms")).isEqualTo("2000 of 3, 1000 of 4, 604800000 of 5");
        assertThat(alter(TOPIC, "orders", SET, "retention.ms", "3000")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "retention.ms"))
                .isEqualTo("3000 of 1, 2000 of 3, 1000 of 4, 604800000 of 5");
        assertThat(alter(TOPIC, "orders", DELETE, "retention.ms", null)).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "retention.ms")).isEqualTo("2000 of 3, 1000 of 4, 604800000 of 5");
    }

    @Test
    void onlyARequestThatNamesThePauseOfDeletionsEndsIt() {
        assertThat(alter(BROKER, "1", SET, "deletions.paused", "true")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(BROKER, "", SET, "deletions.paused", "true")).isEqualTo(Errors.NONE);
        assertThat(alter(BROKER, "", SET, "log.retention.ms", "2000")).isEqualTo(Errors.NONE);
        AlterConfigsRequestData replaceAll = new AlterConfigsRequestData();
        replaceAll
                .resources()
                .add(new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(BROKER)
                        .setResourceName(""));

        broker.ask(ApiKeys.ALTER_CONFIGS, replaceAll);

        assertThat(described(TOPIC, "orders", "retention.ms")).startsWith("1000 of 4");
        assertThat(broker.metadata().image().areDeletionsPaused()).isTrue();
        assertThat(alter(BROKER, "", DELETE, "deletions.paused", null)).isEqualTo(Errors.NONE);
        assertThat(broker.metadata().image().areDeletionsPaused()).isFalse();
    }

    @Test
    void aTopicFollowsTheClustersDurabilityAndShowsItsSource() {
        assertThat(alter(BROKER, "", SET, "flush.mode", "os")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "flush.mode")).isEqualTo("os of 3, quorum of 5");
        assertThat(alter(BROKER, "1", SET, "flush.mode", "os")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(BROKER, "1", SET, "file.flush.mode", "os")).isEqualTo(Errors.INVALID_CONFIG);

        assertThat(alter(TOPIC, "orders", SET, "flush.mode", "os")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "flush.mode")).isEqualTo("os of 1, os of 3, quorum of 5");
        assertThat(alter(TOPIC, "orders", SET, "flush.ms", "5")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "flush.mode")).isEqualTo("commit of 1, os of 3, quorum of 5");

        assertThat(alter(BROKER, "", DELETE, "flush.mode", null)).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "flush.mode")).isEqualTo("commit of 1, quorum of 5");
    }

    @Test
    void aTopicsOwnFlushModeOutlastsABoundOnFlushes() {
        assertThat(alter(BROKER, "", SET, "flush.mode", "os")).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", SET, "flush.mode", "commit")).isEqualTo(Errors.NONE);

        assertThat(alter(TOPIC, "orders", SET, "flush.ms", "5")).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", DELETE, "flush.ms", null)).isEqualTo(Errors.NONE);

        assertThat(described(TOPIC, "orders", "flush.mode")).startsWith("commit of 1");
    }

    @Test
    void replacingAllSettingsKeepsTheSafeguardsThatTheRequestDoesNotName() {
        assertThat(alter(TOPIC, "orders", SET, "remote.storage.enable", "true")).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", SET, "read.only", "true")).isEqualTo(Errors.NONE);
        assertThat(alter(BROKER, "", SET, "flush.mode", "os")).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", SET, "flush.mode", "commit")).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", SET, "retention.ms", "5")).isEqualTo(Errors.NONE);
        AlterConfigsRequestData replaceAll = new AlterConfigsRequestData();
        replaceAll
                .resources()
                .add(new AlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(TOPIC)
                        .setResourceName("orders"));

        broker.ask(ApiKeys.ALTER_CONFIGS, replaceAll);

        assertThat(described(TOPIC, "orders", "retention.ms")).startsWith("1000 of 4");
        assertThat(described(TOPIC, "orders", "flush.mode")).startsWith("commit of 1");
        assertThat(broker.metadata().image().topic("orders").orElseThrow().configs())
                .containsEntry("remote.storage.enable", "true")
                .containsEntry("read.only", "true");
    }

    /** Operators for Kubernetes delete every setting of a topic that its declaration does not have. */
    @Test
    void removingASettingThatAllNewTopicsGetKeepsIt() {
        ClusterFixture cluster = new ClusterFixture();
        String key = "remote.storage.enable";
        TopicAdminService changes = new TopicAdminService(
                cluster,
                ConfiguredTopicDefaults.STANDARD,
                cluster::image,
                Map.of(key, "true"),
                SettingLimitChecker.OnExcess.REFUSE,
                TopicPolicyGuard.unconfigured(),
                TopicSettingConflictFinder.UNCONFIGURED);
        assertThat(changes.create("events", 1, 1, Map.of("retention.ms", "5"), false)
                        .join()
                        .message())
                .isEmpty();

        assertThat(changes.alter("events", Map.of(), List.of(key, "retention.ms"), false)
                        .join()
                        .message())
                .isEmpty();
        assertThat(changes.alter("events", Map.of(key, ""), List.of(), false)
                        .join()
                        .message())
                .isEmpty();

        assertThat(cluster.image().topic("events").orElseThrow().configs()).isEqualTo(Map.of(key, "true"));
        assertThat(changes.alter("events", Map.of(key, "false"), List.of(), false)
                        .join()
                        .message())
                .isEmpty();
        assertThat(changes.alter("events", Map.of(), List.of(key), false).join().message())
                .isEmpty();
        assertThat(cluster.image().topic("events").orElseThrow().configs()).isEmpty();
    }

    @Test
    void theRateOfMovesIsDescribedOnlyWhileItIsSet() {
        String rate = "replica.alter.log.dirs.io.max.bytes.per.second";
        assertThat(describe(BROKER, "1")).doesNotContainKey(rate);
        assertThat(alter(BROKER, "1", SET, rate, "1000000")).isEqualTo(Errors.NONE);
        assertThat(described(BROKER, "1", rate)).isEqualTo("1000000 of 2, 104857600 of 5");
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

    @Test
    void aThrottleThatIsNotSetIsNotShown() {
        assertThat(alter(BROKER, "1", SET, "leader.replication.throttled.rate", "5000"))
                .isEqualTo(Errors.NONE);

        assertThat(describe(BROKER, "1"))
                .containsKeys("leader.replication.throttled.rate", "broker.rack")
                .doesNotContainKey("follower.replication.throttled.rate");
    }

    /** Which Kafka's tool does before and after each move with a limit. */
    @Test
    void replicasToBeThrottledAreKnownByTheMove() {
        String key = "leader.replication.throttled.replicas";
        assertThat(alter(TOPIC, "orders", SET, key, "0:1,0:2,".repeat(500))).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", DELETE, key, null)).isEqualTo(Errors.NONE);
        assertThat(alter(BROKER, "1", DELETE, "leader.replication.throttled.rate", null))
                .isEqualTo(Errors.NONE);
    }

    /** A Kafka would refuse a topic that a tool makes there with all its own settings. */
    @Test
    void theUsualFlushModeIsNoSettingOfTheTopicItself() {
        assertThat(described(TOPIC, "orders", "flush.mode")).isEqualTo("quorum of 5");
    }

    @Test
    void aSettingThatEveryTopicHasGoesBackToTheDefault() {
        assertThat(alter(TOPIC, "orders", SET, "flush.mode", "os")).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", DELETE, "flush.mode", null)).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "flush.mode")).isEqualTo("quorum of 5");
    }

    @Test
    void kafkaTopicSettingsAreAcceptedUnlessTheValueIsInvalidOrUnsupported() {
        assertThat(alter(TOPIC, "orders", SET, "segment.index.bytes", "52428800"))
                .isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", SET, "unclean.leader.election.enable", "false"))
                .isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", SET, "preallocate", "banana")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(TOPIC, "orders", SET, "unclean.leader.election.enable", "true"))
                .isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(TOPIC, "orders", SET, "flush.mode", "os")).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", SET, "flush.messages", "1")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "flush.mode")).isEqualTo("commit of 1, quorum of 5");
    }

    /** Spring's KafkaAdmin fails at a missing setting, and other tools would change it again for ever. */
    @Test
    void eachTopicSettingOfKafkaHasItsTypeAndReadsBackAsTheTopicsOwn() {
        Set<String> keys = new TreeSet<>(LogConfig.nonInternalConfigNames());
        assertThat(keys).hasSizeGreaterThan(30);
        for (String key : keys) {
            ConfigDef.ConfigKey kafka = LogConfig.configKeys().get(key);
            String value = kafka.defaultValue.equals(List.of())
                    ? "0:1"
                    : ConfigDef.convertToString(kafka.defaultValue, kafka.type);
            assertThat(alter(TOPIC, "orders", SET, key, value)).as(key).isEqualTo(Errors.NONE);
            assertThat(described(TOPIC, "orders", key)).as(key).startsWith(value + " of 1");
            assertThat(DescribeConfigsResponse.ConfigType.forId(
                                    describe(TOPIC, "orders").get(key).configType())
                            .name())
                    .as(key)
                    .isEqualTo(kafka.type.name());
        }
    }

    @Test
    void aBrokerWithoutQueuesChangesNoSettingOfDeadLetters() {
        String topic = QueueSettingTable.SHARE_DEAD_LETTER_TOPIC.key();
        guard = GroupConfigGuard.MISSING;

        assertThat(alter(GROUP, "billing", SET, topic, "letters")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(GROUP, "billing", DELETE, topic, null)).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(GROUP, "billing", SET, "consumer.session.timeout.ms", "9000"))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void eachGroupSettingOfKafkaHasItsTypeAndReadsBackOrIsRefusedOnPurpose() {
        assertThat(GroupConfig.CONFIG_DEF.configKeys()).hasSizeGreaterThan(20);
        GroupConfig.CONFIG_DEF.configKeys().forEach((key, kafka) -> {
            // An empty value would remove the setting.
            String value = Optional.ofNullable(ConfigDef.convertToString(kafka.defaultValue, kafka.type))
                    .filter(text -> !text.isEmpty())
                    .orElse("any");
            // There are no streams groups, and Kafka does not document its internal settings.
            boolean isRefused = key.startsWith("streams.") || key.endsWith(".assignor.offload.enable");

            assertThat(alter(GROUP, "billing", SET, key, value))
                    .as(key)
                    .isEqualTo(isRefused ? Errors.INVALID_CONFIG : Errors.NONE);
            if (!isRefused) {
                assertThat(described(GROUP, "billing", key)).as(key).startsWith(value + " of 8");
                assertThat(DescribeConfigsResponse.ConfigType.forId(
                                        describe(GROUP, "billing").get(key).configType())
                                .name())
                        .as(key)
                        .isEqualTo(kafka.type.name());
            }
        });
    }

    @Test
    void aMinimumThatEqualsTheBrokersIsTheTopicsOwnUntilItIsDeleted() {
        assertThat(alter(TOPIC, "orders", SET, "min.insync.replicas", "2")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "min.insync.replicas")).isEqualTo("2 of 1, 2 of 5");
        assertThat(alter(TOPIC, "orders", SET, "min.insync.replicas", "3")).isEqualTo(Errors.NONE);
        assertThat(alter(TOPIC, "orders", DELETE, "min.insync.replicas", null)).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "min.insync.replicas")).isEqualTo("2 of 5");
    }

    @Test
    void anEmptyCleanupPolicyIsAValueButNullIsNone() {
        assertThat(alter(TOPIC, "orders", SUBTRACT, "cleanup.policy", "delete")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "cleanup.policy")).isEqualTo(" of 1, delete of 5");
        assertThat(alter(TOPIC, "orders", SET, "cleanup.policy", null)).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "cleanup.policy")).isEqualTo("delete of 5");
    }

    @Test
    void removingAnUnknownSettingDoesNothing() {
        assertThat(alter(TOPIC, "orders", DELETE, "message.format.gone", null)).isEqualTo(Errors.NONE);
        assertThat(alter(BROKER, "1", DELETE, "message.format.gone", null)).isEqualTo(Errors.NONE);
        assertThat(alter(GROUP, "g", DELETE, "message.format.gone", null)).isEqualTo(Errors.NONE);
    }

    @Test
    void aBrokerCanLowerABatchSizeInsteadOfRefusingIt() {
        ClusterFixture cluster = new ClusterFixture();
        TopicAdminService changes = new TopicAdminService(
                cluster,
                ConfiguredTopicDefaults.STANDARD,
                cluster::image,
                Map.of(),
                SettingLimitChecker.OnExcess.LOWER,
                TopicPolicyGuard.unconfigured(),
                TopicSettingConflictFinder.UNCONFIGURED);

        assertThat(changes.create("events", 1, 1, Map.of("max.message.bytes", "50000000"), false)
                        .join()
                        .message())
                .isEmpty();
        assertThat(cluster.image().topic("events").orElseThrow().configs())
                .containsEntry("max.message.bytes", "16773120");
    }

    @Test
    void aValueThatCannotHoldIsRefused() {
        assertThat(alter(TOPIC, "orders", SET, "max.message.bytes", "52428800")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(TOPIC, "orders", SET, "max.message.bytes", "16MB")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(TOPIC, "orders", SET, "max.message.bytes", "16773120")).isEqualTo(Errors.NONE);
        assertThat(alter(BROKER, "", SET, "message.max.bytes", "16773121")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(GROUP, "g", SET, "consumer.session.timeout.ms", "999")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(GROUP, "g", SET, "consumer.session.timeout.ms", "1h")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(alter(GROUP, "g", SET, "consumer.session.timeout.ms", "1000"))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void aKeyOrAResourceThatIsNamedTwiceIsRefused() {
        AlterConfigsResource resource =
                new AlterConfigsResource().setResourceType(TOPIC).setResourceName("orders");
        resource.configs().add(new AlterableConfig().setName("retention.ms").setValue("5"));
        IncrementalAlterConfigsRequestData resourceTwice = new IncrementalAlterConfigsRequestData();
        resourceTwice.resources().add(resource.duplicate());
        resourceTwice.resources().add(resource.duplicate());
        resource.configs().add(new AlterableConfig().setName("retention.ms").setValue("6"));
        IncrementalAlterConfigsRequestData keyTwice = new IncrementalAlterConfigsRequestData();
        keyTwice.resources().add(resource);

        for (IncrementalAlterConfigsRequestData request : List.of(resourceTwice, keyTwice)) {
            assertThat(((IncrementalAlterConfigsResponseData) broker.ask(ApiKeys.INCREMENTAL_ALTER_CONFIGS, request))
                            .responses())
                    .extracting(result -> Errors.forCode(result.errorCode()))
                    .containsOnly(Errors.INVALID_REQUEST);
        }
        assertThat(described(TOPIC, "orders", "retention.ms")).startsWith("1000 of");
    }

    /** A tool that sends back all that it has read has changed only one of the two names. */
    @Test
    void twoNamesOfABrokersSettingMustHaveTheSameValue() {
        for (String own : List.of("CreateTime", "LogAppendTime")) {
            AlterConfigsResource resource =
                    new AlterConfigsResource().setResourceType(BROKER).setResourceName("1");
            resource.configs()
                    .add(new AlterableConfig().setName("message.timestamp.type").setValue(own));
            resource.configs()
                    .add(new AlterableConfig()
                            .setName("log.message.timestamp.type")
                            .setValue("LogAppendTime"));
            IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
            request.resources().add(resource);

            assertThat(((IncrementalAlterConfigsResponseData) broker.ask(ApiKeys.INCREMENTAL_ALTER_CONFIGS, request))
                            .responses())
                    .extracting(result -> Errors.forCode(result.errorCode()))
                    .containsExactly(own.equals("CreateTime") ? Errors.INVALID_CONFIG : Errors.NONE);
        }
    }

    @Test
    void aStoredBatchLimitThatCannotHoldReadsBackLoweredAndBlocksNoOtherChange() {
        broker.metadata()
                .submit(new MetadataCommand.AlterTopic(
                        "orders", new TreeMap<>(Map.of("max.message.bytes", "52428800")), new TreeSet<>(), false));
        assertThat(alter(TOPIC, "orders", SET, "retention.ms", "5")).isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "max.message.bytes"))
                .startsWith(ProduceRules.BATCH_BYTES_LIMIT + " of 1");
    }

    @Test
    void aBrokerShowsAllItsSettingsWithSourcesAndDocumentation() {
        assertThat(alter(BROKER, "1", SET, "log.message.timestamp.type", "LogAppendTime"))
                .isEqualTo(Errors.NONE);
        assertThat(described(TOPIC, "orders", "message.timestamp.type"))
                .isEqualTo("LogAppendTime of 2, CreateTime of 5");
        Map<String, DescribeConfigsResourceResult> all = describe(BROKER, "1");
        assertThat(all.keySet())
                .containsAll(SettingTable.ofBrokers().values().stream()
                        .filter(Setting::isInFile)
                        .filter(setting -> !setting.equals(StorageSettingTable.MOVE_BYTES_PER_SECOND))
                        .map(Setting::key)
                        .filter(key -> !HiddenSettings.has(key))
                        .toList())
                .contains("node.id", "log.dirs", "listeners")
                .noneMatch(HiddenSettings::has);
        assertThat(all.values())
                .allSatisfy(config -> assertThat(config.documentation()).endsWith("."));
        assertThat(described(BROKER, "1", "log.retention.hours")).isEqualTo("168 of 5");
        assertThat(described(BROKER, "1", "log.message.timestamp.type")).startsWith("LogAppendTime of 2");
        assertThat(all.get("broker.rack").value()).isNull();
        assertThat(all.get("log.dirs").readOnly()).isTrue();
        assertThat(all.get("log.retention.ms").readOnly()).isFalse();
    }

    @Test
    void aTopicThatIsOnlyValidatedIsShownWithItsSettings() {
        CreatableTopic topic =
                new CreatableTopic().setName("new").setNumPartitions(1).setReplicationFactor((short) 1);
        topic.configs().add(new CreatableTopicConfig().setName("segment.ms").setValue("1h"));
        CreateTopicsRequestData request =
                new CreateTopicsRequestData().setValidateOnly(true).setTimeoutMs(30_000);
        request.topics().add(topic);
        CreateTopicsResponseData response = (CreateTopicsResponseData) broker.ask(ApiKeys.CREATE_TOPICS, request);
        assertThat(response.topics().find("new").configs())
                .extracting(config -> config.name() + "=" + config.value() + " of " + config.configSource())
                .contains("segment.ms=3600000 of 1", "retention.ms=1000 of 4", "cleanup.policy=delete of 5");
    }

    @Test
    void oneBrokerCanForbidTheDeletionOfTopics() {
        FuzzedMetadata metadata = broker.metadata();
        MetadataCommand delete = new MetadataCommand.DeleteTopic("orders", Optional.empty());
        assertThat(new TopicDeletionGuard(metadata::submit, metadata::image, new BrokerId(2), false)
                        .redirectedTo(metadata::submit)
                        .submit(delete)
                        .join()
                        .error())
                .isEqualTo(ErrorCode.TOPIC_DELETION_DISABLED);
        metadata.submit(new MetadataCommand.AlterSettings(
                SettingsOwner.broker(new BrokerId(1)),
                new TreeMap<>(Map.of("delete.topic.enable", "false")),
                new TreeSet<>(),
                false));
        assertThat(alter(BROKER, "1", DELETE, "delete.topic.enable", null)).isEqualTo(Errors.NONE);
        assertThat(alter(BROKER, "1", SET, "delete.topic.enable", "true")).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(new TopicDeletionGuard(metadata::submit, metadata::image, new BrokerId(2), true)
                        .submit(delete)
                        .join()
                        .message())
                .contains("broker 1 has delete.topic.enable=false");
        assertThat(metadata.image().topic("orders")).isPresent();
    }

    private Map<String, DescribeConfigsResourceResult> describe(byte type, String name) {
        DescribeConfigsResponseData response = (DescribeConfigsResponseData) broker.ask(
                ApiKeys.DESCRIBE_CONFIGS,
                new DescribeConfigsRequestData()
                        .setIncludeDocumentation(true)
                        .setResources(List.of(new DescribeConfigsResource()
                                .setResourceType(type)
                                .setResourceName(name))));
        return response.results().getFirst().configs().stream()
                .collect(Collectors.toMap(DescribeConfigsResourceResult::name, config -> config));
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
