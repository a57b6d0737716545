package io.lograft.broker.report;

import io.lograft.client.ClusterDescription;
import java.util.List;

/** Creates values of {@code ClusterDescription} for tests, with defaults for the parts that a test does not care about. */
public final class ClusterDescriptionFixture {
    private ClusterDescriptionFixture() {}

    /** Creates a description without partitions below their minimum ISR size, examples or gaps. */
    public static ClusterDescription cluster(
            String clusterId,
            int answeredBy,
            int controllerId,
            List<ClusterDescription.Broker> brokers,
            int metadataVersion,
            long metadataIndex,
            List<Integer> voters,
            int topicCount,
            int partitionCount,
            int underReplicatedPartitions,
            int offlinePartitions) {
        return new ClusterDescription(
                clusterId,
                answeredBy,
                controllerId,
                brokers,
                metadataVersion,
                metadataIndex,
                voters,
                topicCount,
                partitionCount,
                underReplicatedPartitions,
                offlinePartitions,
                0,
                new ClusterDescription.Examples(List.of(), List.of(), List.of()),
                new ClusterDescription.Gaps(0, List.of(), List.of(), false, false));
    }

    /** Creates the description of a healthy broker without a rack. */
    public static ClusterDescription.Broker broker(
            int id,
            String host,
            int port,
            boolean isFenced,
            long epoch,
            boolean isVoter,
            boolean isController,
            int replicaCount,
            int leaderCount,
            boolean isDraining,
            int offlineDirectories,
            int fullDirectories) {
        return new ClusterDescription.Broker(
                id,
                host,
                port,
                isFenced,
                epoch,
                isVoter,
                isController,
                replicaCount,
                leaderCount,
                isDraining,
                offlineDirectories,
                fullDirectories,
                "",
                false,
                List.of());
    }
}
