package io.lograft.broker.log.io;

import java.nio.file.Path;

/** Evicts file pages from Linux's page cache. Does nothing on other systems. Thread-safe. */
final class PageCacheEvictor {
    private PageCacheEvictor() {}

    /**
     * Frees the pages of a file's first bytes, as far as they are on the disk. False where the system did not take the
     * advice, as for a file that is gone.
     */
    static boolean evict(Path file, long bytes) {
        // To the system a length of 0 means the whole file.
        int descriptor = Libc.IS_AVAILABLE && bytes > 0 ? Libc.open(file, Libc.O_RDONLY) : -1;
        if (descriptor < 0) {
            return false;
        }
        boolean isEvicted = Libc.evict(descriptor, bytes);
        return Libc.close(descriptor) && isEvicted;
    }
}
