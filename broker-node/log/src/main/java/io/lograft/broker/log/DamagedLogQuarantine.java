package io.lograft.broker.log;

import io.lograft.broker.log.io.DeferredDirectoryDeleter;
import io.lograft.broker.log.io.DirectoryNameTruncator;
import io.lograft.broker.log.io.FileStore;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the partition logs of one log directory that are no longer in use, but may have records that the other replicas lack.
 * A damaged log gets a name such as {@code orders-3.TOPICID-damaged}, and that of a removed replica ends in {@code -removed}.
 */
public final class DamagedLogQuarantine {
    public static final String SUFFIX = "-damaged";
    private static final String REMOVED_SUFFIX = "-removed";

    private static final Pattern NAME =
            Pattern.compile(".+-(\\d{1,9})\\.([0-9a-f]{32})(\\.\\d+)?(" + SUFFIX + "|" + REMOVED_SUFFIX + ")");

    /** Why a log is set aside. */
    public enum Reason {
        /** An empty log replaces it, and is refilled from the leader. */
        DAMAGED,
        /** The metadata no longer assigns the replica to this directory. */
        REMOVED;

        /** Returns the reason for a directory that {@link DamagedLogQuarantine#list} has named. */
        public static Reason of(String directory) {
            return directory.endsWith(SUFFIX) ? DAMAGED : REMOVED;
        }
    }

    private final FileStore store;

    public DamagedLogQuarantine(FileStore store) {
        this.store = store;
    }

    /**
     * Sets the directory aside as a log of this partition, durably, and returns its new name. One that was set aside
     * before stays too, as it may have more records.
     */
    public String adopt(String directory, TopicPartition name, TopicId topic, Reason reason) throws IOException {
        String suffix = reason == Reason.DAMAGED ? SUFFIX : REMOVED_SUFFIX;
        String rest = "-" + name.partition() + "." + topic;
        String renamed = DirectoryNameTruncator.of(name.topic(), rest + suffix);
        for (int i = 1; store.exists(renamed); i++) {
            renamed = DirectoryNameTruncator.of(name.topic(), rest + "." + i + suffix);
        }
        store.rename(directory, renamed);
        store.syncDirectory("");
        return renamed;
    }

    /** Returns the partition of each log, by directory name. */
    public Map<String, PartitionId> list() throws IOException {
        Map<String, PartitionId> found = new TreeMap<>();
        for (String name : store.list("")) {
            Matcher parts = NAME.matcher(name);
            if (parts.matches() && store.isDirectory(name)) {
                found.put(name, new PartitionId(TopicId.parse(parts.group(2)), Integer.parseInt(parts.group(1))));
            }
        }
        return found;
    }

    /** Passes one of the listed logs to {@link DeferredDirectoryDeleter} for deletion. */
    public void markForDeletion(String directory) throws IOException {
        new DeferredDirectoryDeleter(store).markForDeletion(directory, directory, "");
    }
}
