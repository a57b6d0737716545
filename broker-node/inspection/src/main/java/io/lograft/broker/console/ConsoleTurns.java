package io.lograft.broker.console;

import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantByteBudget;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits how many requests the web console processes at once, because they use memory that the broker needs for its
 * clients. Waiting users are served round-robin, however many requests each has sent. Thread-safe.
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

    /** Creates a limiter for four concurrent requests, of which one user may have three. */
    static ConsoleTurns fourAtATime(Duration waitMax) {
        return new ConsoleTurns(1, waitMax);
    }

    static ConsoleTurns oneAtATime(Duration waitMax) {
        return new ConsoleTurns(PLACES, waitMax);
    }

    /** Runs the work once the user gets a slot. Returns empty if the wait times out. */
    <T> Optional<T> run(Tenant user, Supplier<T> work) {
        CountDownLatch granted = new CountDownLatch(1);
        try (TenantByteBudget.Claim claim = budget.claim()) {
            // If the wait cannot be cancelled, the slot was granted at the last moment.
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
