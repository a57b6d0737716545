package io.lograft.table;

import io.lograft.table.IcebergCommitRecordBuffer.Entry;
import io.lograft.table.commit.TableCommitOffsets;
import io.lograft.table.commit.TableSourceTopicState;
import io.lograft.table.commit.UpsertTableState;
import io.lograft.table.decode.TableRecordDecoder;
import io.lograft.table.lake.IcebergRowDelta;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.IcebergTableLayout;
import io.lograft.table.upsert.InvalidRecordException;
import io.lograft.table.upsert.NewestChanges;
import io.lograft.table.upsert.RowChange;
import io.lograft.table.upsert.UpsertSourceChecker;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import org.apache.iceberg.DataFile;

/** Writes the records of one Iceberg commit to a table that has one row for each key. */
final class IcebergUpsertWriter implements IcebergRoundWriter {
    /** Each record takes some 300 bytes beside its buffered copy while the round is written. */
    static final int RECORDS_MAX = 250_000;

    private final IcebergTable table;
    private final TableSourceTopicState topic;
    private final IcebergTableLayout layout;
    private final boolean skipsInvalid;
    private final Instant now;
    private final UpsertTableState state;
    private final IcebergRowWriter writer;
    private final UpsertSourceChecker source;
    private final RowChangeReader reader;
    private final SkippedRecords skipped = new SkippedRecords();

    /** The topic's state is from after the round's records were read. */
    IcebergUpsertWriter(
            IcebergTable table,
            TableSourceTopicState topic,
            TableRecordDecoder decoder,
            IcebergTableLayout layout,
            Instant now) {
        this.table = table;
        this.layout = layout;
        this.topic = topic;
        skipsInvalid = decoder.skipsInvalid();
        this.now = now;
        state = table.position().upsert().orElseThrow();
        writer = new IcebergRowWriter(table, decoder, now);
        source = new UpsertSourceChecker(state.source());
        reader = new RowChangeReader(decoder, writer.rows(), source);
    }

    @Override
    public Written write(IcebergCommitRecordBuffer round, TableCommitOffsets offsets) throws IOException {
        List<Entry> records = List.copyOf(round.records());
        round.records().clear();
        NewestChanges changes = new NewestChanges(changesOf(records), state.truncation());
        layout.applyPartitioningTo(table);
        IcebergRowDelta delta = new IcebergRowDelta(table, now);
        delta.deleteReplacedRows(changes);
        delta.addRows(writeRows(records, changes.rows()));
        // With a single partition, no older record can follow a deletion.
        if (topic.partitionCount() > 1) {
            delta.addDeletedKeys(changes.deletions());
        }
        // The table's owner may have deleted rows with errors too.
        long errorRows = Math.max(
                writer.errorRows() - delta.deletedErrorRows(), -offsets.to().errorRows());
        TableCommitOffsets all = offsets.plusErrorRows(errorRows)
                .with(new UpsertTableState(delta.rowCount(), source.source(), changes.newestTruncation()))
                .plusNotes(skipped.notes());
        return new Written(all, commitTime -> delta.commit(all, commitTime));
    }

    private List<RowChange> changesOf(List<Entry> records) throws IOException {
        List<RowChange> all = new ArrayList<>(records.size());
        for (int index = 0; index < records.size(); index++) {
            Entry record = records.get(index);
            try {
                all.add(reader.changeOf(index, record));
            } catch (InvalidRecordException invalid) {
                String text = "offset " + record.offset() + " of partition " + record.partition() + ": "
                        + invalid.getMessage();
                if (!invalid.isSkippable()) {
                    throw InvalidRecordException.ofWrongOption("--upsert cannot use " + text);
                }
                if (!skipsInvalid) {
                    throw new InvalidRecordException(
                            "--upsert cannot use " + text + "; --skip-invalid continues without such records");
                }
                skipped.add(record, text);
            }
        }
        return all;
    }

    private List<DataFile> writeRows(List<Entry> records, List<RowChange> rows) throws IOException {
        Deque<Entry> inOrderOfKeys = new ArrayDeque<>();
        IdentityHashMap<Entry, RowChange> changes = new IdentityHashMap<>();
        for (RowChange change : rows) {
            inOrderOfKeys.add(records.get(change.index()));
            changes.put(inOrderOfKeys.getLast(), change);
        }
        return writer.write(inOrderOfKeys, layout, record -> reader.rowOf(record, changes.get(record)));
    }
}
