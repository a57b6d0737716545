package io.lograft.cli.failover;

import io.lograft.broker.report.Json;
import io.lograft.cli.CliFailure;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One trial of the CLI's {@code perf failover}, which measures how a fault interrupts writes. It waits for a stable
 * cluster, injects the fault, and waits until all partitions accept writes again. It then undoes the fault, and waits
 * for full ISRs and preferred leaders. Not thread-safe.
 */
final class PerfFailoverTrial {
    private static final Duration SETTLED_MAX = Duration.ofMinutes(2);
    private static final Duration WRITABLE_MAX = Duration.ofSeconds(60);
    private static final long AFTER_MS = 1_000;

    private final FailoverLoadGenerator load;
    private final PerfFailoverClusterPoller poller;
    private final long calmMs;

    /** Creates a trial that injects each fault {@code calmMs} after the cluster is healthy. */
    PerfFailoverTrial(FailoverLoadGenerator load, PerfFailoverClusterPoller poller, long calmMs) {
        this.load = load;
        this.poller = poller;
        this.calmMs = calmMs;
    }

    /** Chooses the fault once the cluster is calm. */
    interface FaultSupplier {
        InjectedFault choose() throws IOException;
    }

    /**
     * The result of a trial.
     *
     * @param at the time, for a search in the brokers' logs
     * @param strike from the event to a second after all partitions took records again; for an event that is a whole
     *     procedure, to a second after its end
     * @param strikeMs how long the event itself took
     * @param heal from the start of healing until leadership is back where it belongs; null where there is none
     * @param inSyncMs from the start of healing until every replica was in sync
     */
    record Outcome(
            String victim,
            Instant at,
            PerfFailoverStatsWindow.Stats strike,
            double strikeMs,
            PerfFailoverStatsWindow.Stats heal,
            Double inSyncMs) {

        long failed() {
            return strike.failed() + strike.undecided() + (heal == null ? 0 : heal.failed() + heal.undecided());
        }

        Measures json() {
            return new Measures(
                    victim,
                    at.toString(),
                    strikeMs,
                    phase(strike),
                    Optional.ofNullable(heal).map(Outcome::phase),
                    Optional.ofNullable(inSyncMs));
        }

        private static Phase phase(PerfFailoverStatsWindow.Stats figures) {
            return new Phase(
                    figures.longestGapMs(),
                    figures.stalls(),
                    figures.records(),
                    figures.failed() + figures.undecided(),
                    Optional.ofNullable(figures.firstFailure()),
                    figures.p50Ms(),
                    figures.p99Ms(),
                    figures.maxMs());
        }
    }

    /** An outcome as JSON. */
    record Measures(
            String victim,
            String at,
            double tookMs,
            @Json.Flat Phase strike,
            Optional<Phase> heal,
            Optional<Double> inSyncMs) {}

    record Phase(
            double writableAfterMs,
            List<PerfFailoverStatsWindow.Stall> stalls,
            long records,
            long failed,
            Optional<String> firstFailure,
            double p50Ms,
            double p99Ms,
            double maxMs) {}

    Outcome run(FaultSupplier choice) throws IOException, InterruptedException {
        poller.awaitPreferredLeaders(SETTLED_MAX);
        InjectedFault fault = choice.choose();
        Thread.sleep(calmMs);
        Instant at = Instant.now();
        PerfFailoverStatsWindow strike = load.begin();
        PerfFailoverStatsWindow heal = null;
        double strikeMs;
        Double inSyncMs = null;
        boolean isWhole = false;
        try {
            fault.inject();
            long struckNs = System.nanoTime();
            strikeMs = (struckNs - strike.startNs()) / 1e6;
            PerfFailoverClusterPoller.await(
                    "records on all partitions", WRITABLE_MAX, () -> strike.isWritableSince(struckNs));
            Thread.sleep(AFTER_MS);
            if (fault.needsHealing()) {
                heal = load.begin();
                isWhole = true;
                fault.heal();
                poller.awaitInSync(SETTLED_MAX);
                inSyncMs = (System.nanoTime() - heal.startNs()) / 1e6;
                poller.awaitPreferredLeaders(SETTLED_MAX);
                Thread.sleep(AFTER_MS);
            }
        } finally {
            load.begin();
            if (fault.needsHealing() && !isWhole) {
                fault.heal();
            }
        }
        return new Outcome(
                fault.victim(), at, decided(strike), strikeMs, heal == null ? null : decided(heal), inSyncMs);
    }

    private static PerfFailoverStatsWindow.Stats decided(PerfFailoverStatsWindow closed) throws InterruptedException {
        FailoverLoadGenerator.awaitOutcomes(closed);
        PerfFailoverStatsWindow.Stats figures = closed.stats();
        if (figures.records() == 0) {
            throw new CliFailure("INTERNAL", "no record was sent while it happened");
        }
        return figures;
    }
}
