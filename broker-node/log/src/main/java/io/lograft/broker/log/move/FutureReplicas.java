package io.lograft.broker.log.move;

import io.lograft.broker.log.LogFolder;
import io.lograft.broker.log.io.DeferredDirectoryDeleter;
import io.lograft.broker.log.io.DirectoryNameTruncator;
import io.lograft.broker.log.io.FileStore;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;

/**
 * Creates the copies of replicas that are moving into this log directory from another one of the same broker. The name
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

    /**
     * Creates an empty directory for a copy, and returns its name. Any earlier copy is deleted, a complete one by a
     * later purge.
     */
    String begin(TopicPartition name, TopicId topic) throws IOException {
        String complete = LogFolder.ofCopy(name, topic).name();
        if (store.exists(complete)) {
            deleted.markForDeletion(complete, name.topic(), rest(name, topic));
        }
        dropUnfinished(name, topic);
        String copying = copyingName(name, topic);
        store.createDirectory(copying);
        return copying;
    }

    /** Deletes a copy that is not complete, if there is one. */
    public void dropUnfinished(TopicPartition name, TopicId topic) throws IOException {
        String copying = copyingName(name, topic);
        if (store.exists(copying)) {
            deleteTree(copying);
        }
    }

    /** Durably renames a complete, fsynced copy to its future replica name. */
    void complete(TopicPartition name, TopicId topic) throws IOException {
        String copying = copyingName(name, topic);
        store.syncDirectory(copying);
        store.rename(copying, LogFolder.ofCopy(name, topic).name());
        store.syncDirectory("");
    }

    private static String copyingName(TopicPartition name, TopicId topic) {
        return DirectoryNameTruncator.of(name.topic(), rest(name, topic) + COPYING_SUFFIX);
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
