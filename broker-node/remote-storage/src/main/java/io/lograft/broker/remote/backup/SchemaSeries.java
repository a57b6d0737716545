package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.SchemasBackup;
import io.lograft.metadata.image.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The backups of the schema registry, which the first live broker writes. Owned by: the context's loop, but for the
 * public methods, which any thread may call.
 *
 * @param <S> an immutable state of the registry. A state that equals the saved one is not saved again
 */
public final class SchemaSeries<S> {
    private static final long LOOK_MS = 2_000;
    private static final int KEPT = 3;

    private final BackupContext context;
    private final Supplier<Optional<S>> state;
    private final Function<S, SchemasBackup> encoder;

    /** Null while another broker is in charge. */
    private BackupSeries series;

    private volatile long overdueMs;

    /** {@code state} is empty until this broker has read a record of the registry. */
    public SchemaSeries(BackupContext context, Supplier<Optional<S>> state, Function<S, SchemasBackup> encoder) {
        this.context = context;
        this.state = state;
        this.encoder = encoder;
    }

    /** Runs until the loop is closed. */
    public void start() {
        context.loop().scheduleEvery(LOOK_MS, this::look);
    }

    /** For how long it has tried to save a change. */
    public long overdueMs() {
        return overdueMs;
    }

    private void look() {
        ClusterImage image = context.image().get();
        Optional<S> present = state.get();
        if (present.isEmpty() || !Backups.isWorthSaving(image) || !image.isFirstLive(context.self())) {
            series = null;
            overdueMs = 0;
            return;
        }
        if (series == null) {
            series = new BackupSeries(context, BackupKeys.SCHEMAS.prefix(image.clusterId()), KEPT);
        }
        series.offer(
                List.of(present.get()),
                image.index(),
                timeMs -> encoder.apply(present.get()).encode());
        overdueMs = series.overdueMs();
    }
}
