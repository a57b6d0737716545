package io.lograft.broker.api.operations;

import io.lograft.broker.api.metadata.MetadataServiceApi;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.RemoteStorageUse;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Problem;
import io.lograft.proto.v1.DescribeHealthRequest;
import io.lograft.proto.v1.DescribeHealthResponse;
import io.lograft.proto.v1.DescribeQuorumResponse;
import io.lograft.proto.v1.DiagnosticsServiceGrpc;
import io.lograft.wire.GrpcErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Gathers the snapshot from which all findings about the cluster are derived. It asks each live broker once, all at the same
 * time. Thread-safe.
 */
public final class HealthSnapshotGatherer {
    private static final DescribeHealthRequest OWN_STATE =
            DescribeHealthRequest.newBuilder().setOwnStateOnly(true).build();

    /** The part of the snapshot that follows from this broker's metadata, with all that it depends on. */
    private record MetadataPart(
            long index, Optional<BrokerId> controller, List<BrokerId> voters, DescribeHealthResponse part) {}

    private final ClusterState state;
    private final Supplier<DescribeHealthResponse> ownPart;
    private final Supplier<CompletableFuture<Optional<DescribeQuorumResponse>>> quorum;
    private final PeerCalls peers;
    private final Executor worker;
    private final LongSupplier nowMs;
    private final Map<BrokerRef, Long> silentSinceMs = new ConcurrentHashMap<>();

    /** Null before the first use. Guarded by this object's monitor. */
    private MetadataPart described;

    /** {@code worker} walks over all partitions, which must not hold up a network thread. */
    public HealthSnapshotGatherer(
            ClusterState state,
            Supplier<DescribeHealthResponse> ownPart,
            Supplier<CompletableFuture<Optional<DescribeQuorumResponse>>> quorum,
            PeerCalls peers,
            Executor worker,
            LongSupplier nowMs) {
        this.state = state;
        this.ownPart = ownPart;
        this.quorum = quorum;
        this.peers = peers;
        this.worker = worker;
        this.nowMs = nowMs;
    }

    /** Returns the snapshot, without the times at which its problems began. */
    public CompletableFuture<DescribeHealthResponse> gather(DescribeHealthRequest request) {
        return request.getOwnStateOnly()
                ? CompletableFuture.supplyAsync(ownPart, worker)
                : askBrokers(request).thenApplyAsync(this::withMetadata, worker);
    }

    /** Returns the part of the snapshot that the brokers and the quorum's leader contribute. */
    public CompletableFuture<DescribeHealthResponse> askBrokers(DescribeHealthRequest request) {
        List<BrokerRef> others = state.image().brokers().values().stream()
                .filter(broker -> broker.isLive() && !broker.id().equals(state.self()))
                .map(BrokerImage::ref)
                .toList();
        silentSinceMs.keySet().retainAll(others);
        List<CompletableFuture<DescribeHealthResponse>> parts = new ArrayList<>();
        parts.add(CompletableFuture.supplyAsync(ownPart, worker));
        others.forEach(broker -> parts.add(ask(broker)));
        if (!request.getTopicsOnly()) {
            parts.add(quorum.get().thenApply(known -> {
                DescribeHealthResponse.Builder part = DescribeHealthResponse.newBuilder();
                known.ifPresent(part::setQuorum);
                return part.build();
            }));
        }
        return Futures.all(parts).thenApply(all -> {
            DescribeHealthResponse.Builder sum = DescribeHealthResponse.newBuilder();
            all.forEach(sum::mergeFrom);
            return sum.build();
        });
    }

    private CompletableFuture<DescribeHealthResponse> ask(BrokerRef broker) {
        // A client that cancels its call must not make a broker seem silent.
        return peers.callAsBroker(
                        new LeaderLookupResult.Found(broker.id()),
                        DiagnosticsServiceGrpc.getDescribeHealthMethod(),
                        OWN_STATE,
                        PeerCalls.DEFAULT_TIMEOUT_MS)
                .handle((part, failure) -> {
                    if (failure != null) {
                        return unanswered(broker, GrpcErrors.of(failure).code());
                    }
                    silentSinceMs.remove(broker);
                    return part;
                });
    }

    private DescribeHealthResponse unanswered(BrokerRef broker, ErrorCode code) {
        DescribeHealthResponse.Builder part = DescribeHealthResponse.newBuilder();
        long failedMs = nowMs.getAsLong();
        part.addObservationsBuilder()
                .setKind(Problem.BROKER_SILENT.name())
                .setBrokerId(broker.id().value())
                .setSubject("broker " + state.self())
                .setDurationMs(failedMs - silentSinceMs.computeIfAbsent(broker, first -> failedMs))
                .setCause(code.name());
        return part.build();
    }

    /** Completes the brokers' part with the current metadata. It walks over all partitions if those have changed. */
    public synchronized DescribeHealthResponse withMetadata(DescribeHealthResponse ofBrokers) {
        ClusterImage image = state.image();
        Optional<BrokerId> controller = state.controller();
        List<BrokerId> voters = state.voters();
        if (described == null
                || described.index() != image.index()
                || !described.controller().equals(controller)
                || !described.voters().equals(voters)) {
            DescribeHealthResponse.Builder part =
                    DescribeHealthResponse.newBuilder().setCluster(MetadataServiceApi.describe(state));
            part.getStorageBuilder().setIsUsed(RemoteStorageUse.isUsed(image));
            described = new MetadataPart(image.index(), controller, voters, part.build());
        }
        return ofBrokers.toBuilder().mergeFrom(described.part()).build();
    }
}
