package io.lograft.cli.failover;

import io.lograft.broker.report.Json;
import io.lograft.cli.CliFailure;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Measures one fault of {@code perf failover}. It waits for a stable cluster, injects the fault, and waits until all
 * partitions accept writes again. It then undoes the fault, and waits for full ISRs and preferred leaders. Not
 * thread-safe.
 */
final class Trial {
    private static final Duration SETTLED_MAX = Duration.ofMinutes(2);
    private static final Duration WRITABLE_MAX = Duration.ofSeconds(60);
    private static final long AFTER_MS = 1_000;

    private final SteadyLoad load;
    private final Observer observer;
    private final long calmMs;

    /** Creates a trial that injects each fault {@code calmMs} after the cluster is healthy. */
    Trial(SteadyLoad load, Observer observer, long calmMs) {
        this.load = load;
        this.observer = observer;
        this.calmMs = calmMs;
    }

    /** Chooses the fault once the cluster is calm. */
    interface Choice {
        Fault choose() throws IOException;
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
            String victim, Instant at, Window.Figures strike, double strikeMs, Window.Figures heal, Double inSyncMs) {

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

        private static Phase phase(Window.Figures figures) {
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
            List<Window.Stall> stalls,
            long records,
            long failed,
            Optional<String> firstFailure,
            double p50Ms,
            double p99Ms,
            double maxMs) {}

    Outcome run(Choice choice) throws IOException, InterruptedException {
        observer.awaitSettled(SETTLED_MAX);
        Fault fault = choice.choose();
        Thread.sleep(calmMs);
        Instant at = Instant.now();
        Window strike = load.begin();
        Window heal = null;
        double strikeMs;
        Double inSyncMs = null;
        boolean isWhole = false;
        try {
            fault.strike();
            long struckNs = System.nanoTime();
            strikeMs = (struckNs - strike.startNs()) / 1e6;
            Observer.await("records on all partitions", WRITABLE_MAX, () -> strike.isWritableSince(struckNs));
            Thread.sleep(AFTER_MS);
            if (fault.isHealed()) {
                heal = load.begin();
                isWhole = true;
                fault.heal();
                observer.awaitInSync(SETTLED_MAX);
                inSyncMs = (System.nanoTime() - heal.startNs()) / 1e6;
                observer.awaitSettled(SETTLED_MAX);
                Thread.sleep(AFTER_MS);
            }
        } finally {
            load.begin();
            if (fault.isHealed() && !isWhole) {
                fault.heal();
            }
        }
        return new Outcome(
                fault.victim(), at, decided(strike), strikeMs, heal == null ? null : decided(heal), inSyncMs);
    }

    private static Window.Figures decided(Window closed) throws InterruptedException {
        SteadyLoad.awaitDecided(closed);
        Window.Figures figures = closed.figures();
        if (figures.records() == 0) {
            throw new CliFailure("INTERNAL", "no record was sent while it happened");
        }
        return figures;
    }
}
