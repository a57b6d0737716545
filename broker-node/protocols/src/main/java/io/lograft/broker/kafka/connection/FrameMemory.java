package io.lograft.broker.kafka.connection;

import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantByteBudget;
import java.util.function.Supplier;

/**
 * Bounds what the unanswered requests of all connections take. A connection asks before it reads a request, and waits
 * for its turn while its user has no room, so one that has begun can always be read to its end. Small, ordinary and
 * large requests have a room each, so that records which wait for a slow disk hold up no heartbeat. Safe for use by
 * several threads.
 */
final class FrameMemory {
    /** Twice what clients send at most by default. */
    static final int ORDINARY_BYTES_MAX = 2 << 20;

    static final int SMALL_BYTES_MAX = 4 << 10;

    private final TenantByteBudget small;
    private final TenantByteBudget ordinary;
    private final TenantByteBudget large;

    FrameMemory(long bytesMax) {
        small = new TenantByteBudget(bytesMax / 8);
        ordinary = new TenantByteBudget(bytesMax / 8 * 3);
        large = new TenantByteBudget(bytesMax / 2);
    }

    /** For a new connection, whose user changes when it signs in. The caller closes it. */
    Frames open(Supplier<Tenant> user) {
        return new Frames(user);
    }

    /** The memory of one connection's frames. Owned by: its network loop. */
    final class Frames implements AutoCloseable {
        private final TenantByteBudget.Claim ofSmall = small.claim();
        private final TenantByteBudget.Claim ofOrdinary = ordinary.claim();
        private final TenantByteBudget.Claim ofLarge = large.claim();
        private final Supplier<Tenant> user;

        private Frames(Supplier<Tenant> user) {
            this.user = user;
        }

        /** Takes so many bytes at once, or else later: then {@code granted} runs once they are taken, on any thread. */
        boolean take(int frameBytes, Runnable granted) {
            return claimFor(frameBytes).take(user.get(), frameBytes, granted);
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
