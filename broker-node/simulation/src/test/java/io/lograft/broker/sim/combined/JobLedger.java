package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** What the queue has delivered, and what its workers have settled, in all clusters of a run. */
final class JobLedger {
    static final int ATTEMPTS = 3;

    private final CombinedRun run;
    private final StageResults results;
    /** By the id of their write. */
    private final Map<Integer, Job> jobs = new HashMap<>();

    private static final class Job {
        boolean isAccepted;
        /** The cluster that has confirmed the acceptance, or 0. A restored cluster may deliver it again. */
        int confirmedBy;

        /** By the number of the cluster. */
        final Map<Integer, Turns> turns = new HashMap<>();

        /** Of the letters that were read. Those of expired jobs follow from no attempt. */
        final Set<Long> letterOffsets = new HashSet<>();
    }

    /** What one cluster has done with a job. */
    private static final class Turns {
        int deliveryCount;
        int rejectionCount;
        /** The deliveries that came after a confirmed acceptance. */
        int lateCount;

        int lettersMax() {
            return rejectionCount + deliveryCount / ATTEMPTS;
        }
    }

    JobLedger(CombinedRun run) {
        this.run = run;
        this.results = new StageResults(run, QueueWork.QUEUE);
    }

    /** A worker writes one before it settles a job. */
    StageResults results() {
        return results;
    }

    private Job job(int id) {
        return jobs.computeIfAbsent(id, absent -> new Job());
    }

    /** A record leaves a broker. */
    void delivered(CombinedCluster cluster, PartitionId partition, SeenRecord record) {
        run.ledger().seen(partition, record);
        Job job = job(record.id());
        Turns turns = turns(cluster, record);
        turns.deliveryCount++;
        if (job.confirmedBy != cluster.number()) {
            return;
        }
        // A restored queue may deliver a dead job by itself, and once more for each letter of a former cluster.
        job.confirmedBy = 0;
        int formerLetters = job.turns.values().stream()
                .filter(former -> former != turns)
                .mapToInt(Turns::lettersMax)
                .sum();
        long firstOwnLetter = cluster.image()
                .gapsOf(cluster.partitions(CombinedTopics.DEAD_LETTERS)
                        .getFirst()
                        .id())
                .floor();
        long formerRead = job.letterOffsets.stream()
                .filter(offset -> offset < firstOwnLetter)
                .count();
        if (++turns.lateCount > Math.max(formerLetters, formerRead)) {
            run.fail(
                    Invariant.SETTLED_IS_FINAL,
                    run.ledger().write(record.id()) + " is delivered after its acceptance was confirmed");
        }
    }

    private Turns turns(CombinedCluster cluster, SeenRecord record) {
        return job(record.id()).turns.computeIfAbsent(cluster.number(), absent -> new Turns());
    }

    void rejected(CombinedCluster cluster, SeenRecord record) {
        turns(cluster, record).rejectionCount++;
    }

    void letterRead(SeenRecord letter) {
        job(letter.id()).letterOffsets.add(letter.offset());
    }

    void accepted(SeenRecord record) {
        job(record.id()).isAccepted = true;
    }

    void confirmed(CombinedCluster cluster, SeenRecord record) {
        job(record.id()).confirmedBy = cluster.number();
        run.tally().count(Tally.Event.JOB_ACCEPTED);
    }

    boolean isAccepted(Write write) {
        return job(write.id).isAccepted;
    }
}
