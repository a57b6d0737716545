package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.codec.MetadataRecordCodec;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DurabilityDefaultsTest {
    private static final String MINIMUM = "min.insync.replicas";
    private static final String MODE = "flush.mode";
    private static final int VERSION = 8;

    private final MetadataWorld world = MetadataWorld.withBrokers(3);

    @Test
    void topicsFollowTheClusterUnlessTheyHaveTheirOwnValues() {
        announceFilesWithCommit();
        world.topic("plain", 1, 3, Map.of());
        world.topic("own", 1, 3, Map.of(MINIMUM, "2", MODE, "commit"));
        world.topic("bounded", 1, 3, Map.of("flush.ms", "1000"));

        setForAll(Map.of(MINIMUM, "3", MODE, "os"));
        world.topic("later", 1, 3, Map.of());

        assertThat(List.of("plain", "later", "own", "bounded"))
                .map(this::durability)
                .containsExactly("3 OS", "3 OS", "2 COMMIT", "3 COMMIT");
        assertThat(topic("plain").configs()).isEmpty();
        assertThat(topic("bounded").configs()).containsOnlyKeys("flush.ms");

        alter(world, SettingsOwner.ALL_BROKERS, Map.of(), MINIMUM, MODE, "file." + MINIMUM, "file." + MODE);
        assertThat(durability("plain")).isEqualTo("2 COMMIT");
    }

    @Test
    void aNewClusterHasQuorumFromItsFirstTopicOn() {
        create("early", ConfiguredTopicDefaults.STANDARD.resolve(world.image()), Map.of(), false);
        announceFilesWithoutMode();
        world.topic("bounded", 1, 3, Map.of("flush.ms", "1000"));
        assertThat(List.of("early", "bounded")).map(this::durability).containsExactly("2 QUORUM", "2 COMMIT");
        assertThat(topic("early").configs()).isEmpty();

        setForAll(Map.of(MODE, "commit"));
        assertThat(durability("early")).isEqualTo("2 COMMIT");
        alter(world, SettingsOwner.ALL_BROKERS, Map.of(), MODE);
        assertThat(durability("early")).isEqualTo("2 QUORUM");

        List.of(1, 2, 3).forEach(id -> announce(id, 2, "commit"));
        assertThat(durability("early")).isEqualTo("2 COMMIT");
        announceFilesWithoutMode();
        assertThat(durability("early")).isEqualTo("2 QUORUM");
    }

    @Test
    void aChangeBeforeAnyBrokerHasAnnouncedKeepsTheClustersOwnMode() {
        setForAll(Map.of(MINIMUM, "1"));
        world.topic("plain", 1, 3, Map.of());

        assertThat(durability("plain")).isEqualTo("1 QUORUM");
    }

    /** The second raise is a founder's if voters of an older build had the first word. */
    @ParameterizedTest
    @CsvSource({"1, false, COMMIT", "7, false, COMMIT", "8, false, COMMIT", "8, true, COMMIT", "9, false, QUORUM"})
    void theDefaultOfTheFoundingSurvivesUpgradesAndRestores(int founded, boolean isRaisedByFounder, FlushMode mode) {
        world.useVersion(MetadataVersion.FIRST);
        world.submit(new MetadataCommand.RaiseMetadataVersion(founded, true));
        create("old", ConfiguredTopicDefaults.STANDARD.resolve(world.image()), Map.of(), false);
        world.submit(new MetadataCommand.RaiseMetadataVersion(MetadataVersion.LATEST + 1, isRaisedByFounder));
        announceFilesWithoutMode();
        world.topic("new", 1, 3, Map.of());

        assertThat(List.of(topic("old"), topic("new")))
                .allMatch(topic -> topic.flushMode() == mode && topic.configs().isEmpty());
        List<MetadataRecord> saved = world.image().toRecords().stream()
                .map(record -> MetadataRecordCodec.fromBytes(MetadataRecordCodec.toBytes(record)))
                .toList();
        ClusterImage restored = MetadataBackupRestorer.of(ClusterImage.empty().apply(1, saved), 1_800_000_000_000L);
        assertThat(restored.defaultFlushMode()).isEqualTo(mode);
    }

    @Test
    void theClustersOwnModeIsShownAsTheDefault() {
        world.useVersion(MetadataVersion.FIRST);
        assertThat(shownModes(List.of())).containsExactly("commit DEFAULT");
        world.submit(new MetadataCommand.RaiseMetadataVersion(MetadataVersion.LATEST, true));
        assertThat(shownModes(List.of())).containsExactly("quorum DEFAULT");
        assertThat(new SettingLayers(world.image(), new BrokerId(1))
                        .plainValue(TopicSettingTable.FLUSH_MODE, any -> Optional.empty()))
                .contains("quorum");
        announceFilesWithoutMode();
        assertThat(shownModes(List.of())).containsExactly("quorum DEFAULT");

        List.of(1, 2, 3).forEach(id -> announce(id, 2, "commit"));
        assertThat(shownModes(
                        List.of(new SettingLayers.Layer(MODE, "commit", SettingLayers.Source.CONFIGURATION, "file"))))
                .containsExactly("commit CONFIGURATION", "quorum DEFAULT");
    }

    @Test
    void aRemovedValueGivesWayToTheClustersAndNotToTheSenders() {
        announceFilesWithCommit();
        world.topic("own", 1, 3, Map.of(MINIMUM, "3", MODE, "os"));

        world.submit(new MetadataCommand.AlterTopic(
                "own", new TreeMap<>(Map.of(MINIMUM, "1", MODE, "os")), new TreeSet<>(List.of(MINIMUM, MODE)), false));

        assertThat(durability("own")).isEqualTo("2 COMMIT");
        assertThat(topic("own").configs()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, commit", "3, commit", "2, os", "1, os"})
    void partitionsChangeAsForAChangeOfTheirTopic(String minimum, String mode) {
        MetadataWorld other = MetadataWorld.withBrokers(3);
        for (MetadataWorld each : List.of(world, other)) {
            each.topic("orders", 3, 3, Map.of());
            each.fence(3);
            each.fence(2);
        }
        assertThat(topic("orders").partitions())
                .allMatch(partition -> !partition.eligible().isEmpty());
        Map<String, String> change = Map.of(MINIMUM, minimum, MODE, mode);

        setForAll(change);
        other.submit(new MetadataCommand.AlterTopic("orders", new TreeMap<>(change), new TreeSet<>(), false));

        TopicImage altered = other.image().topic("orders").orElseThrow();
        assertThat(topic("orders").partitions()).isEqualTo(altered.partitions());
        assertThat(topic("orders").ownSettings()).isEqualTo(altered.ownSettings());
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 3", "1, 3, 2", "2, 1, 3", "2, 3, 1", "3, 1, 2", "3, 2, 1"})
    void anUpgradeChangesNoTopicWhateverTheFilesSay(int first, int second, int third) {
        world.useVersion(VERSION - 1);
        List<TopicDefaults> files = List.of(
                new TopicDefaults(1, 3, 1, FlushMode.COMMIT),
                new TopicDefaults(1, 3, 2, FlushMode.OS),
                new TopicDefaults(1, 3, 3, FlushMode.OS));
        for (int id = 1; id <= 3; id++) {
            create("through-" + id, files.get(id - 1), Map.of(), false);
        }
        create("bounded", files.get(1), Map.of("flush.ms", "5", MODE, "os"), false);
        List<String> names = List.of("through-1", "through-2", "through-3", "bounded");
        assertThat(announce(1, 1, "os").error()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(alter(world, SettingsOwner.ALL_BROKERS, Map.of(MINIMUM, "1")).error())
                .isEqualTo(ErrorCode.UNSUPPORTED_VERSION);

        world.submit(new MetadataCommand.RaiseMetadataVersion(VERSION, false));
        for (int id : List.of(first, second, third)) {
            TopicDefaults file = files.get(id - 1);
            announce(id, file.minInsyncReplicas(), DurabilityDefaults.text(file.flushMode()));
            assertThat(names).map(this::durability).containsExactly("1 COMMIT", "2 OS", "3 OS", "2 OS");
        }

        assertThat(topic("through-1").configs()).isEqualTo(Map.of(MINIMUM, "1"));
        assertThat(topic("through-3").configs()).isEqualTo(Map.of(MODE, "os"));
        create("new", files.get(1), Map.of(), false);
        assertThat(durability("new")).isEqualTo("3 COMMIT");
    }

    @Test
    void aChangeBeforeAllBrokersHaveAnnouncedSparesTopicsThatDiffered() {
        world.useVersion(VERSION - 1);
        world.topic("plain", 1, 3, Map.of());
        world.topic("fast", 1, 3, Map.of(MODE, "os"));
        world.submit(new MetadataCommand.RaiseMetadataVersion(VERSION, false));
        announce(1, 2, "commit");

        setForAll(Map.of(MINIMUM, "3"));

        assertThat(List.of("plain", "fast")).map(this::durability).containsExactly("3 COMMIT", "3 OS");
    }

    @Test
    void aNewValueInTheFilesAppliesWhenEveryBrokerHasIt() {
        announceFilesWithCommit();
        world.topic("plain", 1, 3, Map.of());
        create("__consumer_offsets", TopicDefaults.STANDARD, Map.of(), true);

        announce(1, 1, "os");
        announce(2, 1, "os");
        assertThat(durability("plain")).isEqualTo("2 COMMIT");
        announce(3, 1, "commit");
        assertThat(durability("plain")).isEqualTo("1 COMMIT");

        world.start(4);
        announce(4, 3, "commit");
        announce(3, 1, "os");
        assertThat(durability("plain")).isEqualTo("1 COMMIT");
        world.fence(4);
        world.submit(new MetadataCommand.ForgetBroker(world.ref(4)));
        assertThat(List.of("plain", "__consumer_offsets")).map(this::durability).containsOnly("1 OS");
    }

    @Test
    void aControllerOnlyNodeHasNoSay() {
        announceFilesWithCommit();
        world.topic("plain", 1, 2, Map.of());
        alter(world, SettingsOwner.broker(new BrokerId(3)), Map.of("process.roles", "controller"));

        announce(1, 1, "commit");
        announce(2, 1, "commit");

        assertThat(durability("plain")).isEqualTo("1 COMMIT");
    }

    @Test
    void aRestoredTopicIsAsDurableAsItWas() {
        announceFilesWithCommit();
        PartitionId id = world.topic("orders", 1, 3, Map.of("remote.storage.enable", "true"));
        world.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        setForAll(Map.of(MODE, "os"));

        world.submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(id.topic(), 0, "", 0, false)));

        assertThat(durability("orders")).isEqualTo("2 COMMIT");
        setForAll(Map.of(MINIMUM, "3"));
        assertThat(durability("orders")).isEqualTo("3 COMMIT");
    }

    @Test
    void oneBrokerCannotHaveItsOwnValue() {
        announceFilesWithCommit();
        assertThat(alter(world, SettingsOwner.broker(new BrokerId(1)), Map.of(MINIMUM, "1"))
                        .message())
                .isEqualTo("min.insync.replicas can only be changed for all brokers");
        assertThat(alter(world, SettingsOwner.ALL_BROKERS, Map.of("file." + MINIMUM, "1"))
                        .isOk())
                .isFalse();
    }

    @Test
    void aFileThatDiffersIsReportedUntilTheValueIsSetAtRunTime() {
        announceFilesWithCommit();
        announce(2, 3, "commit");

        assertThat(DurabilityDefaults.ignoredFileValues(world.image(), new BrokerId(1)))
                .isEmpty();
        assertThat(DurabilityDefaults.ignoredFileValues(world.image(), new BrokerId(2)))
                .singleElement()
                .asString()
                .startsWith("its file has min.insync.replicas=3, but 2 applies");

        setForAll(Map.of(MINIMUM, "1"));
        assertThat(DurabilityDefaults.ignoredFileValues(world.image(), new BrokerId(2)))
                .isEmpty();
    }

    private void announceFilesWithCommit() {
        List.of(1, 2, 3).forEach(id -> announce(id, 2, "commit"));
    }

    private void announceFilesWithoutMode() {
        String mode = DurabilityDefaults.text(ConfiguredTopicDefaults.STANDARD.fileFlushMode(world.image()));
        List.of(1, 2, 3).forEach(id -> announce(id, 2, mode));
    }

    private List<String> shownModes(List<SettingLayers.Layer> started) {
        return new SettingLayers(world.image(), new BrokerId(1))
                .ofBroker(TopicSettingTable.FLUSH_MODE, started).stream()
                        .map(layer -> layer.plain() + " " + layer.source())
                        .toList();
    }

    private MetadataCommandReply announce(int broker, int minimum, String mode) {
        return alter(
                world,
                SettingsOwner.broker(new BrokerId(broker)),
                Map.of("file." + MINIMUM, Integer.toString(minimum), "file." + MODE, mode));
    }

    private void setForAll(Map<String, String> settings) {
        assertThat(alter(world, SettingsOwner.ALL_BROKERS, settings)).isEqualTo(MetadataCommandReply.OK);
    }

    private static MetadataCommandReply alter(
            MetadataWorld world, SettingsOwner owner, Map<String, String> set, String... removed) {
        return world.submit(
                new MetadataCommand.AlterSettings(owner, new TreeMap<>(set), new TreeSet<>(List.of(removed)), false));
    }

    private void create(String name, TopicDefaults file, Map<String, String> own, boolean isInternal) {
        TopicId id = new TopicId(7, name.hashCode());
        world.submit(
                new MetadataCommand.CreateTopic(id, name, 1, 3, new TreeMap<>(own), file, 0, isInternal, false, false));
    }

    private TopicImage topic(String name) {
        return world.image().topic(name).orElseThrow();
    }

    private String durability(String name) {
        return topic(name).minInsyncReplicas() + " " + topic(name).flushMode();
    }
}
