package io.lograft.broker.remote.backup;

import static io.lograft.broker.concurrent.Task.await;

import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.RestorePoint;
import io.lograft.broker.remote.format.RestorePointEncoder;
import io.lograft.broker.remote.point.RestorePointBlockedReason;
import io.lograft.broker.remote.point.RestorePointBuilder;
import io.lograft.broker.remote.point.RestorePointBuilder.PartitionQuery;
import io.lograft.broker.remote.point.RestorePointBuilder.PartitionResponse;
import io.lograft.broker.remote.store.SpillBuffer;
import io.lograft.broker.remote.task.ClusterTask;
import io.lograft.metadata.command.MetadataRecord.OriginRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;
import io.lograft.model.InternalTopic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically writes a restore point: a backup of all group and queue offsets, saved once the records before them are
 * in remote storage. It runs one {@link RestorePointBuilder} at a time, and only on the broker that does the
 * cluster-wide tasks. Owned by: the loop of {@code BackupContext}, except for {@link #status} and {@link #takeNow},
 * which any thread may call.
 *
 * <p>Three points stay. The groups' offsets are read in pages, and a shard of the queues' store lists at most 65,536
 * unfinished records.
 */
public final class RestorePointWriter implements ClusterTask {
    private static final Logger LOG = LoggerFactory.getLogger(RestorePointWriter.class);
    private static final long TICK_MS = 500;
    private static final long SLOW_MS = 2_000;
    private static final long DISK_WAIT_MS_MAX = 60_000;
    private static final int KEPT = 3;
    private static final int CALLERS_MAX = 32;

    /** An attempt that was replaced may still wait for its last step. */
    private static final int ATTEMPTS_MAX = 4;

    /**
     * The cluster services that the writer uses. Each future eventually completes, and a failure is retried.
     *
     * @param barrier completes once this broker's image has every change that was committed before the call
     * @param buffers makes the buffer in which an attempt collects the groups' offsets
     */
    public record PointSources(
            Supplier<CompletableFuture<?>> barrier,
            BiFunction<BrokerId, List<PartitionQuery>, CompletableFuture<List<PartitionResponse>>> leaders,
            ClusterStateBackupStep schemas,
            Supplier<SpillBuffer> buffers) {}

    /** The result of {@link #takeNow}. */
    public sealed interface PointOutcome {
        /** The store has all that was acknowledged before {@code timeMs}. */
        record Saved(int groupCount, int queueCount, long timeMs) implements PointOutcome {}

        record Late(RestorePointBlockedReason blockedReason) implements PointOutcome {}

        /** The request was refused, and may be retried. */
        record Declined(Failure failure) implements PointOutcome, FailedResult {
            public Declined(ErrorCode code, String message) {
                this(new Failure(code, message));
            }
        }
    }

    /**
     * The status for operators. Everything is 0 or empty while another broker is in charge.
     *
     * @param timeMs of the newest point
     * @param delayMs how long the next one has been in progress
     */
    public record PointStatus(long timeMs, long delayMs, Optional<RestorePointBlockedReason> blockedReason) {
        static final PointStatus NONE = new PointStatus(0, 0, Optional.empty());

        /** Returns the delay if the point is now blocked by this cause, and otherwise 0. */
        public long delayMsBy(RestorePointBlockedReason.Cause cause) {
            return blockedReason.filter(present -> present.cause() == cause).isPresent() ? delayMs : 0;
        }
    }

    /** {@code number} is that of the first attempt that begins after the call. */
    private record Waiter(long number, long deadlineMs, CompletableFuture<PointOutcome> outcome) {}

    @FunctionalInterface
    private interface FileWork {
        void run() throws IOException;
    }

    /** Ends the work of an attempt until the next tick. */
    private static final class Interruption extends RuntimeException {
        private static final long serialVersionUID = 1;

        Interruption(String reason) {
            super(reason, null, false, false);
        }
    }

    private final BackupContext context;
    private final TaskQueue attempts;
    private final PointSources sources;
    private final MetadataBackupWriter metadata;
    private final long intervalMs;
    private final List<Waiter> callers = new ArrayList<>();

    /** Null while another broker is in charge. */
    private RotatingBackupWriter writer;
    /** Null between two attempts. */
    private Attempt running;
    /** Null until this series has saved a point. */
    private Attempt saved;

    private long attemptCount;
    /** The number of the last attempt that a caller has asked for. */
    private long wantedNumber;

    private Optional<OriginRecord> origin = Optional.empty();
    private long dueMs;
    private long announceAtMs;
    private volatile PointStatus status = PointStatus.NONE;

    RestorePointWriter(BackupContext context, PointSources sources, MetadataBackupWriter metadata, long intervalMs) {
        this.context = context;
        this.attempts = new TaskQueue(context.loop(), ATTEMPTS_MAX);
        this.sources = sources;
        this.metadata = metadata;
        this.intervalMs = intervalMs;
    }

    public PointStatus status() {
        return status;
    }

    /** Waits for a point that begins after this call. Never fails. */
    public CompletableFuture<PointOutcome> takeNow(long timeoutMs) {
        CompletableFuture<PointOutcome> caller = new CompletableFuture<>();
        context.loop().execute(() -> {
            if (callers.size() >= CALLERS_MAX) {
                caller.complete(
                        new PointOutcome.Declined(ErrorCode.BUSY, CALLERS_MAX + " calls wait for a restore point"));
                return;
            }
            wantedNumber = attemptCount + 1;
            callers.add(new Waiter(wantedNumber, nowMs() + timeoutMs, caller));
            context.tasks().tickNow(this);
            if (writer == null) {
                declineCallers();
            }
        });
        return caller;
    }

    @Override
    public String name() {
        return "restore_point";
    }

    @Override
    public Schedule schedule() {
        return Schedule.everyTick(TICK_MS);
    }

    @Override
    public void onElected(ClusterImage image) {
        writer = new RotatingBackupWriter(context, BackupObjectKeys.POINTS.prefix(image.clusterId()), KEPT);
        writer.loadLastBackupTime();
        dueMs = nowMs();
    }

    /** Advances the current attempt without waiting for it, so that the callers' deadlines are checked at each tick. */
    @Override
    public CompletableFuture<RunResult> run(ClusterImage image) {
        RunResult lastAttempt = running == null ? RunResult.DONE : RunResult.UNFINISHED;
        startAttemptIfDue(image);
        if (saved != null && nowMs() >= announceAtMs) {
            announce(image);
        }
        if (running != null) {
            completeCallers(caller -> nowMs() >= caller.deadlineMs(), new PointOutcome.Late(running.blockedReason));
            running.proceed();
        }
        publish();
        return CompletableFuture.completedFuture(lastAttempt);
    }

    /**
     * Tells the leaders what the saved point needs, so that they delete the other records that they hold. It is repeated
     * in each interval, because a message may be lost, and a new leader knows nothing.
     */
    private void announce(ClusterImage image) {
        announceAtMs = nowMs() + intervalMs;
        saved.draft.announcements(image).forEach((leader, queries) -> {
            sources.leaders().apply(leader, queries).exceptionally(failure -> {
                LOG.debug("broker {} has not heard of the restore point: {}", leader, failure.toString());
                return List.of();
            });
        });
    }

    private void startAttemptIfDue(ClusterImage image) {
        // Positions from before the end of a restore say nothing about the restored cluster.
        boolean isOutdated = !origin.equals(image.remote().origin());
        if (isOutdated) {
            origin = image.remote().origin();
            saved = null;
        }
        Optional<Attempt> broken = Optional.ofNullable(running).filter(attempt -> attempt.isBroken);
        if (isOutdated
                || ((running == null || broken.isPresent()) && (nowMs() >= dueMs || wantedNumber > attemptCount))) {
            if (wantedNumber > attemptCount) {
                // An operator's point replaces whatever backup the store may have lost.
                writer.invalidate();
                metadata.invalidate();
                sources.schemas().invalidate();
            }
            endAttempt();
            running = new Attempt();
            broken.ifPresent(running::replace);
            dueMs = nowMs() + intervalMs;
        }
    }

    @Override
    public void onResigned() {
        writer = null;
        endAttempt();
        saved = null;
        status = PointStatus.NONE;
        declineCallers();
    }

    private void endAttempt() {
        if (running != null) {
            running.close();
            running = null;
        }
    }

    private void declineCallers() {
        completeCallers(
                caller -> true,
                new PointOutcome.Declined(
                        ErrorCode.UNAVAILABLE, "broker " + context.self() + " is not in charge of the backups now"));
    }

    private void publish() {
        status = new PointStatus(
                saved == null || writer.savedMs() == 0 ? writer.savedMs() : saved.wallMs,
                running == null ? 0 : nowMs() - running.delayedSinceMs,
                Optional.ofNullable(running).map(attempt -> attempt.blockedReason));
    }

    private void completeCallers(Predicate<Waiter> matches, PointOutcome outcome) {
        List<Waiter> matching = callers.stream().filter(matches).toList();
        callers.removeAll(matching);
        matching.forEach(caller -> caller.outcome().complete(outcome));
    }

    private long nowMs() {
        return context.loop().clock().nowMs();
    }

    /** The work on one draft. A task takes it as far as it can. After a failure, the next tick starts another. */
    private final class Attempt {
        private final RestorePointBuilder draft = new RestorePointBuilder();
        private final RestorePointEncoder encoder =
                new RestorePointEncoder(sources.buffers().get());
        private final long number = ++attemptCount;
        private final long begunMs = nowMs();
        private final long wallMs = context.loop().clock().wallMs();
        /** The first confirmed index. A deposed writer's late point has a lower one than its successor's. */
        private long order = Long.MAX_VALUE;

        private RestorePointBlockedReason blockedReason = RestorePointBlockedReason.CONTROLLER;
        private boolean hasTask;

        /** The last work that was begun. The encoder is in use only until that is over. */
        private CompletableFuture<?> lastWork = CompletableFuture.completedFuture(null);

        /** The encoder has failed or hangs, so only a new attempt can succeed. Also set on the encoder's thread. */
        private volatile boolean isBroken;

        private long delayedSinceMs = begunMs;

        private boolean requestsUploads = saved == null || number == wantedNumber;

        /** Operators and callers see one delay, however often the file fails. */
        void replace(Attempt broken) {
            delayedSinceMs = broken.delayedSinceMs;
            blockedReason = broken.blockedReason;
            requestsUploads |= broken.requestsUploads;
        }

        void proceed() {
            if (mayContinue() && !hasTask) {
                hasTask = true;
                attempts.execute(() -> {
                    try {
                        collect().ifPresent(this::save);
                    } catch (Interruption interruption) {
                        LOG.debug("the restore point waits, because {}", interruption.getMessage());
                    }
                    hasTask = false;
                });
            }
        }

        private boolean mayContinue() {
            boolean isRestoring = context.image().get().remote().isBeingRestored();
            if (isRestoring || isBroken) {
                blockedReason = isRestoring ? RestorePointBlockedReason.RESTORE : RestorePointBlockedReason.DISK;
            }
            return !isRestoring && !isBroken;
        }

        /** Asks the leaders for offsets and uploads while that helps. Returns the metadata of a draft that is complete. */
        private Optional<ClusterImage> collect() {
            while (equals(running) && mayContinue()) {
                if (draft.hasGroupOffsets()) {
                    List<BackedUpGroupOffset> offsets = draft.takeGroupOffsets();
                    awaitFile(() -> encoder.addGroups(offsets));
                    continue;
                }
                awaitStep(sources.barrier().get(), RestorePointBlockedReason.CONTROLLER);
                ClusterImage image = context.image().get();
                order = Math.min(order, image.index());
                RestorePointBuilder.Step step = draft.advance(image);
                if (step == RestorePointBuilder.Step.COMPLETE) {
                    return Optional.of(image);
                }
                if (step == RestorePointBuilder.Step.UPLOADS && !isWorthUploads()) {
                    endAttempt();
                    break;
                }
                queryLeaders();
                if (draft.blockedReason().isPresent() && !draft.hasGroupOffsets()) {
                    break;
                }
            }
            return Optional.empty();
        }

        private boolean isWorthUploads() {
            requestsUploads =
                    requestsUploads || draft.isWorthUploads(saved.draft, begunMs + intervalMs - saved.begunMs);
            return requestsUploads;
        }

        private void queryLeaders() {
            blockedReason = draft.blockedReason().orElseThrow();
            awaitStep(
                    Futures.all(draft.queries().entrySet().stream()
                            .map(requested -> sources.leaders()
                                    .apply(requested.getKey(), requested.getValue())
                                    .thenAcceptAsync(parts -> parts.forEach(draft::onResponse), context.loop()))
                            .toList()),
                    blockedReason);
        }

        /** Any failure ends the attempt, because the draft no longer has the offsets that the file may lack. */
        private void awaitFile(FileWork work) {
            Runnable unchecked = () -> {
                try {
                    work.run();
                } catch (IOException failed) {
                    throw new UncheckedIOException(failed);
                }
            };
            // Unlike runAsync, this also turns a refusal of the executor into a failed future.
            CompletableFuture<Void> outcome =
                    CompletableFuture.completedFuture(null).thenRunAsync(unchecked, context.encoders());
            begin(outcome, RestorePointBlockedReason.DISK);
            if (!Task.awaitUpTo(DISK_WAIT_MS_MAX, outcome)) {
                markBroken("its disk does not answer");
                throw new Interruption(RestorePointBlockedReason.DISK.text());
            }
            if (outcome.isCompletedExceptionally()) {
                markBroken(outcome.exceptionNow().toString());
            }
            finish(outcome, RestorePointBlockedReason.DISK);
        }

        private void markBroken(String reason) {
            isBroken = true;
            LOG.warn("the temporary file of a restore point has failed: {}", reason);
        }

        /** The point comes last, so that the store has its topics, and the schemas of its records. */
        private void save(ClusterImage image) {
            if (image.topic(InternalTopic.SCHEMAS.topicName()).isPresent()) {
                awaitStep(sources.schemas().save(), RestorePointBlockedReason.SCHEMAS);
            }
            awaitStep(metadata.save(), RestorePointBlockedReason.STORE);
            // This is a step of its own, because later points queue behind a save that hangs.
            if (encoder.hasFile()) {
                awaitFile(encoder::force);
            }
            savePoint();
        }

        private void savePoint() {
            RestorePoint point = draft.buildWithoutGroups();
            // An empty cluster may yet be restored into, and must then not have a point without the restored offsets.
            boolean isEmpty = origin.isEmpty()
                    && context.image().get().topics().stream().allMatch(TopicImage::internal)
                    && draft.groupCount() == 0
                    && point.queues().isEmpty();
            List<?> content = isEmpty || metadata.savedMs() == 0 ? List.of() : List.of(point, draft.groupsHash());
            awaitStep(
                    writer.saveParts(content, order, wallMs, timeMs -> encode(point)), RestorePointBlockedReason.STORE);
            saved = this;
            announceAtMs = nowMs();
            endAttempt();
            publish();
            int queueCount = BackedUpGroupOffset.byGroup(point.queues()).size();
            completeCallers(
                    caller -> caller.number() <= number,
                    new PointOutcome.Saved(draft.groupCount(), queueCount, wallMs));
        }

        private List<ByteBuffer> encode(RestorePoint withoutGroups) {
            boolean isEncoded = false;
            try {
                List<ByteBuffer> parts = encoder.encode(withoutGroups);
                isEncoded = true;
                return parts;
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            } finally {
                // A failed read of the mapped file is an Error.
                if (!isEncoded) {
                    markBroken("the point cannot be encoded");
                }
            }
        }

        void close() {
            lastWork.whenCompleteAsync(
                    (done, failure) -> {
                        try {
                            encoder.close();
                        } catch (IOException failed) {
                            LOG.warn("cannot close the temporary file of a restore point: {}", failed.toString());
                        }
                    },
                    context.encoders());
        }

        private void awaitStep(CompletableFuture<?> work, RestorePointBlockedReason cause) {
            begin(work, cause);
            finish(work, cause);
        }

        /** {@code cause} is shown only if the work fails or is slow, so that the shown cause of a long wait is steady. */
        private void begin(CompletableFuture<?> work, RestorePointBlockedReason cause) {
            lastWork = work;
            context.loop().schedule(SLOW_MS, () -> blockedReason = work.isDone() ? blockedReason : cause);
        }

        private void finish(CompletableFuture<?> work, RestorePointBlockedReason cause) {
            try {
                await(work);
            } catch (RuntimeException failure) {
                blockedReason = cause;
                throw new Interruption(cause.text() + ": " + failure);
            }
            if (!equals(running)
                    || !origin.equals(context.image().get().remote().origin())) {
                throw new Interruption("it is outdated");
            }
        }
    }
}
