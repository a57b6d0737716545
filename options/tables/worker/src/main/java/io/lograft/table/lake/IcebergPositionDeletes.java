package io.lograft.table.lake;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileMetadata;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.MetricsConfig;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.data.BaseDeleteLoader;
import org.apache.iceberg.deletes.BaseDVFileWriter;
import org.apache.iceberg.deletes.DVFileWriter;
import org.apache.iceberg.deletes.Deletes;
import org.apache.iceberg.deletes.PositionDelete;
import org.apache.iceberg.deletes.PositionDeleteIndex;
import org.apache.iceberg.deletes.PositionDeleteWriter;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.util.ContentFileUtil;

/**
 * Reads and writes the positions of a data file's deleted rows. A data file has one delete file, which each change
 * replaces, so a query reads no more delete files than data files. Format version 2 has them in Parquet, and later
 * versions as deletion vectors.
 */
final class IcebergPositionDeletes {
    private static final int FIRST_FORMAT_WITH_VECTORS = 3;

    private IcebergPositionDeletes() {}

    /** Returns the delete files that name only this task's data file, and so become needless with it. */
    static List<DeleteFile> ownFilesOf(FileScanTask task) {
        return task.deletes().stream().filter(ContentFileUtil::isFileScoped).toList();
    }

    /** Returns how many rows are deleted, apart from those that another program has deleted in a shared file. */
    static long countOf(FileScanTask task) {
        return ownFilesOf(task).stream().mapToLong(DeleteFile::recordCount).sum();
    }

    static boolean isByPosition(DeleteFile file) {
        return file.content() == FileContent.POSITION_DELETES;
    }

    /** Returns the deleted positions in an index that may be changed. */
    static PositionDeleteIndex read(IcebergTable lake, FileScanTask task) {
        PositionDeleteIndex deleted = none();
        List<DeleteFile> files = task.deletes().stream()
                .filter(IcebergPositionDeletes::isByPosition)
                .toList();
        if (!files.isEmpty()) {
            // Without a pool, it reads on the caller's thread.
            deleted.merge(new BaseDeleteLoader(lake.files()::inParts, null)
                    .loadPositionDeletes(files, task.file().location()));
        }
        return deleted;
    }

    static PositionDeleteIndex none() {
        return Deletes.toPositionIndex(CloseableIterable.empty());
    }

    /** Stores all deleted positions of a data file, and returns the delete file, which is not committed. */
    static DeleteFile write(IcebergTable lake, DataFile data, PositionDeleteIndex deleted, Instant now)
            throws IOException {
        Table table = lake.iceberg();
        IcebergDataFileName name = new IcebergDataFileName(table.uuid(), now);
        return TableUtil.formatVersion(table) >= FIRST_FORMAT_WITH_VECTORS
                ? writeVector(table, data, deleted, name.newFileIn(table, "-deletes.puffin"))
                : writeParquet(table, data, deleted, name.newFileIn(table, "-deletes.parquet"));
    }

    @SuppressWarnings("deprecation") // The other constructor chooses the file's name, by which orphans are found.
    private static DeleteFile writeVector(Table table, DataFile data, PositionDeleteIndex deleted, OutputFile file)
            throws IOException {
        DVFileWriter writer = new BaseDVFileWriter(() -> file, path -> null);
        writer.delete(data.location(), deleted, table.specs().get(data.specId()), data.partition());
        writer.close();
        return writer.result().deleteFiles().getFirst();
    }

    private static DeleteFile writeParquet(Table table, DataFile data, PositionDeleteIndex deleted, OutputFile file)
            throws IOException {
        PartitionSpec spec = table.specs().get(data.specId());
        PositionDeleteWriter<Object> writer = Parquet.writeDeletes(file)
                .setAll(table.properties())
                .metricsConfig(MetricsConfig.forPositionDelete())
                .withSpec(spec)
                .withPartition(data.partition())
                .overwrite()
                .buildPositionWriter();
        PositionDelete<Object> row = PositionDelete.create();
        deleted.forEach(position -> writer.write(row.set(data.location(), position)));
        writer.close();
        return FileMetadata.deleteFileBuilder(spec)
                .copy(writer.toDeleteFile())
                .withReferencedDataFile(data.location())
                .build();
    }
}
