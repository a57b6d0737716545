package io.lograft.broker.api.remote;

import io.lograft.broker.remote.inspect.RemoteStorageStatusReporter;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.RemoteStorageUse;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.DescribeStorageRequest;
import io.lograft.proto.v1.DescribeStorageResponse;
import io.lograft.proto.v1.RemoteStorageServiceGrpc;
import io.lograft.proto.v1.StoredPartition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Collects the remote storage status of all live brokers into one response. Thread-safe.
 *
 * @param worker runs the iteration over all partitions, so that no network thread is blocked
 */
public record RemoteStorageStatusCollector(
        ClusterState state,
        RemoteStorageStatusReporter localInfo,
        PeerCalls peers,
        Executor worker,
        LongSupplier wallMs) {
    CompletableFuture<DescribeStorageResponse> describe(DescribeStorageRequest request) {
        return localInfo
                .uploads()
                .states()
                .thenComposeAsync(
                        led -> {
                            ClusterImage image = state.image();
                            List<StoredPartition> partitions = request.getBrokersOnly()
                                    ? List.of()
                                    : localInfo.partitions(image, request.getTopic(), led);
                            return request.getOwnStateOnly()
                                    ? CompletableFuture.completedFuture(localStatus(partitions))
                                    : gather(image, request, partitions);
                        },
                        worker);
    }

    private DescribeStorageResponse localStatus(List<StoredPartition> partitions) {
        return DescribeStorageResponse.newBuilder()
                .addBrokers(localInfo.broker())
                .addAllPartitions(
                        partitions.stream().filter(StoredPartition::hasAtLeader).toList())
                .build();
    }

    private CompletableFuture<DescribeStorageResponse> gather(
            ClusterImage image, DescribeStorageRequest request, List<StoredPartition> partitions) {
        DescribeStorageResponse.Builder known = DescribeStorageResponse.newBuilder()
                .setIsUsed(RemoteStorageUse.isUsed(image))
                .addAllPartitions(partitions);
        if (!request.getBrokersOnly()) {
            known.addAllDeletedTopics(localInfo.deletedTopics(image, request.getTopic(), wallMs.getAsLong()));
        } else if (!known.getIsUsed() && localInfo.url().isEmpty()) {
            // Each health check asks this, and must not wait for other brokers in a cluster without remote storage.
            return CompletableFuture.completedFuture(known.build());
        }
        CompletableFuture<DescribeStorageResponse.Builder> all = CompletableFuture.completedFuture(known);
        for (BrokerImage broker : image.replicaBrokers()) {
            if (broker.id().equals(state.self())) {
                all = all.thenApply(sum -> sum.addBrokers(localInfo.broker()));
            } else if (broker.isLive()) {
                all = all.thenCombine(queryBroker(broker, request), (sum, more) -> sum.mergeFrom(more));
            }
        }
        return all.thenApplyAsync(RemoteStorageStatusCollector::withEachPartitionOnce, worker);
    }

    private CompletableFuture<DescribeStorageResponse> queryBroker(BrokerImage broker, DescribeStorageRequest request) {
        return peers.call(
                        broker.id(),
                        RemoteStorageServiceGrpc.getDescribeStorageMethod(),
                        request.toBuilder().setOwnStateOnly(true).build())
                .exceptionally(silent -> DescribeStorageResponse.newBuilder()
                        .addSilentBrokers(broker.id().value())
                        .build());
    }

    /**
     * Removes duplicate partitions. The leaders' entries come after those from the local metadata, and replace them.
     */
    private static DescribeStorageResponse withEachPartitionOnce(DescribeStorageResponse.Builder all) {
        Map<TopicPartition, StoredPartition> byName = new TreeMap<>();
        all.getPartitionsList()
                .forEach(stored -> byName.put(new TopicPartition(stored.getTopic(), stored.getPartition()), stored));
        return all.clearPartitions().addAllPartitions(byName.values()).build();
    }
}
