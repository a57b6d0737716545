package io.lograft.broker.log.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.LogFolderFiles;
import io.lograft.broker.log.RecoveryPoint;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FaultyFileStore.Fault;
import io.lograft.broker.log.io.FaultyFileStore.Loss;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Creates, checkpoints, renames, moves and deletes logs that share few names and topic ids. Some starts find an older
 * directory to convert. A kill or a power cut comes at a random operation, and a converted directory then suffers one fault. The
 * next start must give each log its own last checkpoint, and miss exactly the folder that the fault has taken.
 */
final class InventoryCrashTest {

    private static final int SEEDS = 100;
    private static final int STARTS = 8;
    private static final List<TopicPartition> NAMES =
            Stream.of("a", "b", "c").map(topic -> new TopicPartition(topic, 0)).toList();
    private static final List<TopicId> TOPICS = List.of(new TopicId(1, 1), new TopicId(1, 2), new TopicId(1, 3));

    @Test
    @Tag("slow")
    @Tag("seeded")
    void eachLogKeepsItsOwnCheckpointAndOnlyALostFolderIsMissing() throws IOException {
        int lostFolders = 0;
        for (long seed : TestSeeds.atLeast(SEEDS).toArray()) {
            History history = new History(seed);
            for (int start = 0; start < STARTS; start++) {
                history.runUntilCrash();
                history.restart("seed " + seed + ", start " + start);
            }
            lostFolders += history.lostFolders;
        }
        assertThat(lostFolders).isPositive();
    }

    private static final class History {
        private final Random random;
        private final FaultyFileStore disk = new FaultyFileStore();
        /** The high watermarks that each log may have after a crash. No two checkpoints have the same. */
        private final Map<TopicId, Set<Long>> checkpoints = new HashMap<>();
        /** The logs that a crash must not take away. */
        private final Set<TopicId> durable = new HashSet<>();
        /** What a crash in the current step may leave as missing, although no folder was lost. */
        private Predicate<InventoryEntry> isExcused = entry -> false;

        private LogDirectory directory;
        private long lastOffset;
        private int lostFolders;

        History(long seed) throws IOException {
            random = new Random(seed);
            directory = LogDirectory.open(disk, "boot");
            directory.beginWriting();
            directory.recordIdentity(new LogDirectory.Identity("cluster", "directory", 1, 1));
        }

        void runUntilCrash() throws IOException {
            boolean converts = random.nextInt(3) == 0;
            if (converts) {
                directory.close();
                UnconvertedLogDirectory.make(disk);
                directory = LogDirectory.open(disk, "boot");
            }
            // After an I/O error the process is killed, and the page cache stays.
            disk.failAt(
                    1 + random.nextInt(converts ? 50 : 150), random.nextBoolean() ? Fault.POWER_CUT : Fault.IO_ERROR);
            isExcused = entry -> false;
            try {
                if (converts) {
                    directory.beginWriting();
                }
                while (true) {
                    step();
                }
            } catch (IOException crash) {
                disk.crash(
                        disk.isPowerless()
                                ? List.of(Loss.ALL, Loss.SOME, Loss.NONE).get(random.nextInt(3))
                                : Loss.NONE,
                        random.nextLong());
                disk.clearFault();
            }
        }

        private void step() throws IOException {
            isExcused = entry -> false;
            TopicPartition name = NAMES.get(random.nextInt(NAMES.size()));
            TopicId topic = TOPICS.get(random.nextInt(TOPICS.size()));
            Optional<InventoryEntry> holder = directory.folders().find(name);
            Optional<InventoryEntry> log = logOf(topic);
            if (holder.isPresent()) {
                change(name, holder.get().topic().orElseThrow());
            } else if (log.isPresent()) {
                if (log.get().state() == LogFolder.State.COPY) {
                    directory.copies().promote(log.get(), name);
                } else {
                    directory.folders().renamePartition(log.get().folder().partition(), name);
                }
            } else {
                add(name, topic);
            }
        }

        private void add(TopicPartition name, TopicId topic) throws IOException {
            if (random.nextBoolean()) {
                checkpoints.put(topic, Set.of(0L));
                directory
                        .folders()
                        .createPartition(name, topic, FlushMode.COMMIT, LogConfig.DEFAULTS)
                        .abandon();
                directory.folders().requireListed(name);
            } else {
                checkpoints.put(topic, Set.of(0L, ++lastOffset));
                String copy = LogFolder.ofCopy(name, topic).name();
                new LogFolderFiles(disk, copy + "-new").createEmpty(topic, FlushMode.COMMIT, OptionalInt.empty());
                disk.syncDirectory(copy + "-new");
                disk.rename(copy + "-new", copy);
                disk.syncDirectory("");
                directory.copies().add(name, topic, checkpointAt(lastOffset));
                checkpoints.put(topic, Set.of(lastOffset));
            }
            durable.add(topic);
        }

        private void change(TopicPartition name, TopicId topic) throws IOException {
            switch (random.nextInt(5)) {
                case 0 -> {
                    durable.remove(topic);
                    allow(topic, 0);
                    directory.folders().deletePartition(name, topic);
                }
                case 1 -> {
                    durable.remove(topic);
                    isExcused = entry -> entry.folder().partition().equals(name)
                            || entry.topic().equals(Optional.of(topic));
                    directory.setAsideLogs().add(LogFolder.inUse(name), topic, LogFolder.State.REMOVED, 0);
                    directory.folders().writeRemovals();
                }
                default -> {
                    allow(topic, ++lastOffset);
                    directory.checkpoints().write(Map.of(name, checkpointAt(lastOffset)));
                    // A replica does this once its checkpoint is written.
                    disk.delete(name + "/truncation-point");
                    disk.syncDirectory(name.toString());
                    checkpoints.put(topic, Set.of(lastOffset));
                }
            }
        }

        private void allow(TopicId topic, long offset) {
            Set<Long> allowed = new HashSet<>(checkpoints.get(topic));
            allowed.add(offset);
            checkpoints.put(topic, allowed);
        }

        void restart(String when) throws IOException {
            boolean isConverted = new MetaPropertiesFile(disk).hasInventory();
            Optional<TopicId> lost = isConverted ? injectFault() : Optional.empty();
            directory = LogDirectory.open(disk, "boot");
            directory.beginWriting();

            List<InventoryEntry> missing = directory.inventory().missing();
            if (lost.isPresent()) {
                assertThat(missing).as(when).anyMatch(entry -> entry.topic().equals(lost));
            }
            assertThat(missing)
                    .as(when)
                    .allMatch(isExcused.or(
                            entry -> lost.isPresent() && entry.topic().equals(lost)));
            directory.lossesReported();
            directory.folders().forgetMissingLogs(any -> true);
            for (TopicId topic : TOPICS) {
                check(topic, when);
            }
        }

        private void check(TopicId topic, String when) throws IOException {
            Optional<InventoryEntry> log = logOf(topic);
            assertThat(log.isPresent() || !durable.contains(topic)).as(when).isTrue();
            if (log.isPresent() && !durable.contains(topic) && log.get().state() == LogFolder.State.COPY) {
                // The metadata does not point to a copy that may lack its checkpoint.
                directory.copies().delete(log.get());
            } else if (log.isPresent()) {
                long highWatermark = log.get().state() == LogFolder.State.COPY
                        ? log.get().offsets().highWatermark()
                        : directory
                                .checkpoints()
                                .highWatermark(log.get().folder().partition());
                assertThat(highWatermark).as(when).isIn(checkpoints.get(topic));
                durable.add(topic);
            }
        }

        /** Returns the topic whose folder is gone, if that is the fault. */
        private Optional<TopicId> injectFault() throws IOException {
            String file = random.nextBoolean() ? InventoryFile.NAME : InventoryFile.COPY_NAME;
            TopicId topic = TOPICS.get(random.nextInt(TOPICS.size()));
            Optional<String> folder = durable.contains(topic) ? folderOf(topic) : Optional.empty();
            switch (random.nextInt(6)) {
                case 0 -> disk.flipBit(file, random.nextInt((int) disk.sizeBytes(file)), random.nextInt(8));
                case 1 -> disk.cut(file, random.nextInt((int) disk.sizeBytes(file)));
                case 2 -> disk.delete(file);
                case 3 ->
                    CheckpointFile.replace(disk, "replication-offset-checkpoint", List.of("a 0 9999", "b 0 9999"));
                default -> {
                    if (folder.isPresent()) {
                        disk.rename(folder.get(), "lost" + ++lostFolders);
                        durable.remove(topic);
                        return Optional.of(topic);
                    }
                }
            }
            return Optional.empty();
        }

        private Optional<String> folderOf(TopicId topic) throws IOException {
            for (LogFolder folder : LogFolder.list(disk, state -> !state.isSetAside())) {
                if (new LogFolderFiles(disk, folder.name()).readTopic().equals(Optional.of(topic))) {
                    return Optional.of(folder.name());
                }
            }
            return Optional.empty();
        }

        private Optional<InventoryEntry> logOf(TopicId topic) throws IOException {
            return Stream.concat(
                            directory.inventory().entries(LogFolder.State.IN_USE).stream(),
                            directory.inventory().entries(LogFolder.State.COPY).stream())
                    .filter(log -> log.topic().equals(Optional.of(topic)))
                    .findFirst();
        }

        private static ReplicaCheckpoint checkpointAt(long offset) {
            return new ReplicaCheckpoint(new RecoveryPoint(offset, 0), offset, 0);
        }
    }
}
