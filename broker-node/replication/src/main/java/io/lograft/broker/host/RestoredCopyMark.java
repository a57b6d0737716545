package io.lograft.broker.host;

import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FileStore;
import java.io.IOException;

/**
 * The file by which {@code cluster restore-files} tells a broker that a log directory is a copy to which the cluster goes
 * back. It has the number of that restore, and stays until the controller knows of it.
 */
public final class RestoredCopyMark {
    public static final String NAME = "restored-copy";

    private RestoredCopyMark() {}

    /** Returns the number of the restore, or 0 if the directory has no mark. */
    public static int read(FileStore store) throws IOException {
        if (!store.exists(NAME)) {
            return 0;
        }
        String text = AtomicFileIo.readText(store, NAME).strip();
        if (!text.matches("[1-9][0-9]{0,8}")) {
            throw new IOException(
                    store + "/" + NAME + " is damaged; remove it, and repeat lograft cluster restore-files");
        }
        return Integer.parseInt(text);
    }

    public static void write(FileStore store, int number) throws IOException {
        AtomicFileIo.replaceText(store, NAME, number + "\n");
    }

    static void remove(FileStore store) throws IOException {
        if (store.delete(NAME)) {
            store.syncDirectory("");
        }
    }
}
