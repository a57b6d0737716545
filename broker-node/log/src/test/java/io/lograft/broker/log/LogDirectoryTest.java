package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.ReplicaCheckpoint;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.DeferredDirectoryDeleter;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FaultyFileStore.Loss;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogDirectoryTest {
    private static final TopicPartition A = new TopicPartition("a-b", 3);
    private static final TopicId ID = new TopicId(1, 2);

    private final FaultyFileStore store = new FaultyFileStore();

    private LogDirectory opened() throws IOException {
        return opened("boot");
    }

    private LogDirectory opened(String boot) throws IOException {
        LogDirectory directory = LogDirectory.open(store, boot);
        directory.beginWriting();
        return directory;
    }

    /** Holds a directory until its input ends; for the test of two processes. */
    static final class Holder {
        private Holder() {}

        public static void main(String[] arguments) throws IOException {
            LogDirectory directory = LogDirectory.open(NioFileStore.createAt(arguments[0]), "");
            System.out.println("held");
            int end = System.in.read();
            directory.close();
            System.exit(end < 0 ? 0 : 1);
        }
    }

    @Test
    void oneProcessAtATime(@TempDir File root) throws Exception {
        Process process = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElseThrow(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Holder.class.getName(),
                        root.getPath())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            assertThat(output.readLine()).isEqualTo("held");
            NioFileStore same = NioFileStore.createAt(root.getPath());
            assertThatThrownBy(() -> LogDirectory.open(same, ""))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("another process");
            process.getOutputStream().close();
            assertThat(process.waitFor()).isZero();
            LogDirectory.open(same, "").close();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aSecondOpenInTheSameProcessIsRefused() throws IOException {
        LogDirectory first = LogDirectory.open(store, "boot");
        assertThatThrownBy(() -> LogDirectory.open(store, "boot")).hasMessageContaining("in use");
        first.close();
        LogDirectory.open(store, "boot").close();
    }

    @Test
    void theIdentityOfADirectorySurvivesACrash() throws IOException {
        LogDirectory directory = opened();
        assertThat(directory.identity()).isEmpty();
        LogDirectory.Identity identity = new LogDirectory.Identity("cluster", "directory", 4, 99);
        directory.recordIdentity(identity);
        store.crash(Loss.ALL, 0);
        assertThat(opened().identity()).contains(identity);
        AtomicFileIo.replace(store, "meta.properties", "version=1\n".getBytes(StandardCharsets.UTF_8));
        store.crash(Loss.ALL, 0);
        assertThatThrownBy(this::opened).hasMessageContaining("cluster.id is missing");
    }

    @Test
    void tellsHowTheLastProcessStopped() throws IOException {
        LogDirectory first = opened();
        assertThat(first.lastStop()).isEqualTo(new LogDirectory.LastStop(false, false));
        first.closeCleanly();
        LogDirectory second = LogDirectory.open(store, "boot");
        assertThat(second.lastStop()).isEqualTo(new LogDirectory.LastStop(true, true));
        second.close();
        assertThat(opened().lastStop().isClean()).isTrue();
        store.crash(Loss.ALL, 0);
        LogDirectory third = LogDirectory.open(store, "another boot");
        assertThat(third.lastStop()).isEqualTo(new LogDirectory.LastStop(false, false));
    }

    @Test
    void anUnsafeStopIsRememberedUntilItsLossesAreReported() throws IOException {
        LogDirectory first = opened();
        first.recordIdentity(new LogDirectory.Identity("cluster", "directory", 1, 5));
        store.crash(Loss.ALL, 0);
        LogDirectory.LastStop unsafe = new LogDirectory.LastStop(false, false);
        // Killed before it could tell.
        LogDirectory second = opened("second boot");
        assertThat(second.lastStop()).isEqualTo(unsafe);
        store.crash(Loss.NONE, 0);
        // Stopped in an orderly way, but still before.
        LogDirectory third = opened("second boot");
        assertThat(third.lastStop()).isEqualTo(unsafe);
        third.closeCleanly();
        LogDirectory fourth = opened("second boot");
        assertThat(fourth.lastStop()).isEqualTo(unsafe);
        fourth.lossesReported();
        store.crash(Loss.NONE, 0);
        assertThat(opened("second boot").lastStop()).isEqualTo(new LogDirectory.LastStop(false, true));
    }

    @Test
    void aDirectoryWhoseFsyncFailedWaitsForTheNextBoot() throws IOException {
        LogDirectory directory = opened();
        directory.markFailed();
        assertThatThrownBy(directory::closeCleanly).isInstanceOf(IllegalStateException.class);
        directory.close();
        assertThatThrownBy(() -> LogDirectory.open(store, "boot")).hasMessageContaining("fsync failed");
        LogDirectory.open(store, "another boot").close();
    }

    @Test
    void aCheckpointWithALineThatIsNoEntryIsAsGoodAsMissing() throws IOException {
        for (String line : List.of("a-b 0", "a-b zero 5", "a-b 0 five", "a-b -1 5", "")) {
            store.createDirectory("c-1");
            CheckpointFile.replace(store, "replication-offset-checkpoint", List.of("c 1 7", line));
            try (LogDirectory directory = LogDirectory.open(store, "boot")) {
                assertThat(directory.checkpoints().highWatermark(new TopicPartition("c", 1)))
                        .as("with the line '%s'", line)
                        .isZero();
            }
        }
    }

    @Test
    void createsListsAndDeletesPartitions() throws IOException {
        LogDirectory directory = opened();
        PartitionLog log = directory.folders().createPartition(A, ID, FlushMode.COMMIT, LogHarness.SMALL);
        store.createDirectory("not a partition");
        assertThat(topicsIn(directory)).isEqualTo(Map.of(A, ID));
        assertThatThrownBy(() -> directory.folders().createPartition(A, ID, FlushMode.COMMIT, LogHarness.SMALL))
                .isInstanceOf(IllegalStateException.class);
        log.abandon();
        directory.folders().deletePartition(A, ID);
        directory
                .folders()
                .createPartition(A, ID, FlushMode.COMMIT, LogHarness.SMALL)
                .abandon();
        directory.folders().deletePartition(A, ID);
        assertThat(topicsIn(directory)).isEmpty();
        assertThat(new DeferredDirectoryDeleter(store).delete(() -> false)).isEqualTo(2);
        assertThat(new DeferredDirectoryDeleter(store).delete(() -> false)).isZero();
        assertThat(store.list("")).noneMatch(name -> name.startsWith("a-b"));
        assertThat(store.openFiles()).isEmpty();
    }

    @Test
    void partitionsOfTheLongestTopicNamesAreMadeAndDeleted() throws IOException {
        LogDirectory directory = opened();
        for (String topic : List.of("a".repeat(214), "b".repeat(248) + "1", "b".repeat(248) + "2")) {
            TopicId id = new TopicId(7, topic.charAt(topic.length() - 1));
            TopicPartition name = new TopicPartition(topic, 9_999);
            directory
                    .folders()
                    .createPartition(name, id, FlushMode.COMMIT, LogHarness.SMALL)
                    .abandon();
            assertThat(topicsIn(directory)).isEqualTo(Map.of(name, id));
            directory.folders().deletePartition(name, id);
            assertThat(topicsIn(directory)).isEmpty();
        }
        assertThat(new DeferredDirectoryDeleter(store).delete(() -> false)).isEqualTo(3);
    }

    private static Map<TopicPartition, TopicId> topicsIn(LogDirectory directory) throws IOException {
        return directory.inventory().entries(LogFolder.State.IN_USE).stream()
                .collect(Collectors.toMap(
                        log -> log.folder().partition(), log -> log.topic().orElseThrow()));
    }

    @Test
    void aRenameThatFailsAtAnyStepKeepsTheRecoveryPointForItsRetry() throws IOException {
        TopicPartition sealed = new TopicPartition("sealed", 3);
        LogDirectory first = opened();
        createWithCheckpoint(first);
        first.checkpoints().write(Map.of(A, new ReplicaCheckpoint(new RecoveryPoint(7, 0), 7, 0)));
        store.crash(Loss.ALL, 0);
        boolean isDone = false;
        for (int step = 1; !isDone; step++) {
            FaultyFileStore disk = store.copy();
            LogDirectory directory = LogDirectory.open(disk, "boot");
            disk.failAt(step, FaultyFileStore.Fault.IO_ERROR);
            try {
                directory.folders().renamePartition(A, sealed);
                isDone = true;
            } catch (IOException failed) {
                assertThat(topicsIn(directory)).containsOnlyKeys(A);
                directory.folders().renamePartition(A, sealed);
            }
            disk.crash(Loss.ALL, 0);
            assertThat(LogDirectory.open(disk, "boot")
                            .folders()
                            .find(sealed)
                            .orElseThrow()
                            .offsets()
                            .recoveryPoint())
                    .isEqualTo(7);
        }
    }

    /** Version 0.6.0 has a copy's checkpoint under its topic id, and versions before 0.5.0 under its name. */
    @Test
    void aCopyKeepsTheCheckpointThatAnOlderVersionHasWritten() throws IOException {
        store.createDirectory(LogFolder.ofCopy(A, ID).name());
        CheckpointFile.replace(store, "recovery-point-offset-checkpoint", List.of(ID + "~future 3 9", "a-b 3 7"));
        CheckpointFile.replace(store, "replication-offset-checkpoint", List.of(ID + "~future 3 8", "a-b 3 7"));
        CheckpointFile.replace(store, "log-start-offset-checkpoint", List.of(ID + "~future 3 2", "a-b 3 1"));
        try (LogDirectory unconverted = LogDirectory.open(store, "boot")) {
            assertThat(unconverted
                            .inventory()
                            .entries(LogFolder.State.COPY)
                            .getFirst()
                            .offsets())
                    .isEqualTo(new InventoryEntry.Offsets(9, 8, 2));
        }

        CheckpointFile.replace(store, "log-start-offset-checkpoint", List.of("a-b 3 1"));
        store.crash(Loss.ALL, 0);
        assertThat(opened().inventory().entries(LogFolder.State.COPY).getFirst().offsets())
                .isEqualTo(new InventoryEntry.Offsets(7, 7, 1));
    }

    @Test
    void aPartitionWithACheckpointIsDeletedOnAFullDisk() throws IOException {
        LogDirectory directory = opened();
        createWithCheckpoint(directory);
        store.capacityBytes(0);
        directory.folders().deletePartition(A, ID);
        assertThat(topicsIn(directory)).isEmpty();
    }

    private static void createWithCheckpoint(LogDirectory directory) throws IOException {
        directory
                .folders()
                .createPartition(A, ID, FlushMode.COMMIT, LogHarness.SMALL)
                .abandon();
        directory.checkpoints().write(Map.of(A, new ReplicaCheckpoint(new RecoveryPoint(0, 0), 0, 0)));
    }

    @Test
    void aRecreatedPartitionIgnoresTheOldOnesCheckpoints() throws IOException {
        LogDirectory directory = opened();
        PartitionLog old = directory.folders().createPartition(A, ID, FlushMode.COMMIT, LogHarness.SMALL);
        directory.checkpoints().write(Map.of(A, new ReplicaCheckpoint(new RecoveryPoint(50, 0), 40, 30)));
        old.abandon();
        directory.folders().deletePartition(A, ID);
        directory.folders().createPartition(A, new TopicId(5, 5), FlushMode.COMMIT, LogHarness.SMALL);
        assertThat(directory.checkpoints().highWatermark(A)).isZero();
        // The folder is durable, and the inventory does not list it yet.
        store.syncDirectory("");
        store.crash(Loss.ALL, 0);
        LogDirectory again = opened();
        PartitionLog log = again.opener().openPartition(A, LogHarness.SMALL, 100);
        assertThat(again.checkpoints().highWatermark(A)).isZero();
        assertThat(log.logEndOffset()).isZero();
        assertThat(log.topicId()).isEqualTo(new TopicId(5, 5));
    }

    @Test
    void aRecreatedPartitionIgnoresTheOldOnesCheckpointsAfterATruncationAndACrash() throws IOException {
        LogDirectory directory = opened();
        PartitionLog old = directory.folders().createPartition(A, ID, FlushMode.COMMIT, LogHarness.SMALL);
        directory.checkpoints().write(Map.of(A, new ReplicaCheckpoint(new RecoveryPoint(2, 0), 2, 0)));
        old.abandon();
        directory.folders().deletePartition(A, ID);
        PartitionLog log =
                directory.folders().createPartition(A, new TopicId(5, 5), FlushMode.COMMIT, LogHarness.SMALL);
        for (String value : List.of("a", "b", "c", "d")) {
            log.appendAsLeader(Batches.of(1, value), 0, 1);
        }
        log.truncateTo(3, 1);
        store.crash(Loss.ALL, 0);
        assertThat(opened().checkpoints().highWatermark(A)).isZero();
    }

    @Test
    void checkpointsHaveKafkasLayoutAndSurviveACrash() throws IOException {
        LogDirectory directory = opened();
        createWithCheckpoint(directory);
        directory.checkpoints().write(Map.of(A, new ReplicaCheckpoint(new RecoveryPoint(50, 0), 40, 30)));
        assertThat(AtomicFileIo.read(store, "recovery-point-offset-checkpoint"))
                .asString()
                .matches("0\n1\na-b 3 50\ncrc [0-9a-f]{8}\n");
        assertThat(AtomicFileIo.read(store, "replication-offset-checkpoint"))
                .asString()
                .matches("0\n1\na-b 3 40\ncrc [0-9a-f]{8}\n");
        assertThat(AtomicFileIo.read(store, "log-start-offset-checkpoint"))
                .asString()
                .matches("0\n1\na-b 3 30\ncrc [0-9a-f]{8}\n");
        store.crash(Loss.ALL, 0);
        LogDirectory again = opened();
        assertThat(again.checkpoints().highWatermark(A)).isEqualTo(40);
        assertThat(again.checkpoints().highWatermark(new TopicPartition("other", 0)))
                .isZero();
    }

    @Test
    void aNewMountCountsAsAReboot() throws IOException {
        FaultyFileStore disk = new FaultyFileStore();
        List<Boolean> keptCaches = new ArrayList<>();
        for (String mount : List.of("", "7", "7", "8", "")) {
            try (LogDirectory opened = LogDirectory.open(disk, "boot", mount)) {
                keptCaches.add(opened.lastStop().isSameBoot());
                opened.beginWriting();
            }
        }
        assertThat(keptCaches).containsExactly(false, true, true, false, false);
    }
}
