package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicPartition;
import io.lograft.testing.TestSeeds;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A new leader epoch that only the journal confirms must survive a power cut while its segment leaves the journal. */
final class JournaledEpochCrashTest {
    private static final TopicPartition NAME = new TopicPartition("orders", 0);
    private static final long NOW_MS = 1_000;
    private static final int SEEDS = 12;

    enum Departure {
        TRUNCATION,
        ROLL
    }

    @ParameterizedTest
    @EnumSource(Departure.class)
    @Tag("seeded")
    void theFlushedBatchesStay(Departure departure) throws IOException {
        for (long seed : TestSeeds.of(SEEDS).toArray()) {
            boolean isOver = false;
            for (int at = 1; !isOver; at++) {
                FaultyFileStore store = new FaultyFileStore();
                isOver = departUntilPowerCut(store, departure, at);
                store.crash(FaultyFileStore.Loss.SOME, 1_000L * seed + at);

                try (LogDirectory directory = LogDirectory.open(store, "next boot")) {
                    directory.beginWriting();
                    assertThat(directory
                                    .opener()
                                    .openPartition(NAME, LogConfig.DEFAULTS, NOW_MS)
                                    .logEndOffset())
                            .as("seed %d, power cut at operation %d", seed, at)
                            .isGreaterThanOrEqualTo(2);
                }
            }
        }
    }

    /** Returns true if the departure has ended before that operation. */
    private static boolean departUntilPowerCut(FaultyFileStore store, Departure departure, int operation)
            throws IOException {
        LogDirectory directory = LogDirectory.open(store, LogHarness.BOOT);
        directory.beginWriting();
        Optional<WriteAheadJournal> journal = directory.journals().begin(1 << 20);
        PartitionLog log =
                directory.folders().createPartition(NAME, LogHarness.ID, FlushMode.COMMIT, LogConfig.DEFAULTS);
        directory.folders().requireListed(NAME);
        log.appendAsLeader(Batches.of(NOW_MS, "first"), 1, NOW_MS);
        JournalFlushes.flush(journal, List.of(log));
        log.appendAsLeader(Batches.of(NOW_MS, "second"), 4, NOW_MS);
        log.appendAsLeader(Batches.of(NOW_MS, "third"), 4, NOW_MS);
        assertThat(JournalFlushes.flush(journal, List.of(log))).isOne();

        store.failAt(operation, FaultyFileStore.Fault.POWER_CUT);
        try {
            if (departure == Departure.TRUNCATION) {
                log.truncateTo(2, NOW_MS);
            } else {
                long muchLaterMs = Long.MAX_VALUE / 2;
                log.appendAsLeader(Batches.of(muchLaterMs, "fourth"), 4, muchLaterMs);
                JournalFlushes.flush(journal, List.of(log));
            }
            return true;
        } catch (FaultyFileStore.PowerCut expected) {
            return false;
        }
    }
}
