package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.task.ClusterTask;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * Writes backups of the cluster metadata to remote storage. It is a {@code ClusterTask}: a background job that one
 * broker runs for the whole cluster. Owned by: the event loop that runs backups, given by {@code BackupContext}.
 */
public final class MetadataBackupWriter implements ClusterStateBackupStep, ClusterTask {
    private static final long TICK_MS = 2_000;
    private static final int KEPT = 10;

    private final BackupContext context;
    /** Null while another broker is in charge. */
    private RotatingBackupWriter writer;

    private List<Object> digest = List.of();
    private long digestIndex = -1;

    public MetadataBackupWriter(BackupContext context) {
        this.context = context;
    }

    /** Runs until the loop is closed. Any thread. */
    public void start() {
        context.tasks().start(this);
    }

    long savedMs() {
        return writer == null ? 0 : writer.savedMs();
    }

    long overdueMs() {
        return writer == null ? 0 : writer.overdueMs();
    }

    @Override
    public String name() {
        return "metadata_backup";
    }

    @Override
    public Schedule schedule() {
        return Schedule.everyTick(TICK_MS);
    }

    @Override
    public boolean isEnabled(ClusterImage image) {
        return RotatingBackupWriter.isAllowedIn(image);
    }

    @Override
    public void onElected(ClusterImage image) {
        writer = new RotatingBackupWriter(context, BackupObjectKeys.METADATA.prefix(image.clusterId()), KEPT);
    }

    @Override
    public void onResigned() {
        writer = null;
    }

    @Override
    public CompletableFuture<RunResult> run(ClusterImage image) {
        return writer.offer(digestOf(image), image.index(), encoder(image));
    }

    @Override
    public CompletableFuture<Void> save() {
        ClusterImage image = context.image().get();
        return context.tasks().updateOwnership(this, image)
                ? writer.save(
                        digestOf(image), image.index(), context.loop().clock().wallMs(), encoder(image))
                : CompletableFuture.failedFuture(new IllegalStateException("this broker saves no metadata now"));
    }

    @Override
    public void invalidate() {
        Optional.ofNullable(writer).ifPresent(RotatingBackupWriter::invalidate);
    }

    private List<Object> digestOf(ClusterImage image) {
        if (image.index() != digestIndex) {
            digestIndex = image.index();
            digest = MetadataBackupChangeFilter.of(image);
        }
        return digest;
    }

    private static LongFunction<byte[]> encoder(ClusterImage image) {
        return timeMs -> new MetadataBackup(image, timeMs).toBytes();
    }

    /** Decodes a backup. The key is used only in error messages. */
    public static MetadataBackup decode(String key, byte[] bytes) throws ObjectStoreException {
        try {
            return MetadataBackup.read(key, new ByteArrayInputStream(bytes));
        } catch (IOException unreadable) {
            throw new ObjectStoreException(ObjectStoreException.Kind.DAMAGED, unreadable.getMessage(), unreadable);
        }
    }
}
