package io.lograft.broker.sim.combined;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.model.InternalTopic;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** A queue on the jobs, with its workers and its dead letters. */
final class QueueWork implements CombinedPart {
    static final String QUEUE = "work";

    private static final int WORKER_COUNT = 2;

    private final CombinedRun run;
    private final SimWorld world;
    private final JobLedger jobs;
    private final SortedMap<String, String> settings;
    private CombinedCluster cluster;
    private CombinedClient operator;

    QueueWork(CombinedRun run) {
        this.run = run;
        this.world = run.world();
        this.jobs = new JobLedger(run);
        this.settings = new TreeMap<>(Map.of(
                "share.auto.offset.reset",
                "earliest",
                "share.isolation.level",
                "read_committed",
                "share.order",
                world.chance(0.5) ? "key" : "none",
                "share.record.lock.duration.ms",
                Integer.toString(world.between(500, 2_000)),
                "share.delivery.count.limit",
                Integer.toString(JobLedger.ATTEMPTS),
                "share.retry.backoff.ms",
                Integer.toString(world.between(0, 200)),
                "share.retry.backoff.max.ms",
                "1000",
                "errors.deadletterqueue.topic.name",
                CombinedTopics.DEAD_LETTERS));
    }

    @Override
    public void begin(CombinedCluster in) {
        cluster = in;
        operator = new CombinedClient(cluster);
        create();
        readLetters(cluster.partitions(CombinedTopics.DEAD_LETTERS).getFirst(), 0);
    }

    /** A restored cluster may have the queue already. */
    private void create() {
        if (!cluster.administer(
                new MetadataCommand.AlterSettings(SettingsOwner.group(QUEUE), settings, new TreeSet<>(), false))) {
            cluster.after(200, this::create);
            return;
        }
        operator.<GroupReply>toCoordinator(
                InternalTopic.OFFSETS,
                QUEUE,
                (broker, at) -> broker.shareGroups().create(QUEUE),
                reply -> {
                    if (reply.orElse(null) instanceof GroupReply.Described) {
                        for (int i = 0; i < WORKER_COUNT; i++) {
                            new JobWorker(cluster, jobs, "worker-" + i).next();
                        }
                    } else {
                        cluster.after(200, this::create);
                    }
                });
    }

    private void readLetters(Incarnation letters, long offset) {
        operator.fetch(letters, offset, -1, reply -> {
            reply.ifPresent(fetched -> fetched.records().forEach(letter -> jobs.died(letters.id(), letter)));
            long next = reply.map(Fetched::nextOffset).orElse(offset);
            cluster.after(next > offset ? 0 : world.between(200, 800), () -> readLetters(letters, next));
        });
    }

    @Override
    public Optional<SimulationFailure> unrest() {
        return cluster.partitions(CombinedTopics.JOBS).stream()
                .flatMap(partition -> run.ledger().kept(partition.id()).stream())
                .filter(job -> !jobs.isFinished(job))
                .findFirst()
                .map(job -> Invariant.DELIVERED_UNTIL_DONE.broken(job + " is neither accepted nor dead"));
    }
}
