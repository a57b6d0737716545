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
final class ConsoleConcurrencyLimiter {
    private static final int SLOTS = 4;

    private final TenantByteBudget budget = new TenantByteBudget(SLOTS);
    private final int slotsPerRequest;
    private final Duration waitMax;

    private ConsoleConcurrencyLimiter(int slotsPerRequest, Duration waitMax) {
        this.slotsPerRequest = slotsPerRequest;
        this.waitMax = waitMax;
    }

    /** Creates a limiter for four concurrent requests, of which one user may have three. */
    static ConsoleConcurrencyLimiter fourAtATime(Duration waitMax) {
        return new ConsoleConcurrencyLimiter(1, waitMax);
    }

    static ConsoleConcurrencyLimiter oneAtATime(Duration waitMax) {
        return new ConsoleConcurrencyLimiter(SLOTS, waitMax);
    }

    /** Runs the work once the user gets a slot. Returns empty if the wait times out. */
    <T> Optional<T> run(Tenant user, Supplier<T> work) {
        CountDownLatch granted = new CountDownLatch(1);
        try (TenantByteBudget.Claim claim = budget.claim()) {
            // If the wait cannot be cancelled, the slot was granted at the last moment.
            if (!claim.take(user, slotsPerRequest, granted::countDown) && !await(granted) && claim.cancel()) {
                return Optional.empty();
            }
            try {
                return Optional.of(work.get());
            } finally {
                claim.release(slotsPerRequest);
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
