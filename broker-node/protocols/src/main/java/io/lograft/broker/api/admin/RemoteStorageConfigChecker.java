package io.lograft.broker.api.admin;

import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.DescribeStorageRequest;
import io.lograft.proto.v1.RemoteStorageServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Finds the live brokers that have no {@code remote.storage.url} configured. Thread-safe. */
public record RemoteStorageConfigChecker(BrokerId self, boolean hasStore, PeerCalls peers) {
    private static final DescribeStorageRequest REQUEST = DescribeStorageRequest.newBuilder()
            .setBrokersOnly(true)
            .setOwnStateOnly(true)
            .build();

    /**
     * Returns the brokers without a store, omitting those that are down or do not respond. The cluster health check
     * reports those later.
     */
    public CompletableFuture<List<BrokerId>> brokersWithoutStore(ClusterImage image) {
        Map<BrokerId, CompletableFuture<Boolean>> responses = new TreeMap<>();
        for (BrokerImage broker : image.replicaBrokers()) {
            if (broker.id().equals(self)) {
                responses.put(self, CompletableFuture.completedFuture(!hasStore));
            } else if (broker.isLive()) {
                responses.put(broker.id(), lacksStore(broker.id()));
            }
        }
        return CompletableFuture.allOf(responses.values().toArray(CompletableFuture[]::new))
                .thenApply(all -> responses.keySet().stream()
                        .filter(broker -> responses.get(broker).join())
                        .toList());
    }

    private CompletableFuture<Boolean> lacksStore(BrokerId broker) {
        return peers.call(broker, RemoteStorageServiceGrpc.getDescribeStorageMethod(), REQUEST)
                .thenApply(response -> response.getBrokers(0).getUrl().isEmpty())
                .exceptionally(silent -> false);
    }
}
