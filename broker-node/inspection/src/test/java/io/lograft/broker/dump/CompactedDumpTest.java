package io.lograft.broker.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.Compactions;
import io.lograft.broker.log.FlushRound;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A partition that the broker has compacted. Its older snapshots name batches that are gone. */
final class CompactedDumpTest {
    private static final int BATCHES = 60;
    private static final LogConfig CONFIG = Compactions.compacted(LogConfig.DEFAULTS.withSegmentBytes(1024), 60_000);

    @TempDir
    private File root;

    private Path table;

    @BeforeEach
    void compact() throws IOException {
        SampleDirectory sample = SampleDirectory.open(root);
        PartitionLog log = sample.directory.createPartition(
                new TopicPartition("table", 0), new TopicId(7, 11), FlushMode.COMMIT, CONFIG);
        for (int i = 0; i < BATCHES; i++) {
            // A producer keeps all its batch headers until it has a recent batch in the compacted part.
            BatchOptions options = i < BATCHES / 2
                    ? BatchOptions.idempotent(Compression.NONE, 5, (short) 0, i)
                    : BatchOptions.plain(Compression.NONE);
            long nowMs = SampleDirectory.START_MS + i;
            log.appendAsLeader(Compactions.batch(options, nowMs, "key", "value " + i), 1, nowMs);
            FlushRound round = log.beginFlush();
            round.run();
            assertThat(log.completeFlush(round)).isTrue();
        }
        assertThat(Compactions.run(log, BATCHES, SampleDirectory.START_MS + BATCHES, Compactions.MUCH_MEMORY))
                .isPositive();
        log.closeCleanly();
        sample.closeCleanly();
        table = root.toPath().resolve("table-0");
    }

    @Test
    void isNoDamage() throws IOException {
        assertThat(Dumps.verify(table.toFile()).kind("problem")).isEmpty();
    }

    @Test
    void isNoDamageBeforeTheCompactionIsCheckpointed() throws IOException {
        Files.delete(table.resolve(FileNames.COMPACTION));

        assertThat(Dumps.verify(table.toFile()).kind("problem")).isEmpty();
    }

    @Test
    void anEmptyTimeIndexBesideOffsetEntriesIsStillDamage() throws IOException {
        Path orders = root.toPath().resolve("orders-0");
        Files.write(orders.resolve(FileNames.offsetName(0, FileNames.TIME_INDEX)), new byte[0]);

        assertThat(Dumps.verify(orders.toFile()).kind("problem"))
                .anyMatch(line -> line.contains("the last entry is missing"));
    }
}
