package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.host.life.InactiveReplicaFiles;
import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.journal.JournalId;
import io.lograft.broker.log.journal.JournaledSegmentMark;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.ClusterImage;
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
import org.junit.jupiter.api.Test;

/** What is kept of a log that restored metadata do not know. */
final class UnclaimedLogPreserverTest {
    private static final JournaledSegmentMark MARK = new JournaledSegmentMark(0, new JournalId(1), 1);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicId TOPIC = new TopicId(1, 1);
    private static final String SEGMENT = "00000000000000000000.log";
    private static final RecoveredLogs NO_DAMAGE = new RecoveredLogs(Map.of(), Map.of(), Set.of(), Map.of());
    private static final RecoveredLogs DAMAGED_ORDERS = new RecoveredLogs(
            Map.of(),
            Map.of(
                    ORDERS,
                    new InactiveReplicaFiles(
                            Optional.of(new PartitionId(TOPIC, 0)), InactiveReplicaFiles.Condition.DAMAGED)),
            Set.of(),
            Map.of());

    private final HostFixture.TestDisk disk = new HostFixture.TestDisk(1);
    private final FaultyFileStore files = disk.files;
    private final ClusterImage image = ClusterImage.empty();
    private final String place = "unclaimed/" + image.index();

    @Test
    void aLogIsKeptWithTheJournalThatItReliesOn() throws IOException {
        try (LockedLogDirectory storage = LockedLogDirectory.open(HostFixture.SELF, disk)) {
            createLog(storage);
            AtomicFileIo.replaceText(files, "orders-0/" + MARK.fileName(), "");
            AtomicFileIo.replaceText(files, MARK.journal().fileName(), "its records");
            AtomicFileIo.replaceText(files, new JournalId(2).fileName(), "other records");

            UnclaimedLogPreserver.keep(storage, NO_DAMAGE, image, HostFixture.SELF);
        }

        assertThat(files.list(place)).containsExactly(MARK.journal().fileName(), "orders-0");
        assertThat(files.list(place + "/orders-0")).contains(SEGMENT, MARK.fileName());
    }

    /** Without its start, an import would bring back the deleted records that the first segment still has. */
    @Test
    void aLogIsKeptWithItsStart() throws IOException {
        try (LockedLogDirectory storage = LockedLogDirectory.open(HostFixture.SELF, disk)) {
            PartitionLog log =
                    storage.directory().folders().createPartition(ORDERS, TOPIC, FlushMode.COMMIT, LogConfig.DEFAULTS);
            log.startOver(40, 0, List.of());
            RecoveredLogs found =
                    new RecoveredLogs(Map.of(new PartitionId(TOPIC, 0), log), Map.of(), Set.of(), Map.of());

            UnclaimedLogPreserver.keep(storage, found, image, HostFixture.SELF);
            log.abandon();
        }

        assertThat(AtomicFileIo.readText(files, place + "/log-start-offset-checkpoint"))
                .contains("\norders 0 40\n");
    }

    @Test
    void aLogThatIsSetAsideIsKeptEvenIfItsSuccessorIsClaimed() throws IOException {
        try (LockedLogDirectory storage = LockedLogDirectory.open(HostFixture.SELF, disk)) {
            createLog(storage);
            storage.directory().setAsideLogs().add(LogFolder.inUse(ORDERS), TOPIC, LogFolder.State.DAMAGED, 0);
            createLog(storage);

            UnclaimedLogPreserver.keep(storage, NO_DAMAGE, claimingOrders(), HostFixture.SELF);
        }

        String damaged = "orders-0." + TOPIC + "-damaged";
        assertThat(files.list("unclaimed/20")).containsExactly(damaged);
        assertThat(files.list("unclaimed/20/" + damaged)).contains(SEGMENT);
    }

    @Test
    void aLaterStartDoesNotKeepAReplicaThatHasMovedAway() throws IOException {
        try (LockedLogDirectory storage = LockedLogDirectory.open(HostFixture.SELF, disk)) {
            createLog(storage);
            storage.directory().setAsideLogs().add(LogFolder.inUse(ORDERS), TOPIC, LogFolder.State.REMOVED, 0);
            createLog(storage);

            UnclaimedLogPreserver.keepUnclaimed(storage, NO_DAMAGE, image, HostFixture.SELF);
        }

        assertThat(files.list(place)).containsExactly("orders-0");
    }

    @Test
    void aDamagedLogIsKeptEvenIfItIsClaimed() throws IOException {
        try (LockedLogDirectory storage = LockedLogDirectory.open(HostFixture.SELF, disk)) {
            createLog(storage);

            UnclaimedLogPreserver.keep(storage, DAMAGED_ORDERS, claimingOrders(), HostFixture.SELF);
        }

        assertThat(files.list("unclaimed/20")).containsExactly("orders-0-damaged");
        assertThat(files.list("unclaimed/20/orders-0-damaged")).contains(SEGMENT);
    }

    @Test
    void aDamagedLogThatIsNotClaimedKeepsItsNameForAnImport() throws IOException {
        try (LockedLogDirectory storage = LockedLogDirectory.open(HostFixture.SELF, disk)) {
            createLog(storage);

            UnclaimedLogPreserver.keep(storage, DAMAGED_ORDERS, image, HostFixture.SELF);
        }

        assertThat(files.list(place)).containsExactly("orders-0");
    }

    @Test
    void aCompleteCopyFromAnotherDirectoryIsKept() throws IOException {
        String copy = "orders-0." + TOPIC + "-future";
        try (LockedLogDirectory storage = LockedLogDirectory.open(HostFixture.SELF, disk)) {
            createLog(storage);
            files.rename("orders-0", copy);
        }
        try (LockedLogDirectory storage = LockedLogDirectory.open(HostFixture.SELF, disk)) {
            UnclaimedLogPreserver.keep(storage, NO_DAMAGE, image, HostFixture.SELF);
        }

        assertThat(files.list(place + "/" + copy)).contains(SEGMENT);
    }

    private ClusterImage claimingOrders() {
        MetadataRecord topic =
                MetadataRecord.TopicRecord.neverRestored(TOPIC, "orders", 1, FlushMode.COMMIT, new TreeMap<>(), false);
        MetadataRecord partition = MetadataRecord.PartitionRecord.unpinned(
                new PartitionId(TOPIC, 0),
                List.of(new ReplicaAssignment(HostFixture.SELF, disk.id)),
                List.of(HostFixture.SELF),
                List.of(),
                List.of(),
                -1,
                0,
                0,
                -1,
                Optional.empty());
        return image.apply(20, List.of(topic, partition));
    }

    private static void createLog(LockedLogDirectory storage) throws IOException {
        storage.directory()
                .folders()
                .createPartition(ORDERS, TOPIC, FlushMode.COMMIT, LogConfig.DEFAULTS)
                .abandon();
    }
}
