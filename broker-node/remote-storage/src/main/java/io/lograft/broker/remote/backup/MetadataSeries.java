package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.store.StoreException;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** The backups of the metadata, which the first live broker writes. Owned by: the context's loop. */
public final class MetadataSeries implements BackupPart {
    private static final long LOOK_MS = 2_000;
    private static final int KEPT = 10;

    private final BackupContext context;
    /** Null while another broker is in charge. */
    private BackupSeries series;

    private List<Object> digest = List.of();
    private long digestIndex = -1;

    public MetadataSeries(BackupContext context) {
        this.context = context;
    }

    /** Runs until the loop is closed. Any thread. */
    public void start() {
        context.loop().scheduleEvery(LOOK_MS, this::look);
    }

    long savedMs() {
        return series == null ? 0 : series.savedMs();
    }

    long overdueMs() {
        return series == null ? 0 : series.overdueMs();
    }

    private void look() {
        ClusterImage image = context.image().get();
        if (follow(image)) {
            series.offer(digest, image.index(), encoder(image));
        }
    }

    @Override
    public CompletableFuture<Void> save() {
        ClusterImage image = context.image().get();
        return follow(image)
                ? series.save(digest, image.index(), context.loop().clock().wallMs(), encoder(image))
                : CompletableFuture.failedFuture(new IllegalStateException("this broker saves no metadata now"));
    }

    @Override
    public void forget() {
        Optional.ofNullable(series).ifPresent(BackupSeries::forget);
    }

    /** False if this broker is not to save them. */
    private boolean follow(ClusterImage image) {
        if (!Backups.isWorthSaving(image) || !image.isFirstLive(context.self())) {
            series = null;
            return false;
        }
        if (series == null) {
            series = new BackupSeries(context, BackupKeys.METADATA.prefix(image.clusterId()), KEPT);
        }
        if (image.index() != digestIndex) {
            digestIndex = image.index();
            digest = MetadataDigest.of(image);
        }
        return true;
    }

    private static LongFunction<byte[]> encoder(ClusterImage image) {
        return timeMs -> new MetadataBackup(image, timeMs).toBytes();
    }

    /** The key is needed only for messages. */
    public static MetadataBackup decode(String key, byte[] bytes) throws StoreException {
        try {
            return MetadataBackup.read(key, new ByteArrayInputStream(bytes));
        } catch (IOException unreadable) {
            throw new StoreException(StoreException.Kind.DAMAGED, unreadable.getMessage(), unreadable);
        }
    }
}
