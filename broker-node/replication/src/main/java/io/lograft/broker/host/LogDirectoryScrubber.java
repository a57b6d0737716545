package io.lograft.broker.host;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.host.scrub.ScrubCore;
import io.lograft.broker.host.scrub.ScrubProgress;
import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.SegmentVerificationResult;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrubs one log directory: verifies its replicas in the background, and reports damage to the {@link LogDirectoryRepairer}.
 * {@link ScrubCore} chooses the steps; this class executes them, pauses between them, and stores the progress. Owned by: the
 * directory's scrub thread, except for the public methods.
 *
 * <p>A pass reads all local records, paced by {@code log.scrub.bytes.per.second}. A step reads about 1 MiB, and a
 * restart continues the pass.
 */
public final class LogDirectoryScrubber {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectoryScrubber.class);
    private static final String FILE = "scrub-checkpoint";
    private static final long STORE_MS = 30_000;

    /** The phases follow each other in this order. {@link ScrubCore} has the phases of a pass. */
    private enum Phase {
        /** The broker is starting, so a change of the rate has no effect yet. */
        CREATED,
        /** The checkpoint is read as soon as the rate is not 0. */
        STARTED,
        /** The checkpoint is read, and the core exists. Each step schedules the next, unless the rate is 0. */
        RUNNING
    }

    private final RepairService.Context broker;
    private final LogDirectoryRegistry.Host host;
    private final Executor thread;
    private final Supplier<ScrubConfig> config;
    private final LogDirectoryRepairer repairer;
    private final Clock clock;
    private final AtomicLong verifiedBytes = new AtomicLong();

    private volatile ScrubProgress progress = ScrubProgress.NONE;
    private volatile long enabledSinceMs;
    private volatile Phase phase = Phase.CREATED;

    /** Counts the rates so far. A step that was scheduled under an earlier rate does not run. */
    private int rateNumber;

    private ScrubCore core;
    private ScrubProgress stored;
    private long storedMs;
    private CompletableFuture<Void> storing = CompletableFuture.completedFuture(null);

    LogDirectoryScrubber(
            RepairService.Context broker,
            LogDirectoryRegistry.Host host,
            Executor thread,
            Supplier<ScrubConfig> config,
            LogDirectoryRepairer repairer) {
        this.broker = broker;
        this.host = host;
        this.thread = thread;
        this.config = config;
        this.repairer = repairer;
        this.clock = broker.loop().clock();
        this.enabledSinceMs = clock.nowMs();
    }

    /** Starts the scrub, which runs as long as the repairer does and the rate is not 0. Any thread. */
    void start() {
        Check.transition(phase == Phase.CREATED, phase, Phase.STARTED, "the scrub");
        phase = Phase.STARTED;
        rateChanged();
    }

    /** Ends the pause that the former rate has caused. Any thread. */
    void rateChanged() {
        if (phase != Phase.CREATED && isEnabled()) {
            thread.execute(this::resume);
        }
    }

    private boolean isEnabled() {
        return config.get().bytesPerSecond() > 0;
    }

    private void resume() {
        rateNumber++;
        enabledSinceMs = clock.nowMs();
        if (phase != Phase.RUNNING) {
            loadCheckpoint();
        }
        continueAfter(config.get().restMs());
    }

    private void loadCheckpoint() {
        Check.transition(phase == Phase.STARTED, phase, Phase.RUNNING, "the scrub");
        stored = read();
        storedMs = clock.nowMs();
        progress = stored;
        core = new ScrubCore(
                () -> host.replicas().replicas().stream().map(ReplicaRuntime::id),
                config.get().intervalMs(),
                storedMs + config.get().startDelayMs(),
                stored);
        phase = Phase.RUNNING;
    }

    private void continueAfter(long pauseMs) {
        int scheduledUnder = rateNumber;
        broker.loop().execute(() -> broker.loop().schedule(pauseMs, () -> onThread(() -> step(scheduledUnder))));
    }

    private void onThread(Runnable task) {
        if (repairer.isRunning()) {
            thread.execute(task);
        }
    }

    /** Asks the core where to verify, stores the progress so far, verifies, and pauses as long as the rate demands. */
    private void step(int scheduledUnder) {
        Check.that(phase == Phase.RUNNING, "the scrub takes a step before it has read its checkpoint");
        if (scheduledUnder != rateNumber || !isEnabled()) {
            return;
        }
        Optional<ScrubProgress.Point> next = isAllowed() ? core.next(clock.nowMs(), clock.wallMs()) : Optional.empty();
        store();
        continueAfter(next.map(point -> config.get().pauseMs(verify(point)))
                .orElse(config.get().restMs()));
    }

    /** Returns true if this broker is live and the metadata version supports repairs, which older brokers cannot serve. */
    private boolean isAllowed() {
        ClusterImage image = broker.controller().image();
        return image.supports(Feature.SCRUB)
                && image.broker(broker.controller().registration().id())
                        .filter(BrokerImage::isLive)
                        .isPresent();
    }

    /** Verifies some batches, and returns their size. */
    private int verify(ScrubProgress.Point point) {
        ReplicaRuntime replica = host.replicas()
                .replica(point.id())
                .filter(running -> !running.hasFailed())
                .orElse(null);
        if (replica == null) {
            core.skip();
            return 0;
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
            core.verified(run.nextOffset(), replica.log().logEndOffset());
            return run.sizeBytes();
        } catch (IOException failed) {
            // A file that was closed meanwhile, or a lack of descriptors, is tried again.
            if (!(failed instanceof ClosedChannelException || DiskFault.of(failed) == DiskFault.SHORTAGE)) {
                LOG.error("{}: the scrub cannot verify this replica: {}", replica.name(), DiskFault.describe(failed));
                replica.readFailed(failed);
                core.skip();
            }
            return 0;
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

    private void store() {
        ScrubProgress now = core.progress();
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
