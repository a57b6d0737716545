package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.host.scrub.ScrubProgress;
import io.lograft.broker.host.scrub.ScrubRepairGraceTracker;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.VerifyReplicaRequest;
import io.lograft.proto.v1.VerifyReplicaResponse;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Runs the broker's scrubs, which verify logs in the background and repair damage. Each log directory has a
 * {@link LogDirectoryScrubber} and a {@link VerifyReplicaHandler}, which share a thread. Thread-safe.
 */
public final class ScrubService {
    /** The parts of the broker that a scrub uses. The loop only keeps its timers. */
    public record Context(
            LogDirectoryControllerLink controller, EventLoop loop, LogDirectoryRegistry hosts, PeerCalls peers) {}

    private final LogDirectoryRegistry hosts;
    private final Clock clock;
    /** Owned by the metadata loop. */
    private final ScrubRepairGraceTracker chances = new ScrubRepairGraceTracker();

    private final Map<DirectoryId, LogDirectoryScrubber> scrubs = new LinkedHashMap<>();
    private final Map<DirectoryId, VerifyReplicaHandler> verifiers = new HashMap<>();

    public ScrubService(Context broker, ThreadSource threads, ScrubConfig config) {
        hosts = broker.hosts();
        clock = broker.loop().clock();
        for (LogDirectoryRegistry.Host host : hosts.all()) {
            Executor thread = threads.workers("scrub", 1);
            verifiers.put(host.id(), new VerifyReplicaHandler(thread));
            if (config.bytesPerSecond() > 0) {
                scrubs.put(host.id(), new LogDirectoryScrubber(broker, host, thread, config));
            }
        }
    }

    public void start() {
        scrubs.values().forEach(LogDirectoryScrubber::start);
    }

    public void stop() {
        scrubs.values().forEach(LogDirectoryScrubber::stop);
    }

    /** Returns the scrub of each directory, or an empty list if scrubbing is disabled. */
    public List<LogDirectoryScrubber> all() {
        return List.copyOf(scrubs.values());
    }

    /**
     * Reports damage that a reader has found, so that the scrub can repair it. Returns false if the replica must not
     * wait for a repair. See {@link HostedReplicas.Repairs#offer}.
     */
    public boolean offer(DirectoryId directory, PartitionId id, long offset) {
        LogDirectoryScrubber scrub = scrubs.get(directory);
        if (scrub == null || !scrub.isRunning() || !scrub.isAllowed()) {
            return false;
        }
        ScrubRepairGraceTracker.GracePhase phase = chances.readFailed(id, offset, clock.nowMs());
        if (phase == ScrubRepairGraceTracker.GracePhase.BEGINS) {
            scrub.suspect(id, offset);
        }
        return phase != ScrubRepairGraceTracker.GracePhase.IS_OVER;
    }

    /** The damage that is not repaired yet. A failed directory is reported as a whole, so its replicas are left out. */
    public List<ScrubProgress.Point> damaged() {
        return scrubs.values().stream()
                .filter(LogDirectoryScrubber::isRunning)
                .flatMap(scrub -> scrub.progress().damaged().stream())
                .toList();
    }

    /** Serves a peer's verification request, even if scrubbing is disabled on this broker. */
    public CompletableFuture<VerifyReplicaResponse> verify(VerifyReplicaRequest request) {
        PartitionId id = new PartitionId(WireBytes.topicId(request.getTopicId()), request.getPartition());
        for (LogDirectoryRegistry.Host host : hosts.usable()) {
            Optional<ReplicaRuntime> replica = host.replicas().replica(id).filter(running -> !running.hasFailed());
            if (replica.isPresent()) {
                return verifiers.get(host.id()).verify(replica.get().log(), request);
            }
        }
        throw GrpcErrors.exception(ErrorCode.UNKNOWN_PARTITION, "no replica of " + id + " runs here");
    }
}
