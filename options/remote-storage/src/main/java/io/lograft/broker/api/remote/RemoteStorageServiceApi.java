package io.lograft.broker.api.remote;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.BoundedVirtualThreadExecutor;
import io.lograft.broker.remote.inspect.BucketVerifier;
import io.lograft.broker.remote.inspect.ObjectStoreAccessCheck;
import io.lograft.broker.remote.inspect.ObjectStoreProbe;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.BrokerStore;
import io.lograft.proto.v1.CheckStorageRequest;
import io.lograft.proto.v1.CheckStorageResponse;
import io.lograft.proto.v1.DescribeStorageRequest;
import io.lograft.proto.v1.DescribeStorageResponse;
import io.lograft.proto.v1.ProbeStorageRequest;
import io.lograft.proto.v1.ProbeStorageResponse;
import io.lograft.proto.v1.RemoteStorageServiceGrpc;
import io.lograft.proto.v1.VerifyStorageRequest;
import io.lograft.proto.v1.VerifyStorageResponse;
import io.lograft.wire.GrpcErrors;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/**
 * Serves the gRPC {@code RemoteStorageService}, which backs the commands {@code storage status}, {@code storage check}
 * and {@code storage verify}. Thread-safe.
 */
public final class RemoteStorageServiceApi extends RemoteStorageServiceGrpc.RemoteStorageServiceImplBase
        implements AutoCloseable {
    /** Each verification holds up to 8 MiB of downloads. */
    private static final int VERIFICATIONS_MAX = 2;

    private static final int CHECKS_MAX = 4;
    private static final int PROBES_MAX = 16;
    private static final long PROBE_MS_MAX = ObjectStoreProbe.STEP_MS_MAX + 2_000;
    private static final long FORWARD_MS_MAX = 240_000;

    private interface Work<R> {
        R run() throws ObjectStoreException;
    }

    private final RemoteStorageStatusCollector descriptions;
    private final ClusterState state;
    private final PeerCalls peers;
    private final ObjectStoreProbe probe;
    private final BucketVerifier verifier;
    private final BoundedVirtualThreadExecutor checks;
    private final BoundedVirtualThreadExecutor probes;
    private final BoundedVirtualThreadExecutor verifications;

    public RemoteStorageServiceApi(
            RemoteStorageStatusCollector descriptions,
            ObjectStoreProbe probe,
            BucketVerifier verifier,
            Consumer<Throwable> fatal) {
        this.descriptions = descriptions;
        this.state = descriptions.state();
        this.peers = descriptions.peers();
        this.probe = probe;
        this.verifier = verifier;
        checks = new BoundedVirtualThreadExecutor("storage-check", CHECKS_MAX, fatal);
        probes = new BoundedVirtualThreadExecutor("storage-probe", PROBES_MAX, fatal);
        verifications = new BoundedVirtualThreadExecutor("storage-verify", VERIFICATIONS_MAX, fatal);
    }

    /** Returns the state of this broker's store, uploads and backups. Does not block. */
    public BrokerStore ownStore() {
        return descriptions.localInfo().broker();
    }

    @Override
    public void describeStorage(DescribeStorageRequest request, StreamObserver<DescribeStorageResponse> client) {
        String name = request.getTopic();
        ClusterImage image = state.image();
        boolean isKnown = name.isEmpty()
                || image.topic(name).isPresent()
                || image.remote().deletedTopics().values().stream()
                        .anyMatch(deleted -> deleted.topic().name().equals(name));
        if (isKnown || request.getOwnStateOnly()) {
            GrpcUnaryResponder.respondLater(client, descriptions.describe(request));
        } else {
            client.onError(unknownTopic(name));
        }
    }

    @Override
    public void checkStorage(CheckStorageRequest request, StreamObserver<CheckStorageResponse> client) {
        GrpcUnaryResponder.respondLater(client, onThread(checks, () -> {
            ClusterImage image = joinedImage();
            ObjectStoreAccessCheck check =
                    new ObjectStoreAccessCheck(ThreadLocalRandom.current().nextLong(), this::probeAt);
            return CheckStorageResponse.newBuilder()
                    .addAllBrokers(check.run(liveBrokers(image)))
                    .addAllDownBrokers(image.replicaBrokers().stream()
                            .filter(broker -> !broker.isLive())
                            .map(broker -> broker.id().value())
                            .toList())
                    .build();
        }));
    }

    private static List<BrokerId> liveBrokers(ClusterImage image) {
        return image.replicaBrokers().stream()
                .filter(BrokerImage::isLive)
                .map(BrokerImage::id)
                .toList();
    }

    private CompletableFuture<ProbeStorageResponse> probeAt(BrokerId broker, ProbeStorageRequest request) {
        return broker.equals(state.self())
                ? onThread(probes, () -> probe.runStep(joinedImage().clusterId(), request))
                : peers.call(broker, RemoteStorageServiceGrpc.getProbeStorageMethod(), request, PROBE_MS_MAX);
    }

    @Override
    public void probeStorage(ProbeStorageRequest request, StreamObserver<ProbeStorageResponse> client) {
        GrpcUnaryResponder.respondLater(client, probeAt(state.self(), request));
    }

    /** A node that is only a controller needs no store, and lets a broker do the work. */
    @Override
    public void verifyStorage(VerifyStorageRequest request, StreamObserver<VerifyStorageResponse> client) {
        ClusterImage image = state.image();
        Optional<BrokerId> other = liveBrokers(image).stream().findFirst();
        GrpcUnaryResponder.respondLater(
                client,
                image.isControllerOnly(state.self()) && other.isPresent()
                        ? peers.call(
                                other.get(), RemoteStorageServiceGrpc.getVerifyStorageMethod(), request, FORWARD_MS_MAX)
                        : onThread(verifications, () -> verify(request)));
    }

    private VerifyStorageResponse verify(VerifyStorageRequest request) throws ObjectStoreException {
        int idBytes = request.getCursor().getTopicId().size();
        if ((idBytes != 0 && idBytes != TopicId.SIZE_BYTES)
                || request.getCursor().getPartition() < 0) {
            throw GrpcErrors.exception(ErrorCode.INVALID_REQUEST, "the cursor is not from an earlier response");
        }
        String name = request.getTopic();
        Optional<TopicId> topic = joinedImage().topic(name).map(TopicImage::id);
        if (topic.isEmpty() && !name.isEmpty()) {
            throw unknownTopic(name);
        }
        return verifier.verify(topic, request);
    }

    private ClusterImage joinedImage() {
        ClusterImage image = state.image();
        if (image.clusterId().isEmpty()) {
            throw GrpcErrors.exception(
                    ErrorCode.UNAVAILABLE, "broker " + state.self() + " has not joined a cluster yet");
        }
        return image;
    }

    private static StatusRuntimeException unknownTopic(String name) {
        return GrpcErrors.exception(
                ErrorCode.UNKNOWN_TOPIC,
                "no topic has the name '" + TopicNameAndConfigValidator.abbreviate(name) + "'");
    }

    private <R> CompletableFuture<R> onThread(BoundedVirtualThreadExecutor threads, Work<R> work) {
        CompletableFuture<R> response = new CompletableFuture<>();
        boolean isTaken = threads.tryExecute(() -> {
            try {
                response.complete(work.run());
            } catch (ObjectStoreException unavailable) {
                response.completeExceptionally(
                        GrpcErrors.exception(ErrorCode.REMOTE_STORAGE_UNAVAILABLE, unavailable.getMessage()));
            } catch (StatusRuntimeException refused) {
                response.completeExceptionally(refused);
            }
        });
        if (!isTaken) {
            response.completeExceptionally(GrpcErrors.exception(
                    ErrorCode.BUSY, "broker " + state.self() + " is already running as many such calls as it can"));
        }
        return response;
    }

    @Override
    public void close() {
        checks.close();
        probes.close();
        verifications.close();
    }
}
