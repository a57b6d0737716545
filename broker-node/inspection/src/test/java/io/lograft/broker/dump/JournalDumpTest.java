package io.lograft.broker.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.PartitionFlushRound;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.broker.log.state.SegmentInfo;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dumps a log directory whose last batches are durable only in the journal. */
final class JournalDumpTest {
    private static final int PAGE_BYTES = 4_096;
    private static final int ROUNDS = 3;

    @TempDir
    private File root;

    private Path journalFile;
    private Path segment;
    private long forcedBytes;
    private String journaled;

    @BeforeEach
    void crashWithBatchesInTheJournal() throws IOException {
        SampleDirectory sample = SampleDirectory.open(root);
        sample.orders.reconfigure(LogConfig.DEFAULTS);
        WriteAheadJournal journal = sample.directory.journals().begin(1 << 20).orElseThrow();
        sample.flush();
        sample.append(24);
        PartitionFlushRound marking = sample.orders.beginFlush(Optional.of(journal));
        marking.run();
        sample.orders.completeFlush(marking);
        SegmentInfo active = sample.orders.segments().getLast();
        segment = root.toPath()
                .resolve("orders-0")
                .resolve(LogDumpFileNames.offsetName(active.baseOffset(), LogDumpFileNames.LOG));
        forcedBytes = active.sizeBytes();
        for (int i = 0; i < ROUNDS; i++) {
            sample.append(25 + i, 20 + i);
            PartitionFlushRound round = sample.orders.beginFlush(Optional.of(journal));
            journal.write(List.of(round.journalWrite().orElseThrow()));
            assertThat(sample.orders.completeFlush(round)).isTrue();
        }
        journaled = active.nextOffset() + " to "
                + (sample.orders.segments().getLast().nextOffset() - 1);
        sample.checkpoint();
        sample.abandon();
        journalFile = root.listFiles((parent, name) -> name.endsWith(".journal"))[0].toPath();
    }

    @Test
    void showsBlocksEntriesAndRecords() throws IOException {
        Dumps.Result result = Dumps.run(journalFile.toFile(), Dumps.Flags::withRecords);

        assertThat(result.problems()).isZero();
        assertThat(result.kind("journal-block")).hasSize(1 + ROUNDS);
        assertThat(result.kind("journal-entry"))
                .hasSize(ROUNDS)
                .allMatch(line -> line.contains("topicId=" + SampleDirectory.ORDERS_ID + " partition=0 mark=1 "));
        assertThat(result.kind("record")).anyMatch(line -> line.contains("value 26/2"));
    }

    @Test
    void leaderEpochsAboveTheRecoveryPointNeedNotBeInTheirFile() throws IOException {
        assertThat(Files.readString(segment.resolveSibling(LogDumpFileNames.EPOCHS)))
                .doesNotContain("\n20 ");

        assertThat(Dumps.verify(root).kind("problem")).isEmpty();
    }

    @Test
    void aSegmentMayLackWhatTheJournalHasAndNothingElse() throws IOException {
        cutSegment(forcedBytes);
        assertThat(Dumps.verify(root).kind("problem")).isEmpty();
        assertThat(Dumps.verify(root).kind("notice")).noneMatch(line -> line.contains("not a file of"));

        cutSegment(forcedBytes - 1);
        assertThat(Dumps.verify(root).kind("problem")).isNotEmpty();
    }

    @Test
    void namesTheOffsetsThatOnlyTheJournalHas() throws IOException {
        assertThat(Dumps.verify(root).kind("notice")).noneMatch(line -> line.contains("in the journal"));

        cutSegment(forcedBytes);

        assertThat(Dumps.verify(root).kind("notice"))
                .anyMatch(line -> line.contains("offsets " + journaled + " are only in the journal"));
        assertThat(Dumps.run(segment.getParent().toFile(), Dumps.Flags::withRecords)
                        .kind("notice"))
                .anyMatch(line -> line.contains("offsets " + journaled + " are in the journal"));
    }

    private void cutSegment(long sizeBytes) throws IOException {
        Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), (int) sizeBytes));
    }

    @Test
    void reportsADamagedBlock() throws IOException {
        byte[] bytes = Files.readAllBytes(journalFile);
        bytes[2 * PAGE_BYTES + 100] ^= 1;
        Files.write(journalFile, bytes);

        assertThat(Dumps.verify(journalFile.toFile()).kind("problem"))
                .singleElement()
                .asString()
                .contains("block 2 is missing");
        assertThat(Dumps.verify(segment.getParent().toFile()).kind("problem"))
                .singleElement()
                .asString()
                .contains("relies on " + journalFile.getFileName(), "block 2 is missing");
        assertThat(Dumps.verify(root).kind("problem")).hasSize(2);
    }

    @Test
    void reportsAMissingJournal() throws IOException {
        Files.delete(journalFile);

        assertThat(Dumps.verify(root).kind("problem"))
                .singleElement()
                .asString()
                .contains("relies on " + journalFile.getFileName());
    }
}
