package io.lograft.metadata.ratis;

import java.io.IOException;
import java.util.Optional;
import org.rocksdb.RocksDB;

/** Loads RocksDB's native library. It tries only once, because RocksDB's loader may wait for ever after it has failed. */
final class RocksDbLibrary {
    private static final Optional<Throwable> FAILURE = load();

    private RocksDbLibrary() {}

    /** Throws if the library is not loaded. */
    static void require() throws IOException {
        if (FAILURE.isPresent()) {
            throw new IOException(
                    "cannot load RocksDB's native library; the temporary directory must be writable, and not mounted with noexec: "
                            + FAILURE.get().getMessage(),
                    FAILURE.get());
        }
    }

    private static Optional<Throwable> load() {
        try {
            RocksDB.loadLibrary();
            return Optional.empty();
        } catch (RuntimeException | LinkageError failed) {
            return Optional.of(failed);
        }
    }
}
