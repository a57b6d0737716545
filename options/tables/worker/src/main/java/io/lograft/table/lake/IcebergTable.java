package io.lograft.table.lake;

import io.lograft.cli.table.IcebergTableKind;
import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.column.TableColumns;
import io.lograft.table.column.UnusableTableException;
import io.lograft.table.commit.IcebergCommittedOffsets;
import io.lograft.table.commit.TableCommitOffsets;
import io.lograft.table.commit.UpsertTableState;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.iceberg.AppendFiles;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.HasTableOperations;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.SnapshotSummary;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.UpdateProperties;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.exceptions.ValidationException;
import org.apache.iceberg.types.TypeUtil;
import org.apache.iceberg.util.SnapshotUtil;

/**
 * An Iceberg table that a topic is exported to, as loaded for one step of a round. It commits data files atomically
 * with the table's position: the topic offsets up to which records are exported.
 *
 * <p>Each commit stores the position twice. The copy in the Iceberg snapshot is rolled back together with the table.
 * The copy in the table properties survives if another program rewrites the files, and expires all snapshots that
 * Lograft wrote.
 *
 * <p>A commit's cost follows the new records and the retained snapshots. By default, 512 KiB of snapshots stay, or
 * those of the last hour.
 */
public final class IcebergTable {
    static final String POSITION = "lograft.position";
    static final String NOTES = "lograft.notes";

    private static final int NOTES_MAX = 200;

    private static final Map<String, String> DEFAULTS = Map.of(
            TableProperties.MAX_SNAPSHOT_AGE_MS,
            Long.toString(IcebergSnapshotExpiry.USUAL_AGE.toMillis()),
            TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED,
            "true");

    /** Iceberg's default of 16 bytes would not tell files apart whose keys begin alike. */
    private static final String KEY_METRICS = "truncate(128)";

    /** About what a column takes in the JSON of one schema. */
    private static final int COLUMN_BYTES = 100;

    /** Manifests are read one at a time, and each step of maintenance keeps the names of at most so many files. */
    private static final int COUNTED_FILES_MAX = 100_000;

    /** What a data file counts for, beside the JSON of the metadata. */
    private static final int FILE_BYTES = 30;

    private final Table table;
    private final IcebergFileIo files;
    private final UUID id;
    private final IcebergCommittedOffsets first;
    private final IcebergTableHost host;

    /** An empty table that no worker has written yet has the position {@code first}. */
    IcebergTable(Table table, IcebergFileIo files, IcebergCommittedOffsets first, IcebergTableHost host) {
        this.table = table;
        this.files = files;
        this.id = table.uuid();
        this.first = first;
        this.host = host;
    }

    /** Returns the properties of a new table. A table that its owner has created gets those that it lacks. */
    static Map<String, String> defaultsOf(IcebergTableKind kind, IcebergTableHost host) {
        Map<String, String> properties = new HashMap<>(DEFAULTS);
        properties.keySet().removeAll(host.harmfulProperties());
        if (kind == IcebergTableKind.UPSERT) {
            properties.put(
                    TableProperties.METRICS_MODE_COLUMN_CONF_PREFIX + IcebergMetadataColumns.ROW_KEY, KEY_METRICS);
        }
        return properties;
    }

    static Map<String, String> firstProperties(IcebergCommittedOffsets first, IcebergTableHost host) {
        Map<String, String> properties = defaultsOf(first.kind(), host);
        properties.put(POSITION, first.encoded());
        properties.put(TableProperties.FORMAT_VERSION, "2");
        return properties;
    }

    Table iceberg() {
        return table;
    }

    IcebergTableHost host() {
        return host;
    }

    IcebergFileIo files() {
        return files;
    }

    public IcebergCommittedOffsets position() {
        return positionOf(table);
    }

    public IcebergCommittedOffsets reloadedPosition() {
        table.refresh();
        return position();
    }

    IcebergCommittedOffsets positionOf(Table table) {
        String text = StreamSupport.stream(SnapshotUtil.currentAncestors(table).spliterator(), false)
                .flatMap(snapshot -> Stream.ofNullable(snapshot.summary()))
                .flatMap(summary -> Stream.ofNullable(summary.get(POSITION)))
                .findFirst()
                .or(() -> positionInProperties(table))
                .or(() -> isEmpty(table) ? Optional.of(first.encoded()) : Optional.empty())
                .orElseThrow(() -> new UnusableTableException(
                        "the table has rows, but no worker has written it; choose another destination"));
        try {
            return IcebergCommittedOffsets.decode(text);
        } catch (RuntimeException unreadable) {
            throw new UnusableTableException("the table's " + POSITION + " cannot be read", unreadable);
        }
    }

    private static boolean isEmpty(Table table) {
        Snapshot current = table.currentSnapshot();
        return current == null
                || (current.summary() != null && "0".equals(current.summary().get(SnapshotSummary.TOTAL_RECORDS_PROP)));
    }

    /** The property has the position of the last commit, which is wrong if the table was rolled back to before that. */
    private static Optional<String> positionInProperties(Table table) {
        Snapshot current = table.currentSnapshot();
        for (Snapshot other : table.snapshots()) {
            if (current != null
                    && other.sequenceNumber() > current.sequenceNumber()
                    && other.summary() != null
                    && other.summary().containsKey(POSITION)) {
                throw new UnusableTableException(
                        "the table was rolled back to a snapshot whose offsets are no longer known;" + " make snapshot "
                                + other.snapshotId() + " or a later one current");
            }
        }
        return Optional.ofNullable(table.properties().get(POSITION));
    }

    public long rowCount() {
        return position()
                .upsert()
                .map(UpsertTableState::rows)
                .orElseGet(() -> total(SnapshotSummary.TOTAL_RECORDS_PROP));
    }

    /** Returns the id of the current snapshot, as of the last load or commit. */
    public Optional<Long> snapshotId() {
        return snapshotIdOf(table);
    }

    static Optional<Long> snapshotIdOf(Table table) {
        return Optional.ofNullable(table.currentSnapshot()).map(Snapshot::snapshotId);
    }

    private long total(String name) {
        return Optional.ofNullable(table.currentSnapshot())
                .map(snapshot -> snapshot.summary().get(name))
                .map(Long::valueOf)
                .orElse(0L);
    }

    public Optional<Instant> lastCommit() {
        return Optional.ofNullable(table.currentSnapshot())
                .map(Snapshot::timestampMillis)
                .map(Instant::ofEpochMilli);
    }

    public Schema schema() {
        return table.schema();
    }

    public TableColumns columns() {
        TableMetadata metadata = operations().current();
        Set<String> partitionNames = metadata.specs().stream()
                .flatMap(spec -> spec.fields().stream())
                .map(PartitionField::name)
                .collect(Collectors.toSet());
        return new TableColumns(
                metadata.schema(),
                metadata.lastColumnId(),
                partitionNames,
                host.naming(),
                metadata.properties().get(TableColumns.PROPERTY));
    }

    /**
     * Commits a schema and its links together, unless the table has other columns than {@code from} by now. Iceberg's
     * UpdateSchema finds columns by their names, and so refuses some valid fields within lists and maps.
     */
    public void change(TableColumns from, TableColumns columns) {
        TableMetadata base = operations().current();
        if (!base.schema().sameSchema(from.schema()) || base.lastColumnId() != from.lastId()) {
            throw new CommitFailedException("another program has changed the table's columns");
        }
        operations()
                .commit(
                        base,
                        TableMetadata.buildFrom(base)
                                .setCurrentSchema(columns.schema(), columns.lastId())
                                .setProperties(Map.of(TableColumns.PROPERTY, columns.encodedLinks()))
                                .build());
    }

    private TableOperations operations() {
        return ((HasTableOperations) table).operations();
    }

    /** Estimates the size of the table's metadata as JSON, which every load reads and every commit rewrites, plus an allowance for its manifests. */
    public long metadataBytes() {
        long bytes = (long) table.schemas().size()
                * TypeUtil.indexById(schema().asStruct()).size()
                * COLUMN_BYTES;
        for (Map.Entry<String, String> property : table.properties().entrySet()) {
            bytes += property.getKey().length() + property.getValue().length();
        }
        for (Snapshot snapshot : table.snapshots()) {
            bytes += IcebergSnapshotExpiry.bytesOf(snapshot);
        }
        return bytes + Math.min(total(SnapshotSummary.TOTAL_DATA_FILES_PROP), COUNTED_FILES_MAX) * FILE_BYTES;
    }

    /** The partitioning of new files. */
    public PartitionSpec spec() {
        return table.spec();
    }

    /** Returns a writer of the rows of one partition. */
    public IcebergPartitionWriter writerOf(PartitionSpec spec, StructLike partition, Instant now) {
        return new IcebergPartitionWriter(table, table::schema, spec, partition, now);
    }

    /**
     * Commits files and their position together. Returns false if another writer came first. If it throws, the commit
     * may have been made.
     */
    public boolean append(TableCommitOffsets commit, List<DataFile> written, Instant now) throws IOException {
        if (written.stream().anyMatch(file -> isTooOld(file, now))) {
            return false;
        }
        return commit(commit, now, current -> true, transaction -> {
            AppendFiles append = transaction.newAppend();
            written.forEach(append::appendFile);
            return append;
        });
    }

    /** Commits a snapshot as {@link #append} does, if the table as it is then also meets the condition. */
    <T extends SnapshotUpdate<T>> boolean commit(
            TableCommitOffsets commit, Instant now, Predicate<Table> condition, Function<Transaction, T> snapshot)
            throws IOException {
        Schema ofFiles = schema();
        files.cancelDeletions();
        try {
            Transaction both = table.newTransaction();
            // Iceberg retries a commit on top of any other one, and asks this again each time.
            IcebergThreadPool.usedBy(snapshot.apply(both))
                    .set(POSITION, commit.to().encoded())
                    .validateWith(ancestors -> isSame(both.table(), ofFiles)
                            && commit.fits(positionOf(both.table()))
                            && condition.test(both.table()))
                    .commit();
            UpdateProperties properties =
                    both.updateProperties().set(POSITION, commit.to().encoded());
            if (!commit.notes().isEmpty()) {
                properties.set(NOTES, notesWith(commit.notes(), now));
            }
            properties.commit();
            if (host == IcebergTableHost.S3_TABLES) {
                IcebergSnapshotExpiry.dropBeyondBytesMax(both);
            }
            both.commitTransaction();
        } catch (ValidationException | CommitFailedException overtaken) {
            return false;
        }
        files.deleteRequested();
        return true;
    }

    static boolean isTooOld(DataFile file, Instant now) {
        return IcebergDataFileName.of(file.location())
                .orElseThrow()
                .isOlderThan(IcebergDataFileName.COMMIT_AGE_MAX, now);
    }

    /**
     * Returns true if the table and the files' schema are unchanged. A catalog that has lost a schema change reuses its
     * column ids.
     */
    private boolean isSame(Table current, Schema ofFiles) {
        Schema now = current.schemas().get(ofFiles.schemaId());
        return current.uuid().equals(id) && now != null && now.asStruct().equals(ofFiles.asStruct());
    }

    private String notesWith(List<String> more, Instant now) {
        List<String> all = Stream.concat(
                        table.properties().getOrDefault(NOTES, "").lines(),
                        more.stream().map(note -> now + " " + note))
                .toList();
        return String.join("\n", all.subList(Math.max(0, all.size() - NOTES_MAX), all.size()));
    }
}
