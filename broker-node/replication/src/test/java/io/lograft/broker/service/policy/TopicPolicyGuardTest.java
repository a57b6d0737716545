package io.lograft.broker.service.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.broker.service.DynamicConfigService;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.ConfiguredTopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients' changes on their way to the real rules of the quorum, in a cluster of three brokers. */
final class TopicPolicyGuardTest {
    private static final BrokerId THIRD = new BrokerId(3);

    private final FuzzedMetadata world = withThirdBroker();
    private final MetadataCommandSubmitter controller = world::submit;
    private final TopicAdminService topics =
            new TopicAdminService(controller, ConfiguredTopicDefaults.STANDARD, world::image);
    private final TopicPolicyGuard guard = TopicPolicyGuard.unconfigured();

    @Test
    void noClientCanCreateATopicThatLooksReplaced() {
        assertThat(topics.create("orders-replaced-00000000-1", 1, 1, Map.of(), false)
                        .join()
                        .error())
                .isEqualTo(ErrorCode.INVALID_TOPIC_NAME);
        assertThat(topics.create("orders-replaced-1", 1, 1, Map.of(), false)
                        .join()
                        .isOk())
                .isTrue();
    }

    @Test
    void noTopicIsCreatedAutomaticallyUnderTheNameOfOneThatCanBeRestored() {
        createWithRemoteStorage("tiered");
        topics.create("plain", 6, 1, Map.of(), false).join();
        topics.delete("tiered", Optional.empty()).join();
        topics.delete("plain", Optional.empty()).join();
        long index = world.image().index();

        MetadataCommandReply refusal = topics.createAutomatically("tiered").join();

        assertThat(refusal.message()).contains("topic restore tiered", "topic purge tiered");
        assertThat(world.image().index()).as("the refusal is not logged").isEqualTo(index);
        assertThat(topics.createAutomatically("plain").join().isOk()).isTrue();
        create("tiered", 1, 1, Map.of());
    }

    @Test
    void aBrokerThatHasNotSeenTheDeletedTopicDoesNotCreateItsNameAutomatically() {
        ClusterImage outdated = world.image();
        createWithRemoteStorage("orders");
        topics.delete("orders", Optional.empty()).join();

        MetadataCommandReply reply = new TopicAdminService(controller, ConfiguredTopicDefaults.STANDARD, () -> outdated)
                .createAutomatically("orders")
                .join();

        assertThat(reply.message()).contains("topic purge orders");
        assertThat(world.image().topic("orders")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            name.pattern;   shop\\..+;                     shop;   1; 3; ;                               the name shop
            name.pattern;   shop\\..+;                     shop.a; 1; 3; ;
            partitions.max; 4;                             t;      5; 3; ;                               5 partitions
            partitions.max; 4;                             t;      4; 3; ;
            partitions.min; 2;                             t;      0; 3; ;                               1 partition
            replicas.min;   3;                             t;      1; 2; ;                               2 replicas
            replicas.min;   3;                             t;      1; 0; ;
            replicas.max;   2;                             t;      1; 0; ;                               3 replicas
            settings;       retention.ms=1h..30d;          t;      1; 3; retention.ms=30d;
            settings;       retention.ms=1h..30d;          t;      1; 3; retention.ms=1min;              retention.ms=60000
            settings;       retention.ms=..30d;            t;      1; 3; retention.ms=-1;                retention.ms=-1
            settings;       retention.ms=1h..;             t;      1; 3; retention.ms=-1;
            settings;       retention.bytes=..1GB;         t;      1; 3; ;                               retention.bytes=-1
            settings;       retention.bytes=..1GB;         t;      1; 3; cleanup.policy=compact;
            settings;       retention.bytes=..1GB;         t;      1; 3; cleanup.policy=compact,delete;  retention.bytes=-1
            settings;       delete.retention.ms=..1h;      t;      1; 3; ;
            settings;       delete.retention.ms=..1h;      t;      1; 3; cleanup.policy=compact;         delete.retention.ms=86400000
            settings;       local.retention.ms=..1d;       t;      1; 3; retention.ms=1h;
            settings;       local.retention.ms=..1d;       t;      1; 3; retention.ms=2d;                local.retention.ms=172800000
            settings;       min.insync.replicas=2..;       t;      1; 3; min.insync.replicas=1;          min.insync.replicas=1
            settings;       min.insync.replicas=2..;       t;      1; 1; min.insync.replicas=2;          min.insync.replicas=1
            settings;       flush.mode=commit;             t;      1; 3; flush.mode=OS;                  flush.mode=os
            settings;       cleanup.policy=delete;         t;      1; 3; cleanup.policy=compact,delete;  cleanup.policy=compact,delete
            settings;       cleanup.policy=delete|compact; t;      1; 3; cleanup.policy=compact,delete;
            """)
    void aNewTopicIsJudgedByItsEffectiveValues(
            String key, String value, String name, int partitions, int replicas, String setting, String found) {
        set("topic.policy." + key, value);
        String[] own = setting == null ? null : setting.split("=", 2);

        MetadataCommandReply reply = topics.create(
                        name, partitions, replicas, own == null ? Map.of() : Map.of(own[0], own[1]), false)
                .join();

        assertThat(reply.message())
                .isEqualTo(
                        found == null
                                ? ""
                                : "topic " + name + ": topic.policy." + key + "=" + value + " does not allow " + found);
        assertThat(reply.error()).isEqualTo(found == null ? ErrorCode.NONE : ErrorCode.POLICY_VIOLATION);
        assertThat(world.image().topic(name).isPresent()).isEqualTo(found == null);
    }

    @ParameterizedTest
    @CsvSource({"''", "9223372036854775807"})
    void givingUpABoundOnFlushesIsJudgedByTheModeThatFollows(String noBound) {
        set("flush.mode", "os");
        set("topic.policy.settings", "flush.mode=commit");
        create("t", 1, 3, Map.of("flush.ms", "1"));

        assertThat(alter("t", Map.of("flush.ms", noBound)).message()).endsWith("does not allow flush.mode=os");
        assertThat(alter("t", Map.of("flush.ms", "2")).message()).isEmpty();
    }

    @Test
    void retentionIsJudgedOnceItBeginsToApply() {
        set("topic.policy.settings", "retention.ms=1h..30d");
        create("kept", 1, 3, Map.of("cleanup.policy", "compact", "retention.ms", "-1"));

        assertThat(guard.violations(world.image())).isEmpty();
        assertThat(alter("kept", Map.of("cleanup.policy", "delete")).message()).endsWith("retention.ms=-1");
    }

    @Test
    void theDefaultNumberOfReplicasIsWhatTheLiveBrokersGive() {
        set("topic.policy.replicas.min", "3");
        world.submit(new MetadataCommand.FenceBrokers(
                List.of(world.image().brokers().get(THIRD).ref())));

        assertThat(topics.create("t", 1, 0, Map.of(), false).join().message()).endsWith("2 replicas");
    }

    @Test
    void chosenReplicasAndGrowthAreJudgedToo() {
        set("topic.policy.replicas.min", "2");
        set("topic.policy.partitions.max", "2");
        List<Integer> two = List.of(1, 2);

        assertThat(topics.create("t", List.of(List.of(1)), Map.of(), true)
                        .join()
                        .message())
                .endsWith("1 replica");
        assertThat(topics.create("t", List.of(two, two, two), Map.of(), false)
                        .join()
                        .message())
                .endsWith("3 partitions");
        assertThat(topics.create("t", List.of(two), Map.of(), false).join().message())
                .isEmpty();
        assertThat(topics.addPartitions("t", 3).join().message()).endsWith("3 partitions");
        assertThat(topics.addPartitions("t", 3, List.of(two, two)).join().message())
                .endsWith("3 partitions");
        assertThat(topics.addPartitions("t", 2).join().message()).isEmpty();
    }

    @Test
    void anExistingTopicIsListedAndOnlyItsChangesAreJudged() {
        create("old", 1, 1, Map.of("retention.ms", "-1"));
        set("topic.policy.replicas.min", "3");
        set("topic.policy.settings", "retention.ms=..30d, segment.ms=1h..");

        assertThat(guard.violations(world.image()).get("old"))
                .containsExactly(
                        new TopicPolicy.Violation("topic.policy.replicas.min", "3", "1 replica"),
                        new TopicPolicy.Violation("topic.policy.settings", "retention.ms=..30d", "retention.ms=-1"));
        assertThat(topics.create("old", 1, 1, Map.of(), false).join().error())
                .isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        assertThat(topics.addPartitions("old", 2).join().message()).isEmpty();
        assertThat(alter("old", Map.of("retention.ms", "-1", "segment.ms", "2h"))
                        .message())
                .isEmpty();
        assertThat(alter("old", Map.of("segment.ms", "1s")).message()).contains("segment.ms=1h..");
        assertThat(alter("old", Map.of("retention.ms", "31d")).message()).contains("retention.ms=..30d");
        assertThat(alter("old", Map.of("retention.ms", "30d")).message()).isEmpty();
        assertThat(guard.violations(world.image()).get("old")).hasSize(1);
    }

    @Test
    void aRemovedSettingIsJudgedByTheBrokersValue() {
        create("t", 1, 3, Map.of("retention.ms", "1000"));
        set("topic.policy.settings", "retention.ms=..1d");
        set("log.retention.ms", "2d");

        assertThat(topics.alter("t", Map.of(), List.of("retention.ms"), false)
                        .join()
                        .message())
                .endsWith("retention.ms=172800000");
    }

    @ParameterizedTest
    @CsvSource({"3, 2, true", "3, 4, true", "3, 3, false", "3, 0, false", "1, 1, false", "1, 2, false", "2, 1, true"})
    void aReassignmentMayNotMakeTheNumberOfReplicasWorse(int before, int after, boolean isRefused) {
        create("t", 1, before, Map.of());
        set("topic.policy.replicas.min", "3");
        set("topic.policy.replicas.max", "3");

        assertThat(guard.refusalToReassign(
                                world.image(), world.image().topic("t").orElseThrow(), 0, after)
                        .isPresent())
                .isEqualTo(isRefused);
    }

    @Test
    void aReassignmentMayNotUndercutTheMinimumOfReplicasInSync() {
        create("t", 1, 3, Map.of("min.insync.replicas", "2"));
        set("topic.policy.settings", "min.insync.replicas=2..");
        TopicImage topic = world.image().topic("t").orElseThrow();

        assertThat(guard.refusalToReassign(world.image(), topic, 0, 2)).isEmpty();
        assertThat(guard.refusalToReassign(world.image(), topic, 0, 1)).isPresent();
    }

    @Test
    void aBrokerWhoseMetadataLagForwardsNothingUnjudged() {
        create("deleted", 1, 3, Map.of());
        set("topic.policy.partitions.max", "2");
        ClusterImage old = world.image();
        TopicAdminService lagging = new TopicAdminService(controller, ConfiguredTopicDefaults.STANDARD, () -> old);
        create("new", 1, 3, Map.of());
        topics.delete("deleted", Optional.empty()).join();

        assertThat(lagging.addPartitions("new", 9).join().error()).isEqualTo(ErrorCode.UNKNOWN_TOPIC);
        assertThat(lagging.create("deleted", 9, 3, Map.of(), false).join().error())
                .isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
    }

    @Test
    void anExemptTopicIsNeitherRefusedNorListed() {
        set("topic.policy.replicas.min", "3");
        set("topic.policy.exempt.pattern", "scratch-.*");

        assertThat(topics.create("scratch-1", 1, 1, Map.of(), false).join().message())
                .isEmpty();
        assertThat(guard.violations(world.image())).isEmpty();
    }

    @Test
    void theClustersValueOverridesTheFile() {
        create("t", 2, 3, Map.of());
        TopicPolicyGuard withFile = new TopicPolicyGuard(BrokerSettings.atStart(
                new BrokerId(1),
                setting -> Optional.of("1").filter(any -> setting.key().endsWith("partitions.max"))));

        assertThat(withFile.violations(world.image())).containsOnlyKeys("t");
        set("topic.policy.partitions.max", "2");
        assertThat(withFile.violations(world.image())).isEmpty();
    }

    @Test
    void aValueThatNoTopicMayHaveIsLeftToTheQuorum() {
        set("topic.policy.settings", "retention.ms=..1d");

        assertThat(topics.create("t", 1, 3, Map.of("retention.ms", "soon"), false)
                        .join()
                        .error())
                .isEqualTo(ErrorCode.INVALID_CONFIG);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            name.pattern;   (a;                  missing closing
            exempt.pattern; (?!a).*;             RE2
            partitions.max; 0;                   from 1 to 10000
            settings;       retention=1h..;      does not begin with a topic setting
            settings;       retention.ms=2d..1d; ends before it begins
            settings;       retention.ms=..soon; cannot be "soon"
            settings;       flush.mode=a..b;     no range
            settings;       flush.mode=never;    commit, quorum or os
            """)
    void aWrongRuleIsRefused(String key, String value, String cause) {
        MetadataCommandReply reply = change(controller, SettingsOwner.ALL_BROKERS, "topic.policy." + key, value);

        assertThat(reply.error()).isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(reply.message()).contains("topic.policy." + key, cause);
    }

    @Test
    void aDeletedTopicKeepsAReservedNameUntilItIsPurged() {
        set("topic.policy.reserve.deleted.pattern", ".+-changelog");
        for (String name : List.of("counts-changelog", "scratch")) {
            createWithRemoteStorage(name);
            world.submit(new MetadataCommand.DeleteTopic(name, Optional.empty()));
        }

        create("scratch", 1, 1, Map.of());
        MetadataCommandReply refusal =
                topics.create("counts-changelog", 1, 1, Map.of(), false).join();
        assertThat(refusal.error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
        assertThat(refusal.message()).contains("topic restore counts-changelog", "topic purge counts-changelog");

        TopicId deleted = new TopicId(7, "counts-changelog".length());
        world.submit(
                new MetadataCommand.AdvanceDeletedTopic(deleted, MetadataCommand.AdvanceDeletedTopic.Step.DATED, 1));
        world.submit(
                new MetadataCommand.AdvanceDeletedTopic(deleted, MetadataCommand.AdvanceDeletedTopic.Step.PURGING, 0));
        create("counts-changelog", 1, 1, Map.of());
    }

    @Test
    void aBrokerThatHasNotSeenTheDeletionDoesNotCreateAReservedName() {
        set("topic.policy.reserve.deleted.pattern", ".*");
        createWithRemoteStorage("orders");
        ClusterImage outdated = world.image();
        world.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));

        MetadataCommandReply reply = new TopicAdminService(controller, ConfiguredTopicDefaults.STANDARD, () -> outdated)
                .create("orders", 1, 1, Map.of(), false)
                .join();

        assertThat(reply.error()).isEqualTo(ErrorCode.TOPIC_ALREADY_EXISTS);
        assertThat(world.image().topic("orders")).isEmpty();
    }

    private void createWithRemoteStorage(String name) {
        world.submit(new MetadataCommand.CreateTopic(
                new TopicId(7, name.length()),
                name,
                1,
                1,
                new TreeMap<>(Map.of("remote.storage.enable", "true")),
                TopicDefaults.STANDARD,
                0,
                false,
                false,
                false));
    }

    @Test
    void aTimeWithTwoMeaningsNeverBecomesACommand() {
        create("t", 1, 1, Map.of());
        MetadataCommandSubmitter unreachable = command -> {
            throw new AssertionError("submitted: " + command);
        };
        var service = new TopicAdminService(unreachable, ConfiguredTopicDefaults.STANDARD, world::image);
        Map<String, String> months = Map.of("retention.ms", "6M");

        assertThat(List.of(
                        service.create("u", 1, 1, months, false).join(),
                        service.alter("t", months, List.of(), false).join(),
                        change(unreachable, SettingsOwner.ALL_BROKERS, "log.retention.ms", "6M"),
                        change(unreachable, SettingsOwner.group("q"), "share.record.lock.duration.ms", "6M"),
                        change(unreachable, SettingsOwner.ALL_BROKERS, "topic.policy.settings", "retention.ms=..6M")))
                .allSatisfy(reply -> assertThat(reply.message()).contains("minutes or months", "6min"));
    }

    @Test
    void aStoredRuleKeepsTheMeaningThatItHadWhenItWasWritten() {
        String rules = "retention.ms=1M..6M, retention.bytes=..1.000M, segment.ms=600.000..";
        world.submit(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS,
                new TreeMap<>(Map.of("topic.policy.settings", rules)),
                new TreeSet<>(),
                false));

        create("t", 1, 1, Map.of("retention.ms", "6min", "retention.bytes", "1MB"));

        assertThat(alter("t", Map.of("retention.ms", "7min")).message()).contains("retention.ms=1M..6M");
        assertThat(alter("t", Map.of("retention.bytes", "2MB")).message()).contains("retention.bytes=..1.000M");
    }

    @Test
    void aPolicyIsForAllBrokers() {
        assertThat(change(controller, SettingsOwner.broker(new BrokerId(1)), "topic.policy.replicas.min", "2")
                        .message())
                .contains("only be changed for all brokers");
    }

    private static FuzzedMetadata withThirdBroker() {
        FuzzedMetadata made = new FuzzedMetadata();
        made.submit(MetadataCommandFixture.registerBroker(
                THIRD, new UUID(0, 3), "", new BrokerAddress("host-3", 7400, ""), List.of(), true));
        made.submit(new MetadataCommand.UnfenceBroker(
                made.image().brokers().get(THIRD).ref(), List.of()));
        return made;
    }

    private void create(String name, int partitions, int replicas, Map<String, String> settings) {
        assertThat(topics.create(name, partitions, replicas, settings, false)
                        .join()
                        .message())
                .isEmpty();
    }

    private MetadataCommandReply alter(String topic, Map<String, String> settings) {
        return topics.alter(topic, settings, List.of(), false).join();
    }

    private void set(String key, String value) {
        assertThat(change(controller, SettingsOwner.ALL_BROKERS, key, value).message())
                .isEmpty();
    }

    private static MetadataCommandReply change(
            MetadataCommandSubmitter to, SettingsOwner owner, String key, String value) {
        return new DynamicConfigService(to)
                .alter(owner, Map.of(key, value), List.of(), false)
                .join();
    }
}
