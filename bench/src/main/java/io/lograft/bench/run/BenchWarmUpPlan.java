package io.lograft.bench.run;

/** Specifies when a benchmark case warms up the JVMs, and with which load. */
public record BenchWarmUpPlan(When when, BenchCase.Steps steps) {
    public enum When {
        ALWAYS,

        /** Only if no earlier case has warmed the brokers, as when the case runs alone or follows a failure. */
        IF_COLD,

        NEVER
    }

    boolean isDue(int roundsDone, boolean areBrokersWarm) {
        return switch (when) {
            case ALWAYS -> roundsDone == 0 || !areBrokersWarm;
            case IF_COLD -> !areBrokersWarm;
            case NEVER -> false;
        };
    }
}
