package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.PartitionLeaderAndIsrFixture;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.DesiredReplicaStateFixture;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataRevision;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The copies of the metadata in a broker's log directories. */
final class MetadataCopyKeeperTest {
    private final HostFixture broker = new HostFixture();
    private MetadataCopyKeeper keeper;
    private int topicCount;
    private int incarnationCount;

    @BeforeEach
    void formCluster() {
        Founding.commands("cluster").forEach(broker::carryOut);
        register();
        broker.carryOut(new MetadataCommand.UnfenceBroker(broker.registeredSelf(), List.of()));
    }

    private void register() {
        broker.carryOut(MetadataCommandFixture.registerBroker(
                HostFixture.SELF,
                new UUID(1, ++incarnationCount),
                "cluster",
                new BrokerAddress("host", 1, ""),
                List.of(broker.first.id, broker.second.id),
                true));
    }

    private CompletableFuture<Void> start() throws IOException {
        broker.start();
        keeper = new MetadataCopyKeeper(broker, broker.metadataLoop, broker.hosts, broker.fatal::add);
        CompletableFuture<Void> compared = keeper.compare();
        broker.pass(1_000);
        return compared;
    }

    private void change(MetadataCommand command) {
        ClusterImage before = broker.image;
        List<MetadataRecord> records = MetadataCommandDispatcher.decide(before, before.index() + 1, command)
                .records();
        broker.image = before.apply(before.index() + 1, records);
        keeper.imageChanged(before, broker.image, Optional.of(records));
    }

    private DesiredReplicaState createTopic() {
        String name = "topic" + ++topicCount;
        change(new MetadataCommand.CreateTopic(
                new TopicId(1, topicCount),
                name,
                1,
                1,
                new TreeMap<>(),
                new TopicDefaults(1, 1, 1, FlushMode.COMMIT),
                0,
                false,
                false,
                false));
        return DesiredReplicaStateFixture.unthrottled(
                new PartitionId(new TopicId(1, topicCount), 0),
                new TopicPartition(name, 0),
                LogConfig.DEFAULTS,
                ProduceRules.of(1 << 20),
                PartitionLeaderAndIsrFixture.leaderAndIsr(
                        HostFixture.SELF,
                        2,
                        Optional.of(HostFixture.SELF),
                        0,
                        0,
                        List.of(new PartitionLeaderAndIsr.Member(HostFixture.SELF, 2, true, false, true, false)),
                        1,
                        FlushMode.COMMIT,
                        -1));
    }

    private static ClusterImage copyIn(HostFixture.TestDisk disk) throws IOException {
        return MetadataCopyFile.read(disk.files).orElseThrow().image();
    }

    private void restore(ClusterImage backup) {
        broker.image =
                MetadataBackupRestorer.of(MetadataRevision.of(backup).markUnconfirmed(backup), 1_800_000_000_000L);
    }

    @Test
    void aLogIsInTheDurableCopyBeforeItExists() throws IOException {
        start();

        broker.configure(createTopic());
        broker.first.files.crash(FaultyFileStore.Loss.ALL, 0);

        assertThat(broker.first.files.exists("topic1-0")).isTrue();
        assertThat(copyIn(broker.first).topic("topic1")).isPresent();
        assertThat(copyIn(broker.second).topic("topic1")).isEmpty();
    }

    @Test
    void aSettingAndProducerIdsReachEachDirectorySoon() throws IOException {
        start();
        change(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(Map.of("log.retention.ms", "77")), new TreeSet<>(), false));
        ClusterImage withSetting = broker.image;
        broker.pass(200);
        assertThat(List.of(copyIn(broker.first), copyIn(broker.second))).containsOnly(withSetting);

        change(new MetadataCommand.AllocateProducerIds(broker.registeredSelf(), 10));
        broker.pass(200);

        assertThat(copyIn(broker.second).nextProducerId()).isEqualTo(10);
    }

    @Test
    void aCopyThatIsNewerThanRestoredMetadataIsReportedAndKeptUntilDeletionsResume() throws IOException {
        start();
        ClusterImage backup = broker.image;
        createTopic();
        broker.pass(1_000);
        restore(backup);

        start();
        start();
        assertThat(keeper.report().orElseThrow().getHasNewerMetadata()).isTrue();
        assertThat(copyIn(broker.first).topic("topic1")).isPresent();

        change(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(), new TreeSet<>(Set.of("deletions.paused")), false));
        broker.pass(1_000);
        assertThat(keeper.report()).isEmpty();
        assertThat(copyIn(broker.first)).isEqualTo(broker.image);
        assertThat(broker.first.files.exists(MetadataCopyFile.FORMER_NAME)).isTrue();
    }

    @Test
    void aCopyThatDiffersOnlyInItsBrokersIsNotNewer() throws IOException {
        start();
        ClusterImage backup = broker.image;
        change(new MetadataCommand.FenceBrokers(List.of(broker.registeredSelf())));
        broker.pass(1_000);
        assertThat(copyIn(broker.first).index()).isGreaterThan(backup.index());
        restore(backup);

        start();

        assertThat(keeper.report().orElseThrow().getHasNewerMetadata()).isFalse();
    }

    @Test
    void withoutACopyALogThatTheRestoredMetadataLacksIsReported() throws IOException {
        start();
        ClusterImage backup = broker.image;
        broker.configure(createTopic());
        broker.first.files.delete(MetadataCopyFile.NAME);
        restore(backup);

        start();

        assertThat(keeper.report().orElseThrow().getHasUnknownLogs()).isTrue();
    }

    @Test
    void theBrokerPausesDeletionsAndStopsIfTheQuorumHasGoneBack() throws IOException {
        CompletableFuture<Void> compared = startWithOldMetadata();
        assertThat(broker.fatal).as("before the pause").isEmpty();

        broker.carryOut(broker.submitted.getFirst());
        broker.pass(3_000);

        assertThat(compared).isNotDone();
        assertThat(broker.image.areDeletionsPaused()).isTrue();
        assertThat(keeper.report().orElseThrow().getHasNewerMetadata()).isTrue();
        assertThat(broker.fatal).singleElement().asString().contains("lograft metadata recover");
        assertThat(copyIn(broker.first).topic("topic1")).isPresent();
    }

    @Test
    void itStopsAgainWhenItsRegistrationsHavePassedTheIndexOfItsCopy() throws IOException {
        startWithOldMetadata();
        broker.carryOut(broker.submitted.getFirst());
        register();
        assertThat(broker.registeredSelf().epoch())
                .isGreaterThan(copyIn(broker.first).index());

        CompletableFuture<Void> compared = start();
        broker.pass(1_000);

        assertThat(compared).isNotDone();
        assertThat(broker.fatal).hasSize(1);
        assertThat(MetadataRevision.of(copyIn(broker.first)).isNewerThan(MetadataRevision.of(broker.image)))
                .as("metadata recover takes the copy")
                .isTrue();
    }

    @Test
    void itStillKnowsTheOldQuorumAfterAStartWithTheRightOne() throws IOException {
        startWithOldMetadata();
        broker.carryOut(broker.submitted.getFirst());
        ClusterImage old = broker.image;
        broker.image = copyIn(broker.first);
        register();
        assertThat(start()).isCompleted();

        broker.image = old;
        IntStream.range(0, 5).forEach(start -> register());

        assertThat(start()).isNotDone();
    }

    @Test
    void itStartsOnceTheOperatorHasRestoredTheOldMetadata() throws IOException {
        startWithOldMetadata();
        broker.carryOut(broker.submitted.getFirst());
        restore(broker.image);
        register();

        assertThat(start()).isCompleted();
    }

    @Test
    void itStartsOnceTheOperatorHasRemovedItsCopies() throws IOException {
        startWithOldMetadata();
        broker.carryOut(broker.submitted.getFirst());
        broker.first.files.delete(MetadataCopyFile.NAME);
        broker.second.files.delete(MetadataCopyFile.NAME);
        register();

        assertThat(start()).isCompleted();
    }

    @Test
    void aBrokerThatHasNotDivergedStartsAfterAnotherHasMarkedTheMetadata() throws IOException {
        start();
        createTopic();
        broker.pass(1_000);
        broker.carryOut(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new MetadataRevision(1, 7).asOutdated(), new TreeSet<>(), false));
        register();

        assertThat(start()).isCompleted();
    }

    private CompletableFuture<Void> startWithOldMetadata() throws IOException {
        start();
        ClusterImage old = broker.image;
        createTopic();
        broker.pass(1_000);
        broker.image = old;
        register();
        return start();
    }
}
