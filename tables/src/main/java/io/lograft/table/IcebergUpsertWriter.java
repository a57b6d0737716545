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
import io.lograft.table.upsert.StoredRow;
import io.lograft.table.upsert.UpsertSourceChecker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;

/** Writes the records of one Iceberg commit to a table that has one row for each key. */
final class IcebergUpsertWriter implements IcebergRoundWriter {
    /** Each record takes some 300 bytes beside its buffered copy while the round is written. */
    static final int RECORDS_MAX = 250_000;

    /** Rows that have got so many bytes from stored rows are written before more are read. */
    private static final long STORED_BYTES_MAX = 32 << 20;

    private static final int OBJECT_BYTES = 32;

    /** A row to write, with the values that it takes from a stored row, by column id. */
    private record Pending(NewestChanges.Row row, Map<Integer, Object> storedValues) {}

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

    private final Deque<Entry> batch = new ArrayDeque<>();
    private final IdentityHashMap<Entry, Pending> pendingOfBatch = new IdentityHashMap<>();
    private long storedBytesOfBatch;

    private List<Entry> records;
    private NewestChanges changes;
    private IcebergRowDelta delta;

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
        records = List.copyOf(round.records());
        round.records().clear();
        changes =
                new NewestChanges(readChanges(), topic.unfinishedAt(offsets.to().marks()), state.truncation());
        layout.applyPartitioningTo(table);
        delta = new IcebergRowDelta(table, now);
        delta.deleteReplacedRows(changes);
        writeRows();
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
        IcebergRowDelta files = delta;
        return new Written(all, commitTime -> files.commit(all, commitTime));
    }

    private List<RowChange> readChanges() throws IOException {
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

    private void writeRows() throws IOException {
        List<NewestChanges.Row> incomplete = new ArrayList<>();
        for (NewestChanges.Row row : changes.rows()) {
            if (row.storedColumns().isEmpty() || row.stored().isEmpty()) {
                add(new Pending(row, Map.of()));
            } else {
                incomplete.add(row);
            }
        }
        incomplete.sort(Comparator.comparing(IcebergUpsertWriter::storedRowOf, StoredRow.BY_PLACE));
        delta.readValues(
                incomplete.stream().map(IcebergUpsertWriter::storedRowOf).toList(),
                incomplete.stream().flatMap(row -> row.storedColumns().stream()).collect(Collectors.toSet()),
                (index, stored) -> add(withValuesOf(stored, incomplete.get(index))));
        flush();
    }

    private static StoredRow storedRowOf(NewestChanges.Row row) {
        return row.stored().orElseThrow();
    }

    private static Pending withValuesOf(Record stored, NewestChanges.Row row) {
        Map<Integer, Object> values = new HashMap<>();
        row.storedColumns().forEach(id -> values.put(id, valueOf(stored, id)));
        return new Pending(row, values);
    }

    private static Object valueOf(Record row, int columnId) {
        return row.getField(row.struct().field(columnId).name());
    }

    private void add(Pending pending) throws IOException {
        Entry record = records.get(pending.row().change().index());
        batch.add(record);
        pendingOfBatch.put(record, pending);
        storedBytesOfBatch += pending.storedValues().isEmpty() ? 0 : sizeOf(pending.storedValues());
        if (storedBytesOfBatch >= STORED_BYTES_MAX) {
            flush();
        }
    }

    private static long sizeOf(Object value) {
        return OBJECT_BYTES
                + switch (value) {
                    case String text -> 2L * text.length();
                    case ByteBuffer bytes -> bytes.remaining();
                    case Collection<?> elements ->
                        elements.stream().mapToLong(IcebergUpsertWriter::sizeOf).sum();
                    case Map<?, ?> map -> sizeOf(map.keySet()) + sizeOf(map.values());
                    case null, default -> 0;
                };
    }

    private void flush() throws IOException {
        delta.addRows(writer.write(batch, layout, record -> completeRowOf(record, pendingOfBatch.get(record))));
        pendingOfBatch.clear();
        storedBytesOfBatch = 0;
    }

    /** A value that is left out is large, and so never null. If it is null here, the table has never seen it. */
    private Record completeRowOf(Entry record, Pending pending) throws IOException {
        RowChange change = pending.row().change();
        GenericRecord row = reader.rowOf(record, change);
        for (int id : change.leftOut()) {
            RowChange holder = pending.row().holders().get(id);
            Object value = holder == null
                    ? pending.storedValues().get(id)
                    : valueOf(reader.rowOf(records.get(holder.index()), holder), id);
            String name = row.struct().field(id).name();
            row.setField(name, value);
            if (value == null) {
                IcebergRowBuilder.addError(
                        row, record, "the update leaves out the field '" + name + "', whose value the table lacks");
            }
        }
        return row;
    }
}
