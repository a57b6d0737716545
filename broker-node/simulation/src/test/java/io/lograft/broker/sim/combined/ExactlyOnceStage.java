package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the orders, writes a result for each, and commits its offset in the same transaction. If a restore loses results,
 * the stage has to write them again: because its offsets went back too, or because the operator was told to rewind it.
 */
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
    /** Counts the restores of the cluster and the rewindings. After each, an order may get another result. */
    private int pass;

    private boolean isEnding;
    private boolean isDone;

    private record Result(Write write, int pass) {}

    ExactlyOnceStage(CombinedRun run) {
        this.run = run;
        this.world = run.world();
        this.hasEpochs = world.chance(0.5);
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;
        pass++;
        producer = new TransactionalClient(cluster, GROUP);
        reader = new GroupReader(
                cluster, GROUP, hasEpochs, order -> resultsOf(order).stream().anyMatch(this::mayBeCommitted));
        next();
    }

    private List<Result> resultsOf(Write order) {
        return results.getOrDefault(order.id, List.of());
    }

    private boolean mayBeCommitted(Result result) {
        return result.write().outcome() != Fate.Outcome.NOT_COMMITTED;
    }

    private void next() {
        cluster.after(world.between(20, 400), () -> producer.whenReady(this::step));
    }

    private void step() {
        if (run.rewinds().isDue(GROUP)) {
            reader.whenStable(
                    () -> rewind(cluster.partitions(CombinedTopics.ORDERS).iterator()));
        } else if (isEnding && reader.isAtEnd()) {
            isDone = true;
        } else {
            reader.poll(polled -> polled.ifPresentOrElse(this::process, this::next));
        }
    }

    private void rewind(Iterator<Incarnation> left) {
        if (!left.hasNext()) {
            pass++;
            reader.rewind();
            run.rewinds().done(GROUP);
            run.tally().count(Tally.Event.STAGE_REWOUND);
            next();
            return;
        }
        Incarnation partition = left.next();
        run.rewinds()
                .offset(GROUP, CombinedTopics.ORDERS, partition.id().partition())
                .ifPresentOrElse(
                        offset -> reader.reset(partition, offset).sendAlone(isStored -> {
                            if (isStored) {
                                rewind(left);
                            } else {
                                next();
                            }
                        }),
                        () -> rewind(left));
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
            results.computeIfAbsent(order.id(), absent -> new ArrayList<>()).add(new Result(batch.getLast(), pass));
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

    /** The audits have read all results by now, so one whose outcome is still unknown is aborted or lost. */
    @Override
    public void verify() {
        for (Incarnation partition : cluster.partitions(CombinedTopics.ORDERS)) {
            for (Write order : run.ledger().kept(partition.id())) {
                List<Result> all = resultsOf(order);
                List<Result> kept = all.stream()
                        .filter(result -> result.write().outcome() == Fate.Outcome.COMMITTED)
                        .filter(result -> run.ledger().survives(result.write()))
                        .toList();
                boolean isRepeated = kept.stream().map(Result::pass).distinct().count() < kept.size();
                if (isRepeated || (kept.isEmpty() && all.stream().noneMatch(this::mayStandInstead))) {
                    throw Invariant.EXACTLY_ONCE.broken(order + " has " + all);
                }
            }
        }
    }

    /** An operator who has replaced the topic of the results does not want the former ones again. */
    private boolean mayStandInstead(Result result) {
        TopicId present =
                cluster.image().topic(CombinedTopics.RESULTS).orElseThrow().id();
        return mayBeCommitted(result) && !result.write().partition.id().topic().equals(present);
    }
}
