package io.lograft.metadata.control;

import io.lograft.metadata.command.ReplicaHealthLevel;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides how one partition's leader and ISR change when the controller has diagnosed brokers as sick: running, but
 * slow or stalled.
 *
 * <p>The ISR keeps all healthy members, plus the least sick members if it needs them to reach its minimum size. A sick
 * leader is replaced by a healthier replica that is in sync, or otherwise known to have every committed record.
 *
 * <p>So a diagnosis never leaves a partition without a leader, and each leader has every committed record (invariants P1,
 * P6). The ISR falls below its minimum only if an eligible replica takes over from members that are all sicker. They may
 * join it again at once.
 *
 * <p>A sick broker is not fenced, because that could take a partition below its minimum, and a slow replica is better
 * than none.
 */
public record SickReplicaPolicy(ClusterImage image, PartitionImage partition) {

    /** Returns the partition with its leader and ISR adjusted to the health verdicts. */
    PartitionImage apply(TopicImage topic, PartitionChangeBuilder.Factory drafts) {
        if (!partition.hasLeader() || partition.isr().stream().allMatch(this::isHealthy)) {
            return partition;
        }
        PartitionChangeBuilder draft = drafts.begin(topic, partition);
        long healthyCount = partition.isr().stream().filter(this::isHealthy).count();
        List<BrokerId> kept = fittestFirst(partition.isr().stream())
                .limit(Math.max(healthyCount, topic.effectiveMinIsr(partition)))
                .toList();
        draft.changeIsr(kept);
        if (kept.contains(leader()) && !fitness(leader()).isWorseThan(ReplicaHealthLevel.ON_PROBATION)) {
            return draft.build();
        }
        LeaderAndIsrSelector selector = new LeaderAndIsrSelector(image);
        List<BrokerId> eligible = selector.successors(draft, draft.eligible(), leader());
        BrokerId fittest = fittestFirst(Stream.concat(kept.stream(), eligible.stream()))
                .findFirst()
                .orElseThrow();
        if (!kept.contains(fittest)) {
            draft.changeIsr(List.of(fittest));
        }
        if (!partition.isLedBy(fittest)) {
            draft.electLeader(fittest);
        }
        if (!kept.contains(fittest)) {
            // The replica that has joined the ISR may be all that a reassignment has waited for.
            selector.finishReassignment(draft);
        }
        return draft.build();
    }

    /**
     * Returns true if the replica may stay in the ISR: either it is healthy, or fewer than {@code minimum} other
     * members are at least as healthy as it is.
     */
    public boolean mayBeInSync(BrokerId replica, int minimum) {
        return isHealthy(replica)
                || partition.isr().stream()
                                .filter(other -> !other.equals(replica)
                                        && !fitness(other).isWorseThan(fitness(replica)))
                                .count()
                        < minimum;
    }

    boolean isSickerThanLeader(BrokerId replica) {
        return fitness(replica).isWorseThan(fitness(leader()));
    }

    /** The candidates that would not have to give the leadership back at once, the fittest first. */
    List<BrokerId> fitToSucceed(List<BrokerId> candidates) {
        return fittestFirst(candidates.stream())
                .filter(replica -> fitness(replica) == ReplicaHealthLevel.ON_PROBATION || !isSickerThanLeader(replica))
                .toList();
    }

    /** Among equals the leader comes first, and the others keep their order. */
    private Stream<BrokerId> fittestFirst(Stream<BrokerId> replicas) {
        return replicas.sorted(
                Comparator.comparing(this::fitness).thenComparing(replica -> !partition.isLedBy(replica)));
    }

    private BrokerId leader() {
        return new BrokerId(partition.leader());
    }

    private boolean isHealthy(BrokerId replica) {
        return fitness(replica) == ReplicaHealthLevel.HEALTHY;
    }

    private ReplicaHealthLevel fitness(BrokerId replica) {
        return image.broker(replica)
                .filter(broker -> !broker.verdicts().isEmpty())
                .map(broker ->
                        broker.fitness(partition.replica(replica).orElseThrow().directory()))
                .orElse(ReplicaHealthLevel.HEALTHY);
    }
}
