package io.lograft.client;

import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.BalanceServiceGrpc;
import io.lograft.proto.v1.DescribeBalanceRequest;
import io.lograft.proto.v1.RebalanceClusterRequest;
import io.lograft.proto.v1.RetireBrokerRequest;
import io.lograft.proto.v1.SetMaintenanceRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Admin API that monitors and controls the cluster's automatic replica moves, which replace lost replicas, relieve full
 * disks and balance brokers.
 *
 * <pre>{@code
 * BalanceAdmin balance = cluster.admin().balance();
 * balance.beginMaintenance(2, Duration.ofHours(4));
 * balance.replace(3, 6, 0);
 * balance.status().moves().forEach(move -> System.out.println(move.partition() + ": " + move.why()));
 * }</pre>
 *
 * <p>A command returns once it is stored, and the controller then carries it out. Commands may be repeated.
 * A throttle limits the bytes per second that each leader sends to new replicas. With a throttle of
 * 0, the brokers' {@code balance.copy.bytes.per.second} applies.
 *
 * <p>Thread-safe and stateless; it need not be closed. All methods block, and throw {@link LograftException}.
 */
public final class BalanceAdmin {
    private final AdminCalls calls;

    BalanceAdmin(AdminCalls calls) {
        this.calls = calls;
    }

    /** Returns the healing and balancing status of the whole cluster. */
    public BalanceDescription status() {
        return status("");
    }

    /** Returns the status with all moves and blocked moves of this topic only. */
    public BalanceDescription status(String topic) {
        return BalanceDescription.of(calls.callAndWait(
                BalanceServiceGrpc.getDescribeBalanceMethod(),
                DescribeBalanceRequest.newBuilder().setTopic(topic).build()));
    }

    /** Returns the replicas that {@link #rebalance} would assign now, without moving any. */
    public Map<TopicPartition, List<Integer>> planRebalance() {
        return sendRebalance(RebalanceClusterRequest.newBuilder().setValidateOnly(true));
    }

    /** Begins all moves that even out the cluster, and returns the new replicas of the partitions that change. */
    public Map<TopicPartition, List<Integer>> rebalance(long throttleBytesPerSecond) {
        return sendRebalance(RebalanceClusterRequest.newBuilder().setThrottleBytesPerSecond(throttleBytesPerSecond));
    }

    /**
     * Prevents a broker from counting as dead for this long, up to 30 days. Returns the time at which the maintenance
     * ends.
     */
    public Instant beginMaintenance(int brokerId, Duration duration) {
        if (duration.toMillis() <= 0) {
            throw new IllegalArgumentException("a maintenance must last some time, not " + duration);
        }
        return Instant.ofEpochMilli(setMaintenance(brokerId, duration.toMillis()));
    }

    /** Ends a maintenance early. */
    public void endMaintenance(int brokerId) {
        setMaintenance(brokerId, 0);
    }

    /** Moves all replicas of a broker to the others, and then drains it. It keeps its vote. */
    public void decommission(int brokerId, long throttleBytesPerSecond) {
        retire(order(brokerId, throttleBytesPerSecond));
    }

    /** Decommissions a broker, and unregisters it once it is stopped and is not a voter. */
    public void decommissionAndForget(int brokerId, long throttleBytesPerSecond) {
        calls.remove(
                BalanceServiceGrpc.getRetireBrokerMethod(),
                order(brokerId, throttleBytesPerSecond).setForgets(true).build(),
                ErrorCode.UNKNOWN_BROKER);
    }

    /** Moves a broker's replicas and its vote to a successor. The broker is unregistered once it is stopped. */
    public void replace(int brokerId, int successorId, long throttleBytesPerSecond) {
        retire(order(brokerId, throttleBytesPerSecond).setSuccessorId(successorId));
    }

    /** Cancels a decommission or a replacement. Replicas and votes that have moved stay where they are. */
    public void cancelRetirement(int brokerId) {
        retire(order(brokerId, 0).setCancels(true));
    }

    private Map<TopicPartition, List<Integer>> sendRebalance(RebalanceClusterRequest.Builder request) {
        Map<TopicPartition, List<Integer>> targets = new TreeMap<>();
        var reply = AdminCalls.join(
                calls.change(BalanceServiceGrpc.getRebalanceClusterMethod(), request.build(), Function.identity()));
        if (reply.mayBeDone() && !request.getValidateOnly()) {
            // The retry's plan lacks the moves started by an attempt whose response was lost.
            status().moves().stream()
                    .filter(move -> !move.isAdvice() && move.reason().equals("REBALANCE"))
                    .forEach(move -> targets.put(move.partition(), move.targetReplicas()));
        }
        reply.response()
                .getTargetsList()
                .forEach(target -> targets.put(
                        new TopicPartition(target.getTopic(), target.getPartition()),
                        List.copyOf(target.getReplicasList())));
        return targets;
    }

    private long setMaintenance(int brokerId, long durationMs) {
        SetMaintenanceRequest request = SetMaintenanceRequest.newBuilder()
                .setBrokerId(brokerId)
                .setDurationMs(durationMs)
                .build();
        return calls.callAndWait(BalanceServiceGrpc.getSetMaintenanceMethod(), request)
                .getUntilMs();
    }

    private static RetireBrokerRequest.Builder order(int brokerId, long throttleBytesPerSecond) {
        return RetireBrokerRequest.newBuilder().setBrokerId(brokerId).setThrottleBytesPerSecond(throttleBytesPerSecond);
    }

    private void retire(RetireBrokerRequest.Builder order) {
        calls.callAndWait(BalanceServiceGrpc.getRetireBrokerMethod(), order.build());
    }
}
