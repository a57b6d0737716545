package io.lograft.broker.console;

import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantByteBudget;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Bounds how many requests the console works on at a time, because their work takes memory that the broker needs for its
 * clients. Users that wait take turns, however many requests each has sent. Safe for use by several threads.
 */
final class ConsoleTurns {
    private static final int PLACES = 4;

    private final TenantByteBudget budget = new TenantByteBudget(PLACES);
    private final int placesOfRequest;
    private final Duration waitMax;

    private ConsoleTurns(int placesOfRequest, Duration waitMax) {
        this.placesOfRequest = placesOfRequest;
        this.waitMax = waitMax;
    }

    /** One user gets three of them. */
    static ConsoleTurns fourAtATime(Duration waitMax) {
        return new ConsoleTurns(1, waitMax);
    }

    static ConsoleTurns oneAtATime(Duration waitMax) {
        return new ConsoleTurns(PLACES, waitMax);
    }

    /** Does the work in the user's turn; empty if that has not come in time. */
    <T> Optional<T> run(Tenant user, Supplier<T> work) {
        CountDownLatch granted = new CountDownLatch(1);
        try (TenantByteBudget.Claim claim = budget.claim()) {
            // If the wait cannot be cancelled, the turn has come at its last moment.
            if (!claim.take(user, placesOfRequest, granted::countDown) && !await(granted) && claim.cancel()) {
                return Optional.empty();
            }
            try {
                return Optional.of(work.get());
            } finally {
                claim.release(placesOfRequest);
            }
        }
    }

    private boolean await(CountDownLatch granted) {
        try {
            return granted.await(waitMax.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
