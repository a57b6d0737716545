package io.lograft.broker.balance;

import io.lograft.metadata.command.Feature;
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
 * Heals and balances the cluster for one term of one controller. Each round takes the metadata and the time, and returns
 * what to do. Times are milliseconds since 1970. For one thread.
 */
public final class Balancer {
    /** Rounds that are further apart mean that the clock has jumped or the machine has slept. */
    private static final long GAP_MS_MAX = 5 * 60_000;

    /** Keeps a command well below the limit of the metadata log, even with 15 replicas a partition. */
    private static final int MOVES_PER_COMMAND = 500;

    private BalanceMemory memory;
    private VoteHealing votes = new VoteHealing();
    private long lastMs;
    /** Why the last change of the voters failed; empty if it succeeded. */
    private Optional<String> voterTrouble = Optional.empty();

    /** What to do, in this order, and what to tell operators. */
    public record Round(List<BalanceEffect> effects, BalanceStatus status) {}

    /** For a controller that was elected at this time. */
    public Balancer(long nowMs) {
        memory = new BalanceMemory(nowMs);
        lastMs = nowMs;
    }

    public void reported(BrokerId broker, BrokerReport report, long nowMs) {
        passTime(nowMs);
        memory.reported(broker, report, nowMs);
    }

    /** The outcome of an effect that changes the voters. */
    public void votersChanged(Optional<String> failure) {
        voterTrouble = failure;
        if (failure.isEmpty()) {
            votes.changed();
        }
    }

    public Round decide(ClusterImage image, List<BrokerId> voters, BalanceSettings settings, long nowMs) {
        Situation situation = situation(image, settings, nowMs);
        Layout layout = BalancePlanner.round(situation, Layout.Pace.LIMITED);
        Optional<Layout> advice = settings.mode() == BalanceSettings.Mode.ADVISE
                ? Optional.of(BalancePlanner.round(situation.withMode(BalanceSettings.Mode.HEAL), Layout.Pace.LIMITED))
                : Optional.empty();
        List<BalanceEffect> effects = new ArrayList<>();
        if (image.supports(Feature.HEALING)) {
            layout.brokers().forEach(broker -> observe(layout, broker.image()).ifPresent(effects::add));
            commands(layout.moves()).forEach(command -> effects.add(new BalanceEffect.Submit(command)));
            effects.addAll(layout.diskMoves());
            effects.addAll(votes.next(situation, voters));
            layout.brokers()
                    .forEach(broker -> RetirementSteps.next(image, broker.image(), broker.heldCount(), voters)
                            .ifPresent(effects::add));
        }
        layout.partitions().stream()
                .filter(partition -> partition.isMoving() || partition.isChanged())
                .forEach(partition -> memory.moved(partition.id(), nowMs));
        boolean changesVoters = effects.stream()
                .anyMatch(effect ->
                        effect instanceof BalanceEffect.AddVoter || effect instanceof BalanceEffect.RemoveVoter);
        voterTrouble = voterTrouble.filter(failure -> changesVoters || votes.isMoving());
        return new Round(effects, BalanceStatus.of(layout, advice, voters, voterTrouble));
    }

    /** Plans an operator's rebalance. {@link #commands} begins it. */
    public List<PlannedMove> rebalance(
            ClusterImage image, BalanceSettings settings, long throttleBytesPerSecond, long nowMs) {
        return BalancePlanner.rebalance(situation(image, settings, nowMs), throttleBytesPerSecond);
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

    private Situation situation(ClusterImage image, BalanceSettings settings, long nowMs) {
        passTime(nowMs);
        memory.observe(image, nowMs);
        return new Situation(image, settings, memory, nowMs);
    }

    /** Discards all observations after a jump in time, so that the grace period of a new controller applies again. */
    private void passTime(long nowMs) {
        if (Math.abs(nowMs - lastMs) > GAP_MS_MAX) {
            memory = new BalanceMemory(nowMs);
            votes = new VoteHealing();
        }
        lastMs = nowMs;
    }

    /** The command that stores what this round has found of a broker; empty if that is stored already. */
    private static Optional<BalanceEffect> observe(Layout layout, BrokerImage broker) {
        Situation situation = layout.situation();
        String obstacle = layout.holdups().keySet().stream()
                .filter(holdup -> holdup.isBlocking() && holdup.broker().equals(broker.id()))
                .min(Comparator.comparing(MoveHoldup::obstacle))
                .map(MoveHoldup::text)
                .orElse(situation.isListening() ? broker.healing().observed().obstacle() : "");
        boolean isFilling = layout.filling().contains(broker.id());
        return broker.observed(situation.nowMs(), isFilling, obstacle).equals(broker)
                ? Optional.empty()
                : Optional.of(new BalanceEffect.Submit(
                        new MetadataCommand.ObserveBroker(broker.id(), situation.nowMs(), isFilling, obstacle)));
    }
}
