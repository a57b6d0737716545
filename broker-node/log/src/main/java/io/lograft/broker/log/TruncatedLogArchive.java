package io.lograft.broker.log;

import io.lograft.broker.log.io.DirectoryNameTruncator;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Archives the records that an unclean election or a repair has truncated from a log, in a directory such as
 * {@code orders-3.TOPICID.N-kept}. An archive may be the last copy of its records, so only an operator deletes it. It
 * even survives the deletion of its topic, because the operator may have to delete the topic before importing the
 * archive.
 */
final class TruncatedLogArchive {

    private static final int COPY_BYTES = 1 << 20;

    private final FileStore store;

    /**
     * The bytes of a segment that are to be kept.
     *
     * @param baseOffset of the batch at the position
     */
    record Part(String path, long position, long sizeBytes, long baseOffset) {}

    TruncatedLogArchive(FileStore store) {
        this.store = store;
    }

    /** The parts of an open log from the batch that holds an offset. */
    static List<Part> partsFrom(LogView view, long offset) throws IOException {
        List<Part> parts = new ArrayList<>();
        for (int i = view.segmentOf(offset); i < view.segmentCount(); i++) {
            SegmentView segment = view.segment(i);
            // The parts are read by their files' names, which do not show a write buffer.
            segment.log().force();
            if (offset > segment.baseOffset() && offset < segment.nextOffset()) {
                SegmentBatchScanner first = segment.seek(offset);
                parts.add(new Part(
                        segment.log().path(),
                        first.position(),
                        segment.sizeBytes() - first.position(),
                        first.header().baseOffset()));
            } else {
                parts.add(new Part(segment.log().path(), 0, segment.sizeBytes(), segment.baseOffset()));
            }
        }
        return parts;
    }

    /** Keeps the segments of a closed log from the one that holds an offset, and returns the name of their directory. */
    String keepFrom(TopicPartition name, PartitionFiles files, long offset) throws IOException {
        PartitionMetadataFile.Metadata metadata = new PartitionMetadataFile(files)
                .read()
                .orElseThrow(() -> new CorruptLogException(files.directory(), 0, 0, "partition.metadata is invalid"));
        List<Part> parts = new ArrayList<>();
        for (long base : files.offsets(PartitionFiles.LOG_SUFFIX)) {
            if (base <= offset) {
                parts.clear();
            }
            String path = files.path(base, PartitionFiles.LOG_SUFFIX);
            parts.add(new Part(path, 0, store.sizeBytes(path), base));
        }
        return keep(name, metadata, parts);
    }

    /**
     * Keeps the end of a log, durably, and returns the name of its directory. The first part is copied, because its
     * segment is about to be cut. The others are whole segments that will be deleted, so links do for them.
     *
     * @throws DiskFullException if a copy would take more than half of the room that the disk has left
     */
    String keep(TopicPartition name, PartitionMetadataFile.Metadata metadata, List<Part> parts) throws IOException {
        PartitionFiles unfinished = unfinished(name, metadata);
        try {
            store.createDirectory(unfinished.directory());
            new PartitionMetadataFile(unfinished).writeFirst(metadata);
            for (Part part : parts) {
                String target = unfinished.path(part.baseOffset(), PartitionFiles.LOG_SUFFIX);
                boolean isLinked = !part.equals(parts.getFirst()) && store.link(part.path(), target);
                try (LogFile kept =
                        store.open(target, isLinked ? FileStore.OpenMode.WRITE : FileStore.OpenMode.REPLACE)) {
                    if (!isLinked) {
                        copy(part, kept);
                    }
                    kept.force();
                }
            }
            store.syncDirectory(unfinished.directory());
            return LogFolder.setAside(store, unfinished.directory(), name, metadata.topicId(), LogFolder.State.KEPT)
                    .name();
        } catch (DiskFullException full) {
            delete(unfinished.directory());
            throw full;
        }
    }

    /**
     * Links segments into a folder that counts as a damaged log. Returns false if the file system has no links.
     *
     * @param epochs of their log. They tell whether an unclean election came later, and so may have given up these records
     */
    boolean setAsideLinks(
            TopicPartition name, PartitionMetadataFile.Metadata metadata, EpochHistory epochs, List<Segment> segments)
            throws IOException {
        PartitionFiles unfinished = unfinished(name, metadata);
        try {
            store.createDirectory(unfinished.directory());
            boolean hasLinks = false;
            for (Segment segment : segments) {
                hasLinks |= store.link(
                        segment.log().path(), unfinished.path(segment.baseOffset(), PartitionFiles.LOG_SUFFIX));
            }
            if (hasLinks) {
                new PartitionMetadataFile(unfinished).writeFirst(metadata);
                new EpochHistoryFile(unfinished).write(epochs);
                store.syncDirectory(unfinished.directory());
                LogFolder.setAside(store, unfinished.directory(), name, metadata.topicId(), LogFolder.State.DAMAGED);
            } else {
                delete(unfinished.directory());
            }
            return hasLinks;
        } catch (DiskFullException full) {
            delete(unfinished.directory());
            throw full;
        }
    }

    /** Returns the directory in which an archive is written, after deleting any leftover of that name. */
    private PartitionFiles unfinished(TopicPartition name, PartitionMetadataFile.Metadata metadata) throws IOException {
        String directory = DirectoryNameTruncator.of(
                name.topic(),
                "-" + name.partition() + "." + metadata.topicId() + LogFolder.State.KEPT.suffix()
                        + LogFolderFiles.UNFINISHED_SUFFIX);
        delete(directory);
        return new PartitionFiles(store, directory);
    }

    private void copy(Part part, LogFile target) throws IOException {
        if (part.sizeBytes() > store.usableBytes() / 2) {
            throw new DiskFullException(
                    "too little room for a copy of " + part.sizeBytes() + " bytes of " + part.path(), null);
        }
        ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(COPY_BYTES, part.sizeBytes()));
        try (LogFile source = store.open(part.path(), FileStore.OpenMode.READ)) {
            for (long done = 0; done < part.sizeBytes(); done += COPY_BYTES) {
                source.read(
                        bytes.clear().limit((int) Math.min(COPY_BYTES, part.sizeBytes() - done)),
                        part.position() + done);
                target.write(done, bytes.flip());
            }
        }
    }

    private void delete(String directory) throws IOException {
        if (store.exists(directory)) {
            for (String file : store.list(directory)) {
                store.delete(directory + "/" + file);
            }
            store.delete(directory);
        }
    }
}
