package io.lograft.broker.report;

import io.lograft.client.Admin;
import io.lograft.client.BalanceDescription;
import io.lograft.client.ClusterDescription;
import io.lograft.metadata.command.MoveReason;
import io.lograft.model.Amount;
import io.lograft.model.Problem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Explains to operators which replicas the controller is moving to replace lost replicas, relieve full disks or balance
 * the cluster, and which moves are blocked.
 */
public final class BalanceFindings {
    private BalanceFindings() {}

    /**
     * Fetches the controller's balance status for one topic, or for all if the name is empty. Returns empty if the
     * cluster has no controller or does not respond, so that other findings are still shown.
     */
    public static Optional<BalanceDescription> fetchStatus(Admin admin, ClusterDescription cluster, String topic) {
        return cluster.controllerId() < 0
                ? Optional.empty()
                : ClusterFindingsCollector.tryQuery(() -> admin.balance().status(topic));
    }

    /**
     * Returns sentences about each affected broker, the running moves and the blocked ones. Empty if nothing is
     * happening.
     */
    public static List<String> sentences(BalanceDescription status) {
        List<String> sentences = new ArrayList<>();
        status.brokers().forEach(broker -> sentences.add("broker " + broker.id() + " " + broker.outlook()));
        Map<String, List<BalanceDescription.Move>> byCause = status.moves().stream()
                .collect(Collectors.groupingBy(
                        move -> (move.isAdvice() ? " worth moving with balance.mode=heal" : " moving") + ", because "
                                + move.why(),
                        LinkedHashMap::new,
                        Collectors.toList()));
        byCause.forEach((cause, moves) -> sentences.add(Amount.present(moves.size(), "partition") + cause + " ("
                + timeLeft(Collections.max(
                        moves,
                        Comparator.comparing((BalanceDescription.Move move) ->
                                        move.waitsFor().isPresent())
                                .thenComparing(BalanceDescription.Move::timeLeft)))
                + ")"));
        if (status.moveCount() > status.moves().size()) {
            sentences.add(Amount.present(status.moveCount() - status.moves().size(), "more partition") + " moving");
        }
        status.holdups().forEach(blocked -> sentences.add(sentence(blocked)));
        return sentences;
    }

    /** Describes which partitions cannot move, why, and what to do about it. */
    public static String sentence(BalanceDescription.Holdup blocked) {
        return Amount.present(blocked.partitionCount(), "partition") + " not moving ("
                + Amount.some(blocked.partitions(), blocked.partitionCount()) + "): " + blocked.text()
                + (blocked.cure().isEmpty() ? "" : " -> " + blocked.cure());
    }

    /** Such as "about 3 min", or what the move waits for. */
    public static String timeLeft(BalanceDescription.Move move) {
        return move.waitsFor()
                .map(broker -> "until broker " + broker + " is back")
                .orElseGet(() ->
                        "about " + Amount.ofSeconds(Math.max(1, move.timeLeft().toSeconds())));
    }

    /** Returns the sentences as notes, and a finding for each partition that the controller moves or cannot move. */
    static List<Finding> of(BalanceDescription status) {
        List<Finding> findings = new ArrayList<>();
        sentences(status).forEach(sentence -> findings.add(Finding.ofCluster(Problem.MOVING, sentence)));
        for (BalanceDescription.Move move : status.moves()) {
            if (!move.reason().equals(MoveReason.OPERATOR.name())) {
                String where = " to brokers " + Amount.some(move.targetReplicas()) + ", because " + move.why();
                findings.add(Finding.ofPartition(
                        Problem.MOVING,
                        move.partition(),
                        move.isAdvice()
                                ? new Finding(
                                        "is worth moving" + where, "lograft broker config --set balance.mode=heal")
                                : Finding.withoutAdvice(
                                        "is being moved by the controller" + where + " (" + timeLeft(move) + ")")));
            }
        }
        for (BalanceDescription.Holdup blocked : status.holdups()) {
            Finding explained = new Finding("is not being moved: " + blocked.text(), blocked.cure());
            blocked.partitions()
                    .forEach(partition -> findings.add(Finding.ofPartition(Problem.MOVING, partition, explained)));
        }
        return findings;
    }
}
