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
 * Keeps the damaged partition logs of one log directory, under names such as {@code orders-3.TOPICID-damaged}. These
 * logs are no longer in use: the partition is normally copied again from another replica. They are kept for an
 * operator, in case the other replicas never return.
 */
public final class DamagedLogQuarantine {
    public static final String SUFFIX = "-damaged";

    private static final Pattern NAME = Pattern.compile(".+-(\\d{1,9})\\.([0-9a-f]{32})(\\.\\d+)?" + SUFFIX);

    private final FileStore store;

    public DamagedLogQuarantine(FileStore store) {
        this.store = store;
    }

    /** Renames a log's directory, durably. One that was set aside before stays too, as it may have more records. */
    void add(TopicPartition name, TopicId topic) throws IOException {
        String rest = "-" + name.partition() + "." + topic;
        String renamed = DirectoryNameTruncator.of(name.topic(), rest + SUFFIX);
        for (int i = 1; store.exists(renamed); i++) {
            renamed = DirectoryNameTruncator.of(name.topic(), rest + "." + i + SUFFIX);
        }
        store.rename(name.toString(), renamed);
        store.syncDirectory("");
    }

    /** Returns the partition of each damaged log, by directory name. */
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

    /** Passes a partition's damaged logs to {@link DeferredDirectoryDeleter} for deletion. */
    public void markForDeletion(PartitionId id) throws IOException {
        for (Map.Entry<String, PartitionId> log : list().entrySet()) {
            if (log.getValue().equals(id)) {
                new DeferredDirectoryDeleter(store).markForDeletion(log.getKey(), log.getKey(), "");
            }
        }
    }
}
