package io.lograft.table.lake;

import io.lograft.cli.table.IcebergTableKind;
import io.lograft.table.column.IcebergMetadataColumns;
import io.lograft.table.commit.IcebergCommittedOffsets;
import io.lograft.table.commit.TableCommitOffsets;
import io.lograft.table.commit.TableSourceOffset;
import io.lograft.table.commit.TableSourceTopicId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.PartitionData;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.io.CloseableIterable;

/** A store in memory with one table, and a reader for it. */
public class TestLake implements TableFileStore {
    static final String LOCATION = "file:///lake/orders";
    public static final TableSourceTopicId ORIGIN = new TableSourceTopicId("cluster", "topic");

    /** Long before the real time, which Iceberg gives its snapshots. */
    public static final Instant NOW = Instant.parse("2020-01-10T12:00:00Z");

    final NavigableMap<String, byte[]> files = new ConcurrentSkipListMap<>();

    /** The kind of a new table. */
    public IcebergTableKind kind = IcebergTableKind.APPEND;

    public boolean isInS3Tables;

    /** Writing or deleting these files fails. */
    public Predicate<String> isReadOnly = url -> false;

    /** As a worker that has just started. */
    public IcebergTable load() throws IOException {
        IcebergTable table = new PathIcebergCatalog(this, LOCATION, kind).load(ORIGIN);
        return isInS3Tables
                ? new IcebergTable(
                        table.iceberg(),
                        table.files(),
                        IcebergCommittedOffsets.ofNewTable(ORIGIN, kind),
                        IcebergTableHost.S3_TABLES)
                : table;
    }

    /** As another engine sees it. */
    public Table table() throws IOException {
        return load().iceberg();
    }

    /** Writes and commits a row for each offset from the table's position up to this one. */
    static boolean appendUpTo(IcebergTable table, long end) throws IOException {
        IcebergCommittedOffsets from = table.position();
        IcebergPartitionWriter writer = writerOf(table, NOW);
        for (long offset = offsetOf(table); offset < end; offset++) {
            writer.write(rowAt(table, offset));
        }
        return table.append(commitOf(from, end), writer.finish(), NOW);
    }

    /** Writes to the partition in which all values are null. */
    static IcebergPartitionWriter writerOf(IcebergTable table, Instant now) {
        return table.writerOf(table.spec(), new PartitionData(table.spec().partitionType()), now);
    }

    /** Creates the table as another engine would, with a location that lacks {@code file://}. */
    public void createAsOwner(Schema schema, PartitionSpec spec) {
        new IcebergPathTableOperations(new IcebergFileIo(this), LOCATION)
                .commit(null, TableMetadata.newTableMetadata(schema, spec, "/lake/orders", Map.of()));
    }

    private static String keyOf(String url) {
        return url.startsWith("/") ? "file://" + url : url;
    }

    static Record rowAt(IcebergTable table, Object offset) {
        return GenericRecord.create(table.schema()).copy(IcebergMetadataColumns.OFFSET, offset);
    }

    static long offsetOf(IcebergTable table) {
        return table.position().marks().getOrDefault(0, TableSourceOffset.at(0)).offset();
    }

    public static TableCommitOffsets commitOf(IcebergCommittedOffsets from, long end) {
        return new TableCommitOffsets(
                from,
                IcebergCommittedOffsets.ofOneTopic(ORIGIN, Map.of(0, new TableSourceOffset(end, 0)), 0),
                List.of());
    }

    public List<DataFile> dataFiles() throws IOException {
        List<DataFile> found = new ArrayList<>();
        try (CloseableIterable<FileScanTask> tasks = load().iceberg().newScan().planFiles()) {
            tasks.forEach(task -> found.add(task.file()));
        }
        return found;
    }

    /** In the order of their offsets. */
    public List<Record> rows() throws IOException {
        List<Record> rows = new ArrayList<>();
        try (CloseableIterable<Record> stored = IcebergGenerics.read(table()).build()) {
            stored.forEach(rows::add);
        }
        rows.sort(Comparator.comparing(row -> (Long) row.getField(IcebergMetadataColumns.OFFSET)));
        return rows;
    }

    List<Long> offsets() throws IOException {
        return rows().stream()
                .map(row -> (Long) row.getField(IcebergMetadataColumns.OFFSET))
                .toList();
    }

    @Override
    public Optional<byte[]> read(String url) throws IOException {
        return Optional.ofNullable(files.get(keyOf(url)));
    }

    @Override
    public Optional<byte[]> read(String url, long position, int sizeBytes) throws IOException {
        return read(url)
                .map(all -> Arrays.copyOfRange(all, (int) position, Math.min(all.length, (int) position + sizeBytes)));
    }

    @Override
    public void write(String url, List<ByteBuffer> parts) throws IOException {
        if (isReadOnly.test(url)) {
            throw new IOException("read-only");
        }
        ByteBuffer whole = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(whole::put);
        files.put(keyOf(url), whole.array());
    }

    @Override
    public boolean create(String url, byte[] content) throws IOException {
        return files.putIfAbsent(keyOf(url), content) == null;
    }

    @Override
    public void list(String folderUrl, String prefix, Consumer<String> names) {
        files.keySet().stream()
                .filter(url -> url.startsWith(keyOf(folderUrl) + "/" + prefix))
                .forEach(url -> names.accept(url.substring(keyOf(folderUrl).length() + 1)));
    }

    @Override
    public void delete(String url) {
        if (isReadOnly.test(url)) {
            throw new UncheckedIOException(new IOException("read-only"));
        }
        files.remove(keyOf(url));
    }
}
