package io.lograft.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataRecordFixture;
import io.lograft.broker.cluster.LostReplicaFinder.LogState;
import io.lograft.broker.cluster.LostReplicaFinder.StartupState;
import io.lograft.broker.cluster.LostReplicaFinder.UnflushedLoss;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerDirectories;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.ReplicaReport;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.ReplacedNames;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LostReplicaFinderTest {
    private static final BrokerId SELF = new BrokerId(1);
    private static final BrokerId OTHER = new BrokerId(2);
    private static final TopicId TOPIC = new TopicId(7, 7);
    private static final PartitionId IN_SYNC = new PartitionId(TOPIC, 0);
    private static final PartitionId OUT_OF_SYNC = new PartitionId(TOPIC, 1);
    private static final long LAST_UNFENCED = 10;
    private static final DirectoryId DIRECTORY = new DirectoryId(new UUID(3, 3));

    private ClusterImage image = image();

    private static ClusterImage image() {
        MetadataRecord self = MetadataRecordFixture.broker(
                SELF,
                20,
                new UUID(1, 1),
                new BrokerAddress("localhost", 7400, ""),
                BrokerDirectories.of(List.of()),
                true,
                false,
                LAST_UNFENCED);
        MetadataRecord topic =
                MetadataRecord.TopicRecord.neverRestored(TOPIC, "orders", 1, FlushMode.COMMIT, new TreeMap<>(), false);
        return ClusterImage.empty()
                .apply(
                        20,
                        List.of(
                                Founding.record("cluster"),
                                self,
                                topic,
                                partition(IN_SYNC, SELF),
                                partition(OUT_OF_SYNC, OTHER)));
    }

    private static MetadataRecord partition(PartitionId id, BrokerId inSync) {
        List<ReplicaAssignment> replicas = List.of(
                new ReplicaAssignment(SELF, DirectoryId.UNASSIGNED),
                new ReplicaAssignment(OTHER, DirectoryId.UNASSIGNED));
        return MetadataRecord.PartitionRecord.unpinned(
                id, replicas, List.of(inSync), List.of(), List.of(), -1, 3, 0, -1, Optional.empty());
    }

    private List<LostReplica> find(StartupState found, Map<PartitionId, LogState> logs, Set<PartitionId> damaged) {
        return LostReplicaFinder.find(
                image,
                SELF,
                List.of(new LostReplicaFinder.Directory(DIRECTORY, found, logs, damaged, Set.of(), Map.of(), Set.of())),
                true);
    }

    private static Map<PartitionId, LogState> log(FlushMode mode) {
        return Map.of(IN_SYNC, new LogState(mode, 3, 100));
    }

    @Test
    void lostWriteBuffersCountLikeAPowerCutOnlyWithTheCommitModeQuorum() {
        LostReplica tail = LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.UNFLUSHED_TAIL, 3, 100);
        LostReplica whole = LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.RESTART, 3, 100);
        StartupState afterKill = new StartupState(false, LAST_UNFENCED, UnflushedLoss.BUFFERED);

        assertThat(withQuorum(UnflushedLoss.BUFFERED, FlushMode.COMMIT, List.of(SELF), List.of()))
                .containsExactly(tail);
        assertThat(withQuorum(UnflushedLoss.NONE, FlushMode.COMMIT, List.of(SELF), List.of()))
                .containsExactly(whole);
        assertThat(withQuorum(UnflushedLoss.BUFFERED, FlushMode.OS, List.of(SELF), List.of()))
                .as("a log whose partition.metadata was restored")
                .containsExactly(tail);
        assertThat(find(afterKill, log(FlushMode.OS), Set.of())).containsExactly(whole);
        assertThat(find(afterKill, log(FlushMode.COMMIT), Set.of())).containsExactly(whole);
    }

    @Test
    void everyRestartedMemberIsReportedAndALogThatWasNotFoundCountsAsEmpty() {
        StartupState afterKill = new StartupState(false, LAST_UNFENCED, UnflushedLoss.NONE);

        assertThat(find(afterKill, log(FlushMode.OS), Set.of()))
                .containsExactly(LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.RESTART, 3, 100));
        assertThat(find(afterKill, Map.of(), Set.of()))
                .containsExactly(LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.RESTART, -1, 0));
    }

    @Test
    void aReportIsRepeatedOnlyIfItChangesTheMetadata() {
        LostReplica tail = LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.UNFLUSHED_TAIL, 3, 100);

        assertThat(afterPowerCutWithQuorum(
                        List.of(), List.of(new ReplicaReport(SELF, tail.cause(), 3, 90, Optional.empty()))))
                .as("a report never grows")
                .isEmpty();
        assertThat(afterPowerCutWithQuorum(
                        List.of(), List.of(new ReplicaReport(SELF, tail.cause(), 3, 110, Optional.empty()))))
                .containsExactly(tail);
        assertThat(afterPowerCutWithQuorum(
                        List.of(),
                        List.of(new ReplicaReport(SELF, LostReplica.Cause.RESTART, 3, 100, Optional.empty()))))
                .containsExactly(tail);
    }

    @Test
    void anUnconfirmedWinnerIsReportedAgainSoThatItLeavesTheIsr() {
        LostReplica tail = LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.UNFLUSHED_TAIL, 3, 100);

        assertThat(afterPowerCutWithQuorum(List.of(SELF), List.of(tail.from(SELF))))
                .containsExactly(tail);
    }

    @Test
    void aLogThatEndsWithAnEpochThatNoLeaderHadIsLost() {
        Map<PartitionId, LogState> logs = Map.of(IN_SYNC, new LogState(FlushMode.COMMIT, 4, 100));

        assertThat(find(new StartupState(false, LAST_UNFENCED, UnflushedLoss.NONE), logs, Set.of()))
                .containsExactly(LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.DISK, -1, 0));
    }

    private List<LostReplica> afterPowerCutWithQuorum(List<BrokerId> isr, List<ReplicaReport> lost) {
        return withQuorum(UnflushedLoss.ALL, FlushMode.COMMIT, isr, lost);
    }

    private List<LostReplica> withQuorum(
            UnflushedLoss loss, FlushMode modeOfLog, List<BrokerId> isr, List<ReplicaReport> lost) {
        List<ReplicaAssignment> replicas =
                image.partition(IN_SYNC).orElseThrow().replicas();
        MetadataRecord partition = new MetadataRecord.PartitionRecord(
                IN_SYNC,
                replicas,
                isr,
                List.of(),
                lost,
                -1,
                3,
                1,
                -1,
                Optional.empty(),
                false,
                FlushMode.QUORUM,
                EpochGap.NONE);
        LostReplicaFinder.Directory directory = new LostReplicaFinder.Directory(
                DIRECTORY,
                new StartupState(false, LAST_UNFENCED, loss),
                log(modeOfLog),
                Set.of(),
                Set.of(),
                Map.of(),
                Set.of());
        return LostReplicaFinder.find(image.apply(22, List.of(partition)), SELF, List.of(directory), true);
    }

    @Test
    void doesNotVouchForADamagedLog() {
        assertThat(find(
                        new StartupState(false, LAST_UNFENCED, UnflushedLoss.NONE),
                        Map.of(),
                        Set.of(IN_SYNC, OUT_OF_SYNC)))
                .as("only what a set counts on is lost")
                .containsExactly(LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.DISK, -1, 0));
    }

    @Test
    void aLogThatIsDamagedAtRunTimeIsLostWhereASetCountsOnIt() {
        assertThat(LostReplicaFinder.ofDamaged(image, SELF, Set.of(IN_SYNC, OUT_OF_SYNC, new PartitionId(TOPIC, 7))))
                .containsExactly(LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.DISK, -1, 0));
    }

    @Test
    void aReplicaCanBeSparedWhereALiveOneHasAllThatIsCommitted() {
        assertThat(LostReplicaFinder.hasLiveCompleteCopy(image, SELF, IN_SYNC))
                .as("the only one in sync")
                .isFalse();
        assertThat(LostReplicaFinder.hasLiveCompleteCopy(image, SELF, OUT_OF_SYNC))
                .as("the other one is not known to live")
                .isFalse();
        ClusterImage withOther = image.apply(
                21,
                List.of(MetadataRecordFixture.broker(
                        OTHER,
                        21,
                        new UUID(2, 2),
                        new BrokerAddress("localhost", 7410, ""),
                        BrokerDirectories.of(List.of()),
                        false,
                        false,
                        21)));
        assertThat(LostReplicaFinder.hasLiveCompleteCopy(withOther, SELF, OUT_OF_SYNC))
                .isTrue();
        assertThat(LostReplicaFinder.hasLiveCompleteCopy(withOther, SELF, IN_SYNC))
                .isFalse();
        assertThat(LostReplicaFinder.hasLiveCompleteCopy(withOther, SELF, new PartitionId(TOPIC, 7)))
                .as("not there any more")
                .isFalse();
    }

    @Test
    void findsWhatADirectoryWithoutTopicIdMayBe() {
        assertThat(LostReplicaFinder.byName(
                        image, Set.of(new TopicPartition("orders", 0), new TopicPartition("unknown", 0))))
                .containsExactly(IN_SYNC);
    }

    @Test
    void doesNotVouchForAnythingWhenTheDirectoryIsNewAndTheBrokerIsNot() {
        assertThat(find(new StartupState(true, -1, UnflushedLoss.NONE), Map.of(), Set.of()))
                .containsExactly(LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.DISK, -1, 0));
    }

    @Test
    void doesNotVouchForAnOldCopyOfTheDisk() {
        assertThat(find(
                        new StartupState(false, LAST_UNFENCED - 1, UnflushedLoss.NONE),
                        log(FlushMode.COMMIT),
                        Set.of()))
                .containsExactly(LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.DISK, 3, 100));
    }

    @Test
    void aDirectoryThatTheBrokerHadNotWhenItWasLetInIsForgetful() {
        assertThat(LostReplicaFinder.isStaleDirectory(
                        image, SELF, DIRECTORY, new StartupState(true, -1, UnflushedLoss.NONE)))
                .as("another directory")
                .isTrue();
        assertThat(LostReplicaFinder.isStaleDirectory(
                        image, SELF, DIRECTORY, new StartupState(false, LAST_UNFENCED - 1, UnflushedLoss.NONE)))
                .as("an old copy")
                .isTrue();
        assertThat(LostReplicaFinder.isStaleDirectory(
                        image, SELF, DIRECTORY, new StartupState(false, LAST_UNFENCED, UnflushedLoss.ALL)))
                .isFalse();
        assertThat(LostReplicaFinder.isStaleDirectory(
                        image, OTHER, DIRECTORY, new StartupState(true, -1, UnflushedLoss.NONE)))
                .as("a broker that was never let in")
                .isFalse();
    }

    @Test
    void doesNotVouchForAnUnflushedTailAfterAPowerCut() {
        assertThat(find(new StartupState(false, LAST_UNFENCED, UnflushedLoss.ALL), log(FlushMode.OS), Set.of()))
                .containsExactly(LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.UNFLUSHED_TAIL, 3, 100));
        assertThat(find(new StartupState(false, LAST_UNFENCED, UnflushedLoss.NONE), log(FlushMode.OS), Set.of()))
                .as("the page cache survives the end of a process")
                .containsExactly(LostReplica.withoutMissingLog(IN_SYNC, LostReplica.Cause.RESTART, 3, 100));
    }

    @Test
    void aLogThatIsGoneSinceItWasReportedIsReportedAgain() {
        ClusterImage waiting = image.apply(
                21,
                List.of(MetadataRecord.PartitionRecord.unpinned(
                        IN_SYNC,
                        List.of(new ReplicaAssignment(SELF, DIRECTORY)),
                        List.of(),
                        List.of(),
                        List.of(new ReplicaReport(SELF, LostReplica.Cause.DISK, 3, 100, Optional.empty())),
                        -1,
                        0,
                        1,
                        -1,
                        Optional.empty())));

        assertThat(LostReplicaFinder.find(waiting, SELF, List.of(), true))
                .containsExactly(new LostReplica(
                        IN_SYNC,
                        LostReplica.Cause.DISK,
                        -1,
                        0,
                        Optional.of(new LostReplica.Missing(false, false)),
                        Optional.empty()));
    }

    @Test
    void filesWithoutATopicIdMayBelongToTheTopicThatARestoreHasRenamed() {
        String newName = ReplacedNames.of("orders", new TopicId(8, 8), 1);
        MetadataRecord.TopicRecord renamed =
                MetadataRecord.TopicRecord.neverRestored(TOPIC, newName, 1, FlushMode.COMMIT, new TreeMap<>(), false);
        ClusterImage exchanged = image.apply(
                21, List.of(renamed.with(renamed.configs(), renamed.growth().inNextIncarnation())));

        assertThat(LostReplicaFinder.byFormerName(exchanged, new TopicPartition("orders", 0)))
                .containsExactly(IN_SYNC);
        assertThat(LostReplicaFinder.byFormerName(exchanged, new TopicPartition("order", 0)))
                .isEmpty();
    }
}
