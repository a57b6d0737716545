package io.lograft.client;

import java.time.Instant;
import java.util.List;

/**
 * The brokers, controller and partition health of a cluster, as one broker sees them.
 *
 * <pre>{@code
 * ClusterDescription cluster = admin.describeCluster();
 * System.out.println(cluster.brokers().size() + " brokers, controller " + cluster.controllerId());
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param answeredBy id of the broker that answered
 * @param controllerId id of the controller, -1 while there is none
 * @param metadataIndex index of the last metadata change that the answering broker has applied
 * @param voters ids of the brokers that vote in the metadata quorum
 * @param underReplicatedPartitions partitions whose in-sync set is smaller than their replica set
 * @param offlinePartitions partitions without a leader
 * @param belowMinimumPartitions partitions that have a leader, but refuse records with {@link Acks#ALL}, as fewer
 *     replicas are in sync than {@code min.insync.replicas}
 * @param examples names of some of these partitions
 * @param gaps problems other than missing replicas
 */
public record ClusterDescription(
        String clusterId,
        int answeredBy,
        int controllerId,
        List<Broker> brokers,
        int metadataVersion,
        long metadataIndex,
        List<Integer> voters,
        int topicCount,
        int partitionCount,
        int underReplicatedPartitions,
        int offlinePartitions,
        int belowMinimumPartitions,
        Examples examples,
        Gaps gaps) {

    /**
     * The first few partitions in each unhealthy state, as {@code topic-number}. The cluster description has the
     * totals.
     *
     * <pre>{@code
     * cluster.examples().offline().forEach(System.out::println);
     * }</pre>
     */
    public record Examples(List<String> underReplicated, List<String> offline, List<String> belowMinimum) {}

    /**
     * Problems that make a cluster unhealthy although its brokers are live.
     *
     * <pre>{@code
     * boolean lacksVoters = cluster.voters().size() < cluster.gaps().wantedVoterCount();
     * }</pre>
     *
     * @param wantedVoterCount how many voters the quorum should have; 0 if the broker does not say
     * @param missingVoters ids of the brokers that {@code metadata.voters} names and that do not vote, while the quorum
     *     has too few voters
     * @param unreachableLeaders ids of the brokers that lead partitions and have no Kafka address of their own, in a
     *     cluster that serves Kafka's protocol
     * @param awaitsResume the metadata were restored, and partitions wait for {@code lograft metadata resume}
     * @param deletionsPaused the cluster deletes nothing by itself, until {@link Operations#resumeDeletions}
     */
    public record Gaps(
            int wantedVoterCount,
            List<Integer> missingVoters,
            List<Integer> unreachableLeaders,
            boolean awaitsResume,
            boolean deletionsPaused) {}

    /**
     * A broker.
     *
     * <pre>{@code
     * boolean allLive = cluster.brokers().stream().noneMatch(ClusterDescription.Broker::isFenced);
     * }</pre>
     *
     * @param isFenced leads nothing and is in no in-sync set: not live, or not ready yet
     * @param epoch changes each time that the broker starts
     * @param isDraining being stopped in an orderly way
     * @param offlineDirectories log directories that it cannot use now
     * @param fullDirectories log directories that take no records, as their disks are full
     * @param rack its {@code broker.rack}, empty for none
     * @param isControllerOnly it has {@code process.roles=controller}, and gets no replicas
     * @param sicknesses what the controller has found wrong with it; empty for a healthy or a fenced broker
     */
    public record Broker(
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
            int fullDirectories,
            String rack,
            boolean isControllerOnly,
            List<Sickness> sicknesses) {}

    /**
     * A health problem that the controller has found in a live broker, or in one of its log directories.
     *
     * <pre>{@code
     * broker.sicknesses().forEach(sickness -> System.out.println(sickness.description()));
     * }</pre>
     *
     * @param kind hung-disk, slow-disk, slow-broker, stalled-loop or broken-link
     * @param stage advised or widespread if nothing moves, and else excluded or probation
     * @param directoryId empty if the whole broker is sick
     * @param description a sentence that names the broker and the symptom
     */
    public record Sickness(String kind, String stage, String directoryId, String description, Instant since) {
        /** Returns true if the symptom has gone, and the broker or directory will return to service automatically. */
        public boolean isOnProbation() {
            return stage.equals("probation");
        }
    }
}
