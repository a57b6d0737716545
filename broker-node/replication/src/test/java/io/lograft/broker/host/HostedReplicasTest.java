package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.Founding;
import io.lograft.broker.MetadataCommandFixture;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.host.life.ReplicaLifecycle;
import io.lograft.broker.host.life.ReplicaLifecycleEvent;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.log.PartitionFlushRound;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.RecoveryPoint;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.damage.DamagePlaceholder;
import io.lograft.broker.log.directory.InventoryFile;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.ReplicaCheckpoint;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileDeletionTask;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.replica.PartitionLeaderAndIsr;
import io.lograft.broker.replica.PartitionLeaderAndIsrFixture;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.ReplicationStreamKind;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.DesiredReplicaStateFixture;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.SealedNames;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.KeptLogCopy;
import io.lograft.proto.v1.VerifyReplicaRequest;
import io.lograft.proto.v1.VerifyReplicaResponse;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.wire.WireBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The lives of replicas, with the files that they leave. */
final class HostedReplicasTest {
    private static final DesiredReplicaState OLD = spec("orders", 1, HostFixture.BROKER_EPOCH, true);
    private static final DesiredReplicaState NEW = spec("orders", 2, HostFixture.BROKER_EPOCH, true);
    private static final DesiredReplicaState OTHER = spec("other", 3, HostFixture.BROKER_EPOCH, true);
    private static final String SET_ASIDE = "orders-0." + OLD.id().topic() + "-damaged";
    private static final String REMOVED = "orders-0." + OLD.id().topic() + "-removed";
    private static final String KEPT = "orders-0." + OLD.id().topic() + ".1-kept";
    private static final LostReplica MISSING = new LostReplica(
            OLD.id(),
            LostReplica.Cause.DISK,
            -1,
            0,
            Optional.of(new LostReplica.Missing(false, false)),
            Optional.empty());
    private static final LostReplica RESTARTED =
            LostReplica.withoutMissingLog(OLD.id(), LostReplica.Cause.RESTART, 0, 2);
    private static final long RETRY_MS = 5_000;
    private static final long REVIEW_MS = 500;
    private static final long REVIEW_BACKOFF_MS = 11_000;

    private final HostFixture broker = new HostFixture();
    private final FaultyFileStore files = broker.first.files;

    /** The leader does not answer by itself. */
    private static DesiredReplicaState spec(String topic, int topicId, long brokerEpoch, boolean isInSync) {
        BrokerId leader = new BrokerId(2);
        PartitionLeaderAndIsr configuration = PartitionLeaderAndIsrFixture.leaderAndIsr(
                HostFixture.SELF,
                brokerEpoch,
                Optional.of(leader),
                0,
                0,
                List.of(
                        new PartitionLeaderAndIsr.Member(HostFixture.SELF, brokerEpoch, isInSync, false, true, false),
                        new PartitionLeaderAndIsr.Member(leader, 1, true, false, true, false)),
                1,
                FlushMode.COMMIT,
                -1);
        return DesiredReplicaStateFixture.unthrottled(
                new PartitionId(new TopicId(1, topicId), 0),
                new TopicPartition(topic, 0),
                LogConfig.DEFAULTS,
                ProduceRules.of(1 << 20),
                configuration);
    }

    private static DesiredReplicaState leaderless(DesiredReplicaState spec) {
        return DesiredReplicaStateFixture.unthrottled(
                spec.id(),
                spec.name(),
                spec.log(),
                spec.produce(),
                spec.configuration().withoutLeader());
    }

    @BeforeEach
    void runOneReplicaWithTwoRecords() throws IOException {
        broker.start();
        broker.configure(OLD);
        appendTwoSegments(broker.running(OLD).log());
    }

    // ---- damage

    @Test
    void aGivenUpReplicaIsReplacedOnceItIsInNeitherSetUnderALaterRegistration() {
        ReplicaRuntime damaged = broker.running(OLD);
        broker.held.add("partition-0");
        damage(true);
        broker.configure(spec("orders", 1, 5, false));
        assertThat(broker.requests).as("it may still follow").isEmpty();
        broker.releaseThreads();
        assertThat(broker.requests).containsExactly("orders-0 has stopped here");
        broker.configure(spec("orders", 1, 9, true));
        assertThat(broker.running(OLD)).isSameAs(damaged);

        broker.configure(spec("orders", 1, 9, false));
        ReplicaRuntime fresh = broker.running(OLD);
        assertThat(fresh.log().logEndOffset()).isZero();
        broker.configure(spec("orders", 1, 12, false));
        assertThat(broker.running(OLD)).isSameAs(fresh);
    }

    @Test
    void damageThatAMoveFindsCountsWhenTheReplicaStays() {
        broker.replicas.lifecycles().on(OLD.name(), new ReplicaLifecycleEvent.MoveBegan());
        broker.hosts.find(broker.first.id).orElseThrow().replicas().release(broker.running(OLD));
        damage(true);
        broker.replicas.lifecycles().on(OLD.name(), new ReplicaLifecycleEvent.MoveEnded());
        broker.pass(0);
        assertThat(broker.requests).containsExactly("orders-0 has stopped here");
    }

    @Test
    void aDamagedReplicaThatCannotBeSparedKeepsRunning() {
        damage(false);
        assertThat(broker.running(OLD).hasFailed()).isFalse();
        assertThat(broker.requests).isEmpty();
    }

    @Test
    void aReplicaWhoseFolderWasDeletedIsReportedAsLost() throws IOException {
        placeInMetadata(List.of(1, 2), List.of(1, 2));
        broker.stop();
        assertThat(lossesOfAStart()).containsExactly(RESTARTED);

        broker.stop();
        moveFolderTo("elsewhere");

        assertThat(lossesOfAStart()).containsExactly(MISSING);
    }

    @Test
    void aReplicaWhoseFolderHasAnotherNameIsNotLost() throws IOException {
        placeInMetadata(List.of(1, 2), List.of(1, 2));
        broker.stop();
        moveFolderTo("former-0");
        assertThat(lossesOfAStart()).containsExactly(RESTARTED);

        broker.stop();
        files.rename("former-0", LogFolder.ofCopy(OLD.name(), OLD.id().topic()).name());
        files.syncDirectory("");
        assertThat(lossesOfAStart()).containsExactly(RESTARTED);
    }

    @Test
    void aRecoveryPointThatADeletedTopicHasLeftDoesNotMakeANewReplicaLost() throws IOException {
        broker.stop();
        moveFolderTo("deleted");
        broker.start();
        broker.replicas.removeUnknown(Map.of());
        broker.pass(0);

        placeInMetadata(List.of(1, 2), List.of(1, 2));

        assertThat(lossesOfAStart()).doesNotContain(MISSING);
    }

    @Test
    void aFolderThatIsDeletedBeforeItsFirstCheckpointStaysLostUntilThatIsReported() throws IOException {
        placeInMetadata(List.of(1), List.of(1));
        files.crash(FaultyFileStore.Loss.ALL, 0);
        moveFolderTo("elsewhere");
        broker.isUnfenced = false;
        assertThat(lossesOfAStart()).containsExactly(MISSING);
        broker.stop();
        broker.isUnfenced = true;
        assertThat(lossesOfAStart()).containsExactly(MISSING);
        assertThat(lossesOfAStart()).doesNotContain(MISSING);
    }

    @Test
    void aMissingFolderIsFoundByItsTopicIdAfterTheTopicWasRenamed() throws IOException {
        placeInMetadata(List.of(1), List.of(1));
        broker.configure(sealed(OLD));
        broker.stop();
        files.rename(sealed(OLD).name().toString(), "elsewhere");
        assertThat(lossesOfAStart()).containsExactly(MISSING);
    }

    @Test
    void aMissingFolderOfADeletedTopicDoesNotMakeTheRestoredReplicaLost() throws IOException {
        createInMetadata(OLD);
        broker.stop();
        moveFolderTo("elsewhere");
        assertThat(lossesOfAStart()).doesNotContain(MISSING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders-0", "orders-0/partition.metadata"})
    void aDirectoryThatIsNotConvertedFindsItsLostReplicaByName(String lost) throws IOException {
        placeInMetadata(List.of(1, 2), List.of(1, 2));
        broker.stop();
        AtomicFileIo.replaceText(
                files,
                "meta.properties",
                "version=1\ncluster.id=cluster\ndirectory.id=" + broker.first.id + "\nbroker.id=1\nbroker.epoch=5");
        files.rename(lost, lost + ".gone");
        assertThat(lossesOfAStart()).containsExactly(MISSING);
    }

    @Test
    void aFolderThatVanishesWhileItsReplicaIsOfflineIsNotReplacedByAnEmptyLog() throws IOException {
        restartWithout("orders-0/");
        broker.configure(leaderless(OLD));
        moveFolderTo("elsewhere");
        allowAll();
        assertThat(broker.registry.all()).isEmpty();
    }

    @Test
    void aDroppedCopyIsNotMissing() throws IOException {
        recordCopyIn(broker.second).copies().drop(OLD.id()::equals);
        broker.pass(0);
        broker.start();
        assertThat(broker.replicas.recovered().resultNow().get(broker.second.id).missing())
                .isEmpty();
    }

    private DirectoryReplicaHost recordCopyIn(HostFixture.TestDisk disk) {
        DirectoryReplicaHost host = broker.hosts.find(disk.id).orElseThrow().replicas();
        host.copies().add(OLD.id(), OLD.name(), new ReplicaCheckpoint(new RecoveryPoint(2, 0), 2, 1));
        broker.pass(0);
        return host;
    }

    @Test
    void manyCreationsOrDeletionsShareOneWriteOfTheInventory() throws IOException {
        List<DesiredReplicaState> specs = IntStream.range(10, 30)
                .mapToObj(id -> spec("topic" + id, id, HostFixture.BROKER_EPOCH, true))
                .toList();
        List<String> opened = new ArrayList<>();
        broker.first.isDenied = path -> !opened.add(path);
        specs.forEach(spec -> broker.replicas.configure(spec, broker.first.id));
        broker.pass(0);
        assertThat(broker.registry.all()).hasSize(specs.size() + 1);
        List<String> ofOneWrite = List.of(InventoryFile.NAME, InventoryFile.COPY_NAME);
        assertThat(opened)
                .filteredOn(path -> path.startsWith(InventoryFile.NAME))
                .isEqualTo(ofOneWrite);

        opened.clear();
        broker.held.add("storage");
        specs.forEach(spec -> broker.replicas.remove(spec.id(), spec.name()));
        broker.releaseThreads();
        assertThat(opened)
                .filteredOn(path -> path.startsWith(InventoryFile.NAME))
                .isEqualTo(ofOneWrite);
        files.crash(FaultyFileStore.Loss.ALL, 0);
        broker.start();
        assertThat(broker.replicas.recovered().resultNow().get(broker.first.id).missing())
                .isEmpty();
    }

    @Test
    void aLogWithALeaderEpochThatHasNotBegunGetsItsEpochBackAndRuns() throws IOException {
        placeInMetadata(List.of(1, 2), List.of(1, 2));
        broker.checkpoint();
        broker.stop();
        files.delete(".clean-shutdown");
        // No checksum covers the leader epoch of a batch.
        files.flipBit("orders-0/00000000000000000001.log", 15, 6);
        files.delete("orders-0/00000000000000000002.snapshot");
        files.syncDirectory("orders-0");
        files.syncDirectory("");

        assertThat(lossesOfAStart()).noneMatch(lost -> lost.cause() == LostReplica.Cause.DISK);
        broker.configure(OLD);
        assertThat(broker.running(OLD).log().logEndOffset()).isEqualTo(2);
        assertThat(broker.running(OLD).log().read(1, 1, 2)).isInstanceOf(LogReadResult.Batches.class);
    }

    private void moveFolderTo(String name) throws IOException {
        files.rename("orders-0", name);
        files.syncDirectory("");
    }

    private List<LostReplica> lossesOfAStart() throws IOException {
        broker.start();
        return broker.hosts.losses(
                broker.image, HostFixture.SELF, broker.replicas.recovered().resultNow());
    }

    @Test
    void aLogThatAStartFindsDamagedIsKeptUntilItsPartitionHasALeader() throws IOException {
        restartWithADoubtfulEnd();
        broker.configure(leaderless(OLD));
        broker.stop();

        assertThat(broker.first.isMarkedClean()).isFalse();
        broker.start();
        broker.configure(leaderless(OLD));
        assertThat(broker.registry.all()).isEmpty();
        assertThat(files.exists("orders-0/00000000000000000001.log")).isTrue();

        broker.configure(DiskTroubleTest.inNextEpoch(OLD));
        assertThat(broker.running(OLD).log().logEndOffset()).isZero();
    }

    @Test
    void aDamagedLogIsSetAsideUntilItsSuccessorIsInSync() throws IOException {
        restartWithADoubtfulEnd();
        broker.configure(behindALeader(false));
        assertThat(broker.running(OLD).log().logEndOffset()).isZero();
        broker.stop();
        broker.start();
        broker.replicas.removeUnknown(Map.of(OLD.id(), broker.first.id));
        broker.configure(behindALeader(false));
        assertThat(files.exists(SET_ASIDE + "/00000000000000000001.log")).isTrue();

        placeInMetadata(List.of(1, 2), List.of(1, 2));
        broker.configure(behindALeader(true));
        broker.pass(REVIEW_MS);

        assertThat(files.list("")).filteredOn(files::isDirectory).containsExactly("orders-0");
    }

    @Test
    void aDamagedLogThatAnUncleanElectionGivesUpOutlivesItsSuccessorAndItsTopic() throws IOException {
        restartWithADoubtfulEnd();
        placeInMetadata(List.of(1, 2), List.of(1, 2), 1);
        broker.configure(behindALeader(true, 1));
        broker.pass(REVIEW_MS);
        deleteInMetadata();
        broker.remove(OLD);

        assertThat(files.exists(KEPT + "/00000000000000000001.log")).isTrue();
    }

    @Test
    void anUncleanElectionBeforeItsLastRecordDoesNotKeepADamagedLog() throws IOException {
        restartWithADoubtfulEnd();
        placeInMetadata(List.of(1, 2), List.of(1, 2), 0);
        broker.configure(behindALeader(true, 0));
        broker.pass(REVIEW_MS);

        assertThat(files.list("")).filteredOn(files::isDirectory).containsExactly("orders-0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowerSavesWhatAnUncleanLeaderLacksBeforeItDropsThat(boolean startsOver) throws IOException {
        byte[] last = AtomicFileIo.read(files, "orders-0/00000000000000000001.log");
        broker.configure(behindALeader(false, 1));
        broker.held.add("flush");
        long number = follow(0, startsOver);
        broker.pass(1_000);
        assertThat(broker.running(OLD).log().logEndOffset()).isEqualTo(2);

        broker.releaseThreads();
        broker.running(OLD)
                .deliver(new ReplicaEvent.LeaderStreamOpened(new BrokerId(2), ReplicationStreamKind.IN_SYNC, 2));
        broker.running(OLD)
                .deliver(new ReplicaEvent.FollowingReceived(1, 1, number + 1, 0, startsOver, 0, null, 0, null));
        broker.pass(0);

        assertThat(broker.running(OLD).log().logEndOffset()).isZero();
        files.crash(FaultyFileStore.Loss.ALL, 0);
        assertThat(AtomicFileIo.read(files, KEPT + "/00000000000000000001.log")).isEqualTo(last);
    }

    @ParameterizedTest
    @CsvSource({"2, 0, 0, true", "0, 0, 0, false", "2, 2, 0, false", "2, 0, 3, false"})
    void aFollowerThatStartsOverInACleanEpochSavesOnlyCommittedRecordsThatTheLeaderHasLost(
            long highWatermark, long leaderLogStart, long tombstonesGoneBelow, boolean isSaved) {
        broker.configure(behindALeader(false));
        ReplicaRuntime follower = broker.running(OLD);
        long number = new LocalReplicaRegistry().firstFollowNumber(OLD.id());
        follower.deliver(new ReplicaEvent.LeaderStreamOpened(new BrokerId(2), ReplicationStreamKind.CATCH_UP, 1));
        follower.deliver(new ReplicaEvent.FollowingReceived(1, 1, number, 2, false, highWatermark, null, 0, null));
        follower.deliver(new ReplicaEvent.LeaderStreamOpened(new BrokerId(2), ReplicationStreamKind.IN_SYNC, 2));
        broker.pass(0);

        for (int attempt = 1; attempt <= 2; attempt++) {
            follower.deliver(new ReplicaEvent.FollowingReceived(
                    1, 1, number + attempt, leaderLogStart, true, leaderLogStart, null, tombstonesGoneBelow, null));
            broker.pass(1_000);
        }

        assertThat(follower.log().lastEpoch()).as("it has started over").isEqualTo(-1);
        assertThat(files.exists(KEPT + "/00000000000000000001.log")).isEqualTo(isSaved);
    }

    @Test
    void aRepairedLogIsReportedAsLostWithWhatItHas() throws IOException {
        createInMetadata(OLD);
        stopAndHideTheLogEnd();
        try (LogDirectory directory = LogDirectory.open(broker.first.open(), "")) {
            directory.repairs().repair(OLD.name(), 0);
        }
        broker.start();

        assertThat(broker.hosts.losses(
                        broker.image,
                        HostFixture.SELF,
                        broker.replicas.recovered().resultNow()))
                .containsExactly(LostReplica.withoutMissingLog(OLD.id(), LostReplica.Cause.DISK, 0, 1));
    }

    @Test
    void aGivenUpReplicaIsSetAsideTooAndGoesWithItsTopic() {
        placeInMetadata(List.of(1, 2), List.of(2));
        damage(true);
        broker.configure(spec("orders", 1, 9, false));
        assertThat(files.exists(SET_ASIDE + "/00000000000000000001.log")).isTrue();

        deleteInMetadata();
        broker.replicas.topicRemoved(OLD.id().topic());
        broker.remove(OLD);
        assertThat(files.exists(SET_ASIDE)).isFalse();
    }

    @Test
    void aLogThatWasSetAsideGoesAfterTheDelayIfItsTopicWasDeletedWhileTheBrokerWasDown() throws IOException {
        placeInMetadata(List.of(1, 2), List.of(2));
        restartWithADoubtfulEnd();
        broker.configure(behindALeader(false));
        broker.start();
        assertThat(files.exists(SET_ASIDE)).isTrue();

        deleteInMetadata();
        admitWithoutReplicas();
        assertThat(folders()).isNotEmpty().allMatch(name -> name.endsWith("-unclaimed"));

        deleteUnclaimedUpTo(Long.MAX_VALUE);
        assertThat(folders()).isEmpty();
    }

    // ---- logs that the metadata merely lacks

    private List<String> folders() throws IOException {
        return files.list("").stream().filter(files::isDirectory).toList();
    }

    private void admitWithoutReplicas() {
        broker.replicas.imageReplaced(broker.image);
        broker.replicas.removeUnknown(Map.of());
        broker.pass(0);
    }

    private void deleteUnclaimedUpTo(long wallMs) {
        broker.replicas.deleteUnclaimedUpTo(wallMs);
        broker.pass(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLogThatAWholeImageLacksOutlivesRestartsUntilItsDelayEnds(boolean isTopicGone) throws IOException {
        placeInMetadata(List.of(2), List.of(2));
        if (isTopicGone) {
            deleteInMetadata();
        }
        long beforeMs = broker.metadataLoop.clock().wallMs();

        broker.replicas.imageReplaced(broker.image);
        broker.remove(OLD);
        broker.start();
        admitWithoutReplicas();
        broker.pass(REVIEW_BACKOFF_MS);

        deleteUnclaimedUpTo(beforeMs);
        assertThat(folders()).singleElement().asString().startsWith("orders-0.").endsWith("-unclaimed");
        deleteUnclaimedUpTo(beforeMs + 1_000);
        assertThat(folders()).isEmpty();
    }

    /** An operator has ordered an unclean election while the directory with this log was missing. */
    @Test
    void anUnclaimedLogThatAnUncleanElectionHasReplacedIsKeptForGood() throws IOException {
        broker.checkpoint();
        placeInMetadata(List.of(2), List.of(2));
        broker.replicas.imageReplaced(broker.image);
        broker.remove(OLD);
        broker.start();
        admitWithoutReplicas();
        placeInMetadata(List.of(1, 2), List.of(1, 2), 1);

        deleteUnclaimedUpTo(Long.MAX_VALUE);
        broker.pass(REVIEW_BACKOFF_MS);

        assertThat(folders()).containsExactly(KEPT);
    }

    @Test
    void aLogWhoseRemovalTheBrokerSeesGoesAtOnceAlsoAfterAWholeImage() throws IOException {
        placeInMetadata(List.of(1), List.of(1));
        broker.replicas.imageReplaced(broker.image);

        deleteInMetadata();
        broker.remove(OLD);

        assertThat(folders()).isEmpty();
    }

    @Test
    void anUnclaimedLogStaysWhileDeletionsArePausedAndComesBackWithRestoredMetadata() throws IOException {
        placeInMetadata(List.of(1), List.of(1));
        ClusterImage backup = broker.image;
        deleteInMetadata();
        broker.start();
        admitWithoutReplicas();
        broker.image = MetadataBackupRestorer.of(backup, 1_800_000_000_000L);
        deleteUnclaimedUpTo(Long.MAX_VALUE);
        broker.start();

        broker.replicas.reclaim(broker.replicas.recovered().resultNow(), LogConfig.DEFAULTS);
        broker.pass(0);
        broker.configure(OLD);

        assertThat(folders()).containsExactly("orders-0");
        assertRuns(OLD, 2);
    }

    @Test
    void anUnclaimedLogComesBackWhenTheRightMetadataFollowsAnOldCopyOfIt() throws IOException {
        unclaimThenStartWith(List.of(1));
        broker.configure(OLD);

        assertThat(folders()).containsExactly("orders-0");
        assertRuns(OLD, 2);
    }

    @Test
    void anUnclaimedLogStaysAsideIfItsReplicaHasOnlyBeenAssignedAgain() throws IOException {
        unclaimThenStartWith(List.of(2));

        assertThat(folders()).singleElement().asString().endsWith("-unclaimed");
    }

    @Test
    void aLogThatTheOldMetadataHasCreatedGivesItsNameBack() throws IOException {
        placeInMetadata(List.of(1), List.of(1));
        ClusterImage right = broker.image;
        deleteInMetadata();
        broker.start();
        admitWithoutReplicas();
        broker.configure(NEW);
        broker.image = right;

        startAndReclaim();
        broker.configure(OLD);

        assertRuns(OLD, 2);
        assertThat(folders())
                .hasSize(2)
                .anyMatch(name -> name.matches(".*" + NEW.id().topic() + ".*-unclaimed"));
    }

    @Test
    void anUnclaimedLogThatCannotComeBackIsMissingAndNotNew() throws IOException {
        placeInMetadata(List.of(1), List.of(1));
        ClusterImage right = broker.image;
        deleteInMetadata();
        broker.start();
        admitWithoutReplicas();
        broker.image = right;
        broker.start();

        assertThat(broker.hosts.losses(
                        right, HostFixture.SELF, broker.replicas.recovered().resultNow()))
                .containsExactly(MISSING);
    }

    private void unclaimThenStartWith(List<Integer> isr) throws IOException {
        placeInMetadata(List.of(1, 2), isr);
        ClusterImage right = broker.image;
        deleteInMetadata();
        broker.start();
        admitWithoutReplicas();
        broker.image = right;
        startAndReclaim();
    }

    private void startAndReclaim() throws IOException {
        broker.start();
        broker.replicas.reclaim(broker.replicas.recovered().resultNow(), LogConfig.DEFAULTS);
        broker.pass(0);
    }

    @Test
    void aLogThatCannotBeSetAsideAtOnceIsNotDeletedInstead() throws IOException {
        restartWithADoubtfulEnd();
        broker.first.isDenied = "orders-0"::equals;
        broker.configure(behindALeader(false));

        allowAll();

        assertThat(files.exists(SET_ASIDE)).isTrue();
        assertThat(broker.running(OLD).log().logEndOffset()).isZero();
    }

    @Test
    void onAFullDiskALogThatWasSetAsideGoesOnceTheLeadersRecordsFindNoRoom() throws IOException {
        restartWithADoubtfulEnd();
        broker.configure(behindALeader(false));
        files.capacityBytes(1);
        broker.pass(1_000);
        assertThat(files.exists(SET_ASIDE)).isTrue();

        receiveOneRecord();
        broker.pass(1_000);

        assertThat(broker.running(OLD).log().logEndOffset()).isZero();
        assertThat(files.exists(SET_ASIDE)).isFalse();
    }

    @Test
    void onAFullDiskALogThatWasSetAsideStaysWhileNoLeaderSendsRecords() throws IOException {
        restartWithADoubtfulEnd();
        broker.configure(behindALeader(false));
        receiveOneRecord();
        assertThat(broker.running(OLD).log().logEndOffset()).isOne();

        files.capacityBytes(1);
        broker.pass(1_000);

        assertThat(files.exists(SET_ASIDE)).isTrue();
    }

    @Test
    void aLogThatWasSetAsideStaysIfTheLeadersRecordsFoundNoRoomOnlyLongAgo() throws IOException {
        restartWithADoubtfulEnd();
        broker.configure(behindALeader(false));
        files.capacityBytes(1);
        broker.pass(1_000);
        receiveOneRecord();
        files.capacityBytes(1 << 30);
        broker.pass(5_000);

        files.capacityBytes(1);
        broker.pass(1_000);

        assertThat(broker.running(OLD).log().logEndOffset()).isZero();
        assertThat(files.exists(SET_ASIDE)).isTrue();
    }

    @Test
    void onAFullDiskALogThatWasSetAsideGoesOnceItsSuccessorCannotStartOver() throws IOException {
        restartWithADoubtfulEnd();
        broker.configure(behindALeader(false));
        files.capacityBytes(1);
        broker.pass(1_000);

        follow(500, true);
        broker.pass(1_000);

        assertThat(files.exists(SET_ASIDE)).isFalse();
    }

    @Test
    void onAFullDiskALogThatWasSetAsideStaysWhileTheLeaderLacksOneOfItsRecords() throws IOException {
        restartWithADoubtfulEnd();
        peersLack(0);
        broker.configure(behindALeader(false));
        files.capacityBytes(1);
        broker.pass(1_000);

        receiveOneRecord();
        broker.pass(1_000);

        assertThat(files.exists(SET_ASIDE)).isTrue();
    }

    @Test
    void aLogThatWasSetAsideFillsThePlaceholderOfItsInSyncSuccessorBeforeItGoes() throws IOException {
        byte[] first = AtomicFileIo.read(files, "orders-0/00000000000000000000.log");
        restartWithADoubtfulEnd();
        broker.configure(behindALeader(false));
        broker.held.add("repair");
        ByteBuffer placeholder = DamagePlaceholder.of(0, 1, EpochHistory.EMPTY);
        broker.running(OLD).deliver(new ReplicaEvent.AppendReceived(1, 1, follow(0, false), 0, 1, 0, 0, placeholder));
        broker.pass(0);
        placeInMetadata(List.of(1, 2), List.of(1, 2));
        broker.configure(behindALeader(true));
        broker.pass(REVIEW_BACKOFF_MS);
        assertThat(files.exists(SET_ASIDE)).isTrue();

        broker.releaseThreads();
        broker.pass(2 * REVIEW_BACKOFF_MS);

        assertThat(AtomicFileIo.read(files, "orders-0/00000000000000000000.log"))
                .isEqualTo(first);
        assertThat(files.exists(SET_ASIDE)).isFalse();
    }

    @Test
    void aRemovedReplicaStaysWhileTheOthersAreSilentOrLackOneOfItsRecords() throws IOException {
        placeInMetadata(List.of(2), List.of(2));
        broker.peers = request -> CompletableFuture.failedFuture(new IOException("connection refused"));
        broker.remove(OLD);
        broker.pass(REVIEW_BACKOFF_MS);
        peersLack(1, 2);
        broker.start();
        broker.replicas.removeUnknown(Map.of());
        broker.pass(REVIEW_BACKOFF_MS);
        assertThat(keptCopies().resultNow()).extracting(KeptLogCopy::getFolder).containsExactly(REMOVED);

        peersLack(2);
        broker.pass(REVIEW_BACKOFF_MS);

        assertThat(files.list("")).filteredOn(files::isDirectory).isEmpty();
    }

    @Test
    void aRemovedReplicaStaysWhileDeletionsArePaused() throws IOException {
        createInMetadata(OLD);
        placeInMetadata(List.of(2), List.of(2));
        broker.image = broker.image.apply(
                broker.image.index() + 1,
                List.of(new MetadataRecord.SettingsRecord(
                        SettingsOwner.ALL_BROKERS, new TreeMap<>(Map.of("deletions.paused", "true")))));
        broker.remove(OLD);
        broker.pass(REVIEW_BACKOFF_MS);
        assertThat(files.list("")).contains(REMOVED);

        broker.image = broker.image.apply(
                broker.image.index() + 1, List.of(new MetadataRecord.RemoveSettingsRecord(SettingsOwner.ALL_BROKERS)));
        broker.pass(REVIEW_MS);
        assertThat(files.list("")).filteredOn(files::isDirectory).isEmpty();
    }

    @Test
    void aRemovedReplicaThatNoOtherNeedsGoesAtOnce() throws IOException {
        placeInMetadata(List.of(2), List.of(2));
        broker.remove(OLD);

        assertThat(files.list("")).filteredOn(files::isDirectory).isEmpty();
    }

    @Test
    void anAnswerFromBeforeAChangeOfThePartitionDeletesNothingButTheTopicsDeletionDoes() throws IOException {
        CompletableFuture<VerifyReplicaResponse> late = new CompletableFuture<>();
        broker.peers = request -> late;
        placeInMetadata(List.of(2, 3), List.of(2));
        broker.remove(OLD);

        placeInMetadata(List.of(2, 3), List.of(2, 3));
        peersLack(0);
        late.complete(VerifyReplicaResponse.getDefaultInstance());
        broker.pass(REVIEW_BACKOFF_MS);
        assertThat(files.exists(REMOVED)).isTrue();

        deleteInMetadata();
        broker.replicas.topicRemoved(OLD.id().topic());
        broker.pass(REVIEW_MS);
        assertThat(files.list("")).filteredOn(files::isDirectory).isEmpty();
    }

    @Test
    void aLostReplicaIsAKeptCopyOnceItsDirectoryIsRecovered() throws IOException {
        assertThat(keptCopies().resultNow()).isEmpty();
        broker.held.add("recovery");
        restartWithADoubtfulEnd();
        assertThat(keptCopies()).isCompletedExceptionally();

        broker.releaseThreads();

        KeptLogCopy copy = keptCopies().resultNow().getFirst();
        assertThat(ask(VerifyReplicaRequest.newBuilder().setKeptCopy(copy))
                        .resultNow()
                        .getBatches()
                        .toByteArray())
                .isEqualTo(AtomicFileIo.read(files, "orders-0/00000000000000000000.log"));
        broker.configure(OTHER);
        assertThat(ask(VerifyReplicaRequest.newBuilder()
                        .setKeptCopy(copy.toBuilder().setFolder("other-0"))))
                .isCompletedExceptionally();
    }

    @Test
    void aReplicaThatIsNotInSyncDoesNotVouchForItsRecords() {
        placeInMetadata(List.of(1, 2), List.of(2));

        assertThatThrownBy(() -> ask(VerifyReplicaRequest.newBuilder().setListsDamage(true)))
                .hasMessageContaining("not in sync");
    }

    /** Returns the number of the Follow that the leader has accepted. */
    private long follow(long startOffset, boolean startsOver) {
        long number = new LocalReplicaRegistry().firstFollowNumber(OLD.id());
        ReplicaRuntime follower = broker.running(OLD);
        follower.deliver(new ReplicaEvent.LeaderStreamOpened(new BrokerId(2), ReplicationStreamKind.CATCH_UP, 1));
        follower.deliver(new ReplicaEvent.FollowingReceived(1, 1, number, startOffset, startsOver, 0, null, 0, null));
        return number;
    }

    private void receiveOneRecord() {
        BatchBuilder builder = new BatchBuilder(2_000);
        builder.append(1_000, null, new byte[900]);
        ByteBuffer batch = ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE)));
        batch.putInt(BatchHeader.LEADER_EPOCH_POSITION, 1);
        long number = follow(0, false);
        broker.running(OLD).deliver(new ReplicaEvent.AppendReceived(1, 1, number, 0, 1, 0, 0, batch));
        broker.pass(0);
    }

    /** The leader does not answer by itself. */
    private static DesiredReplicaState behindALeader(boolean isInSync) {
        return behindALeader(isInSync, -1);
    }

    private static DesiredReplicaState behindALeader(boolean isInSync, int lastUncleanEpoch) {
        BrokerId leader = new BrokerId(2);
        PartitionLeaderAndIsr configuration = PartitionLeaderAndIsrFixture.leaderAndIsr(
                HostFixture.SELF,
                HostFixture.BROKER_EPOCH,
                Optional.of(leader),
                1,
                isInSync ? 2 : 1,
                List.of(
                        new PartitionLeaderAndIsr.Member(
                                HostFixture.SELF, HostFixture.BROKER_EPOCH, isInSync, false, true, false),
                        new PartitionLeaderAndIsr.Member(leader, 1, true, false, true, false)),
                1,
                FlushMode.COMMIT,
                lastUncleanEpoch);
        return DesiredReplicaStateFixture.unthrottled(OLD.id(), OLD.name(), OLD.log(), OLD.produce(), configuration);
    }

    @Test
    void aKeptLogWithoutItsTopicIdPreventsTheMarkOfACleanStop() throws IOException {
        broker.stop();
        files.delete(InventoryFile.NAME);
        files.delete(InventoryFile.COPY_NAME);
        files.delete("orders-0/partition.metadata");
        broker.start();
        broker.configure(leaderless(OLD));

        broker.stop();

        assertThat(files.exists("orders-0/00000000000000000000.log")).isTrue();
        assertThat(broker.first.isMarkedClean()).isFalse();
    }

    @Test
    void aDamagedLogThatIsKeptGoesWithItsTopic() throws IOException {
        restartWithADoubtfulEnd();
        broker.configure(leaderless(OLD));
        deleteInMetadata();
        broker.remove(OLD);

        assertThat(files.list("")).filteredOn(files::isDirectory).isEmpty();
        assertThat(broker.replicas.lifecycles().find(OLD.name())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders-0/partition.metadata", "orders-0/00000000000000000000.log"})
    void aFileThatCannotBeUsedKeepsOneReplicaOfflineUntilItCan(String denied) throws IOException {
        restartWithout(denied);
        assertThat(broker.replicas.recovered().resultNow().get(broker.first.id).damaged())
                .isEmpty();
        broker.configure(OTHER);
        broker.configure(OLD);
        assertThat(broker.registry.all()).containsExactly(broker.running(OTHER));
        assertThat(broker.replicas.note()).endsWith(": orders-0");

        allowAll();
        assertThat(broker.running(OLD).log().logEndOffset()).isEqualTo(2);
        assertThat(broker.replicas.note()).isEmpty();
    }

    @Test
    void aReplicaWhoseFilesCannotBeUsedIsReplacedOnceOthersStandInForIt() throws IOException {
        restartWithout("orders-0/");
        broker.configure(OLD);
        damage(true);
        broker.configure(spec("orders", 1, 9, false));
        assertThat(broker.registry.all()).isEmpty();
        allowAll();
        assertThat(broker.running(OLD).log().logEndOffset()).isZero();
    }

    @Test
    void unreadableFilesThatTurnOutToBeOfAFormerTopicAreReplaced() throws IOException {
        broker.stop();
        files.delete(InventoryFile.NAME);
        files.delete(InventoryFile.COPY_NAME);
        restartWithout("orders-0/partition.metadata");
        broker.configure(NEW);
        allowAll();
        assertThat(broker.running(NEW).log().logEndOffset()).isZero();
    }

    @Test
    void aDirectoryThatCannotBeRecoveredFailsAndTheLastOneEndsTheBroker() throws IOException {
        broker.first.isDenied = ".clean-shutdown"::equals;
        broker.start();
        broker.configure(OLD);
        assertThat(broker.replicas.locationsIn(ReplicaLifecycle.State.OFFLINE)).hasSize(1);
        assertThat(broker.fatal).isEmpty();

        broker.held.add("storage");
        broker.hosts.fail(broker.second.id, "a flush", new IOException("input/output error"));
        broker.pass(100);
        assertThat(broker.fatal).as("the mark comes first").isEmpty();
        broker.releaseThreads();
        assertThat(broker.fatal).singleElement().isInstanceOf(LastDirectoryFailedException.class);
        assertThatThrownBy(() -> LogDirectory.open(broker.second.open(), "boot"))
                .hasMessageContaining("an fsync failed");
    }

    @Test
    void aBrokerThatStopsForLackOfRoomSaysToFreeSome() {
        DiskFullException full = new DiskFullException("No space left on device", null);

        broker.hosts.fail(broker.first.id, "the registration", full);
        broker.hosts.fail(broker.second.id, "the registration", full);
        broker.pass(100);

        assertThat(broker.fatal)
                .extracting(Throwable::getMessage)
                .isNotEmpty()
                .allMatch(message -> message.contains("free some room"));
    }

    // ---- names and directories

    @Test
    void aNewTopicWaitsUntilTheFilesUnderItsNameAreGone() {
        broker.held.add("partition-0");
        broker.remove(OLD);
        broker.configure(NEW);
        assertThat(broker.registry.all()).isEmpty();
        broker.releaseThreads();
        assertThat(broker.running(NEW).log().topicId()).isEqualTo(NEW.id().topic());
    }

    @Test
    void aReplicaThatIsRemovedBeforeItsLogWasMadeLeavesNothing() {
        broker.held.add("storage");
        broker.configure(OTHER);
        broker.remove(OTHER);
        broker.releaseThreads();
        assertThat(broker.registry.find(OTHER.id())).isEmpty();
        assertThat(files.exists("other-0")).isFalse();
        assertThat(broker.replicas.lifecycles().find(OTHER.name())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaBeginsNowhereBeforeItHasEndedElsewhere(boolean isDroppedMeanwhile) {
        broker.held.add("partition-0");
        broker.remove(OLD);
        broker.replicas.configure(OLD, broker.second.id);
        broker.pass(0);
        assertThat(broker.second.files.exists("orders-0")).isFalse();
        if (isDroppedMeanwhile) {
            broker.remove(OLD);
        }
        broker.releaseThreads();
        assertThat(files.exists("orders-0")).isFalse();
        assertThat(broker.second.files.exists("orders-0")).isNotEqualTo(isDroppedMeanwhile);
    }

    @Test
    void noOtherDirectoryIsAskedForWhileAnEarlierRequestMayStillBeCarriedOut() {
        createInMetadata(OTHER);
        broker.replicas.configure(OTHER, DirectoryId.UNASSIGNED);
        broker.pass(0);
        broker.remove(OTHER);
        // From now on the first directory would be chosen.
        broker.remove(OLD);
        broker.replicas.configure(OTHER, DirectoryId.UNASSIGNED);
        broker.pass(0);
        assertThat(broker.submitted).hasSize(2).containsOnly(broker.submitted.getFirst());

        broker.remove(OTHER);
        broker.pass(DirectoryAssignmentSender.UNKNOWN_OUTCOME_EXPIRY_MS);
        broker.replicas.configure(OTHER, DirectoryId.UNASSIGNED);
        broker.pass(0);
        assertThat(broker.submitted.getLast()).isNotEqualTo(broker.submitted.getFirst());
    }

    /** Otherwise a broker that is killed in between would take the old log for that of the restored topic. */
    @Test
    void aRestoredReplicaAsksForADirectoryOnlyOnceItsOldLogIsGone() {
        createInMetadata(OLD);
        broker.first.isDenied = "orders-0"::equals;
        broker.remove(OLD);
        broker.replicas.configure(OLD, DirectoryId.UNASSIGNED);
        broker.pass(0);
        assertThat(broker.submitted).isEmpty();

        allowAll();
        assertThat(files.exists("orders-0")).isFalse();
        assertThat(broker.submitted).isNotEmpty();
    }

    @Test
    void anOldLogInAFailedDirectoryDoesNotHoldBackARestoredReplica() {
        createInMetadata(OLD);
        broker.hosts.fail(broker.first.id, "a flush", new IOException("input/output error"));
        broker.pass(0);
        broker.remove(OLD);
        broker.replicas.configure(OLD, DirectoryId.UNASSIGNED);
        broker.pass(0);
        assertThat(broker.submitted.toString()).contains(broker.second.id.toString());
    }

    // ---- deletion

    @Test
    void aReplicaThatCannotBeDeletedKeepsItsNameOnlyAndIsTriedAgain() {
        broker.first.isDenied = "orders-0"::equals;
        broker.remove(OLD);
        broker.configure(NEW);
        broker.configure(OTHER);
        assertThat(broker.registry.all()).containsExactly(broker.running(OTHER));
        allowAll();
        assertThat(broker.registry.find(NEW.id())).isPresent();
    }

    @Test
    void deletingADroppedReplicasFilesDoesNotBlockOtherWork() {
        broker.held.add("purge");
        broker.remove(OLD);
        broker.configure(NEW);
        assertThat(broker.checkpoint()).isCompleted();
        assertThat(broker.registry.find(NEW.id())).isPresent();
        assertThat(awaitsPurge(OLD)).isTrue();
        broker.releaseThreads();
        assertThat(awaitsPurge(OLD)).isFalse();
    }

    @Test
    void aStopWaitsForThePurgeAndLeavesItsRestToTheNextStart() throws IOException {
        broker.held.add("purge");
        broker.remove(OLD);
        CompletableFuture<Void> stopped = broker.stop();
        assertThat(stopped).isNotDone();
        broker.releaseThreads();
        assertThat(broker.first.isMarkedClean()).isTrue();
        assertThat(awaitsPurge(OLD)).isTrue();
        broker.start();
        assertThat(awaitsPurge(OLD)).isFalse();
    }

    @Test
    void theNextProcessDeletesWhatAKilledOneHadRenamed() throws IOException {
        broker.held.add("purge");
        broker.remove(OLD);
        broker.start();
        assertThat(broker.replicas.lifecycles().find(OLD.name())).isEmpty();
        broker.releaseThreads();
        assertThat(awaitsPurge(OLD)).isFalse();
    }

    @Test
    void aFileThatCannotBeDeletedStopsNothingAndIsTriedAgainWithTheNextReplica() {
        broker.first.isDenied = path -> path.contains("-delete/");
        broker.remove(OLD);
        broker.configure(NEW);
        allowAll();
        assertThat(awaitsPurge(OLD)).isTrue();
        broker.remove(NEW);
        assertThat(List.of(OLD, NEW)).noneMatch(this::awaitsPurge);
        assertThat(broker.hosts.failed()).isEmpty();
    }

    @Test
    void copiesThatAreOfNoUseAreDeletedInTheBackground() throws IOException {
        files.createDirectory("orders-0." + NEW.id().topic() + "-copying");
        files.createDirectory("other-0." + OTHER.id().topic() + "-future");
        broker.held.add("purge");
        broker.start();
        broker.replicas.removeUnknown(Map.of(OLD.id(), broker.first.id, OTHER.id(), broker.second.id));
        broker.pass(0);
        assertThat(List.of(NEW, OTHER)).allMatch(this::awaitsPurge);
        broker.releaseThreads();
        assertThat(files.list("")).filteredOn(files::isDirectory).containsExactly("orders-0");
    }

    @Test
    void aReplicaRunsUnderANewNameOnlyAfterItHasStoppedUnderTheOld() throws IOException {
        DesiredReplicaState renamed = spec("before", 1, HostFixture.BROKER_EPOCH, true);
        broker.held.add("partition-0");
        broker.remove(OLD);
        broker.configure(renamed);
        assertThat(files.list("")).doesNotContain("before-0");

        broker.releaseThreads();
        assertThat(broker.running(renamed).name()).isEqualTo("before-0");
        assertThat(files.list("")).contains("before-0").doesNotContain("orders-0");
    }

    @Test
    void aMoveThatIsAskedForAgainWhileItRunsIsNotRefused() {
        createInMetadata(OLD);
        try (DirectoryMoveScheduler moves = new DirectoryMoveScheduler(
                broker, broker.metadataLoop, broker.hosts, broker.replicas, copying -> {}, Long.MAX_VALUE)) {
            moves.move(OLD.name(), broker.second.id.toString());
            var repeated = moves.move(OLD.name(), broker.second.id.toString());
            broker.pass(0);

            assertThat(repeated.resultNow().isOk()).isTrue();
            assertThat(moves.list()).hasSize(1);
        }
    }

    /** The metadata of this test still name the former topic, as a move does that has waited for its turn. */
    @Test
    void aMoveOfADeletedTopicLeavesTheNewTopicOfThatNameAlone() throws IOException {
        createInMetadata(OLD);
        broker.configure(NEW);
        broker.configure(sealed(OLD));
        appendTwoSegments(broker.running(NEW).log());
        ReplicaRuntime deleted = broker.registry.findHosted(OLD.id()).orElseThrow();
        try (DirectoryMoveScheduler moves = new DirectoryMoveScheduler(
                broker, broker.metadataLoop, broker.hosts, broker.replicas, Runnable::run, Long.MAX_VALUE)) {
            moves.move(OLD.name(), broker.second.id.toString());
            broker.pass(0);

            assertThat(deleted.isStopped()).isFalse();
            assertThat(broker.replicas
                            .lifecycles()
                            .find(NEW.name())
                            .orElseThrow()
                            .state())
                    .isEqualTo(ReplicaLifecycle.State.RUNNING);
            assertThat(moves.list()).singleElement().asString().contains("does not run here now");
        }
    }

    // ---- another name

    private static DesiredReplicaState sealed(DesiredReplicaState replica) {
        TopicId id = replica.id().topic();
        return spec(SealedNames.of(replica.name().topic(), id), (int) id.low(), HostFixture.BROKER_EPOCH, true);
    }

    private void assertRuns(DesiredReplicaState replica, long endOffset) {
        ReplicaRuntime runtime = broker.registry.findHosted(replica.id()).orElseThrow();
        assertThat(runtime.topicPartition()).isEqualTo(replica.name());
        assertThat(runtime.log().logEndOffset()).isEqualTo(endOffset);
    }

    private void admit(DesiredReplicaState one, DesiredReplicaState other) {
        broker.replicas.removeUnknown(Map.of(one.id(), broker.first.id, other.id(), broker.first.id));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSealedReplicaKeepsItsLogAndLeavesItsNameToANewTopic(boolean wasAway) throws IOException {
        if (wasAway) {
            broker.stop();
            broker.start();
            admit(OLD, NEW);
        }
        broker.configure(NEW);
        broker.configure(sealed(OLD));

        assertRuns(sealed(OLD), 2);
        assertRuns(NEW, 0);
        assertThat(broker.registry.find(OLD.id())).as("for clients").isEmpty();
        assertThat(broker.stop()).isCompleted();
        assertThat(broker.first.isMarkedClean()).isTrue();
    }

    @Test
    void twoReplicasExchangeTheirNames() {
        DesiredReplicaState first = spec("other", 1, HostFixture.BROKER_EPOCH, true);
        DesiredReplicaState second = spec("orders", 3, HostFixture.BROKER_EPOCH, true);
        broker.configure(OTHER);
        broker.configure(first);
        broker.configure(second);

        assertRuns(first, 2);
        assertRuns(second, 0);
    }

    @Test
    void aRestoreMayOvertakeTheRenaming() {
        broker.held.add("partition-0");
        broker.configure(sealed(OLD));
        broker.configure(OLD);
        broker.releaseThreads();

        assertRuns(OLD, 2);
    }

    @Test
    void aPurgeMayOvertakeTheRenaming() throws IOException {
        broker.held.add("partition-0");
        broker.configure(sealed(OLD));
        broker.remove(sealed(OLD));
        broker.releaseThreads();

        assertThat(broker.registry.all()).isEmpty();
        assertThat(files.list("")).doesNotContain("orders-0", sealed(OLD).name().toString());
    }

    @Test
    void aRenamingThatFailsKeepsTheLogAndIsRepeated() {
        broker.first.isDenied = "orders-0"::equals;
        broker.configure(sealed(OLD));
        broker.configure(NEW);
        assertThat(broker.registry.all()).isEmpty();

        allowAll();
        assertRuns(sealed(OLD), 2);
        assertRuns(NEW, 0);
    }

    @Test
    void damagedFilesFollowTheirTopicAndFreeTheName() throws IOException {
        restartWithADoubtfulEnd();
        admit(OLD, NEW);
        broker.configure(leaderless(sealed(OLD)));
        broker.configure(NEW);

        assertRuns(NEW, 0);
        assertThat(broker.registry.findHosted(OLD.id())).isEmpty();
        assertThat(files.exists(sealed(OLD).name() + "/00000000000000000001.log"))
                .isTrue();
    }

    @Test
    void theCopyOfAnInterruptedMoveIsFoundUnderItsFormerName() throws IOException {
        broker.stop();
        files.rename("orders-0", "orders-0." + OLD.id().topic() + "-future");
        broker.start();
        admit(OLD, NEW);
        broker.configure(NEW);
        broker.configure(sealed(OLD));

        assertRuns(sealed(OLD), 2);
    }

    @Test
    void aCopyKeepsItsLogStartAlthoughAnotherTopicHasTakenItsName() throws IOException {
        recordCopyIn(broker.first);
        broker.stop();
        files.rename("orders-0", "orders-0." + OLD.id().topic() + "-future");
        broker.start();
        admit(OLD, NEW);
        broker.configure(NEW);
        broker.configure(sealed(OLD));

        PartitionLog adopted =
                broker.registry.findHosted(OLD.id()).orElseThrow().log();
        assertThat(adopted.logStartOffset()).isEqualTo(1);
        assertThat(broker.running(NEW).log().logStartOffset()).isZero();
    }

    // ---- the stop

    @Test
    void aStopIsCleanOnceAllLogsAreFlushed() {
        assertThat(broker.stop()).isCompleted();
        assertThat(broker.first.isMarkedClean()).isTrue();
    }

    @Test
    void aStopIsNotCleanInTheDirectoryOfADamagedReplica() {
        damage(true);
        assertThat(broker.stop()).isCompleted();
        assertThat(broker.first.isMarkedClean()).isFalse();
        assertThat(broker.second.isMarkedClean()).isTrue();
    }

    @Test
    void aStopIsNotCleanWhileALogOnItsWayOutIsNotFlushed() {
        broker.held.add("partition-0");
        broker.remove(OLD);
        assertThat(broker.stop()).isCompleted();
        assertThat(broker.first.isMarkedClean()).isFalse();
    }

    @Test
    void aStopIsCleanOnlyOnceTheLogThatAMoveReleasesIsClosed() {
        broker.held.add("partition-0");
        broker.replicas.lifecycles().on(OLD.name(), new ReplicaLifecycleEvent.MoveBegan());
        broker.hosts.find(broker.first.id).orElseThrow().replicas().release(broker.running(OLD));
        assertThat(broker.stop()).isNotDone();
        broker.remove(OLD);
        broker.releaseThreads();
        assertThat(files.openFiles()).isEmpty();
        assertThat(broker.first.isMarkedClean()).isTrue();
    }

    @Test
    void aLogOnWhichNoReplicaRanIsRecordedByACleanStopAsItWasFound() throws IOException {
        broker.checkpoint();
        deleteFirstSegment(broker.running(OLD).log());
        broker.start();
        broker.stop();
        broker.start();
        broker.configure(OLD);
        assertThat(broker.running(OLD).log().logStartOffset()).isEqualTo(1);
    }

    @Test
    void logsAreOpenedSeveralAtATime() throws IOException {
        broker.configure(OTHER);
        List<Runnable> openings = new ArrayList<>();
        CompletableFuture<RecoveredLogs> found = RecoveredLogs.recover(
                LogDirectory.open(files.copy(), "boot"),
                LogConfig.DEFAULTS,
                Clock.SYSTEM,
                new ParallelLogTaskRunner.Round("opened", "here", openings::add));
        assertThat(openings).hasSize(2);
        openings.forEach(Runnable::run);
        assertThat(found.resultNow().logs()).hasSize(2);
    }

    private void createInMetadata(DesiredReplicaState spec) {
        Founding.commands("cluster").forEach(broker::carryOut);
        broker.carryOut(MetadataCommandFixture.registerBroker(
                HostFixture.SELF,
                new UUID(1, 1),
                "cluster",
                new BrokerAddress("host", 1, ""),
                List.of(broker.first.id, broker.second.id),
                true));
        broker.carryOut(new MetadataCommand.UnfenceBroker(broker.registeredSelf(), List.of()));
        broker.carryOut(new MetadataCommand.CreateTopic(
                spec.id().topic(),
                spec.name().topic(),
                1,
                1,
                new TreeMap<>(),
                new TopicDefaults(1, 1, 1, FlushMode.COMMIT),
                0,
                false,
                false,
                false));
    }

    private void damage(boolean canBeSpared) {
        broker.replicas
                .lifecycles()
                .on(OLD.name(), new ReplicaLifecycleEvent.Damaged(OLD.id(), "bits flipped", true, canBeSpared));
        broker.pass(0);
    }

    private void restartWithout(String denied) throws IOException {
        broker.stop();
        broker.first.isDenied = path -> path.startsWith(denied);
        broker.start();
    }

    private void restartWithADoubtfulEnd() throws IOException {
        placeInMetadata(List.of(1, 2), List.of(2));
        stopAndHideTheLogEnd();
        broker.start();
    }

    /** Destroys offset 1. Only the files of a clean stop would tell that it was the last. */
    private void stopAndHideTheLogEnd() throws IOException {
        broker.stop();
        files.cut("orders-0/00000000000000000001.log", 100);
        files.delete(".clean-shutdown");
    }

    /** Gives the first topic's partition these replicas, of which broker 2 leads. */
    private void placeInMetadata(List<Integer> replicas, List<Integer> isr) {
        placeInMetadata(replicas, isr, -1);
    }

    private void placeInMetadata(List<Integer> replicas, List<Integer> isr, int lastUncleanEpoch) {
        if (broker.image.hostedPartition(OLD.id()).isEmpty()) {
            createInMetadata(OLD);
        }
        PartitionImage partition = new PartitionImage(
                0,
                replicas.stream()
                        .map(id -> new ReplicaAssignment(new BrokerId(id), broker.first.id))
                        .toList(),
                isr.stream().map(BrokerId::new).toList(),
                List.of(),
                List.of(),
                2,
                1,
                (int) broker.image.index(),
                lastUncleanEpoch,
                Optional.empty(),
                false,
                FlushMode.COMMIT,
                EpochGap.NONE);
        broker.image = broker.image.apply(
                broker.image.index() + 1, List.of(partition.toRecord(OLD.id().topic())));
    }

    private void deleteInMetadata() {
        broker.image = broker.image.apply(
                broker.image.index() + 1,
                List.of(new MetadataRecord.RemoveTopicRecord(OLD.id().topic(), 1)));
    }

    private void peersLack(long... offsets) {
        VerifyReplicaResponse.Builder response = VerifyReplicaResponse.newBuilder();
        for (long offset : offsets) {
            response.addDamagedRangesBuilder().setStartOffset(offset).setEndOffset(offset + 1);
        }
        broker.peers = request -> CompletableFuture.completedFuture(response.build());
    }

    private CompletableFuture<VerifyReplicaResponse> ask(VerifyReplicaRequest.Builder request) {
        CompletableFuture<VerifyReplicaResponse> response = broker.repairs.verify(
                request.setTopicId(WireBytes.topicId(OLD.id().topic())).build());
        broker.pass(0);
        return response;
    }

    private CompletableFuture<List<KeptLogCopy>> keptCopies() {
        return ask(VerifyReplicaRequest.newBuilder().setListsKeptCopies(true))
                .thenApply(VerifyReplicaResponse::getKeptCopiesList);
    }

    private void allowAll() {
        broker.first.isDenied = path -> false;
        broker.pass(RETRY_MS);
    }

    private boolean awaitsPurge(DesiredReplicaState replica) {
        return files.exists(replica.name() + "." + replica.id().topic() + "-delete");
    }

    private static void appendTwoSegments(PartitionLog log) throws IOException {
        log.reconfigure(LogConfig.DEFAULTS.withSegmentBytes(1_024));
        for (int i = 0; i < 2; i++) {
            BatchBuilder builder = new BatchBuilder(2_000);
            builder.append(1_000, null, new byte[900]);
            log.appendAsLeader(ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE))), 0, 1_000);
        }
        PartitionFlushRound round = log.beginFlush();
        round.run();
        log.completeFlush(round);
    }

    private static void deleteFirstSegment(PartitionLog log) throws IOException {
        assertThat(log.advanceLogStart(1)).isTrue();
        for (FileDeletionTask segment : log.takeDiscarded()) {
            segment.run();
        }
    }
}
