package io.lograft.it.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** The results of a soak's steps. A failed step does not keep the later ones from running. For one thread. */
final class SoakReport {
    private static final int FAILURE_LENGTH_MAX = 1_000;
    private static final String MARGIN = " ".repeat(14);

    private final StringBuilder text = new StringBuilder();
    private final List<Throwable> failures = new ArrayList<>();

    /** Runs a step, and notes its summary or its failure. Returns true if it succeeded. */
    boolean add(String subject, Callable<?> step) {
        try {
            note(subject, step.call().toString());
            return true;
        } catch (Exception | AssertionError failure) {
            failures.add(failure);
            String reason = failure.toString();
            note(subject, "FAILED: " + reason.substring(0, Math.min(reason.length(), FAILURE_LENGTH_MAX)));
            return false;
        }
    }

    private void note(String subject, String result) {
        text.append("%-13s %s%n".formatted(subject, result.strip().replace("\n", "\n" + MARGIN)));
    }

    /** Throws if a step has failed. */
    void assertClean() {
        if (!failures.isEmpty()) {
            AssertionError all = new AssertionError("the soak has failed:\n" + text, failures.getFirst());
            failures.stream().skip(1).forEach(all::addSuppressed);
            throw all;
        }
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
