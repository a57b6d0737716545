package io.lograft.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.table.IcebergExportParameters.UnconfirmedRows;
import io.lograft.cli.table.IcebergTableKind;
import io.lograft.model.OffsetGaps;
import io.lograft.record.RecordHeader;
import io.lograft.table.IcebergCommitRecordBuffer.Entry;
import io.lograft.table.commit.TableCommitCore;
import io.lograft.table.commit.TableCommitOffsets;
import io.lograft.table.commit.TableSourceCompaction;
import io.lograft.table.commit.TableSourceOffset;
import io.lograft.table.commit.TableSourceTopicState;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.IcebergTableMaintenance;
import io.lograft.table.lake.TestLake;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.types.Types;

/** A topic in memory, and the steps of a worker that writes it to a table with upserts. */
final class UpsertRig {
    /** Has the registry, the options and the store. */
    final TableRig setup;

    private final List<List<Entry>> partitions = new ArrayList<>();
    private final TableCatchUpTracker catchUp = new TableCatchUpTracker();
    private final Map<Integer, Integer> openTransactions = new HashMap<>();
    private final Map<Integer, Integer> logStarts = new HashMap<>();
    private Instant now = TestLake.NOW;

    UpsertRig(int partitionCount) {
        this(new TestLake(), partitionCount);
    }

    UpsertRig(TestLake lake, int partitionCount) {
        setup = new TableRig(lake);
        lake.kind = IcebergTableKind.UPSERT;
        IntStream.range(0, partitionCount).forEach(partition -> addPartition());
    }

    void addPartition() {
        partitions.add(new ArrayList<>());
    }

    int partitionCount() {
        return partitions.size();
    }

    /** The partition's next records cannot be read until {@link #commitTransactions}. */
    void beginTransaction(int partition) {
        openTransactions.put(partition, partitions.get(partition).size());
    }

    void commitTransactions() {
        openTransactions.clear();
    }

    /** Returns the record's offset. */
    long produce(int partition, long timestampMs, byte[] key, byte[] value, List<RecordHeader> headers) {
        List<Entry> log = partitions.get(partition);
        log.add(new Entry(partition, log.size(), 0, timestampMs, key, value, headers));
        return log.getLast().offset();
    }

    /**
     * Reads a round and writes its files. Returns empty if there is nothing to commit.
     *
     * @param recordsMax how many records are read at most, by partition
     */
    Optional<IcebergRoundWriter.Written> write(IntUnaryOperator recordsMax) throws IOException {
        now = now.plusSeconds(1);
        TableSourceTopicState topic = topic();
        IcebergTable table = setup.lake.load();
        setup.layout.applyTo(table);
        TableCommitCore core = new TableCommitCore(Optional.empty(), true);
        Map<Integer, TableSourceOffset> start =
                ((TableCommitCore.ReadFrom) core.begin(table.position(), topic)).marks();
        catchUp.update(topic, now, start);
        now = now.plusSeconds(1);

        IcebergCommitRecordBuffer round = new IcebergCommitRecordBuffer();
        // The last partition comes first, as it has the newer records of keys that have moved there.
        for (int partition = partitions.size() - 1; partition >= 0; partition--) {
            partitions.get(partition).stream()
                    .limit(topic.logs().get(partition).end())
                    .skip(start.get(partition).offset())
                    .limit(recordsMax.applyAsInt(partition))
                    .forEach(record -> {
                        round.add(record);
                        core.reached(Map.of(record.partition(), new TableSourceOffset(record.offset() + 1, 0)));
                    });
        }
        Optional<TableCommitOffsets> offsets = core.end(Optional.of(TestLake.ORIGIN));
        return offsets.isEmpty()
                ? Optional.empty()
                : Optional.of(new IcebergUpsertWriter(table, topic, setup.decoder(), setup.layout, now)
                        .write(round, offsets.get()));
    }

    private TableSourceTopicState topic() {
        Map<Integer, TableSourceTopicState.Log> logs = new HashMap<>();
        for (List<Entry> log : partitions) {
            long start = logStarts.getOrDefault(logs.size(), 0);
            long end = openTransactions.getOrDefault(logs.size(), log.size());
            logs.put(logs.size(), new TableSourceTopicState.Log(start, end, log.size(), OffsetGaps.NONE, -1));
        }
        return new TableSourceTopicState(TestLake.ORIGIN, logs.size(), logs, TableSourceCompaction.NONE);
    }

    /** Deletes a partition's records, as retention does. The worker accepts the gap. */
    void deleteRecords(int partition) {
        logStarts.put(partition, partitions.get(partition).size());
    }

    /** Does what a worker does at its start, with or without {@code --unconfirmed}. */
    void review(Optional<UnconfirmedRows> decision) throws IOException {
        IcebergUpsertWriter writer =
                new IcebergUpsertWriter(setup.lake.load(), topic(), setup.decoder(), setup.layout, now);
        assertThat(commit(writer.review(decision))).isTrue();
    }

    /** Commits, and returns what the table's status says about its source. */
    String difference() throws IOException {
        commit();
        return setup.lake.load().position().upsert().orElseThrow().difference();
    }

    boolean commit(IcebergRoundWriter.Written written) throws IOException {
        return written.commit().at(now);
    }

    /** Commits the records of these partitions. */
    void commitOnly(IntPredicate isRead) throws IOException {
        Optional<IcebergRoundWriter.Written> written =
                write(partition -> isRead.test(partition) ? Integer.MAX_VALUE : 0);
        if (written.isPresent()) {
            assertThat(commit(written.get())).isTrue();
        }
    }

    void commit() throws IOException {
        commitOnly(partition -> true);
    }

    void maintain() throws IOException, InterruptedException {
        IcebergTableMaintenance.run(
                setup.lake.load(), InstantSource.fixed(now), new Semaphore(1), catchUp.caughtUpTo());
    }

    /** Commits, and returns the rows as {@link TableRig#rows} does, sorted and without their keys. */
    List<String> rows() throws IOException {
        commit();
        return storedRows();
    }

    List<String> storedRows() throws IOException {
        return setup.lake.rows().stream()
                .map(row -> row.struct().fields().stream()
                        .map(Types.NestedField::name)
                        .filter(name -> (!name.startsWith("_") || name.equals("_error")) && row.getField(name) != null)
                        .map(name -> name + "=" + TableRig.text(row.getField(name)))
                        .collect(Collectors.joining(" ")))
                .sorted()
                .toList();
    }

    List<FileScanTask> files() throws IOException {
        List<FileScanTask> files = new ArrayList<>();
        try (CloseableIterable<FileScanTask> tasks =
                setup.lake.table().newScan().planFiles()) {
            tasks.forEach(files::add);
        }
        return files;
    }
}
