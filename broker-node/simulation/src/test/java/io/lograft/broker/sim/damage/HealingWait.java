package io.lograft.broker.sim.damage;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.Supplier;

/** Lets time pass until a cluster has healed, and fails the run if it does not. */
final class HealingWait {
    static final long LIMIT_MS = 180_000;

    private final DamagedCluster cluster;
    private final SimWorld world;
    private final Writers writers;
    private final CheckedReader reader;
    private final ReplicaAudit audit;

    HealingWait(DamagedCluster cluster, Writers writers, CheckedReader reader) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.writers = writers;
        this.reader = reader;
        this.audit = new ReplicaAudit(cluster);
    }

    void awaitWhole() {
        await(Invariant.DAMAGE_HEALS, () -> audit.flaw(new BitSet()));
    }

    void verifyAtRest() {
        writers.pause();
        await(
                Invariant.DAMAGE_HEALS,
                () -> audit.flaw(new BitSet())
                        .or(() -> unless(writers.isIdle(), "a producer waits"))
                        .or(() -> audit.unreadable(writers.retriedOffsets())));
        writers.verifyOutcomes();
        reader.readFrom(0);
        await(
                Invariant.DAMAGE_HEALS,
                () -> unless(
                        reader.position() == cluster.committed().end(),
                        "a reader stays at " + reader.position() + " with " + reader.lastRefusal()));
    }

    static Optional<String> unless(boolean isFine, String flaw) {
        return isFine ? Optional.empty() : Optional.of(flaw);
    }

    void await(Invariant invariant, Supplier<Optional<String>> flaw) {
        long beganMs = world.nowMs();
        for (Optional<String> found = flaw.get(); found.isPresent(); found = flaw.get()) {
            if (world.nowMs() > beganMs + LIMIT_MS) {
                throw invariant.broken(found.get());
            }
            cluster.pass(250 + (world.nowMs() - beganMs) / 8);
        }
    }
}
