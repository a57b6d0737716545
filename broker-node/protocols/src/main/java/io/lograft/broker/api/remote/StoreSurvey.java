package io.lograft.broker.api.remote;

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

/** Asks the live brokers whether they have a {@code remote.storage.url}. Safe for use by several threads. */
public record StoreSurvey(BrokerId self, boolean hasStore, PeerCalls peers) {
    private static final DescribeStorageRequest REQUEST = DescribeStorageRequest.newBuilder()
            .setBrokersOnly(true)
            .setOwnStateOnly(true)
            .build();

    /** A broker that is down or does not answer is left out. If it has no store, the cluster's health says so later. */
    public CompletableFuture<List<BrokerId>> brokersWithoutStore(ClusterImage image) {
        Map<BrokerId, CompletableFuture<Boolean>> answers = new TreeMap<>();
        for (BrokerImage broker : image.replicaBrokers()) {
            if (broker.id().equals(self)) {
                answers.put(self, CompletableFuture.completedFuture(!hasStore));
            } else if (broker.isLive()) {
                answers.put(broker.id(), lacksStore(broker.id()));
            }
        }
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture[]::new))
                .thenApply(all -> answers.keySet().stream()
                        .filter(broker -> answers.get(broker).join())
                        .toList());
    }

    private CompletableFuture<Boolean> lacksStore(BrokerId broker) {
        return peers.ask(broker, RemoteStorageServiceGrpc.getDescribeStorageMethod(), REQUEST)
                .thenApply(answer -> answer.getBrokers(0).getUrl().isEmpty())
                .exceptionally(silent -> false);
    }
}
