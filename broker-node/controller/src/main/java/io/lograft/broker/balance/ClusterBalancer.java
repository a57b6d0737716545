package io.lograft.broker.balance;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Plans the controller's automatic replica moves, which replace lost replicas, relieve full disks and balance the
 * brokers. An instance lives for one term of one controller. Each planning round takes the metadata and the time, and
 * returns the actions to execute. Times are milliseconds since 1970. Not thread-safe.
 */
public final class ClusterBalancer {
    /** Rounds that are further apart mean that the clock has jumped or the machine has slept. */
    private static final long GAP_MS_MAX = 5 * 60_000;

    /** Keeps a command well below the limit of the metadata log, even with 15 replicas a partition. */
    private static final int MOVES_PER_COMMAND = 500;

    private BalancerObservations memory;
    private DeadVoterReplacementPlanner votes = new DeadVoterReplacementPlanner();
    private long lastMs;
    /** Why the last change of the voters failed; empty if it succeeded. */
    private Optional<String> voterFailure = Optional.empty();

    /** The result of one planning round: the actions to execute in order, and the status to show to operators. */
    public record Round(List<BalanceEffect> effects, BalanceStatus status) {}

    /** Creates the balancer of a controller that was elected at {@code nowMs}. */
    public ClusterBalancer(long nowMs) {
        memory = new BalancerObservations(nowMs);
        lastMs = nowMs;
    }

    public void reported(BrokerId broker, BrokerLoadReport report, long nowMs) {
        passTime(nowMs);
        memory.reported(broker, report, nowMs);
    }

    /** The outcome of an effect that changes the voters. */
    public void votersChanged(Optional<String> failure) {
        voterFailure = failure;
        if (failure.isEmpty()) {
            votes.changed();
        }
    }

    public Round decide(ClusterImage image, List<BrokerId> voters, BalanceSettings settings, long nowMs) {
        PlannerInput input = plannerInput(image, settings, nowMs);
        PlannedClusterLayout layout = BalancePlanner.round(input, PlannedClusterLayout.MoveLimit.LIMITED);
        Optional<PlannedClusterLayout> advice = settings.mode() == BalanceSettings.Mode.ADVISE
                ? Optional.of(BalancePlanner.round(
                        input.withMode(BalanceSettings.Mode.HEAL), PlannedClusterLayout.MoveLimit.LIMITED))
                : Optional.empty();
        List<BalanceEffect> effects = new ArrayList<>();
        layout.brokers().forEach(broker -> observe(layout, broker.image()).ifPresent(effects::add));
        commands(layout.moves()).forEach(command -> effects.add(new BalanceEffect.Submit(command)));
        effects.addAll(layout.diskMoves());
        effects.addAll(votes.next(input, voters));
        layout.brokers()
                .forEach(broker -> BrokerRetirementSteps.next(image, broker.image(), broker.heldCount(), voters)
                        .ifPresent(effects::add));
        layout.partitions().stream()
                .filter(partition -> partition.isMoving() || partition.isChanged())
                .forEach(partition -> memory.moved(partition.id(), nowMs));
        boolean changesVoters = effects.stream()
                .anyMatch(effect ->
                        effect instanceof BalanceEffect.AddVoter || effect instanceof BalanceEffect.RemoveVoter);
        voterFailure = voterFailure.filter(failure -> changesVoters || votes.isMoving());
        return new Round(effects, BalanceStatus.of(layout, advice, voters, voterFailure));
    }

    /** Plans an operator's rebalance. {@link #commands} begins it. */
    public List<PlannedMove> rebalance(
            ClusterImage image, BalanceSettings settings, long throttleBytesPerSecond, long nowMs) {
        return BalancePlanner.rebalance(plannerInput(image, settings, nowMs), throttleBytesPerSecond);
    }

    /** The commands that make these moves. */
    public static List<MetadataCommand> commands(List<PlannedMove> moves) {
        List<MetadataCommand> commands = new ArrayList<>();
        for (int from = 0; from < moves.size(); from += MOVES_PER_COMMAND) {
            commands.add(new MetadataCommand.MoveReplicas(
                    moves.subList(from, Math.min(moves.size(), from + MOVES_PER_COMMAND))));
        }
        return commands;
    }

    private PlannerInput plannerInput(ClusterImage image, BalanceSettings settings, long nowMs) {
        passTime(nowMs);
        memory.observe(image, nowMs);
        return new PlannerInput(image, settings, memory, nowMs);
    }

    /** Discards all observations after a jump in time, so that the grace period of a new controller applies again. */
    private void passTime(long nowMs) {
        if (Math.abs(nowMs - lastMs) > GAP_MS_MAX) {
            memory = new BalancerObservations(nowMs);
            votes = new DeadVoterReplacementPlanner();
        }
        lastMs = nowMs;
    }

    /** The command that stores what this round has found of a broker; empty if that is stored already. */
    private static Optional<BalanceEffect> observe(PlannedClusterLayout layout, BrokerImage broker) {
        PlannerInput input = layout.input();
        String blockedReason = layout.blocked().keySet().stream()
                .filter(holdup -> holdup.isBlocking() && holdup.broker().equals(broker.id()))
                .min(Comparator.comparing(MoveBlockedReason::cause))
                .map(MoveBlockedReason::text)
                .orElse(input.isInGracePeriod() ? broker.healing().observed().obstacle() : "");
        boolean isFilling = layout.filling().contains(broker.id());
        return broker.observed(input.nowMs(), isFilling, blockedReason).equals(broker)
                ? Optional.empty()
                : Optional.of(new BalanceEffect.Submit(
                        new MetadataCommand.ObserveBroker(broker.id(), input.nowMs(), isFilling, blockedReason)));
    }
}
