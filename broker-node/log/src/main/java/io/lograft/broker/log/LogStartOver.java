package io.lograft.broker.log;

import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.state.ProducerSnapshotCodec;
import io.lograft.broker.log.state.ProducerStates;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;

/** Empties a log so that it restarts at another offset, in steps that the next start can finish. */
record LogStartOver(PartitionFiles files) {
    /** Suffix of the file that says at which offset the log is starting over. */
    static final String SUFFIX = ".start-over";

    /**
     * Records durably that the log will be emptied and restart at this offset with these producers, and then
     * invalidates the checkpoints. This commits the start-over. If the disk is full, nothing is recorded.
     */
    void begin(long offset, List<ProducerStates.Entry> producers) throws IOException {
        String path = files.path(offset, SUFFIX);
        // Where the disk is full an empty file may still find room.
        byte[] content = producers.isEmpty() ? new byte[0] : ProducerSnapshotCodec.encode(producers);
        try {
            AtomicFileIo.replace(files.store(), path, content);
            new TruncationPointFile(files).lowerTo(0);
        } catch (DiskFullException full) {
            withdraw(path, full);
            throw full;
        }
    }

    private void withdraw(String path, DiskFullException full) throws IOException {
        try {
            files.store().delete(path);
            files.store().syncDirectory(files.directory());
        } catch (DiskFullException still) {
            throw new IOException(path + " says to start over, and cannot be taken back", still);
        } catch (IOException failed) {
            failed.addSuppressed(full);
            throw failed;
        }
    }

    /** Returns the offset at which the log was starting over, if that is not finished. */
    OptionalLong unfinishedOffset() throws IOException {
        return files.offsets(SUFFIX).stream().mapToLong(offset -> offset).min();
    }

    /**
     * Executes the start-over that {@link #begin} has recorded, and replaces the listed segments with an empty
     * one. After a failure they stay in the list, closed.
     */
    void finish(long offset, List<Segment> segments) throws IOException {
        try {
            replaceAll(offset, segments);
        } catch (DiskFullException full) {
            throw new IOException(files.directory() + ": no room to start over at " + offset, full);
        }
    }

    private void replaceAll(long offset, List<Segment> segments) throws IOException {
        for (Segment dropped : segments) {
            dropped.close();
        }
        for (String name : files.store().list(files.directory())) {
            boolean isOfSegment = name.length() > PartitionFiles.OFFSET_DIGITS
                    && PartitionFiles.parseOffset(name.substring(0, PartitionFiles.OFFSET_DIGITS))
                            .isPresent();
            if (isOfSegment && !name.endsWith(SUFFIX)) {
                files.store().delete(files.pathOf(name));
            }
        }
        Segment first = Segment.createFirst(files, offset);
        segments.clear();
        segments.add(first);
        EpochMarkFiles.markEmpty(files, offset);
        new TruncationPointFile(files).lowerTo(0);
        files.store().syncDirectory(files.directory());
        String mark = files.path(offset, SUFFIX);
        if (files.store().sizeBytes(mark) == 0) {
            files.store().delete(mark);
        } else {
            files.store().rename(mark, files.path(offset, PartitionFiles.SNAPSHOT_SUFFIX));
        }
        files.store().syncDirectory(files.directory());
    }
}
