package io.lograft.broker.sim.combined;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.Map;

/** What the queue has delivered, and what its workers have settled, in all clusters of a run. */
final class JobLedger {
    static final int ATTEMPTS = 3;

    private final CombinedRun run;
    /** By the id of their write. */
    private final Map<Integer, Job> jobs = new HashMap<>();

    private static final class Job {
        boolean isAccepted;
        /** The cluster that has confirmed the acceptance, or 0. A restored cluster may deliver it again. */
        int confirmedBy;

        boolean hasLetter;
    }

    JobLedger(CombinedRun run) {
        this.run = run;
    }

    private Job job(int id) {
        return jobs.computeIfAbsent(id, absent -> new Job());
    }

    /** A record leaves a broker. */
    void delivered(CombinedCluster cluster, PartitionId partition, SeenRecord record) {
        run.ledger().seen(partition, record);
        if (job(record.id()).confirmedBy == cluster.number()) {
            run.fail(
                    Invariant.SETTLED_IS_FINAL,
                    run.ledger().write(record.id()) + " is delivered after its acceptance was confirmed");
        }
    }

    void accepted(SeenRecord record) {
        job(record.id()).isAccepted = true;
    }

    void confirmed(CombinedCluster cluster, SeenRecord record) {
        job(record.id()).confirmedBy = cluster.number();
        run.tally().count(Tally.Event.JOB_ACCEPTED);
    }

    void died(PartitionId letters, SeenRecord letter) {
        job(letter.id()).hasLetter = true;
        run.tally().count(Tally.Event.DEAD_LETTER_READ);
    }

    boolean isFinished(Write write) {
        return job(write.id).isAccepted || job(write.id).hasLetter;
    }
}
