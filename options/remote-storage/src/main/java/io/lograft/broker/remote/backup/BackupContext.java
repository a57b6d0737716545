package io.lograft.broker.remote.backup;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.task.ClusterTaskRunner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The broker components that {@link ClusterBackupRuntime} needs to write backups to remote storage.
 *
 * @param loop the event loop that owns all state of this package
 * @param encoders the threads that serialize backups, which takes a while for large metadata
 * @param tasks runs the backup tasks on {@code loop}
 */
public record BackupContext(
        BrokerId self,
        Supplier<ClusterImage> image,
        AsyncObjectStore store,
        EventLoop loop,
        Executor encoders,
        ClusterTaskRunner tasks) {}
