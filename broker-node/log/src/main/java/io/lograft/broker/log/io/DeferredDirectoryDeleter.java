package io.lograft.broker.log.io;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Deletes directories in two steps, because deleting large files is slow. A directory is first renamed durably to end
 * in {@code -delete}. Its files are deleted later, possibly after a restart.
 */
public final class DeferredDirectoryDeleter {
    private static final String SUFFIX = "-delete";

    private final FileStore store;

    /** Works on the directories of one store. */
    public DeferredDirectoryDeleter(FileStore store) {
        this.store = store;
    }

    /**
     * Renames a directory durably, so that it will be deleted. No file in it may be open.
     *
     * @param topic the start of the new name, truncated if necessary
     * @param rest the rest of the new name
     */
    public void markForDeletion(String directory, String topic, String rest) throws IOException {
        markWithoutSync(directory, topic, rest);
        store.syncDirectory("");
    }

    /** Renames a directory like {@link #markForDeletion}. The caller must fsync the root before the name is used again. */
    public void markWithoutSync(String directory, String topic, String rest) throws IOException {
        String renamed = DirectoryNameTruncator.of(topic, rest + SUFFIX);
        for (int i = 1; store.exists(renamed); i++) {
            renamed = DirectoryNameTruncator.of(topic, rest + "." + i + SUFFIX);
        }
        store.rename(directory, renamed);
    }

    /**
     * Deletes all marked directories file by file, and returns how many are gone. After a failure it continues with the
     * others, and throws the first failure at the end. It tolerates directories being marked meanwhile, and an earlier
     * process that is still deleting.
     *
     * @param isEnded checked before each file; true stops the deletion
     */
    public int delete(BooleanSupplier isEnded) throws IOException {
        List<String> marked = marked();
        if (!marked.isEmpty()) {
            // Otherwise a power cut could give a directory its former name back, with only some of its files.
            store.syncDirectory("");
        }
        int count = 0;
        IOException failure = null;
        for (String name : marked) {
            try {
                count += deleteTree(name, isEnded) ? 1 : 0;
            } catch (IOException failed) {
                failure = failure == null ? failed : failure;
            }
        }
        if (failure != null) {
            throw failure;
        }
        return count;
    }

    private List<String> marked() throws IOException {
        List<String> marked = new ArrayList<>();
        for (String name : store.list("")) {
            if (name.endsWith(SUFFIX) && store.isDirectory(name)) {
                marked.add(name);
            }
        }
        return marked;
    }

    private boolean deleteTree(String directory, BooleanSupplier isEnded) throws IOException {
        for (String file : files(directory)) {
            if (isEnded.getAsBoolean()) {
                return false;
            }
            store.delete(directory + "/" + file);
        }
        return !isEnded.getAsBoolean() && store.delete(directory);
    }

    private List<String> files(String directory) throws IOException {
        try {
            return store.list(directory);
        } catch (IOException failed) {
            if (store.exists(directory)) {
                throw failed;
            }
            return List.of();
        }
    }
}
