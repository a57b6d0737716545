package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the orders, writes a result for each, and commits its offset in the same transaction. */
final class ExactlyOnceStage implements CombinedPart {
    static final String GROUP = "stage";

    private final CombinedRun run;
    private final SimWorld world;
    private final boolean hasEpochs;
    /** By the id of their order. */
    private final Map<Integer, List<Result>> results = new HashMap<>();

    private CombinedCluster cluster;
    private TransactionalClient producer;
    private GroupReader reader;
    private boolean isEnding;
    private boolean isDone;

    private record Result(Write write, int cluster) {}

    ExactlyOnceStage(CombinedRun run) {
        this.run = run;
        this.world = run.world();
        this.hasEpochs = world.chance(0.5);
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;
        producer = new TransactionalClient(cluster, GROUP);
        reader = new GroupReader(
                cluster,
                GROUP,
                hasEpochs,
                order -> resultsOf(order).stream()
                        .anyMatch(result -> result.write().outcome() != Fate.Outcome.NOT_COMMITTED));
        next();
    }

    private List<Result> resultsOf(Write order) {
        return results.getOrDefault(order.id, List.of());
    }

    private void next() {
        cluster.after(
                world.between(20, 400),
                () -> producer.whenReady(() -> {
                    isDone = isEnding && reader.isAtEnd();
                    if (!isDone) {
                        reader.poll(polled -> polled.ifPresentOrElse(this::process, this::next));
                    }
                }));
    }

    private void process(GroupReader.Polled polled) {
        List<Incarnation> targets = cluster.partitions(CombinedTopics.RESULTS);
        if (targets.isEmpty()) {
            reader.rewind();
            next();
            return;
        }
        TransactionalClient.Open transaction = producer.begin(fate -> ended(fate, polled));
        List<Write> batch = new ArrayList<>();
        for (SeenRecord order : polled.records()) {
            batch.add(run.ledger().write(targets.getFirst(), order.key(), false, transaction.fate()));
            results.computeIfAbsent(order.id(), absent -> new ArrayList<>())
                    .add(new Result(batch.getLast(), cluster.number()));
        }
        Runnable end = () -> transaction.sendOffset(
                polled.commit(),
                () -> cluster.after(
                        world.between(0, 200),
                        !cluster.isHealed() && world.chance(0.15) ? transaction::abort : transaction::commit));
        if (batch.isEmpty()) {
            end.run();
        } else {
            transaction.write(batch, end);
        }
    }

    private void ended(Fate fate, GroupReader.Polled polled) {
        if (fate.outcome == Fate.Outcome.COMMITTED) {
            polled.commit().confirmed();
            run.tally().count(Tally.Event.STAGE_COMMITTED);
        } else {
            reader.rewind();
        }
        next();
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        if (!isEnding) {
            isEnding = true;
            reader.lookAgain();
        }
        return isDone
                ? Optional.empty()
                : Optional.of(Invariant.NOTHING_HANGS.broken("the stage does not reach the end"));
    }

    /** The audits have read all results by now, so one whose outcome is still unknown was aborted. */
    @Override
    public void verify() {
        for (Incarnation partition : cluster.partitions(CombinedTopics.ORDERS)) {
            for (Write order : run.ledger().kept(partition.id())) {
                List<Result> all = resultsOf(order);
                List<Result> committed = all.stream()
                        .filter(result -> result.write().outcome() == Fate.Outcome.COMMITTED)
                        .toList();
                boolean isRepeated =
                        committed.stream().map(Result::cluster).distinct().count() < committed.size();
                if (isRepeated || (committed.isEmpty() && all.stream().noneMatch(this::mayBeGone))) {
                    throw Invariant.EXACTLY_ONCE.broken(order + " has " + all);
                }
            }
        }
    }

    private boolean mayBeGone(Result result) {
        Write write = result.write();
        return write.outcome() != Fate.Outcome.NOT_COMMITTED
                && (!run.ledger().survives(write)
                        || cluster.image().partition(write.partition.id()).isEmpty());
    }
}
