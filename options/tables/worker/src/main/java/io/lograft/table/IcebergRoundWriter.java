package io.lograft.table;

import io.lograft.table.commit.TableCommitOffsets;
import io.lograft.table.decode.TableRecordDecoder;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.IcebergTableLayout;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.apache.iceberg.DataFile;

/** Writes the files for the records of one round, in the way of its table's kind. */
interface IcebergRoundWriter {
    /** Commits stored files. It returns false if another writer came first. If it throws, the commit may have been made. */
    interface Commit {
        boolean at(Instant now) throws IOException;
    }

    /**
     * Files that are stored but not committed.
     *
     * @param offsets what is committed with them
     */
    record Written(TableCommitOffsets offsets, Commit commit) {}

    /** Writes and removes all buffered records. */
    Written write(IcebergCommitRecordBuffer round, TableCommitOffsets offsets) throws IOException;

    /** Returns the writer for a table that has a row for each record. */
    static IcebergRoundWriter appending(
            IcebergTable table, TableRecordDecoder decoder, IcebergTableLayout layout, Instant now) {
        return (round, offsets) -> {
            IcebergRowWriter writer = new IcebergRowWriter(table, decoder, now);
            List<DataFile> files = writer.write(round, layout);
            TableCommitOffsets all = offsets.plusErrorRows(writer.errorRows());
            return new Written(all, commitTime -> table.append(all, files, commitTime));
        };
    }
}
