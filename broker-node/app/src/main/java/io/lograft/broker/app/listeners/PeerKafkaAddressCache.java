package io.lograft.broker.app.listeners;

import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.ProbeRequest;
import io.lograft.proto.v1.ProbeResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/**
 * Fetches and caches the other brokers' advertised Kafka addresses while the cluster has metadata version 1, which
 * cannot store them. This lets operators try Kafka clients before they raise the metadata version, while a downgrade is
 * still possible. Thread-safe.
 */
final class PeerKafkaAddressCache {
    private final Map<BrokerRef, CompletableFuture<ProbeResponse>> responses = new ConcurrentHashMap<>();

    /** Asks each live broker once for each of its registrations, and again where that failed. */
    void refresh(ClusterImage image, PeerCalls peers) {
        List<BrokerRef> live = image.brokers().values().stream()
                .filter(BrokerImage::isLive)
                .map(BrokerImage::ref)
                .toList();
        responses.keySet().retainAll(live);
        responses.values().removeIf(CompletableFuture::isCompletedExceptionally);
        live.forEach(broker -> responses.computeIfAbsent(
                broker,
                requested -> peers.call(
                        requested.id(), ControllerServiceGrpc.getProbeMethod(), ProbeRequest.getDefaultInstance())));
    }

    /** Returns a broker's addresses, or none until it has responded. */
    List<BrokerAddress> of(BrokerRef broker) {
        CompletableFuture<ProbeResponse> response = responses.get(broker);
        if (response == null || response.state() != Future.State.SUCCESS) {
            return List.of();
        }
        return response.resultNow().getKafkaAddressesList().stream()
                .map(address -> new BrokerAddress(address.getHost(), address.getPort(), ""))
                .toList();
    }
}
