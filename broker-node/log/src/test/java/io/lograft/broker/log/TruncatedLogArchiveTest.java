package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.NioFileStore;
import io.lograft.model.EpochStart;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a real disk, where a link shares its bytes with the segment. */
final class TruncatedLogArchiveTest {
    @TempDir
    Path root;

    @Test
    void keptRecordsSurviveTheTruncationAndLaterAppends() throws IOException {
        NioFileStore store = new NioFileStore(root);
        try (LogDirectory directory = LogDirectory.open(store, "")) {
            PartitionLog log = directory
                    .folders()
                    .createPartition(
                            new TopicPartition("orders", 0),
                            LogHarness.ID,
                            FlushMode.COMMIT,
                            LogConfig.DEFAULTS.withSegmentBytes(1_024));
            for (int i = 0; i < 6; i++) {
                log.appendAsLeader(Batches.of(1_000, "old".repeat(130)), 1, 1_000);
            }

            String kept = log.archiveFrom(1);
            assertThat(Files.isSameFile(
                            root.resolve(kept + "/00000000000000000002.log"),
                            root.resolve("orders-0/00000000000000000002.log")))
                    .isTrue();
            log.truncateTo(1, 1_000);
            log.appendAsLeader(Batches.of(1_000, "new"), 2, 1_000);
            log.abandon();

            store.rename(kept, "rescued-0");
            PartitionLog rescued =
                    directory.opener().openPartition(new TopicPartition("rescued", 0), LogConfig.DEFAULTS, 1_000);
            assertThat(rescued.epochs()).containsExactly(new EpochStart(1, 1));
            assertThat(rescued.logEndOffset()).isEqualTo(6);
            rescued.abandon();
        }
    }

    @Test
    void theSegmentsOfAFollowerThatStartsOverStayReadableAndAreNotArchivedForAnOlderElection() throws IOException {
        NioFileStore store = new NioFileStore(root);
        try (LogDirectory directory = LogDirectory.open(store, "")) {
            PartitionLog log = directory
                    .folders()
                    .createPartition(LogHarness.NAME, LogHarness.ID, FlushMode.COMMIT, LogHarness.SMALL);
            for (int i = 0; i < 6; i++) {
                log.appendAsLeader(Batches.of(1_000, "old".repeat(130)), 5, 1_000);
            }
            RepairBatches last = log.damage().readIntact(5, 1);

            assertThat(log.damage().setAsideSegments()).isTrue();
            log.startOver(0, 9, List.of());
            log.appendAsLeader(Batches.of(1_000, "new"), 6, 1_000);
            log.abandon();

            assertThat(directory.setAsideLogs().find()).singleElement().satisfies(found -> {
                assertThat(new KeptLogReader(store)
                                .read(found.folder().name(), 5, 1)
                                .batches())
                        .isEqualTo(last.batches());
                assertThat(found.folder().state()).isEqualTo(LogFolder.State.DAMAGED);
                assertThat(found.lastEpoch()).isEqualTo(5);
            });
        }
    }
}
