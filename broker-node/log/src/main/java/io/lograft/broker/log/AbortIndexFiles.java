package io.lograft.broker.log;

import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.AbortIndex;
import io.lograft.broker.log.state.SegmentSummary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Stores the {@link AbortIndex} of each segment in its {@code .txnindex} file. */
record AbortIndexFiles(PartitionFiles files) {

    /** Reads the aborts that a segment's summary counts. Returns empty if the file does not have them. */
    Optional<AbortIndex> read(long baseOffset, SegmentSummary.Aborts expected) throws IOException {
        if (expected.count() == 0) {
            return Optional.of(AbortIndex.EMPTY);
        }
        String path = files.path(baseOffset, PartitionFiles.ABORTS_SUFFIX);
        return files.store().exists(path)
                ? AbortIndex.decode(AtomicFileIo.readOrEmpty(files.store(), path), expected)
                : Optional.empty();
    }

    /** Needs no fsync: {@link ProducerStateRecovery} notices a file that is lost or torn, and makes it again. */
    void write(long baseOffset, AbortIndex aborts) throws IOException {
        String path = files.path(baseOffset, PartitionFiles.ABORTS_SUFFIX);
        if (aborts.count() == 0) {
            files.store().delete(path);
            return;
        }
        try (LogFile file = files.store().open(path, FileStore.OpenMode.REPLACE)) {
            file.write(0, ByteBuffer.wrap(aborts.encode()));
        }
    }
}
