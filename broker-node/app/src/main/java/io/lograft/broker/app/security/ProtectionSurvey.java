package io.lograft.broker.app.security;

import io.grpc.ConnectivityState;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.member.ImageFacts;
import io.lograft.broker.transport.GrpcTransport;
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
 * Polls all brokers for their security status, such as mode and certificate expiry. It falls back to the voters'
 * configured addresses, because there may be no metadata yet.
 */
final class ProtectionSurvey implements AutoCloseable {
    private final Supplier<ClusterImage> image;
    private final Map<BrokerId, InetSocketAddress> voters = new HashMap<>();
    private final PeerChannels channels;

    ProtectionSurvey(BrokerConfig config, Supplier<ClusterImage> image, GrpcTransport transport) {
        this.image = image;
        config.metadata()
                .voters()
                .forEach(voter ->
                        voters.put(voter.broker(), InetSocketAddress.createUnresolved(voter.host(), voter.grpcPort())));
        ImageFacts facts = new ImageFacts(image);
        channels = new PeerChannels(
                transport,
                () -> image.get().clusterId(),
                broker -> facts.address(broker).or(() -> Optional.ofNullable(voters.get(broker))));
    }

    /**
     * Polls each broker separately. A future is empty if its broker does not respond, which the cluster's health report
     * covers.
     */
    List<CompletableFuture<Optional<BrokerProtection>>> askEach() {
        return Stream.concat(voters.keySet().stream(), image.get().brokers().keySet().stream())
                .distinct()
                .sorted()
                .map(this::ask)
                .toList();
    }

    CompletableFuture<List<BrokerProtection>> askAll() {
        List<CompletableFuture<Optional<BrokerProtection>>> answers = askEach();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.stream()
                        .flatMap(answer -> answer.join().stream())
                        .toList());
    }

    private CompletableFuture<Optional<BrokerProtection>> ask(BrokerId broker) {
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
        return channels.ask(broker, ControllerServiceGrpc.getProbeMethod(), ProbeRequest.getDefaultInstance())
                .handle((answer, silent) -> Optional.ofNullable(answer)
                        .filter(its -> its.getBrokerId() == broker.value())
                        .map(its -> its.hasProtection() ? its.getProtection() : ofOlderBuild));
    }

    @Override
    public void close() {
        channels.close();
    }
}
