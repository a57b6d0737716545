package io.lograft.broker.host;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.host.repair.GiveUpRequest;
import io.lograft.broker.host.scrub.ScrubConfig;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.directory.SetAsideLogs;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.VerifyReplicaRequest;
import io.lograft.proto.v1.VerifyReplicaResponse;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Finds and repairs damage in this broker's replicas, and serves the repairs of other brokers. Each log directory has a {@link
 * LogDirectoryRepairer} with its own thread, and a {@link LogDirectoryScrubber} and a {@link VerifyReplicaHandler} that share
 * another. Thread-safe.
 */
public final class RepairService implements DamagedRangeHandler {
    /** The parts of the broker that repairs use. The loop only keeps their timers. */
    public record Context(
            LogDirectoryControllerLink controller, EventLoop loop, LogDirectoryRegistry hosts, PeerCalls peers) {}

    /** A range that is damaged in this broker's replica. It is unavailable if no other copy of it has been found. */
    public record Damage(PartitionId id, DamagedRange range, boolean isUnavailable) {
        public long startOffset() {
            return range.startOffset();
        }

        public long endOffset() {
            return range.endOffset();
        }
    }

    /** Reads a partition's batches from remote storage. */
    public interface Bucket {
        /** Returns what the committed objects have at this offset. The future fails if the store cannot tell. */
        CompletableFuture<RepairBatches> read(MetadataRecord.RemoteLogRecord pointer, long offset);
    }

    private final LogDirectoryControllerLink controller;
    private final RepairSourceClient sources;
    private final KeptCopyHandler keptCopies;
    private final LogDirectoryRegistry hosts;
    private final Map<DirectoryId, LogDirectoryRepairer> repairers = new LinkedHashMap<>();
    private final Map<DirectoryId, VerifyReplicaHandler> verifiers = new HashMap<>();
    private final List<LogDirectoryScrubber> scrubs = new ArrayList<>();
    private volatile ScrubConfig config;

    public RepairService(Context broker, ThreadSource threads, ScrubConfig config) {
        this.config = config;
        hosts = broker.hosts();
        controller = broker.controller();
        sources = new RepairSourceClient(broker, this::verify);
        keptCopies = new KeptCopyHandler(hosts, threads);
        EventLoop scrubLoop = threads.taskLoop("scrub-tasks", broker.loop().clock());
        for (LogDirectoryRegistry.Host host : hosts.all()) {
            Executor scrubThread = threads.workers("scrub", 1);
            LogDirectoryRepairer repairer =
                    new LogDirectoryRepairer(broker, host, threads.workers("repair", 1), sources, () -> this.config);
            repairers.put(host.id(), repairer);
            verifiers.put(host.id(), new VerifyReplicaHandler(scrubThread, repairer));
            scrubs.add(new LogDirectoryScrubber(broker, host, scrubLoop, scrubThread, () -> this.config, repairer));
        }
    }

    /** Makes remote storage a source of repairs. */
    public void readBucketBy(Bucket reader) {
        sources.readBucketBy(reader);
    }

    public void start() {
        scrubs.forEach(LogDirectoryScrubber::start);
    }

    /** Changes the settings of the scrub. One thread at a time. */
    public void reconfigure(ScrubConfig newer) {
        if (!newer.equals(config)) {
            config = newer;
            scrubs.forEach(LogDirectoryScrubber::rateChanged);
        }
    }

    public void stop() {
        repairers.values().forEach(LogDirectoryRepairer::stop);
    }

    /** Returns the scrub of each directory. */
    public List<LogDirectoryScrubber> scrubs() {
        return List.copyOf(scrubs);
    }

    public List<LogDirectoryRepairer> repairers() {
        return List.copyOf(repairers.values());
    }

    @Override
    public boolean readFailed(DirectoryId directory, PartitionId id, IOException failure) {
        return repairers.get(directory).readFailed(id, failure);
    }

    @Override
    public CompletableFuture<Boolean> isNeeded(DirectoryId directory, SetAsideLogs.Log log, List<BrokerId> inSync) {
        CompletableFuture<List<DamagedRange>> damage = CompletableFuture.completedFuture(List.of());
        for (BrokerId broker : inSync) {
            damage = damage.thenCombine(
                    sources.damageOf(broker, log.id()),
                    (some, more) -> DamagedRange.merged(
                            Stream.concat(some.stream(), more.stream()).toList()));
        }
        return damage.thenCompose(
                ranges -> keptCopies.hasAnyOf(directory, log.folder().name(), ranges));
    }

    @Override
    public void stillDamaged(DirectoryId directory, PartitionId id) {
        repairers.get(directory).stillDamaged(id);
    }

    @Override
    public void requestCompaction(PartitionId id, long offset) {
        withReplica(
                id,
                (directory, replica) -> sources.compactPeers(replica, offset)
                        .thenCompose(peers -> replica.storage().withLog((log, highWatermark) -> {
                            log.peerCompaction()
                                    .answered(peers, replica.loop().clock().wallMs());
                            return peers;
                        })));
    }

    /** Returns the damage that is not repaired yet. A failed directory is reported as a whole, so its replicas are left out. */
    public List<Damage> damaged() {
        return hosts.usable().stream()
                .flatMap(host -> host.replicas().replicas().stream())
                .flatMap(replica -> replica.log().damage().ranges().stream()
                        .map(range -> new Damage(
                                replica.id(),
                                range,
                                replica.log()
                                        .damage()
                                        .known()
                                        .unavailableFrom(range.startOffset())
                                        .isPresent())))
                .toList();
    }

    /** Serves a peer's request, even if scrubbing is disabled on this broker. */
    public CompletableFuture<VerifyReplicaResponse> verify(VerifyReplicaRequest request) {
        PartitionId id = new PartitionId(WireBytes.topicId(request.getTopicId()), request.getPartition());
        if (request.getListsKeptCopies()) {
            return keptCopies.list(id);
        }
        if (request.hasKeptCopy()) {
            return keptCopies.read(id, request.getKeptCopy(), request.getOffset());
        }
        return withReplica(id, (directory, replica) -> serve(directory, replica, request))
                .orElseThrow(
                        () -> GrpcErrors.exception(ErrorCode.UNKNOWN_PARTITION, "no replica of " + id + " runs here"));
    }

    private CompletableFuture<VerifyReplicaResponse> serve(
            DirectoryId directory, ReplicaRuntime replica, VerifyReplicaRequest request) {
        if (request.getListsDamage()) {
            return VerifyReplicaHandler.listDamage(replica, controller.image());
        }
        if (request.hasCompactBelow()) {
            return VerifyReplicaHandler.compact(replica, request.getCompactBelow());
        }
        return verifiers.get(directory).verify(replica, request);
    }

    /**
     * Asks all sources for a damaged range once more, and then replaces it with batches without records. The other replicas take
     * those like any repair. The future fails with a {@link RequestFailedException}, for example if this broker does not lead.
     */
    public CompletableFuture<GiveUpRequest.Result> giveUp(PartitionId id, GiveUpRequest request) {
        return withReplica(id, (directory, replica) -> repairers.get(directory).giveUp(replica, request))
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new RequestFailedException(ErrorCode.NOT_LEADER, "no replica of " + id + " runs here")));
    }

    private <T> Optional<T> withReplica(PartitionId id, BiFunction<DirectoryId, ReplicaRuntime, T> action) {
        return hosts.usable().stream()
                .flatMap(host -> host
                        .replicas()
                        .replica(id)
                        .filter(running -> !running.hasFailed())
                        .map(replica -> action.apply(host.id(), replica))
                        .stream())
                .findFirst();
    }
}
