package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Two transactional ids that write to the same topics. Their transactions stay open long enough to overlap each other,
 * an upload and a restore.
 */
final class TransactionalWriters implements CombinedPart {
    private static final int ID_COUNT = 2;

    private final CombinedRun run;
    private final SimWorld world;
    private int runningCount;

    TransactionalWriters(CombinedRun run) {
        this.run = run;
        this.world = run.world();
    }

    @Override
    public void begin(CombinedCluster cluster) {
        runningCount = ID_COUNT;
        for (int i = 0; i < ID_COUNT; i++) {
            next(cluster, new TransactionalClient(cluster, "writer-" + i));
        }
    }

    private void next(CombinedCluster cluster, TransactionalClient client) {
        cluster.after(world.between(0, 300), () -> {
            if (cluster.isHealed()) {
                runningCount--;
            } else {
                client.whenReady(() -> transact(cluster, client));
            }
        });
    }

    private void transact(CombinedCluster cluster, TransactionalClient client) {
        List<Incarnation> partitions = Stream.of(CombinedTopics.PRICES, CombinedTopics.ORDERS, CombinedTopics.JOBS)
                .flatMap(topic -> cluster.partitions(topic).stream())
                .filter(partition -> world.chance(run.ledger().isCompacted(partition.id()) ? 0.9 : 0.3))
                .toList();
        if (partitions.isEmpty()) {
            next(cluster, client);
        } else {
            write(cluster, client.begin(fate -> next(cluster, client)), partitions.iterator());
        }
    }

    private void write(CombinedCluster cluster, TransactionalClient.Open transaction, Iterator<Incarnation> left) {
        if (left.hasNext()) {
            transaction.write(
                    run.ledger().batch(left.next(), transaction.fate()), () -> write(cluster, transaction, left));
        } else {
            cluster.after(world.between(0, world.chance(0.3) ? 2_000 : 300), () -> end(transaction));
        }
    }

    private void end(TransactionalClient.Open transaction) {
        if (world.chance(0.05)) {
            transaction.abandon();
        } else if (world.chance(0.25)) {
            transaction.abort();
        } else {
            transaction.commit();
        }
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        return runningCount == 0
                ? Optional.empty()
                : Optional.of(Invariant.NOTHING_HANGS.broken("a transactional producer waits for an answer"));
    }
}
