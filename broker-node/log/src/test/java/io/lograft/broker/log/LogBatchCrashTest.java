package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.log.directory.InventoryEntry;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.LogFolders;
import io.lograft.broker.log.io.DeferredDirectoryDeleter;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FaultyFileStore.Fault;
import io.lograft.broker.log.io.FaultyFileStore.Loss;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.ForwardingStore;
import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs that are created or deleted together share fsyncs, and a crash at any operation leaves each whole or absent. */
@Tag("seeded")
final class LogBatchCrashTest {
    private static final TopicId FIRST = new TopicId(1, 1);
    private static final TopicId SUCCESSOR = new TopicId(1, 2);

    private FaultyFileStore disk;
    private LogDirectory directory;
    private List<TopicPartition> names;
    private int directorySyncs;
    private String unrenamable = "";

    /** The topic of each log that has an acknowledged record, until its deletion begins. */
    private final Map<TopicPartition, TopicId> acknowledged = new HashMap<>();

    private boolean isFirstDeleted;

    private void begin(int logCount) throws IOException {
        disk = new FaultyFileStore();
        names = IntStream.range(0, logCount)
                .mapToObj(i -> new TopicPartition("t", i))
                .toList();
        acknowledged.clear();
        isFirstDeleted = false;
        directory = LogDirectory.open(watched(), "boot");
        directory.beginWriting();
        directory.recordIdentity(new LogDirectory.Identity("cluster", "directory", 1, 1));
    }

    private FileStore watched() {
        return new ForwardingStore(disk) {
            @Override
            public void syncDirectory(String folder) throws IOException {
                directorySyncs++;
                super.syncDirectory(folder);
            }

            @Override
            public void rename(String from, String to) throws IOException {
                if (from.equals(unrenamable)) {
                    throw new AccessDeniedException(from);
                }
                super.rename(from, to);
            }
        };
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30})
    void onlyTheOwnFilesOfANewLogCostFsyncsForEachLog(int logCount) throws IOException {
        begin(logCount);

        long before = fsyncs();
        create(FIRST).forEach(PartitionLog::abandon);
        assertThat(fsyncs() - before).isEqualTo(2 * logCount + 3);

        before = fsyncs();
        assertThat(deleteFirst().deleted()).isEqualTo(names);
        assertThat(new DeferredDirectoryDeleter(directory.store()).delete(() -> false))
                .isEqualTo(logCount);
        assertThat(fsyncs() - before).isEqualTo(4);
    }

    private long fsyncs() {
        return disk.forces() + directorySyncs;
    }

    /** After an I/O error the process is killed, and the power goes after the next one has started. */
    @ParameterizedTest
    @CsvSource({
        "POWER_CUT, ALL, 0",
        "POWER_CUT, SOME, 1",
        "POWER_CUT, SOME, 2",
        "POWER_CUT, NONE, 0",
        "IO_ERROR, NONE, 0"
    })
    @Tag("long")
    void aCrashAtAnyOperationLosesNoRecordAndBringsNoDeletedLogBack(Fault fault, Loss loss, int variant)
            throws IOException {
        boolean isFinished = false;
        int operation = 0;
        while (!isFinished) {
            begin(3);
            long before = disk.operations();
            disk.failAt(++operation, fault);
            try {
                createAndWrite(FIRST);
                deleteFirst();
                createAndWrite(SUCCESSOR);
                new DeferredDirectoryDeleter(disk).delete(() -> false);
                isFinished = disk.operations() - before < operation;
            } catch (IOException crash) {
                assertThat(disk.operations() - before).isGreaterThanOrEqualTo(operation);
            }
            disk.crash(loss, 1_000_003L * variant + 7_919L * operation);
            restartAndCheck("operation " + operation);
            disk.crash(Loss.ALL, 0);
            restartAndCheck("a power cut after the start that followed operation " + operation);
        }
        assertThat(operation).isGreaterThan(100);
    }

    @Test
    void aCheckpointListsNoFolderThatAPowerCutCanTake() throws IOException {
        begin(1);
        directory.folders().createPartition(names.getFirst(), FIRST, FlushMode.COMMIT, LogHarness.SMALL);
        directory.checkpoints().write(Map.of());

        disk.crash(Loss.ALL, 0);

        assertThat(restartAndCheck("after the checkpoint")).hasSize(1);
    }

    static LongStream seeds() {
        return TestSeeds.of(4).stream();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aPurgeThatOvertakesTheFsyncOfADeletionLeavesNoPartOfALog(long seed) throws IOException {
        begin(3);
        createAndWrite(FIRST);
        DeferredDirectoryDeleter deleter = new DeferredDirectoryDeleter(disk);
        for (TopicPartition name : names) {
            deleter.markWithoutSync(name.toString(), name.toString(), "");
        }
        deleter.delete(() -> false);

        disk.crash(Loss.SOME, seed);

        assertThat(LogFolder.list(disk, state -> true)).isEmpty();
    }

    @Test
    void aFolderThatCannotBeRenamedFailsOnlyItsOwnDeletion() throws IOException {
        begin(3);
        createAndWrite(FIRST);
        unrenamable = "t-1";

        LogFolders.Deletions outcome = directory.folders().deletePartitions(logsOf(FIRST));

        assertThat(outcome.deleted()).containsExactly(names.get(0), names.get(2));
        assertThat(outcome.failures()).containsOnlyKeys(names.get(1));
    }

    @Test
    void aRepeatedDeletionMakesUpForItsFailedFsync() throws IOException {
        begin(1);
        createAndWrite(FIRST);
        // Two writes and two fsyncs of the inventory, and the rename, come first.
        disk.failAt(6, Fault.IO_ERROR);
        assertThatThrownBy(this::deleteFirst).isInstanceOf(IOException.class);
        assertThat(disk.exists("t-0")).isFalse();

        deleteFirst();
        disk.crash(Loss.ALL, 0);

        assertThat(restartAndCheck("after the second deletion")).isEmpty();
    }

    private List<PartitionLog> create(TopicId topic) throws IOException {
        List<PartitionLog> logs = new ArrayList<>();
        for (TopicPartition name : names) {
            logs.add(directory.folders().createPartition(name, topic, FlushMode.COMMIT, LogHarness.SMALL));
        }
        for (TopicPartition name : names) {
            directory.folders().requireListed(name);
        }
        return logs;
    }

    private void createAndWrite(TopicId topic) throws IOException {
        for (PartitionLog log : create(topic)) {
            log.appendAsLeader(Batches.of(timeOf(topic), "value"), 0, 1_000);
            PartitionFlushRound round = log.beginFlush();
            round.run();
            assertThat(log.completeFlush(round)).isTrue();
            acknowledged.put(log.name(), topic);
            log.abandon();
        }
    }

    private static long timeOf(TopicId topic) {
        return topic.equals(FIRST) ? 1_000 : 2_000;
    }

    private LogFolders.Deletions deleteFirst() throws IOException {
        acknowledged.clear();
        LogFolders.Deletions outcome = directory.folders().deletePartitions(logsOf(FIRST));
        if (!outcome.failures().isEmpty()) {
            throw outcome.failures().values().iterator().next();
        }
        isFirstDeleted = true;
        return outcome;
    }

    private Map<TopicPartition, TopicId> logsOf(TopicId topic) {
        Map<TopicPartition, TopicId> logs = new LinkedHashMap<>();
        names.forEach(name -> logs.put(name, topic));
        return logs;
    }

    private List<InventoryEntry> restartAndCheck(String when) throws IOException {
        directory = LogDirectory.open(disk, "later boot");
        directory.beginWriting();
        assertThat(directory.inventory().missing()).as(when).isEmpty();
        List<InventoryEntry> found = directory.inventory().entries(LogFolder.State.IN_USE);
        Map<TopicPartition, TopicId> withRecord = new HashMap<>();
        for (InventoryEntry entry : found) {
            PartitionLog log = directory.opener().openLog(entry.folder(), LogHarness.SMALL, 3_000);
            assertThat(log.damage().ranges()).as(when).isEmpty();
            assertThat(isFirstDeleted && log.topicId().equals(FIRST)).as(when).isFalse();
            Optional<Long> timeMs = log.offsetForTime(0, Long.MAX_VALUE).map(OffsetAndTime::timestampMs);
            if (timeMs.isPresent()) {
                assertThat(timeMs).as(when).contains(timeOf(log.topicId()));
                withRecord.put(log.name(), log.topicId());
            }
            log.abandon();
        }
        assertThat(withRecord).as(when).containsAllEntriesOf(acknowledged);
        assertThat(directory.inventory().takeWarnings())
                .as(when)
                .noneMatch(text -> text.contains("partition.metadata"));
        return found;
    }
}
