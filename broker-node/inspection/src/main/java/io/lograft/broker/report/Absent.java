package io.lograft.broker.report;

import java.util.Optional;

/** Turns the values by which the protocol says "none" into empty Optionals, which {@link Json} writes as null. */
public final class Absent {
    private Absent() {}

    public static Optional<String> ifEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    public static Optional<Long> ifNegative(long number) {
        return number < 0 ? Optional.empty() : Optional.of(number);
    }

    public static Optional<Long> ifZero(long number) {
        return number == 0 ? Optional.empty() : Optional.of(number);
    }
}
