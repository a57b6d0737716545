package io.lograft.broker.report;

import io.lograft.client.ClusterDescription;
import io.lograft.client.TopicDescription;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Optional;

/**
 * The progress of one partition's reassignment, for the CLI and the web console. Pure.
 *
 * @param joining the replicas that are being added
 */
public record PartitionMoveProgress(TopicPartition partition, TopicDescription.Partition state, List<Joining> joining) {
    private static final int ALL = 100;

    /**
     * A replica that joins.
     *
     * @param percent of the leader's log that it has; -1 where the leader did not answer
     * @param bytesLeft that it still lacks, about; -1 where the leader did not answer
     */
    public record Joining(int brokerId, boolean isInSync, int percent, long bytesLeft) {}

    /** Computes the progress of a partition that is being reassigned. */
    public static PartitionMoveProgress of(String topic, TopicDescription.Partition state) {
        return new PartitionMoveProgress(
                new TopicPartition(topic, state.number()),
                state,
                state.reassignment().orElseThrow().joiningReplicas().stream()
                        .map(broker -> joining(state, broker))
                        .toList());
    }

    private static Joining joining(TopicDescription.Partition state, int broker) {
        if (state.isr().contains(broker)) {
            return new Joining(broker, true, ALL, 0);
        }
        if (state.log().isEmpty()) {
            return new Joining(broker, false, -1, -1);
        }
        TopicDescription.Log leader = state.log().get();
        long left = bytesLeft(
                leader,
                state.replicaStates().stream()
                        .filter(replica -> replica.brokerId() == broker)
                        .findFirst());
        int percent = leader.sizeBytes() <= 0 ? 0 : (int) (ALL - Math.ceil((double) ALL * left / leader.sizeBytes()));
        return new Joining(broker, false, left == 0 ? ALL : Math.max(0, percent), left);
    }

    /**
     * Estimates the bytes left from the log sizes, or from the offsets if differing old segments make the sizes
     * useless.
     */
    private static long bytesLeft(TopicDescription.Log leader, Optional<TopicDescription.Replica> replica) {
        if (replica.isEmpty()) {
            return leader.sizeBytes();
        }
        // A new replica copies only what the leader has on its disk.
        long start = leader.remote().map(TopicDescription.Remote::localStart).orElse(leader.logStart());
        long missing = leader.logEnd() - Math.max(replica.get().logEnd(), start);
        if (missing <= 0) {
            return 0;
        }
        long bySize = leader.sizeBytes() - replica.get().sizeBytes();
        double share = (double) missing / (leader.logEnd() - start);
        return Math.max(1, bySize > 0 ? bySize : Math.round(share * leader.sizeBytes()));
    }

    public TopicDescription.Reassignment reassignment() {
        return state.reassignment().orElseThrow();
    }

    /** The bytes that all its joining replicas lack, as far as it is known. */
    public long bytesLeft() {
        return joining.stream()
                .mapToLong(Joining::bytesLeft)
                .filter(left -> left > 0)
                .sum();
    }

    /** Returns why the reassignment makes no progress, if a cause is visible. */
    public Optional<String> blockedReason(ClusterDescription cluster) {
        if (state.isOffline()) {
            return Optional.of("the partition has no leader");
        }
        return cluster.brokers().stream()
                .filter(broker -> reassignment().targetReplicas().contains(broker.id()))
                .filter(broker -> !state.isr().contains(broker.id()))
                .flatMap(broker ->
                        whyNotInSync(broker)
                                .map(why -> "waits for broker " + broker.id() + ", which is " + why)
                                .stream())
                .findFirst();
    }

    private static Optional<String> whyNotInSync(ClusterDescription.Broker broker) {
        if (broker.isFenced()) {
            return Optional.of("fenced");
        }
        return broker.isDraining() ? Optional.of("drained") : SickBrokerFindings.label(broker.sicknesses());
    }

    /** A move as JSON. */
    public record MoveState(
            @Json.Flat TopicPartition partition,
            String state,
            List<Integer> replicas,
            List<Integer> isr,
            @Json.Flat TopicDescription.Reassignment reassignment,
            List<JoiningState> joining) {}

    /** A joining replica as JSON. */
    public record JoiningState(int brokerId, boolean inSync, Optional<Long> percent, Optional<Long> bytesLeft) {}

    public MoveState json() {
        List<JoiningState> replicas = joining.stream()
                .map(one -> new JoiningState(
                        one.brokerId,
                        one.isInSync,
                        SentinelOptionals.ifNegative(one.percent),
                        SentinelOptionals.ifNegative(one.bytesLeft)))
                .toList();
        return new MoveState(partition, "in-progress", state.replicas(), state.isr(), reassignment(), replicas);
    }
}
