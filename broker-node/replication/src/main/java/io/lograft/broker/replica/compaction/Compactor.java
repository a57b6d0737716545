package io.lograft.broker.replica.compaction;

import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.concurrent.BlockingTaskPool;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.ClusterAgreedClock;
import io.lograft.broker.concurrent.Pacer;
import io.lograft.broker.log.Compaction;
import io.lograft.broker.log.compact.CompactionKeyHasher;
import io.lograft.broker.log.compact.CompactionPolicy;
import io.lograft.broker.log.compact.CompactionScheduler;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.model.Backoff;
import io.lograft.model.FutureErrors;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Compacts the replicas of one log directory on a dedicated thread, like Kafka's log cleaner. After each run, the
 * {@link CompactionScheduler} chooses a replica again. The partition loops own the logs, so they plan each compaction
 * and swap in its segments. A replica whose compaction fails is skipped for a backoff period.
 *
 * <p>All replicas that may need it are planned once in each backoff period. A replica is also planned after its run, and a coordinator's
 * log as soon as it has closed a segment.
 *
 * <p>{@link #start}, {@link #limitTo} and {@link #close} may be called by any thread; all else belongs to the compactor's thread.
 */
public final class Compactor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
    private static final long MAP_BYTES_MIN = 1_024;
    private static final long POLL_MS = 200;
    private static final long BURST_MS = 100;
    private static final long ROOM_WAIT_MS = 5_000;
    private static final long SET_ASIDE_MS_MAX = 3_600_000;
    /** Shorter, so that compaction resumes soon after an operator has made room. */
    private static final long FULL_DISK_BACKOFF_MS_MAX = 300_000;

    /**
     * The compactor's limits.
     *
     * @param mapBytesMax memory for the newest offset of each key; where there are more keys it takes several runs
     * @param bufferBytes memory for what is written
     * @param bytesPerSecondMax limit of what is read and written; {@link Pacer#UNLIMITED} for none
     * @param backoffMs how often it looks at all replicas
     */
    public record Settings(long mapBytesMax, int bufferBytes, long bytesPerSecondMax, long backoffMs) {
        /** The documented defaults. */
        public static final Settings DEFAULTS = new Settings(32L << 20, 512 << 10, Pacer.UNLIMITED, 15_000);

        public static Settings of(BrokerSettings settings, MemoryPlan memory) {
            return new Settings(
                    memory.bytes(MemoryBudgetCategory.COMPACTION),
                    settings.get(RetentionSettingTable.CLEANER_BUFFER_BYTES),
                    settings.find(RetentionSettingTable.CLEANER_BYTES_PER_SECOND)
                            .orElse(Pacer.UNLIMITED),
                    settings.get(RetentionSettingTable.CLEANER_BACKOFF).toMillis());
        }
    }

    /** The backoff of a replica whose compaction failed: its end time and its length. */
    private record SetAside(long untilMs, long pauseMs) {}

    /** What a partition's loop tells of its log. */
    private record Planned(CompactionPolicy.Plan plan, boolean isOfCoordinator, int segmentCount) {}

    private final Collection<ReplicaRuntime> replicas;
    private final Settings settings;
    private final Clock clock;
    private final BooleanSupplier isClockSound;
    private final Stats stats;
    private final BlockingTaskPool thread;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Pacer pacer;
    private final SecureRandom random = new SecureRandom();
    private final Map<PartitionId, SetAside> setAside = new HashMap<>();
    private final CompactionScheduler<ReplicaRuntime> scheduler = new CompactionScheduler<>();
    /** The coordinators' logs, each with its count of segments when it was last planned. */
    private final Map<ReplicaRuntime, Integer> coordinatorLogs = new HashMap<>();

    /** One compactor for each directory, so that a hung disk stops no other. They share the memory for keys, and the rate. */
    public static List<Compactor> forEach(
            List<Collection<ReplicaRuntime>> directories,
            Settings settings,
            ClusterAgreedClock clocks,
            Stats stats,
            Consumer<Throwable> fatal) {
        Settings share = new Settings(
                Math.max(MAP_BYTES_MIN, settings.mapBytesMax() / directories.size()),
                settings.bufferBytes(),
                settings.bytesPerSecondMax(),
                settings.backoffMs());
        Pacer pacer = new Pacer((double) settings.bytesPerSecondMax(), BURST_MS);
        return directories.stream()
                .map(replicas -> new Compactor(replicas, share, pacer, clocks, stats, fatal))
                .toList();
    }

    private Compactor(
            Collection<ReplicaRuntime> replicas,
            Settings settings,
            Pacer pacer,
            ClusterAgreedClock clock,
            Stats stats,
            Consumer<Throwable> fatal) {
        this.replicas = replicas;
        this.settings = settings;
        this.clock = clock;
        this.isClockSound = clock::isTrusted;
        this.stats = stats;
        this.thread = new BlockingTaskPool("compact", 1, fatal);
        this.pacer = pacer;
    }

    public void start() {
        thread.execute(this::run);
    }

    /** Changes the rate that all compactors of this broker share, also for the runs in progress. */
    public void limitTo(long bytesPerSecond) {
        pacer.restartAt((double) bytesPerSecond);
    }

    /** Stops the thread and abandons the work in progress, which has not changed any log. */
    @Override
    public void close() {
        stopped.countDown();
        thread.close();
    }

    private void run() {
        try {
            long planAllAtMs = clock.nowMs();
            while (!isStopped(0)) {
                if (clock.nowMs() >= planAllAtMs) {
                    planAll();
                    planAllAtMs = clock.nowMs() + settings.backoffMs();
                } else {
                    plan(rolledCoordinatorLogs());
                }
                Optional<ReplicaRuntime> next = scheduler.next(this::canRun);
                if (next.isPresent()) {
                    scheduler.ran(next.get(), compact(next.get()));
                    plan(List.of(next.get()));
                } else {
                    awaitWork(planAllAtMs);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isStopped(long waitNs) throws InterruptedException {
        return stopped.await(waitNs, TimeUnit.NANOSECONDS);
    }

    /** Waits until this time, or until a coordinator's log has closed a segment. */
    private void awaitWork(long untilMs) throws InterruptedException {
        long leftMs = untilMs - clock.nowMs();
        while (leftMs > 0
                && !isStopped(TimeUnit.MILLISECONDS.toNanos(Math.min(leftMs, POLL_MS)))
                && rolledCoordinatorLogs().isEmpty()) {
            leftMs = untilMs - clock.nowMs();
        }
    }

    private List<ReplicaRuntime> rolledCoordinatorLogs() {
        return coordinatorLogs.entrySet().stream()
                .filter(planned -> planned.getKey().log().segmentCount() != planned.getValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    private void planAll() throws InterruptedException {
        long nowMs = clock.nowMs();
        Set<ReplicaRuntime> present = replicas.stream()
                .filter(replica -> replica.storage().mayNeedCompactionAt(nowMs))
                .collect(Collectors.toSet());
        scheduler.retain(present::contains);
        coordinatorLogs.keySet().retainAll(present);
        setAside.keySet().retainAll(present.stream().map(ReplicaRuntime::id).collect(Collectors.toSet()));
        plan(present);
    }

    /** Gives the scheduler the current plans of these replicas, and updates the metrics. */
    private void plan(Collection<ReplicaRuntime> partitions) throws InterruptedException {
        Map<ReplicaRuntime, CompletableFuture<Planned>> answers = new LinkedHashMap<>();
        long agesAtMs = agesAtMs(clock.wallMs(), isClockSound.getAsBoolean());
        for (ReplicaRuntime partition : partitions) {
            answers.put(
                    partition,
                    partition
                            .storage()
                            .withLog((log, highWatermark) -> log.compactionPlan(highWatermark, agesAtMs)
                                    .map(plan -> new Planned(plan, log.isOfCoordinator(), log.segmentCount()))
                                    .orElse(null)));
        }
        for (Map.Entry<ReplicaRuntime, CompletableFuture<Planned>> answer : answers.entrySet()) {
            ReplicaRuntime partition = answer.getKey();
            coordinatorLogs.remove(partition);
            awaitPlan(partition, answer.getValue())
                    .ifPresentOrElse(planned -> take(partition, planned), () -> scheduler.remove(partition));
        }
        stats.byCompactor.put(this, new Stats.DirectoryStats(scheduler.backlog(), setAside.size(), clock));
    }

    private Optional<Planned> awaitPlan(ReplicaRuntime partition, CompletableFuture<Planned> answer)
            throws InterruptedException {
        try {
            return await(answer);
        } catch (IOException failed) {
            // The partition's loop has reported the failure.
            LOG.debug("{}: {}", partition.name(), failed.toString());
            return Optional.empty();
        }
    }

    private void take(ReplicaRuntime partition, Planned planned) {
        scheduler.update(partition, planned.plan(), planned.isOfCoordinator(), clock.nowMs());
        if (planned.isOfCoordinator()) {
            coordinatorLogs.put(partition, planned.segmentCount());
        }
    }

    /** While the clock cannot be trusted, plans are made as if no record had any age. */
    private static long agesAtMs(long wallMs, boolean isSound) {
        return isSound ? wallMs : 0;
    }

    /** Waits for a result from a partition loop. Returns empty if the replica or this compactor has stopped. */
    private <T> Optional<T> await(CompletableFuture<T> future) throws IOException, InterruptedException {
        while (!isStopped(0)) {
            try {
                return Optional.ofNullable(future.get(POLL_MS, TimeUnit.MILLISECONDS));
            } catch (TimeoutException notYet) {
                LOG.trace("a partition's loop is slow to respond");
            } catch (ExecutionException failed) {
                if (FutureErrors.unwrap(failed) instanceof IOException cause) {
                    throw cause;
                }
                throw new IllegalStateException("a partition's loop failed", failed);
            }
        }
        return Optional.empty();
    }

    private boolean canRun(ReplicaRuntime partition) {
        SetAside aside = setAside.get(partition.id());
        return (aside == null || clock.nowMs() >= aside.untilMs())
                && !partition.storage().areFilesHeld();
    }

    /** Runs one compaction pass, and sets the replica aside if it fails. Returns the offset that it reached, or -1. */
    private long compact(ReplicaRuntime partition) throws InterruptedException {
        try {
            return runOnce(partition);
        } catch (ClosedChannelException left) {
            return retryLater(partition);
        } catch (IOException failed) {
            if (!partition.isStopped()) {
                failed(partition, failed);
            }
            return -1;
        }
    }

    /** Sets a replica aside whose segments changed during its compaction, and returns -1. */
    private long retryLater(ReplicaRuntime partition) {
        setAside.put(partition.id(), new SetAside(clock.nowMs() + settings.backoffMs(), settings.backoffMs()));
        return -1;
    }

    /** Runs one compaction pass. Returns the offset that it reached, or -1 if it was aborted or no longer needed. */
    private long runOnce(ReplicaRuntime partition) throws IOException, InterruptedException {
        long startMs = clock.nowMs();
        long wallMs = clock.wallMs();
        boolean isSound = isClockSound.getAsBoolean();
        CompactionKeyHasher hasher = new CompactionKeyHasher(random.nextLong(), random.nextLong());
        Compaction.Context context =
                new Compaction.Context(settings.mapBytesMax(), settings.bufferBytes(), host(partition), hasher);
        Optional<Compaction> begun = await(partition
                .storage()
                .withLog((log, highWatermark) -> log.compactionPlan(highWatermark, agesAtMs(wallMs, isSound))
                        .filter(plan -> plan.end() > plan.dirtyFrom() || plan.isDue())
                        .map(plan -> log.beginCompaction(plan, wallMs, context))
                        .orElse(null)));
        if (begun.isEmpty()) {
            return -1;
        }
        if (!isSound) {
            begun.get().keepTombstones();
        }
        Compaction.Result result = runCounted(begun.get());
        if (!result.isDone()) {
            return retryLater(partition);
        }
        boolean isNoted = await(partition.storage().withLogOnDisk((log, highWatermark) -> {
                    log.compacted(result);
                    return true;
                }))
                .orElse(false);
        long tookMs = clock.nowMs() - startMs;
        stats.done(result, tookMs);
        // A busy coordinator's log is compacted every few seconds.
        LOG.atLevel(coordinatorLogs.containsKey(partition) ? Level.DEBUG : Level.INFO)
                .log(
                        "{}: {} up to offset {} in {} ms: {} records of {} left, {} bytes read, {} written",
                        partition.name(),
                        result.isErasure() ? "erased the expired records of the segment" : "compacted",
                        result.cleanedTo(),
                        tookMs,
                        result.recordsKept(),
                        result.recordsRead(),
                        result.bytesRead(),
                        result.bytesWritten());
        if (result.opaqueBatches() > 0) {
            LOG.warn(
                    "{}: {} batches were left unchanged, because their records cannot be decoded or need a larger heap",
                    partition.name(),
                    result.opaqueBatches());
        }
        if (!isNoted) {
            return retryLater(partition);
        }
        setAside.remove(partition.id());
        return result.cleanedTo();
    }

    private Compaction.Result runCounted(Compaction compaction) throws IOException {
        stats.mapBytes.addAndGet(compaction.mapBytes());
        try {
            return compaction.run();
        } finally {
            stats.mapBytes.addAndGet(-compaction.mapBytes());
        }
    }

    private Compaction.Host host(ReplicaRuntime partition) {
        return new Compaction.Host() {
            @Override
            public boolean throttle(long bytes) {
                try {
                    pauseAfter(bytes);
                    return !isStopped(0) && !partition.isStopped();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return false;
                }
            }

            @Override
            public void takeRoom(int bytes) throws IOException {
                try {
                    awaitRoom(partition, bytes);
                } catch (InterruptedException e) {
                    // The compaction asks moved() next, and gives up there.
                    Thread.currentThread().interrupt();
                }
            }

            @Override
            public boolean replace(Compaction.Replacement replacement) throws IOException {
                try {
                    return await(partition
                                    .storage()
                                    .withLogOnDisk((log, highWatermark) ->
                                            !partition.storage().areFilesHeld()
                                                    && log.replace(replacement, clock.wallMs())))
                            .orElse(false);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    return false;
                }
            }
        };
    }

    /** Pauses as long as the rate demands for these bytes, or until the rate changes or this compactor stops. */
    private void pauseAfter(long bytes) throws InterruptedException {
        double place = pacer.add((double) bytes, Clock.SYSTEM.nowMs());
        long leftMs = pacer.waitMs(place, Clock.SYSTEM.nowMs());
        while (leftMs > 0 && !isStopped(TimeUnit.MILLISECONDS.toNanos(Math.min(leftMs, POLL_MS)))) {
            leftMs = pacer.waitMs(place, Clock.SYSTEM.nowMs());
        }
    }

    /** Waits for disk space. Segments that this run has replaced count as free only after the next measurement. */
    private void awaitRoom(ReplicaRuntime partition, int bytes) throws DiskFullException, InterruptedException {
        long untilMs = clock.nowMs() + ROOM_WAIT_MS;
        while (!partition.storage().diskBudget().takeForCompaction(bytes)) {
            if (clock.nowMs() >= untilMs || isStopped(TimeUnit.MILLISECONDS.toNanos(POLL_MS))) {
                throw new DiskFullException("the disk is full, and the records that stay do not fit its reserve", null);
            }
        }
    }

    private void failed(ReplicaRuntime partition, IOException failure) {
        SetAside former = setAside.get(partition.id());
        long pauseMaxMs = failure instanceof DiskFullException ? FULL_DISK_BACKOFF_MS_MAX : SET_ASIDE_MS_MAX;
        long pauseMs = new Backoff(Math.max(1, settings.backoffMs()), pauseMaxMs)
                .afterMs(former == null ? 0 : former.pauseMs());
        setAside.put(partition.id(), new SetAside(clock.nowMs() + pauseMs, pauseMs));
        stats.failed();
        if (failure instanceof DiskFullException) {
            LOG.warn(
                    "{}: no disk space to compact it; retrying in {} ms: {}",
                    partition.name(),
                    pauseMs,
                    failure.getMessage());
            return;
        }
        LOG.error("{}: cannot be compacted; retrying in {} ms: {}", partition.name(), pauseMs, failure.toString());
        partition.readFailed(failure);
    }

    /** Counts this broker's compactions, for metrics. Written by the compactors' threads, read by any. */
    public static final class Stats {
        private static final double MS_PER_SECOND = 1000;

        private final AtomicLong runs = new AtomicLong();
        private final AtomicLong failures = new AtomicLong();
        private final AtomicLong bytesRead = new AtomicLong();
        private final AtomicLong bytesWritten = new AtomicLong();
        private final AtomicLong recordsRead = new AtomicLong();
        private final AtomicLong recordsKept = new AtomicLong();
        private final AtomicLong mapBytes = new AtomicLong();
        private final AtomicLong lastRunMs = new AtomicLong();
        private final Map<Compactor, DirectoryStats> byCompactor = new ConcurrentHashMap<>();

        /** The state of a compactor's directory when it last made plans. */
        private record DirectoryStats(CompactionScheduler.Backlog backlog, int setAside, Clock clock) {
            /** Reads the clock, so that the figure also rises during a long run, or if the disk hangs. */
            double backlogSeconds() {
                long nowMs = clock.nowMs();
                return (nowMs - backlog.dueSinceMs().orElse(nowMs)) / MS_PER_SECOND;
            }
        }

        /** Registers the compaction metrics. */
        public Stats(BrokerMetrics metrics) {
            metrics.register(
                    Metric.COMPACTION_DIRTY_RATIO,
                    () -> each(stats -> stats.backlog().dirtyRatioMax()).max().orElse(0));
            metrics.register(
                    Metric.COMPACTION_LAG,
                    () -> each(stats -> stats.backlog().lagMsMax()).max().orElse(0) / MS_PER_SECOND);
            metrics.register(
                    Metric.COMPACTION_BACKLOG_BYTES,
                    () -> each(stats -> stats.backlog().dueBytes()).sum());
            metrics.register(Metric.COMPACTION_BACKLOG_AGE, () -> backlogMs() / MS_PER_SECOND);
            metrics.register(Metric.COMPACTION_SET_ASIDE, this::setAsideCount);
            metrics.register(Metric.COMPACTION_LAST_RUN, () -> lastRunMs.get() / MS_PER_SECOND);
            metrics.register(Metric.COMPACTION_RUNS, runs::get);
            metrics.register(Metric.COMPACTION_FAILURES, failures::get);
            metrics.register(Metric.COMPACTION_BYTES_READ, bytesRead::get);
            metrics.register(Metric.COMPACTION_BYTES_WRITTEN, bytesWritten::get);
            metrics.register(Metric.COMPACTION_RECORDS_READ, recordsRead::get);
            metrics.register(Metric.COMPACTION_RECORDS_KEPT, recordsKept::get);
            metrics.register(Metric.MEMORY_USED, MemoryBudgetCategory.COMPACTION.label(), mapBytes::get);
        }

        /** Returns the longest time for which a partition has been due, without its compaction being finished. */
        public long backlogMs() {
            return (long) (each(DirectoryStats::backlogSeconds).max().orElse(0) * MS_PER_SECOND);
        }

        /** Returns how many partitions have failed in their last compaction. */
        public int setAsideCount() {
            return (int) each(DirectoryStats::setAside).sum();
        }

        private DoubleStream each(ToDoubleFunction<DirectoryStats> figure) {
            return byCompactor.values().stream().mapToDouble(figure);
        }

        void done(Compaction.Result result, long tookMs) {
            bytesRead.addAndGet(result.bytesRead());
            bytesWritten.addAndGet(result.bytesWritten());
            recordsRead.addAndGet(result.recordsRead());
            recordsKept.addAndGet(result.recordsKept());
            lastRunMs.set(tookMs);
            runs.incrementAndGet();
        }

        void failed() {
            failures.incrementAndGet();
        }
    }
}
