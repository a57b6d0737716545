package io.lograft.client;

import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.DescribeBalanceResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The status of the controller's automatic replica moves, which repair ("heal") and balance the cluster: which replicas
 * the controller is moving and why, and which moves are blocked.
 *
 * <pre>{@code
 * BalanceDescription status = cluster.admin().balance().status();
 * boolean needsHelp = status.holdups().stream().anyMatch(BalanceDescription.Holdup::isBlocking);
 * }</pre>
 *
 * @param mode the controller's {@code balance.mode}: off, advise, heal or even
 * @param copyBytesPerSecond the controller's {@code balance.copy.bytes.per.second}
 * @param notes sentences about the whole cluster
 * @param brokers the brokers that are down, in maintenance, retiring, or being filled with replicas
 * @param moveCount the total number of moves; {@code moves} has at most the first 1,000
 */
public record BalanceDescription(
        String mode,
        long copyBytesPerSecond,
        List<String> notes,
        List<Broker> brokers,
        List<Move> moves,
        int moveCount,
        List<Holdup> holdups) {

    /**
     * The healing state of one broker.
     *
     * @param outlook the rest of a sentence that begins with the broker's name
     * @param deadAt when a broker that is down starts to count as dead
     * @param isRetiring it is being decommissioned, or replaced by its successor
     */
    public record Broker(
            int id,
            String outlook,
            Optional<Instant> downSince,
            Optional<Instant> deadAt,
            Optional<Instant> maintenanceUntil,
            boolean isRetiring,
            Optional<Integer> successor) {}

    /**
     * A move of a partition to other brokers.
     *
     * @param reason such as DEAD_BROKER, FULL_DISK or OPERATOR. Later versions may add more
     * @param why the reason in words, which follow "because"
     * @param isAdvice the move is not made, because the mode is advise
     * @param timeLeft an estimate that assumes the full copy rate
     * @param waitsFor a broker of the target that is down or drained
     */
    public record Move(
            TopicPartition partition,
            List<Integer> formerReplicas,
            List<Integer> targetReplicas,
            String reason,
            String why,
            boolean isAdvice,
            long bytesLeft,
            Duration timeLeft,
            Optional<Integer> waitsFor) {}

    /**
     * Partitions that should move off a broker, but are blocked for the same reason.
     *
     * @param obstacle such as NOT_DEAD_YET, NO_BROKER or NO_ROOM. Later versions may add more
     * @param cure what an operator can do; empty if the problem resolves itself
     * @param isBlocking healing or a decommission cannot proceed until an operator acts
     * @param partitionCount the total number of partitions; {@code partitions} has at most the first 100
     */
    public record Holdup(
            int brokerId,
            String obstacle,
            String text,
            String cure,
            boolean isBlocking,
            int partitionCount,
            List<TopicPartition> partitions) {}

    /** Returns the state of a broker, or empty if there is nothing to report about it. */
    public Optional<Broker> broker(int id) {
        return brokers.stream().filter(broker -> broker.id() == id).findFirst();
    }

    static BalanceDescription of(DescribeBalanceResponse reply) {
        return new BalanceDescription(
                reply.getMode(),
                reply.getCopyBytesPerSecond(),
                List.copyOf(reply.getNotesList()),
                reply.getBrokersList().stream()
                        .map(BalanceDescription::readBroker)
                        .toList(),
                reply.getMovesList().stream().map(BalanceDescription::readMove).toList(),
                reply.getMoveCount(),
                reply.getHoldupsList().stream()
                        .map(BalanceDescription::readHoldup)
                        .toList());
    }

    private static Broker readBroker(DescribeBalanceResponse.Broker broker) {
        return new Broker(
                broker.getBrokerId(),
                broker.getOutlook(),
                time(broker.getDownSinceMs()),
                time(broker.getDeadAtMs()),
                time(broker.getMaintenanceUntilMs()),
                broker.getIsRetiring(),
                broker.hasSuccessorId() ? Optional.of(broker.getSuccessorId()) : Optional.empty());
    }

    private static Move readMove(DescribeBalanceResponse.Move move) {
        return new Move(
                name(move.getPartition()),
                List.copyOf(move.getFormerReplicasList()),
                List.copyOf(move.getTargetReplicasList()),
                move.getReason(),
                move.getWhy(),
                move.getIsAdvice(),
                move.getBytesLeft(),
                Duration.ofSeconds(move.getSecondsLeft()),
                move.hasWaitsFor() ? Optional.of(move.getWaitsFor()) : Optional.empty());
    }

    private static Holdup readHoldup(DescribeBalanceResponse.Holdup holdup) {
        return new Holdup(
                holdup.getBrokerId(),
                holdup.getObstacle(),
                holdup.getText(),
                holdup.getCure(),
                holdup.getIsBlocking(),
                holdup.getPartitionCount(),
                holdup.getPartitionsList().stream()
                        .map(BalanceDescription::name)
                        .toList());
    }

    private static TopicPartition name(DescribeBalanceResponse.Partition partition) {
        return new TopicPartition(partition.getTopic(), partition.getPartition());
    }

    private static Optional<Instant> time(long ms) {
        return ms == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(ms));
    }
}
