package io.lograft.broker.host;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.host.scrub.Scrub;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.host.scrub.ScrubProgress;
import io.lograft.broker.log.SegmentVerificationResult;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.model.PartitionId;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrubs one log directory: verifies its replicas in the background, and reports damage to the {@link LogDirectoryRepairer}.
 * {@link Scrub} chooses the steps; this class executes them on the directory's scrub thread, pauses between them, and stores
 * the progress. Owned by: the scrub's loop, except for the public methods.
 *
 * <p>A pass reads all local records, paced by {@code log.scrub.bytes.per.second}. A step reads about 1 MiB, and a
 * restart continues the pass.
 */
public final class LogDirectoryScrubber {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectoryScrubber.class);
    private static final String FILE = "scrub-checkpoint";
    private static final long STORE_MS = 30_000;

    private final RepairService.Context broker;
    private final LogDirectoryRegistry.Host host;
    private final EventLoop loop;
    private final TaskQueue task;
    private final Executor thread;
    private final Supplier<ScrubConfig> config;
    private final LogDirectoryRepairer repairer;
    private final Clock clock;
    private final AtomicLong verifiedBytes = new AtomicLong();

    private volatile ScrubProgress progress = ScrubProgress.NONE;
    private volatile long enabledSinceMs;
    private volatile boolean isStarted;

    /** Completes if the rate changes during the current pause. */
    private CompletableFuture<Void> rateChange = new CompletableFuture<>();

    private long firstPassAtMs;
    private ScrubProgress stored;
    private long storedMs;
    private CompletableFuture<Void> storing = CompletableFuture.completedFuture(null);

    LogDirectoryScrubber(
            RepairService.Context broker,
            LogDirectoryRegistry.Host host,
            EventLoop loop,
            Executor thread,
            Supplier<ScrubConfig> config,
            LogDirectoryRepairer repairer) {
        this.broker = broker;
        this.host = host;
        this.loop = loop;
        this.task = new TaskQueue(loop, 1);
        this.thread = thread;
        this.config = config;
        this.repairer = repairer;
        this.clock = loop.clock();
        this.enabledSinceMs = clock.nowMs();
    }

    /** Starts the scrub, which runs as long as the repairer does and the rate is not 0. Any thread. */
    void start() {
        isStarted = true;
        rateChanged();
    }

    /** Ends the pause that the former rate has caused. Any thread. */
    void rateChanged() {
        if (isStarted && isEnabled()) {
            loop.execute(this::resume);
        }
    }

    private boolean isEnabled() {
        return config.get().bytesPerSecond() > 0;
    }

    private void resume() {
        enabledSinceMs = clock.nowMs();
        if (task.isIdle()) {
            task.execute(this::run);
        } else {
            rateChange.complete(null);
        }
    }

    private void run() {
        stored = Task.offload(thread, this::read);
        storedMs = clock.nowMs();
        firstPassAtMs = storedMs + config.get().startDelayMs();
        Scrub scrub = new Scrub(new Directory(), config.get().intervalMs(), stored);
        while (true) {
            scrub.restAndScrub();
        }
    }

    private final class Directory implements Scrub.Directory {
        @Override
        public NavigableSet<PartitionId> replicas() {
            return host.replicas().replicaIds();
        }

        @Override
        public boolean isReady() {
            return clock.nowMs() >= firstPassAtMs && isLive();
        }

        @Override
        public Scrub.Step verify(ScrubProgress.Point point) {
            return Task.offload(thread, () -> verifyOnThread(point));
        }

        @Override
        public void record(ScrubProgress reached) {
            store(reached);
        }

        @Override
        public void pauseAfter(int sizeBytes) {
            pause(config.get().pauseMs(sizeBytes));
        }

        @Override
        public void rest() {
            pause(config.get().restMs());
        }

        @Override
        public long wallMs() {
            return clock.wallMs();
        }
    }

    /** A new rate replaces the pause by a rest. It does not end while the rate is 0, or once the repairer has stopped. */
    private void pause(long ms) {
        boolean hasNewRate = sleep(ms);
        while (hasNewRate || !isEnabled() || !repairer.isRunning()) {
            hasNewRate = sleep(config.get().restMs());
        }
    }

    private boolean sleep(long ms) {
        rateChange = new CompletableFuture<>();
        return Task.awaitUpTo(ms, rateChange);
    }

    private void onThread(Runnable work) {
        if (repairer.isRunning()) {
            thread.execute(work);
        }
    }

    private boolean isLive() {
        return broker.controller()
                .image()
                .broker(broker.controller().registration().id())
                .filter(BrokerImage::isLive)
                .isPresent();
    }

    private Scrub.Step verifyOnThread(ScrubProgress.Point point) {
        ReplicaRuntime replica = host.replicas()
                .replica(point.id())
                .filter(running -> !running.hasFailed())
                .orElse(null);
        if (replica == null) {
            return Scrub.Step.skipped(point);
        }
        try {
            SegmentVerificationResult run =
                    replica.log().damage().verify(point.offset(), VerifyReplicaHandler.STEP_BYTES);
            verifiedBytes.addAndGet(run.sizeBytes());
            run.ranges().forEach(range -> repairer.suspect(replica, range.startOffset()));
            run.wrongEpochs().forEach(wrong -> repairer.suspect(replica, wrong.offset()));
            if (run.endsSegmentWithUnusableFile()) {
                repairer.suspect(replica, run.nextOffset() - 1);
            }
            return new Scrub.Step(run.nextOffset(), replica.log().logEndOffset(), run.sizeBytes());
        } catch (IOException failed) {
            // A file that was closed meanwhile, or a lack of descriptors, is tried again.
            if (!(failed instanceof ClosedChannelException || DiskFault.of(failed) == DiskFault.SHORTAGE)) {
                LOG.error("{}: the scrub cannot verify this replica: {}", replica.name(), DiskFault.describe(failed));
                replica.readFailed(failed);
                return Scrub.Step.skipped(point);
            }
            return Scrub.Step.repeated(point);
        }
    }

    // ---- progress

    private ScrubProgress read() {
        try {
            return CheckpointFile.read(host.storage().directory().store(), FILE)
                    .flatMap(ScrubProgress::parse)
                    .orElse(ScrubProgress.NONE);
        } catch (IOException failed) {
            LOG.warn("the scrub of {} starts over: {}", this, DiskFault.describe(failed));
            return ScrubProgress.NONE;
        }
    }

    private void store(ScrubProgress now) {
        progress = now;
        boolean isDue = clock.nowMs() - storedMs >= STORE_MS || now.endedMs() != stored.endedMs();
        if (isDue && !now.equals(stored) && storing.isDone()) {
            stored = now;
            storedMs = clock.nowMs();
            storing = host.replicas()
                    .write(() ->
                            CheckpointFile.replace(host.storage().directory().store(), FILE, now.lines()));
            FileIoTask.then(
                    storing, this::onThread, nothing -> {}, failed -> writeFailed("the scrub's progress", failed));
        }
    }

    private void writeFailed(String what, IOException failed) {
        if (DiskFault.of(failed) == DiskFault.DIRECTORY) {
            broker.hosts().fail(host.id(), what, failed);
        } else {
            LOG.warn("{} cannot be stored in {}: {}", what, this, DiskFault.describe(failed));
        }
    }

    public ScrubProgress progress() {
        return progress;
    }

    /** Returns for how long the next pass has been due. */
    public long overdueMs() {
        return isEnabled() ? config.get().overdueMs(progress, clock.wallMs(), clock.nowMs() - enabledSinceMs) : 0;
    }

    public long verifiedBytes() {
        return verifiedBytes.get();
    }

    /** The directory's path. */
    @Override
    public String toString() {
        return host.storage().disk().toString();
    }
}
