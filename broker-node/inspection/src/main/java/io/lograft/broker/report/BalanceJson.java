package io.lograft.broker.report;

import io.lograft.client.BalanceDescription;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The JSON form of the status of the controller's automatic replica moves, which repair and balance the cluster. */
public record BalanceJson(
        String mode,
        long copyBytesPerSecond,
        List<String> notes,
        List<BrokerFate> brokers,
        int moveCount,
        List<ExplainedMove> moves,
        List<BlockedPartitions> holdups) {

    /** The controller's plan for a broker, such as one that is down, in maintenance or retiring. */
    public record BrokerFate(
            int brokerId,
            String outlook,
            Optional<Instant> downSinceMs,
            Optional<Instant> deadAtMs,
            Optional<Instant> maintenanceUntilMs,
            boolean retiring,
            Optional<Integer> successorId) {}

    /** A move with its reason. */
    public record ExplainedMove(
            String topic,
            int partition,
            List<Integer> formerReplicas,
            List<Integer> targetReplicas,
            String reason,
            String why,
            boolean advice,
            long bytesLeft,
            Duration timeLeftMs,
            Optional<Integer> waitsFor) {}

    /** Partitions whose moves are blocked for the same reason. */
    public record BlockedPartitions(
            int brokerId,
            String obstacle,
            String text,
            Optional<String> cure,
            boolean blocking,
            int partitionCount,
            List<String> partitions) {}

    public static BalanceJson of(BalanceDescription status) {
        return new BalanceJson(
                status.mode(),
                status.copyBytesPerSecond(),
                status.notes(),
                status.brokers().stream().map(BalanceJson::broker).toList(),
                status.moveCount(),
                status.moves().stream().map(BalanceJson::move).toList(),
                status.holdups().stream().map(BalanceJson::blockedPartitions).toList());
    }

    public static BrokerFate broker(BalanceDescription.Broker broker) {
        return new BrokerFate(
                broker.id(),
                broker.outlook(),
                broker.downSince(),
                broker.deadAt(),
                broker.maintenanceUntil(),
                broker.isRetiring(),
                broker.successor());
    }

    private static ExplainedMove move(BalanceDescription.Move move) {
        return new ExplainedMove(
                move.partition().topic(),
                move.partition().partition(),
                move.formerReplicas(),
                move.targetReplicas(),
                move.reason(),
                move.why(),
                move.isAdvice(),
                move.bytesLeft(),
                move.timeLeft(),
                move.waitsFor());
    }

    private static BlockedPartitions blockedPartitions(BalanceDescription.Holdup blocked) {
        return new BlockedPartitions(
                blocked.brokerId(),
                blocked.obstacle(),
                blocked.text(),
                Optional.of(blocked.cure()).filter(cure -> !cure.isEmpty()),
                blocked.isBlocking(),
                blocked.partitionCount(),
                blocked.partitions().stream().map(TopicPartition::toString).toList());
    }
}
