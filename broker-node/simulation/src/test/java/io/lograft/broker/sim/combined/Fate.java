package io.lograft.broker.sim.combined;

/** What is known of one transaction, from its producer or from a reader. */
final class Fate {
    enum Outcome {
        /** Its producer has not asked for a commit, or got a definite error. */
        NOT_COMMITTED,
        UNKNOWN,
        COMMITTED
    }

    private final String name;
    Outcome outcome = Outcome.NOT_COMMITTED;

    Fate(String name) {
        this.name = name;
    }

    @Override
    public String toString() {
        return "transaction " + name + " (" + outcome + ")";
    }
}
