package io.lograft.broker.log;

import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** Reads and writes the files in one log's folder for its log directory, without opening the log. */
public record LogFolderFiles(FileStore store, String folder) {

    /** Ends the name of a folder that is being created. The next start deletes such a folder. */
    public static final String UNFINISHED_SUFFIX = "-new";

    /**
     * Returns true for a leftover file, which is deleted when its log is next opened. Another thread may be deleting
     * it already.
     */
    public static boolean isLeftover(String file) {
        return LogLeftovers.isLeftover(file);
    }

    /**
     * Whose a log is, by its {@code partition.metadata}.
     *
     * @param partition empty for a log that was created before metadata version 10
     */
    public record Owner(TopicId topic, OptionalInt partition) {}

    /** Creates the folder with an empty log. Its files are durable once the caller has fsynced the folder. */
    public void createEmpty(TopicId topic, FlushMode mode, OptionalInt partition) throws IOException {
        store.createDirectory(folder);
        Segment.create(files(), 0).close();
        EpochMarkFiles.markEmpty(files(), 0);
        // This fsync comes last, so that on a journaling file system it leaves nothing to do for that of the folder.
        new PartitionMetadataFile(files()).writeFirst(new PartitionMetadataFile.Metadata(topic, mode, partition));
    }

    /** Returns the topic id in {@code partition.metadata}, or empty if that file is missing or damaged. */
    public Optional<TopicId> readTopic() throws IOException {
        return new PartitionMetadataFile(files()).read().map(PartitionMetadataFile.Metadata::topicId);
    }

    /** Returns empty if {@code partition.metadata} is missing or damaged. */
    public Optional<Owner> readOwner() throws IOException {
        return new PartitionMetadataFile(files())
                .read()
                .map(metadata -> new Owner(metadata.topicId(), metadata.partition()));
    }

    /**
     * Writes {@code partition.metadata} again, and returns true, if it is missing or damaged in a folder that still has
     * segments. The flush mode is lost with it, so the log counts as one that may have acknowledged unflushed records.
     */
    public boolean restoreMetadata(TopicId topic) throws IOException {
        if (hasMetadata() || new SegmentSwaps(files()).segmentPaths().isEmpty()) {
            return false;
        }
        try {
            new PartitionMetadataFile(files())
                    .write(new PartitionMetadataFile.Metadata(topic, FlushMode.OS, OptionalInt.empty()));
            return true;
        } catch (DiskFullException full) {
            throw new IOException(folder + ": no room to restore partition.metadata", full);
        }
    }

    private boolean hasMetadata() throws IOException {
        try {
            return readTopic().isPresent();
        } catch (IOException failed) {
            if (DiskFault.unreadableFile(failed).isEmpty()) {
                throw failed;
            }
            return false;
        }
    }

    /** Returns the last leader epoch in the log's history, or -1 if it has none. */
    public int readLastEpoch() throws IOException {
        return new EpochHistoryFile(files()).read().orElse(EpochHistory.EMPTY).lastEpoch();
    }

    /** Returns the offset up to which the log's checkpoints count after a truncation, or empty if they count in full. */
    public OptionalLong readTruncationPoint() throws IOException {
        return new TruncationPointFile(files()).read();
    }

    /** Records durably that the checkpoints written so far do not belong to this log. */
    public void disownCheckpoints() throws IOException {
        new TruncationPointFile(files()).lowerTo(0);
    }

    /** Archives the segments from the one that holds an offset, durably, and returns the archive's folder. */
    public String archiveFrom(TopicPartition name, long offset) throws IOException {
        return new TruncatedLogArchive(store).keepFrom(name, files(), offset);
    }

    private PartitionFiles files() {
        return new PartitionFiles(store, folder);
    }
}
