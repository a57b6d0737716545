package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Optional;

/**
 * Reads the orders, writes a result for each, and commits its offset in the same transaction. If a restore loses results,
 * the stage has to write them again.
 */
final class ExactlyOnceStage implements CombinedPart {
    static final String GROUP = "stage";

    private final CombinedRun run;
    private final SimWorld world;
    private final boolean hasEpochs;
    private final StageResults results;

    private CombinedCluster cluster;
    private TransactionalClient producer;
    private GroupReader reader;

    private boolean isEnding;
    private boolean isDone;

    ExactlyOnceStage(CombinedRun run) {
        this.run = run;
        this.results = new StageResults(run, GROUP);
        this.world = run.world();
        this.hasEpochs = world.chance(0.5);
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;

        producer = new TransactionalClient(cluster, GROUP);
        reader = new GroupReader(cluster, GROUP, CombinedTopics.ORDERS, hasEpochs, results::has, results::hasLost);
        next();
    }

    private void next() {
        cluster.after(world.between(20, 400), () -> producer.whenReady(this::step));
    }

    private void step() {
        if (isEnding && reader.isAtEnd()) {
            isDone = true;
        } else {
            reader.poll(polled -> polled.ifPresentOrElse(this::process, this::next));
        }
    }

    private void process(GroupReader.Polled polled) {
        List<Incarnation> targets = cluster.partitions(CombinedTopics.RESULTS);
        if (targets.isEmpty()) {
            reader.rewind();
            next();
            return;
        }
        TransactionalClient.Open transaction = producer.begin(fate -> ended(fate, polled));
        List<Write> batch = results.of(polled.records(), cluster, targets.getFirst(), transaction.fate());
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

    @Override
    public void verify() {
        TopicId present =
                cluster.image().topic(CombinedTopics.RESULTS).orElseThrow().id();
        for (Incarnation partition : cluster.partitions(CombinedTopics.ORDERS)) {
            run.ledger().kept(partition.id()).forEach(order -> results.requireOnceInEachCluster(order, present));
        }
    }
}
