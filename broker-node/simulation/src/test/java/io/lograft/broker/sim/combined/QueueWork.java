package io.lograft.broker.sim.combined;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.queue.redrive.RedriveCursor;
import io.lograft.broker.queue.redrive.RedriveOutcome;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.InternalTopic;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** A queue on the jobs, with its workers, its dead letters, and an operator who redrives them. */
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
                    if (!(reply.orElse(null) instanceof GroupReply.Described)) {
                        cluster.after(200, this::create);

                    } else {
                        work();
                    }
                });
    }

    private void work() {
        for (int i = 0; i < WORKER_COUNT; i++) {
            new JobWorker(cluster, jobs, "worker-" + i).next();
        }
        redriveLater();
    }

    /** Letters wait long enough for their topic to be restored or recreated. */
    private void redriveLater() {
        cluster.after(world.between(500, cluster.isHealed() ? 1_500 : 8_000), () -> redrive(Optional.empty()));
    }

    private void redrive(Optional<RedriveCursor> resume) {
        TopicImage letters = cluster.image().topic(CombinedTopics.DEAD_LETTERS).orElseThrow();
        operator.<RedriveOutcome>operate(broker -> broker.redrive(QUEUE, letters, resume), reply -> {
            reply.ifPresent(this::count);
            if (reply.isEmpty() || reply.get().failure().isPresent()) {
                run.tally().count(Tally.Event.REDRIVE_INTERRUPTED);
                redriveLater();
            } else if (reply.get().resume().isPresent()) {
                redrive(reply.get().resume());
            } else {
                redriveLater();
            }
        });
        if (!cluster.isHealed() && world.chance(0.1)) {
            int broker = operator.operatedBroker();
            cluster.after(world.between(0, 80), () -> cluster.kill(broker));
        }
    }

    private void count(RedriveOutcome outcome) {
        if (outcome.offered() > 0) {
            run.tally().count(Tally.Event.LETTER_REDRIVEN);
        }
        if (outcome.skipped() > 0) {
            run.tally().count(Tally.Event.LETTER_SKIPPED);
        }
    }

    /** The ledger compares each letter with its record. */
    private void readLetters(Incarnation letters, long offset) {
        operator.fetch(letters, offset, -1, reply -> {
            reply.ifPresent(fetched -> fetched.records().forEach(letter -> {
                jobs.letterRead(letter);
                run.tally().count(Tally.Event.DEAD_LETTER_READ);
            }));
            long next = reply.map(Fetched::nextOffset).orElse(offset);
            cluster.after(next > offset ? 0 : world.between(500, 2_000), () -> readLetters(letters, next));
        });
    }

    /** The redrives go on, so a dead job is accepted in the end too. */
    @Override
    public Optional<SimulationFailure> unrest() {
        return cluster.partitions(CombinedTopics.JOBS).stream()
                .flatMap(partition -> run.ledger().kept(partition.id()).stream())
                .filter(job -> !jobs.isAccepted(job) || !jobs.results().has(job))
                .findFirst()
                .map(job -> jobs.isAccepted(job)
                        ? Invariant.NO_INPUT_SKIPPED_AFTER_RESTORE.broken(
                                jobs.results().describe(job))
                        : Invariant.DELIVERED_UNTIL_DONE.broken(job + " is never accepted"));
    }
}
