package io.lograft.broker.log.move;

import io.lograft.broker.log.io.DeferredDirectoryDeleter;
import io.lograft.broker.log.io.DirectoryNameTruncator;
import io.lograft.broker.log.io.FileStore;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * Manages the copies of replicas that are moving into this log directory from another one of the same broker. The name
 * of a copy's directory shows how far the move is:
 *
 * <pre>
 * orders-3.TOPICID-copying   an incomplete copy; deleted at the next startup
 * orders-3.TOPICID-future    a complete, durable copy of the stopped replica
 * orders-3                   the replica
 * </pre>
 *
 * <p>The cluster metadata decides which log directory holds the valid replica. While the metadata names the source
 * directory, the copy is redundant. Once it names this directory, the copy is the replica, even before its final
 * rename.
 */
public final class FutureReplicas {
    private static final String COPYING_SUFFIX = "-copying";
    private static final String FUTURE_SUFFIX = "-future";

    private final FileStore store;
    private final DeferredDirectoryDeleter deleted;

    /** Works on the copies in one log directory. */
    public FutureReplicas(FileStore store) {
        this.store = store;
        this.deleted = new DeferredDirectoryDeleter(store);
    }

    /** Marks incomplete copies for deletion by {@link DeferredDirectoryDeleter}. Must be called at startup. */
    public void markUnfinishedForDeletion() throws IOException {
        for (String name : store.list("")) {
            if (name.endsWith(COPYING_SUFFIX) && store.isDirectory(name)) {
                deleted.markForDeletion(name, name.substring(0, name.length() - COPYING_SUFFIX.length()), "");
            }
        }
    }

    /** Lists the complete copies with their partition names, which are truncated if long. */
    public Map<PartitionId, TopicPartition> list() throws IOException {
        Map<PartitionId, TopicPartition> found = new TreeMap<>();
        for (String name : store.list("")) {
            if (store.isDirectory(name)) {
                noteIfFuture(name, found);
            }
        }
        return found;
    }

    /** A name of another form is no copy, and is left alone. */
    private static void noteIfFuture(String name, Map<PartitionId, TopicPartition> found) {
        int dot = name.lastIndexOf('.');
        int dash = dot < 0 ? -1 : name.lastIndexOf('-', dot);
        if (!name.endsWith(FUTURE_SUFFIX) || dash <= 0) {
            return;
        }
        try {
            int partition = Integer.parseInt(name.substring(dash + 1, dot));
            TopicId topic = TopicId.parse(name.substring(dot + 1, name.length() - FUTURE_SUFFIX.length()));
            found.put(new PartitionId(topic, partition), new TopicPartition(name.substring(0, dash), partition));
        } catch (IllegalArgumentException notOurs) {
            return;
        }
    }

    /**
     * Creates an empty directory for a copy, and returns its name. Any earlier copy is deleted, a complete one by a
     * later purge.
     */
    String begin(TopicPartition name, TopicId topic) throws IOException {
        markForDeletion(name, topic);
        dropUnfinished(name, topic);
        String copying = named(name, topic, COPYING_SUFFIX);
        store.createDirectory(copying);
        return copying;
    }

    /** Deletes a copy that is not complete, if there is one. */
    public void dropUnfinished(TopicPartition name, TopicId topic) throws IOException {
        String copying = named(name, topic, COPYING_SUFFIX);
        if (store.exists(copying)) {
            deleteTree(copying);
        }
    }

    /** Durably renames a complete, fsynced copy to its future replica name. */
    void complete(TopicPartition name, TopicId topic) throws IOException {
        String copying = named(name, topic, COPYING_SUFFIX);
        store.syncDirectory(copying);
        store.rename(copying, directoryName(name, topic));
        store.syncDirectory("");
    }

    /** Makes a complete copy the replica, durably. Its topic may have been renamed since. There must be no log of the present name. */
    public void promote(TopicPartition name, TopicId topic, TopicPartition presentName) throws IOException {
        store.rename(directoryName(name, topic), presentName.toString());
        store.syncDirectory("");
    }

    /** Marks a complete copy, if there is one, for deletion by {@link DeferredDirectoryDeleter}. */
    public void markForDeletion(TopicPartition name, TopicId topic) throws IOException {
        if (has(name, topic)) {
            deleted.markForDeletion(directoryName(name, topic), name.topic(), rest(name, topic));
        }
    }

    /** Returns true if this log directory has a complete copy of the replica. */
    public boolean has(TopicPartition name, TopicId topic) throws IOException {
        return store.exists(directoryName(name, topic));
    }

    /** The name of the directory of a complete copy. */
    public static String directoryName(TopicPartition name, TopicId topic) {
        return named(name, topic, FUTURE_SUFFIX);
    }

    private static String named(TopicPartition name, TopicId topic, String suffix) {
        return DirectoryNameTruncator.of(name.topic(), rest(name, topic) + suffix);
    }

    private static String rest(TopicPartition name, TopicId topic) {
        return "-" + name.partition() + "." + topic;
    }

    private void deleteTree(String directory) throws IOException {
        for (String name : store.list(directory)) {
            store.delete(directory + "/" + name);
        }
        store.delete(directory);
    }
}
