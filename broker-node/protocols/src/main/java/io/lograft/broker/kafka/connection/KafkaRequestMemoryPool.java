package io.lograft.broker.kafka.connection;

import io.lograft.broker.budget.HeapAccount;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantByteBudget;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.model.Problem;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Limits the memory of the in-flight requests of all Kafka connections.
 *
 * <p>A connection reserves a request's size before reading it, so a request that has begun can always be read
 * completely. The connection waits while its user's share of the memory is used up. Small, ordinary and large requests
 * have separate budgets, so that records waiting for a slow disk do not block heartbeats. A wait counts as an unserved
 * request unless the user's own share is its cause. Thread-safe.
 */
final class KafkaRequestMemoryPool {
    /** Twice what clients send at most by default. */
    static final int ORDINARY_BYTES_MAX = 2 << 20;

    static final int SMALL_BYTES_MAX = 4 << 10;

    private static final Flow WAITS =
            Flow.withoutOffset(Problem.REQUESTS_FAILING, "Kafka requests that wait for memory");

    private final TenantByteBudget small;
    private final TenantByteBudget ordinary;
    private final TenantByteBudget large;

    KafkaRequestMemoryPool(long bytesMax, HeapAccount heap) {
        small = TenantByteBudget.ignoringHeap(bytesMax / 8, heap);
        ordinary = new TenantByteBudget(bytesMax / 8 * 3, heap);
        large = new TenantByteBudget(bytesMax / 2, heap);
    }

    /** Opens the account of a new connection, whose user changes when it authenticates. The caller closes it. */
    Frames open(Supplier<Tenant> user, UnservedRequestTracker unserved) {
        return new Frames(user, unserved);
    }

    /** The memory of one connection's frames. Owned by: its network loop. */
    final class Frames implements AutoCloseable {
        private final TenantByteBudget.Claim ofSmall = small.claim();
        private final TenantByteBudget.Claim ofOrdinary = ordinary.claim();
        private final TenantByteBudget.Claim ofLarge = large.claim();
        private final Supplier<Tenant> user;
        private final UnservedRequestTracker unserved;
        private Optional<UnservedRequestTracker.Request> wait = Optional.empty();

        private Frames(Supplier<Tenant> user, UnservedRequestTracker unserved) {
            this.user = user;
            this.unserved = unserved;
        }

        /**
         * Reserves the bytes and returns true, or returns false and runs {@code granted} on any thread once they are
         * reserved. The caller then calls {@link #resumed} on its loop.
         */
        boolean take(int frameBytes, Runnable granted) {
            TenantByteBudget.Claim claim = claimFor(frameBytes);
            if (claim.take(user.get(), frameBytes, granted)) {
                return true;
            }
            wait = claim.waitsWithinShare() ? Optional.of(unserved.begin(WAITS)) : Optional.empty();
            return false;
        }

        /** Records that the frame which waited has got its memory. */
        void resumed() {
            wait.ifPresent(UnservedRequestTracker.Request::served);
        }

        /** Ends the wait for a frame's memory. If it has been granted already, {@code granted} still runs. */
        void cancel(int frameBytes) {
            wait.ifPresent(UnservedRequestTracker.Request::abandoned);
            claimFor(frameBytes).cancel();
        }

        /** Gives back what one frame took, also after {@link #close}. */
        void release(int frameBytes) {
            claimFor(frameBytes).release(frameBytes);
        }

        private TenantByteBudget.Claim claimFor(int frameBytes) {
            if (frameBytes <= SMALL_BYTES_MAX) {
                return ofSmall;
            }
            return frameBytes <= ORDINARY_BYTES_MAX ? ofOrdinary : ofLarge;
        }

        @Override
        public void close() {
            ofSmall.close();
            ofOrdinary.close();
            ofLarge.close();
        }
    }
}
