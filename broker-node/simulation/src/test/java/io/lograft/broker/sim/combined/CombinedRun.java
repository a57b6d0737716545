package io.lograft.broker.sim.combined;

import io.lograft.broker.remote.RemoteLogLimits;
import io.lograft.broker.remote.runtime.RemoteLogScheduler;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.broker.sim.tiering.SimBucket;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.broker.sim.world.TracedLog;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/** One run: a bucket, the clusters that use it one after the other, and all parts, from one seed. */
final class CombinedRun {
    private static final int CLUSTERS_MAX = 3;
    private static final long REST_LIMIT_MS = 120_000;
    /** No partition fills such an object within its upload interval, so only that interval and restore points start uploads. */
    private static final int UNFILLED_OBJECT_BYTES = 1 << 20;

    private final SimWorld world;
    private final CombinedMistake mistake;
    private final Tally tally = new Tally();

    private final MemoryStore objects = new MemoryStore();
    private final SimBucket bucket;
    private final RemoteLogScheduler.Settings remoteSettings;
    private final Ledger ledger;
    private final CombinedTopics topics;
    private final SchemaUsers schemas;
    private final List<CombinedPart> parts;
    private CombinedCluster cluster;

    /** What a run has done. Two runs with the same seed have the same. */
    record Report(long simulatedMs, long steps, long digest, Tally tally) {}

    CombinedRun(long seed, CombinedMistake mistake, boolean traced) {
        // Scrambled, as the first draws of neighbouring seeds are nearly the same.
        this.world = new SimWorld(new SplittableRandom(seed).nextLong(), traced);
        this.mistake = mistake;
        this.bucket = new SimBucket(world, objects, key -> {}, key -> {});
        // Objects and pages are small, so that a run has many.
        this.remoteSettings = new RemoteLogScheduler.Settings(
                new RemoteLogLimits(
                        mistake.needsLaggingResults() ? UNFILLED_OBJECT_BYTES : world.between(1_500, 6_000),
                        world.between(2, 6),
                        world.between(200, 3_000),
                        world.between(3_000, 10_000),
                        4),
                Long.MAX_VALUE,
                world.between(4_000, 15_000),
                86_400_000);
        this.ledger = new Ledger(this);
        this.topics = new CombinedTopics(world, mistake);
        this.schemas = new SchemaUsers(this);
        this.parts = List.of(
                new TopicOperator(this),
                new PlainWriters(this),
                new TransactionalWriters(this),
                new ExactlyOnceStage(this),
                new GroupConsumers(this),
                new PurgingStage(this),
                new QueueWork(this),
                new Mirroring(this),
                schemas,
                new Healers(this),
                new PointOperator(this),
                new Audits(this),
                new LatestReader(this));
    }

    /** Runs to the end, and throws a {@link SimulationFailure} where something is broken. */
    Report run() {
        return TracedLog.during(world, () -> {
            cluster = new CombinedCluster(this, 1);
            cluster.sim().start();
            work(world.between(6_000, 16_000));
            Optional<ClusterLoss> loss = Optional.empty();
            while (cluster.number() < CLUSTERS_MAX
                    && world.chance(cluster.number() == 1 ? 0.6 : 0.3)
                    && ClusterLoss.savedIndex(cluster).isPresent()) {
                loss = Optional.of(loseAndRestore());
                work(world.between(3_000, 10_000));
            }
            heal();
            loss.ifPresent(last -> await(last::unswept));
            await(() -> parts.stream().flatMap(part -> part.unrest().stream()).findFirst());
            parts.forEach(CombinedPart::verify);
            return new Report(world.nowMs(), world.steps(), world.digest(), tally);
        });
    }

    private ClusterLoss loseAndRestore() {
        // Few restore points get finished during faults, so some clusters have time for one before they are lost.
        if (world.chance(0.5)) {
            cluster.mend();
            world.runUntil(world.nowMs() + world.between(3_000, 8_000));
        }
        ClusterLoss loss = new ClusterLoss(cluster);

        cluster = new CombinedCluster(this, cluster.number() + 1);
        cluster.sim().start();
        loss.restoreInto(cluster);
        if (world.chance(0.5)) {
            suffer(world.between(1_000, 3_000));
        }
        await(loss::unrest);
        loss.verify();
        return loss;
    }

    private void work(long faultsMs) {
        await(() -> topics.deleteForfeited(cluster) && topics.createMissing(cluster)
                ? Optional.empty()
                : Optional.of(new SimulationFailure("the topics cannot be created")));
        parts.forEach(part -> part.begin(cluster));
        suffer(faultsMs);
    }

    private void suffer(long faultsMs) {
        long endMs = world.nowMs() + faultsMs;
        cluster.sim().strikeUntil(endMs);
        troubleTheStore(endMs);
        world.runUntil(endMs);
    }

    /** The store works half of the time, or little would be uploaded. */
    private void troubleTheStore(long endMs) {
        bucket.heal();
        if (world.nowMs() < endMs) {
            if (world.chance(0.5)) {
                bucket.changeTrouble(cluster.sim().size());
            }
            world.after(Math.min(world.between(100, 2_500), endMs - world.nowMs()), () -> troubleTheStore(endMs));
        }
    }

    private void heal() {
        cluster.sim().heal();
        bucket.heal();
    }

    /** Keeps mending the cluster until there is nothing to wait for. */
    private void await(Supplier<Optional<SimulationFailure>> unrest) {
        long limitMs = world.nowMs() + REST_LIMIT_MS;
        for (Optional<SimulationFailure> open = unrest.get(); open.isPresent(); open = unrest.get()) {
            if (world.nowMs() >= limitMs) {
                throw open.get();
            }
            cluster.mend();
            world.runUntil(world.nowMs() + 250);
        }
    }

    /** Ends the run in a step of its own, as a future would swallow the failure. */
    void fail(Invariant broken, String details) {
        world.after(0, () -> {
            throw broken.broken(details);
        });
    }

    SimWorld world() {
        return world;
    }

    CombinedMistake mistake() {
        return mistake;
    }

    Tally tally() {
        return tally;
    }

    SchemaUsers schemas() {
        return schemas;
    }

    /** What the bucket has. */
    MemoryStore objects() {
        return objects;
    }

    /** The bucket's keys with this prefix, ascending. */
    List<String> keys(String prefix) {
        return objects.objects.keySet().stream()
                .filter(key -> key.startsWith(prefix))
                .toList();
    }

    SimBucket bucket() {
        return bucket;
    }

    RemoteLogScheduler.Settings remoteSettings() {
        return remoteSettings;
    }

    Ledger ledger() {
        return ledger;
    }

    CombinedTopics topics() {
        return topics;
    }

    List<CombinedPart> parts() {
        return parts;
    }
}
