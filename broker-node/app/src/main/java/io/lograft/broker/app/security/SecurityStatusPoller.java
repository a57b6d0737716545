package io.lograft.broker.app.security;

import io.grpc.ConnectivityState;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.member.MetadataImageLookup;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.BrokerProtection;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.ProbeRequest;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lets a broker poll all brokers for their security status, such as the security mode and certificate expiry. The
 * brokers' addresses come from the cluster metadata. Because there may be no metadata yet, the configured addresses of
 * the metadata quorum's voters serve as a fallback.
 */
final class SecurityStatusPoller implements AutoCloseable {
    private final Supplier<ClusterImage> image;
    private final Map<BrokerId, InetSocketAddress> voters = new HashMap<>();
    private final PeerChannels channels;

    SecurityStatusPoller(BrokerConfig config, Supplier<ClusterImage> image, GrpcTransport transport) {
        this.image = image;
        config.metadata()
                .voters()
                .forEach(voter ->
                        voters.put(voter.broker(), InetSocketAddress.createUnresolved(voter.host(), voter.grpcPort())));
        MetadataImageLookup metadata = new MetadataImageLookup(image);
        channels = new PeerChannels(
                transport,
                () -> image.get().clusterId(),
                broker -> metadata.address(broker).or(() -> Optional.ofNullable(voters.get(broker))));
    }

    /**
     * Polls each broker separately. A future is empty if its broker does not respond, which the cluster's health report
     * covers.
     */
    List<CompletableFuture<Optional<BrokerProtection>>> pollEach() {
        return Stream.concat(voters.keySet().stream(), image.get().brokers().keySet().stream())
                .distinct()
                .sorted()
                .map(this::poll)
                .toList();
    }

    /** Its channels work before the broker has any other. */
    PeerCalls peers() {
        return channels;
    }

    CompletableFuture<List<BrokerProtection>> pollAll() {
        List<CompletableFuture<Optional<BrokerProtection>>> responses = pollEach();
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .thenApply(all -> responses.stream()
                        .flatMap(response -> response.join().stream())
                        .toList());
    }

    private CompletableFuture<Optional<BrokerProtection>> poll(BrokerId broker) {
        // A channel that has failed would fail this call too, though its broker may be back.
        channels.channelTo(broker).ifPresent(channel -> {
            if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                channel.enterIdle();
            }
        });
        BrokerProtection ofOlderBuild = BrokerProtection.newBuilder()
                .setBrokerId(broker.value())
                .setMode(SecurityMode.OPEN.word())
                .build();
        return channels.call(broker, ControllerServiceGrpc.getProbeMethod(), ProbeRequest.getDefaultInstance())
                .handle((response, silent) -> Optional.ofNullable(response)
                        .filter(its -> its.getBrokerId() == broker.value())
                        .map(its -> its.hasProtection() ? its.getProtection() : ofOlderBuild));
    }

    @Override
    public void close() {
        channels.close();
    }
}
