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
 * Where Kafka's clients reach other brokers, as these say themselves. Metadata version 1 has no place for it, and an
 * operator wants to try such clients while the brokers can still go back. Safe for use by several threads.
 */
final class ProbedAddresses {
    private final Map<BrokerRef, CompletableFuture<ProbeResponse>> answers = new ConcurrentHashMap<>();

    /** Asks each live broker once for each of its registrations, and again where that failed. */
    void refresh(ClusterImage image, PeerCalls peers) {
        List<BrokerRef> live = image.brokers().values().stream()
                .filter(BrokerImage::isLive)
                .map(BrokerImage::ref)
                .toList();
        answers.keySet().retainAll(live);
        answers.values().removeIf(CompletableFuture::isCompletedExceptionally);
        live.forEach(broker -> answers.computeIfAbsent(
                broker,
                asked -> peers.ask(
                        asked.id(), ControllerServiceGrpc.getProbeMethod(), ProbeRequest.getDefaultInstance())));
    }

    /** None until the broker has answered. */
    List<BrokerAddress> of(BrokerRef broker) {
        CompletableFuture<ProbeResponse> answer = answers.get(broker);
        if (answer == null || answer.state() != Future.State.SUCCESS) {
            return List.of();
        }
        return answer.resultNow().getKafkaAddressesList().stream()
                .map(address -> new BrokerAddress(address.getHost(), address.getPort(), ""))
                .toList();
    }
}
