package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.model.PartitionId;
import java.util.Optional;

/**
 * A stage whose input is gone soon after it has read it: it deletes what it has committed, as Kafka Streams does, or
 * retention or compaction removes it. If a restore loses results, the stage has to get their input again.
 */
final class PurgingStage implements CombinedPart {
    private static final String GROUP = "purging";

    private final CombinedRun run;
    private final SimWorld world;
    private final StageResults results;
    private CombinedCluster cluster;
    private CombinedClient client;
    private PlainProducer producer;
    private GroupReader reader;
    private boolean isEnding;

    PurgingStage(CombinedRun run) {
        this.run = run;
        this.world = run.world();
        this.results = new StageResults(run, GROUP);
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;
        client = new CombinedClient(cluster);
        producer = new PlainProducer(cluster);
        reader = new GroupReader(
                cluster,
                GROUP,
                run.topics().input().topic,
                true,
                input -> results.has(input) || isReplaced(input),
                results::hasLost);
        // After a restore, retention gets time to strike before the stage starts.
        int delayMaxMs = run.mistake().needsLateReader() ? 30_000 : 4_000;
        cluster.after(world.between(0, cluster.number() == 1 ? 0 : delayMaxMs), this::next);
    }

    /** A reader of a compacted topic may miss a record for a later one of its key, but not a last tombstone. */
    private boolean isReplaced(Write input) {
        Ledger ledger = run.ledger();
        PartitionId partition = input.partition.id();
        return ledger.isCompacted(partition)
                && (ledger.isReplacedByLostRecord(input)
                        || ledger.sent(partition).stream()
                                .anyMatch(later -> later.key.equals(input.key)
                                        && (later.offset < 0
                                                || (later.offset > input.offset && ledger.survives(later)))));
    }

    private void next() {
        cluster.after(world.between(20, 200), () -> {
            if (!isEnding || !reader.isAtEnd()) {
                reader.poll(polled -> polled.ifPresentOrElse(this::process, this::next));
            }
        });
    }

    private void process(GroupReader.Polled polled) {
        results.write(polled.records(), producer, isWritten -> {
            if (!isWritten) {
                reader.rewind();
                next();
                return;
            }
            polled.commit().sendAlone(isStored -> {
                if (isStored && run.topics().input().isPurged() && world.chance(0.5)) {
                    purge(polled.commit().partition(), polled.commit().offset());
                }
                next();
            });
        });
    }

    /** A later purge makes up for one that fails. */
    private void purge(PartitionId partition, long beforeOffset) {
        run.ledger().purges(partition, beforeOffset);
        client.toLeader(
                partition,
                (broker, at) -> broker.deleteRecords(partition, beforeOffset),
                reply -> world.trace(() -> GROUP + " purges " + partition + " below " + beforeOffset + " -> " + reply));
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        if (!isEnding) {
            isEnding = true;
            reader.lookAgain();
        }
        return reader.isAtEnd()
                ? Optional.empty()
                : Optional.of(Invariant.NOTHING_HANGS.broken("the purging stage does not reach the end"));
    }
}
