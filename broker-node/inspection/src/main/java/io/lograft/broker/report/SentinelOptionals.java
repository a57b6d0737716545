package io.lograft.broker.report;

import java.util.Optional;

/**
 * Converts the protocol's sentinels for "none" (an empty string, a negative number or zero) into empty Optionals, which
 * {@link Json} writes as null.
 */
public final class SentinelOptionals {
    private SentinelOptionals() {}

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
