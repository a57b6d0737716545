package io.lograft.table;

import io.lograft.cli.table.IcebergExportParameters.UnconfirmedRows;
import io.lograft.table.IcebergCommitRecordBuffer.Entry;
import io.lograft.table.commit.ChangeOrder;
import io.lograft.table.commit.DatabaseCopyState;
import io.lograft.table.commit.TableCommitOffsets;
import io.lograft.table.commit.TableSourceTopicState;
import io.lograft.table.commit.UpsertTableState;
import io.lograft.table.decode.TableRecordDecoder;
import io.lograft.table.lake.IcebergRowDelta;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.IcebergTableLayout;
import io.lograft.table.upsert.DatabaseCopyTracker;
import io.lograft.table.upsert.InvalidRecordException;
import io.lograft.table.upsert.NewestChanges;
import io.lograft.table.upsert.RowChange;
import io.lograft.table.upsert.UpsertSourceChecker;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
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
    private final DatabaseCopyState storedCopy;
    private final DatabaseCopyTracker copy;
    private final UnconfirmedRowCounter unconfirmed;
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
        storedCopy = state.copy().orElse(DatabaseCopyState.NEW);
        copy = new DatabaseCopyTracker(
                storedCopy, id -> Optional.ofNullable(table.schema().findColumnName(id)));
        unconfirmed = new UnconfirmedRowCounter(storedCopy, state.rows());
        reader = new RowChangeReader(decoder, writer.rows(), source, copy, storedCopy);
    }

    @Override
    public Written write(IcebergCommitRecordBuffer round, TableCommitOffsets offsets) throws IOException {
        List<Entry> records = List.copyOf(round.records());
        round.records().clear();
        noteRowsOfEarlierVersion();
        List<RowChange> all = changesOf(records);
        if (reader.newestShape().isPresent()) {
            writer.rows().renameColumnsFor(reader.newestShape().get());
        }
        // Each note is about records that the table has not got from its topic.
        offsets.notes()
                .forEach(
                        note -> copy.noteMissedChanges(note, storedCopy.newest().timeUs()));
        if (state.copy().isEmpty()
                && state.source().table().isEmpty()
                && topic.hasHadRecordsBefore(offsets.from().marks())) {
            copy.noteMissedChanges("the table did not begin at the topic's first record", newestFirstTime(all));
        }
        return write(records, new NewestChanges(all, state.truncation()), offsets);
    }

    private void noteRowsOfEarlierVersion() throws IOException {
        if (state.isUnreviewedCopy()) {
            long newestUs = new IcebergRowDelta(table, now)
                    .timesOfRowsUpTo(Long.MAX_VALUE)
                    .getMax();
            copy.noteUnreviewedRows(newestUs, table.columns().valueColumnIds());
        }
    }

    /** Returns the time from which on the round has the records of all its partitions. */
    private static long newestFirstTime(List<RowChange> all) {
        Map<Integer, Long> firstUs = new HashMap<>();
        all.forEach(change ->
                firstUs.putIfAbsent(change.order().partition(), change.order().timeUs()));
        return firstUs.values().stream().max(Comparator.naturalOrder()).orElse(ChangeOrder.NO_TIME);
    }

    /**
     * Prepares a commit without records, which carries out the operator's decision on the unconfirmed rows. Without a
     * decision, it only counts them.
     */
    Written review(Optional<UnconfirmedRows> decision) throws IOException {
        noteRowsOfEarlierVersion();
        NewestChanges changes = new NewestChanges(List.of(), state.truncation());
        List<String> notes = new ArrayList<>();
        if (decision.isPresent() && !state.difference().isEmpty()) {
            switch (decision.get()) {
                case KEEP -> copy.confirmRows();
                case DELETE -> changes.deleteStoredRowsUpTo(deletableUpToUs());
            }
            notes.add("--unconfirmed " + decision.get().name().toLowerCase(Locale.ROOT) + " was given when "
                    + state.difference());
        }
        return write(List.of(), changes, new TableCommitOffsets(table.position(), table.position(), notes));
    }

    private long deletableUpToUs() throws InvalidRecordException {
        if (state.source().hasOtherTables()) {
            throw InvalidRecordException.ofWrongOption(
                    "the topic has the changes of several tables, so a snapshot of"
                            + " one does not show which rows are gone; delete those rows yourself, and give --unconfirmed keep");
        }
        if (storedCopy.snapshotUs() <= storedCopy.unconfirmedUpToUs()) {
            throw InvalidRecordException.ofWrongOption("--unconfirmed delete would delete rows that the source still"
                    + " has; take a snapshot, and let the worker write it first");
        }
        if (storedCopy.snapshotProgress().isUnfinished()) {
            throw InvalidRecordException.ofWrongOption("--unconfirmed delete would delete rows that the source still"
                    + " has, because the newest snapshot has not ended in the table; let the worker write the rest first,"
                    + " or take another snapshot if that one was aborted");
        }
        return storedCopy.unconfirmedUpToUs();
    }

    private Written write(List<Entry> records, NewestChanges changes, TableCommitOffsets offsets) throws IOException {
        layout.applyPartitioningTo(table);
        IcebergRowDelta delta = new IcebergRowDelta(table, now);
        delta.deleteReplacedRows(changes, unconfirmed::noteDeletedRow);
        delta.addRows(writeRows(records, changes.rows()));
        // With a single partition, no older record can follow a deletion.
        if (topic.partitionCount() > 1) {
            delta.addDeletedKeys(changes.deletions());
        }
        // The table's owner may have deleted rows with errors too.
        long errorRows = Math.max(
                writer.errorRows() - delta.deletedErrorRows(), -offsets.to().errorRows());
        TableCommitOffsets all = offsets.plusErrorRows(errorRows)
                .with(new UpsertTableState(
                        delta.rowCount(), source.source(), changes.newestTruncation(), copyAfter(changes, delta)))
                .plusNotes(skipped.notes());
        return new Written(all, commitTime -> delta.commit(all, commitTime));
    }

    /** Returns empty for a table that has had none of Debezium's changes. Its source is the topic itself. */
    private Optional<DatabaseCopyState> copyAfter(NewestChanges changes, IcebergRowDelta delta) throws IOException {
        if (state.copy().isEmpty() && !state.isUnreviewedCopy() && !reader.hasSeenDatabase()) {
            return Optional.empty();
        }
        changes.collision().ifPresent(copy::noteMissedDeletion);
        return Optional.of(copy.state(unconfirmed.count(copy.unconfirmedUpToUs(), delta, changes.rows())));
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
                copy.noteSkipped(reader.timeOf(record));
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
