package io.lograft.broker.remote.backup;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.broker.remote.task.ClusterTask;
import io.lograft.metadata.image.ClusterImage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Writes backups of the schema registry to remote storage. One broker at a time is in charge of this task.
 *
 * <p>Each backup is labelled with the metadata log index that its broker has reached, and the highest index counts as
 * the newest. So a late backup from a broker that is no longer in charge is never the newest. But a broker with current
 * metadata may have a stale copy of the registry. Before saving, the broker therefore waits until its copy has every
 * schema change that was acknowledged before the metadata reached the backup's index.
 *
 * <p>Owned by: the event loop of the {@link BackupContext}. Any thread may call {@link #start} and {@link #overdueMs}.
 *
 * @param <S> an immutable state of the registry. A state that equals the saved one is not saved again
 */
public final class SchemaBackupWriter<S> implements ClusterStateBackupStep, ClusterTask {
    private static final long TICK_MS = 2_000;
    private static final int KEPT = 3;

    /** A state with every change that was acknowledged before the metadata had this index. */
    private record Confirmed<S>(S state, long index) {}

    private final BackupContext context;

    /** The regular backup must not hold up that of a restore point. */
    private final TaskQueue saves;

    private final Supplier<Optional<S>> state;
    private final Supplier<CompletableFuture<?>> catchUp;
    private final Function<S, SchemaRegistryBackupFile> encoder;

    /** Null while another broker is in charge. */
    private RotatingBackupWriter writer;

    /** Null until it has caught up for this series. */
    private Confirmed<S> confirmed;

    private volatile long overdueMs;

    /**
     * @param state empty until this broker has read a record of the registry
     * @param catchUp completes once the state has every change that was acknowledged before the call
     */
    public SchemaBackupWriter(
            BackupContext context,
            Supplier<Optional<S>> state,
            Supplier<CompletableFuture<?>> catchUp,
            Function<S, SchemaRegistryBackupFile> encoder) {
        this.context = context;
        this.saves = new TaskQueue(context.loop(), 2);
        this.state = state;
        this.catchUp = catchUp;
        this.encoder = encoder;
    }

    /** Runs until the loop is closed. */
    public void start() {
        context.tasks().start(this);
    }

    /** Returns how long this writer has been trying to back up a change to the schemas. */
    public long overdueMs() {
        return overdueMs;
    }

    @Override
    public CompletableFuture<Void> save() {
        long index = context.image().get().index();
        return saves.run(() -> {
            await(catchUp.get());
            state.get().ifPresent(newest -> saveNow(newest, index));
        });
    }

    @Override
    public void invalidate() {
        Optional.ofNullable(writer).ifPresent(RotatingBackupWriter::invalidate);
    }

    private void saveNow(S newest, long index) {
        if (writer == null) {
            throw new IllegalStateException("this broker saves no schemas yet");
        }
        accept(newest, index);
        await(writer.save(
                List.of(newest),
                confirmed.index(),
                context.loop().clock().wallMs(),
                timeMs -> encoder.apply(newest).encode()));
    }

    /** Two reads may overtake each other, and the later state must not sort before the earlier one. */
    private void accept(S newest, long index) {
        confirmed = new Confirmed<>(newest, confirmed == null ? index : Math.max(index, confirmed.index()));
    }

    @Override
    public String name() {
        return "schema_backup";
    }

    @Override
    public Schedule schedule() {
        return Schedule.everyTick(TICK_MS);
    }

    /** A change is overdue until it is written. The task's lag would also count the deletion of old backups. */
    @Override
    public void observe(ClusterImage image) {
        long catchUpMs = isConfirmed() ? 0 : context.tasks().lagMs(this);
        overdueMs = writer == null ? 0 : Math.max(writer.overdueMs(), catchUpMs);
    }

    private boolean isConfirmed() {
        return confirmed != null && state.get().equals(Optional.of(confirmed.state()));
    }

    @Override
    public boolean isEnabled(ClusterImage image) {
        return state.get().isPresent() && RotatingBackupWriter.isAllowedIn(image);
    }

    @Override
    public void onElected(ClusterImage image) {
        writer = new RotatingBackupWriter(context, BackupObjectKeys.SCHEMAS.prefix(image.clusterId()), KEPT);
    }

    @Override
    public void onResigned() {
        writer = null;
        confirmed = null;
    }

    @Override
    public CompletableFuture<RunResult> run(ClusterImage image) {
        if (isConfirmed()) {
            return offer(confirmed);
        }
        RotatingBackupWriter startedFor = writer;
        return saves.supply(() -> catchUpAndOffer(startedFor, image.index()));
    }

    private RunResult catchUpAndOffer(RotatingBackupWriter startedFor, long index) {
        try {
            await(catchUp.get());
        } catch (RuntimeException failure) {
            startedFor.warn("cannot read the newest schemas for a backup", failure);
            return RunResult.UNFINISHED;
        }
        Optional<S> newest = state.get();
        if (!startedFor.equals(writer) || newest.isEmpty()) {
            return RunResult.IDLE;
        }
        accept(newest.get(), index);
        return await(offer(confirmed));
    }

    private CompletableFuture<RunResult> offer(Confirmed<S> newest) {
        return writer.offer(
                List.of(newest.state()),
                newest.index(),
                timeMs -> encoder.apply(newest.state()).encode());
    }
}
