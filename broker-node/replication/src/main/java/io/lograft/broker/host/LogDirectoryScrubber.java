package io.lograft.broker.host;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.host.scrub.ScrubCore;
import io.lograft.broker.host.scrub.ScrubProgress;
import io.lograft.broker.host.scrub.ScrubStep;
import io.lograft.broker.log.SegmentRepairPatch;
import io.lograft.broker.log.SegmentVerificationResult;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.ReplicationServiceGrpc;
import io.lograft.proto.v1.VerifyReplicaRequest;
import io.lograft.proto.v1.VerifyReplicaResponse;
import io.lograft.wire.WireBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrubs one log directory: verifies its replicas in the background, and repairs damage. The state machine
 * {@link ScrubCore} chooses the steps; this class executes them one at a time, pauses between them, and stores the
 * progress. Owned by: the directory's scrub thread, except for the public methods.
 */
public final class LogDirectoryScrubber {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectoryScrubber.class);
    private static final String FILE = "scrub-checkpoint";
    private static final long STORE_MS = 30_000;
    private static final long RESPONSE_TIMEOUT_MS = 10_000;

    private final ScrubService.Context broker;
    private final LogDirectoryRegistry.Host host;
    private final Executor thread;
    private final ScrubConfig config;
    private final Clock clock;
    private final AtomicLong verifiedBytes = new AtomicLong();
    private final AtomicLong findings = new AtomicLong();
    private final AtomicLong patches = new AtomicLong();
    /** The offsets at which readers have found damage. They are passed to the core between steps. */
    private final Map<PartitionId, Long> suspects = new TreeMap<>();

    private volatile ScrubProgress progress = ScrubProgress.NONE;
    private volatile boolean isStopped;

    private ScrubCore core;
    /** Numbers the pauses, so that the timer of one that was ended early does nothing. */
    private long pauseCount;

    private boolean isPausing;
    private ScrubProgress stored;
    private long storedMs;
    private CompletableFuture<Void> storing = CompletableFuture.completedFuture(null);

    LogDirectoryScrubber(
            ScrubService.Context broker, LogDirectoryRegistry.Host host, Executor thread, ScrubConfig config) {
        this.broker = broker;
        this.host = host;
        this.thread = thread;
        this.config = config;
        this.clock = broker.loop().clock();
    }

    /** Loads the stored progress and starts the scrub. Any thread. */
    void start() {
        thread.execute(() -> {
            stored = read();
            storedMs = clock.nowMs();
            progress = stored;
            core = new ScrubCore(
                    new DirectoryScrubView(broker.controller(), host),
                    config.intervalMs(),
                    storedMs + config.startDelayMs(),
                    stored);
            continueAfter(config.restMs());
        });
    }

    /** Stops the scrub before its next step. Any thread. */
    void stop() {
        isStopped = true;
    }

    /** Reports damage that blocks a reader at this offset, and ends the current pause. Any thread. */
    void suspect(PartitionId id, long offset) {
        onThread(() -> {
            suspects.put(id, offset);
            if (isPausing) {
                continueAfter(0);
            }
        });
    }

    private void continueAfter(long pauseMs) {
        long number = ++pauseCount;
        isPausing = true;
        Runnable next = () -> {
            if (number == pauseCount) {
                isPausing = false;
                step();
            }
        };
        broker.loop().execute(() -> broker.loop().schedule(pauseMs, () -> onThread(next)));
    }

    private void onThread(Runnable task) {
        if (isRunning()) {
            thread.execute(task);
        }
    }

    /** Returns true unless the scrub is stopped or its directory has failed. Any thread. */
    boolean isRunning() {
        return !isStopped && broker.hosts().usable().contains(host);
    }

    private void step() {
        if (isStopped) {
            return;
        }
        Optional<ScrubStep> step = isAllowed() ? next() : Optional.empty();
        store();
        if (step.isEmpty()) {
            continueAfter(config.restMs());
            return;
        }
        ReplicaRuntime replica = host.replicas()
                .replica(step.get().id())
                .filter(running -> !running.hasFailed())
                .orElse(null);
        if (replica == null) {
            core.interrupted(clock.nowMs());
            pause(0);
            return;
        }
        switch (step.get()) {
            case ScrubStep.Verify verify -> verify(replica, verify.offset());
            case ScrubStep.Patch patch ->
                callPeer(
                        replica,
                        patch.peer(),
                        request(replica, patch.offset()).setWithBatches(true),
                        response -> patch(replica, patch, WireBytes.take(response.getBatches())),
                        () -> {});
            case ScrubStep.VerifyPeer verifyPeer ->
                callPeer(
                        replica,
                        verifyPeer.peer(),
                        request(replica, verifyPeer.offset()),
                        response -> {
                            core.peerVerified(verifyPeer.peer(), response.getNextOffset(), response.getLogEndOffset());
                            pause(response.getSizeBytes());
                        },
                        () -> core.peerVerificationFailed(verifyPeer.peer()));
            case ScrubStep.Refill refill -> verify(replica, refill.offset()).ifPresent(replica::reportUnrepairable);
        }
    }

    private Optional<ScrubStep> next() {
        suspects.forEach(core::suspect);
        suspects.clear();
        return core.next(clock.nowMs(), clock.wallMs());
    }

    /**
     * Returns true if this broker is live and the metadata version supports repairs, which older brokers cannot serve.
     * Any thread.
     */
    boolean isAllowed() {
        ClusterImage image = broker.controller().image();
        return image.supports(Feature.SCRUB)
                && image.broker(broker.controller().registration().id())
                        .filter(BrokerImage::isLive)
                        .isPresent();
    }

    private void pause(int sizeBytes) {
        continueAfter(config.pauseMs(sizeBytes));
    }

    // ---- steps

    /** Verifies batches from this offset. Returns the damage only if it is at exactly that offset. */
    private Optional<IOException> verify(ReplicaRuntime replica, long offset) {
        try {
            SegmentVerificationResult run = replica.log().verify(offset, VerifyReplicaHandler.STEP_BYTES);
            verifiedBytes.addAndGet(run.sizeBytes());
            run.damage()
                    .ifPresentOrElse(
                            damage -> found(replica, run.nextOffset(), damage),
                            () -> core.verified(run.nextOffset(), replica.log().logEndOffset()));
            pause(run.sizeBytes());
            return run.damage().filter(damage -> run.nextOffset() == offset).map(damage -> damage);
        } catch (IOException failed) {
            pause(0);
            if (failed instanceof ClosedChannelException || DiskFault.isLackOfDescriptors(failed)) {
                core.interrupted(clock.nowMs());
                return Optional.empty();
            }
            found(replica, offset, failed);
            return Optional.of(failed);
        }
    }

    private void found(ReplicaRuntime replica, long offset, IOException damage) {
        if (core.damaged(offset, replica.log().readableAfter(offset))) {
            findings.incrementAndGet();
            LOG.error("{}: the scrub has found damage in {}: {}", replica.name(), this, DiskFault.describe(damage));
        }
    }

    private static VerifyReplicaRequest.Builder request(ReplicaRuntime replica, long offset) {
        return VerifyReplicaRequest.newBuilder()
                .setTopicId(WireBytes.topicId(replica.id().topic()))
                .setPartition(replica.id().partition())
                .setOffset(offset);
    }

    private void callPeer(
            ReplicaRuntime replica,
            BrokerId peer,
            VerifyReplicaRequest.Builder request,
            Consumer<VerifyReplicaResponse> onResponse,
            Runnable failed) {
        broker.peers()
                .call(peer, ReplicationServiceGrpc.getVerifyReplicaMethod(), request.build(), RESPONSE_TIMEOUT_MS)
                .whenComplete((response, failure) -> onThread(() -> {
                    if (failure == null) {
                        onResponse.accept(response);
                        return;
                    }
                    LOG.warn(
                            "{}: broker {} cannot help with the repair: {}",
                            replica.name(),
                            peer,
                            failure.getMessage());
                    failed.run();
                    pause(0);
                }));
    }

    private void patch(ReplicaRuntime replica, ScrubStep.Patch step, ByteBuffer offered) {
        Consumer<IOException> failed = cause -> {
            LOG.warn("{}: the damage cannot be overwritten: {}", replica.name(), DiskFault.describe(cause));
            pause(offered.remaining());
        };
        try {
            SegmentRepairPatch patch =
                    replica.log().planPatch(step.offset(), offered).orElse(null);
            if (patch == null) {
                LOG.info("{}: the batches of broker {} do not fit the damaged place", replica.name(), step.peer());
                pause(offered.remaining());
                return;
            }
            FileIoTask.then(
                    replica.storage().withLogOnDisk((log, highWatermark) -> log.patch(patch)),
                    this::onThread,
                    isWritten -> {
                        if (Boolean.TRUE.equals(isWritten)) {
                            force(replica, patch, step.peer());
                        }
                        pause(offered.remaining());
                    },
                    failed);
        } catch (IOException unreadable) {
            failed.accept(unreadable);
        }
    }

    private void force(ReplicaRuntime replica, SegmentRepairPatch patch, BrokerId peer) {
        try {
            patch.force();
            patches.incrementAndGet();
            LOG.warn("{}: the scrub has repaired {} from broker {}", replica.name(), patch, peer);
        } catch (ClosedChannelException closed) {
            LOG.info("{}: the segment was closed during its repair", replica.name());
        } catch (IOException failed) {
            writeFailed("a repair of " + replica.name(), failed);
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
        boolean isDue = clock.nowMs() - storedMs >= STORE_MS
                || now.endedMs() != stored.endedMs()
                || now.damagedCount() != stored.damagedCount();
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

    public long verifiedBytes() {
        return verifiedBytes.get();
    }

    /** Returns the number of damaged ranges that this process has found. */
    public long findings() {
        return findings.get();
    }

    /** Returns the number of damaged ranges that this process has overwritten. */
    public long patches() {
        return patches.get();
    }

    /** The directory's path. */
    @Override
    public String toString() {
        return host.storage().disk().toString();
    }
}
