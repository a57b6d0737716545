package io.lograft.broker.api.balance;

import io.lograft.broker.balance.BalanceStatus;
import io.lograft.broker.balance.BrokerHealingStatus;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.command.Retirement;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.DescribeBalanceResponse;
import io.lograft.proto.v1.RebalanceClusterResponse;
import java.util.List;
import java.util.function.Predicate;

/** Converts the partition balancer's status and plans to gRPC responses. Pure. */
final class BalancerResponseEncoder {
    private static final int MOVES_MAX = 1_000;
    private static final int EXAMPLES_MAX = 100;

    private BalancerResponseEncoder() {}

    /** Returns the full status of one topic. If the name is empty, covers all topics and truncates the lists. */
    static DescribeBalanceResponse status(BalanceStatus status, String topic) {
        Predicate<TopicPartition> isAsked =
                partition -> topic.isEmpty() || partition.topic().equals(topic);
        List<BalanceStatus.Move> moves = status.moves().stream()
                .filter(move -> isAsked.test(move.partition()))
                .toList();
        DescribeBalanceResponse.Builder response = DescribeBalanceResponse.newBuilder()
                .setMode(status.settings().mode().word())
                .setCopyBytesPerSecond(status.settings().copyBytesPerSecond())
                .addAllNotes(status.notes())
                .addAllBrokers(status.brokers().stream()
                        .map(BalancerResponseEncoder::broker)
                        .toList())
                .addAllMoves(moves.stream()
                        .limit(topic.isEmpty() ? MOVES_MAX : moves.size())
                        .map(BalancerResponseEncoder::move)
                        .toList())
                .setMoveCount(moves.size());
        status.blocked().forEach((blockedReason, all) -> {
            List<TopicPartition> held = all.stream().filter(isAsked).sorted().toList();
            if (!held.isEmpty()) {
                response.addHoldupsBuilder()
                        .setBrokerId(blockedReason.broker().value())
                        .setObstacle(blockedReason.cause().name())
                        .setText(blockedReason.text())
                        .setCure(blockedReason.remedy())
                        .setIsBlocking(blockedReason.isBlocking())
                        .setPartitionCount(held.size())
                        .addAllPartitions(held.stream()
                                .limit(topic.isEmpty() ? EXAMPLES_MAX : held.size())
                                .map(BalancerResponseEncoder::partition)
                                .toList());
            }
        });
        return response.build();
    }

    /** Converts a plan, omitting topics that have been deleted since it was made. */
    static RebalanceClusterResponse plan(List<PlannedMove> moves, ClusterImage image) {
        RebalanceClusterResponse.Builder response = RebalanceClusterResponse.newBuilder();
        moves.forEach(move -> image.topic(move.partition().topic())
                .ifPresent(topic -> response.addTargetsBuilder()
                        .setTopic(topic.name())
                        .setPartition(move.partition().partition())
                        .addAllReplicas(numbers(move.targetIds()))));
        return response.build();
    }

    private static DescribeBalanceResponse.Broker broker(BrokerHealingStatus outlook) {
        DescribeBalanceResponse.Broker.Builder broker = DescribeBalanceResponse.Broker.newBuilder()
                .setBrokerId(outlook.broker().value())
                .setOutlook(outlook.text())
                .setDownSinceMs(outlook.downSinceMs())
                .setDeadAtMs(outlook.deadAtMs())
                .setMaintenanceUntilMs(outlook.state().maintenanceUntilMs())
                .setIsRetiring(outlook.state().retirement().isPresent());
        outlook.state()
                .retirement()
                .flatMap(Retirement::successor)
                .ifPresent(successor -> broker.setSuccessorId(successor.value()));
        return broker.build();
    }

    private static DescribeBalanceResponse.Move move(BalanceStatus.Move move) {
        DescribeBalanceResponse.Move.Builder message = DescribeBalanceResponse.Move.newBuilder()
                .setPartition(partition(move.partition()))
                .addAllFormerReplicas(numbers(move.from()))
                .addAllTargetReplicas(numbers(move.to()))
                .setReason(move.reason().name())
                .setWhy(move.reason().clause())
                .setIsAdvice(move.isAdvice())
                .setBytesLeft(move.bytesLeft())
                .setSecondsLeft(move.secondsLeft());
        move.waitsFor().ifPresent(broker -> message.setWaitsFor(broker.value()));
        return message.build();
    }

    private static DescribeBalanceResponse.Partition partition(TopicPartition name) {
        return DescribeBalanceResponse.Partition.newBuilder()
                .setTopic(name.topic())
                .setPartition(name.partition())
                .build();
    }

    private static List<Integer> numbers(List<BrokerId> brokers) {
        return brokers.stream().map(BrokerId::value).toList();
    }
}
