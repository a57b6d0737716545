package io.lograft.broker.remote.backup;

import io.lograft.broker.cluster.ClusterTaskRunner;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * What {@link ClusterBackupRuntime} use of the broker.
 *
 * @param loop owns all state of this package
 * @param encoders turn a backup into bytes, which takes a while for large metadata
 * @param tasks runs on the same loop
 */
public record BackupContext(
        BrokerId self,
        Supplier<ClusterImage> image,
        AsyncObjectStore store,
        EventLoop loop,
        Executor encoders,
        ClusterTaskRunner tasks) {}
