package io.lograft.table.lake;

import java.util.concurrent.ExecutorService;
import org.apache.iceberg.SnapshotUpdate;
import org.apache.iceberg.util.ThreadPools;

/**
 * The daemon threads that read and write the manifests of all tables. Iceberg's shared pools end in a shutdown hook of
 * their own, so they would refuse the last commit after SIGTERM or Ctrl-C.
 */
public final class IcebergThreadPool {
    static final ExecutorService THREADS =
            ThreadPools.newFixedThreadPool("table-manifests", ThreadPools.WORKER_THREAD_POOL_SIZE);

    private IcebergThreadPool() {}

    /** Must be called before a signal, because Iceberg cannot initialize its classes while the JVM shuts down. */
    public static void initialize() {
        // Calling any method runs the class's initializer.
    }

    static <T extends SnapshotUpdate<T>> T usedBy(T update) {
        return update.scanManifestsWith(THREADS).writeManifestsWith(THREADS, ThreadPools.WORKER_THREAD_POOL_SIZE);
    }
}
