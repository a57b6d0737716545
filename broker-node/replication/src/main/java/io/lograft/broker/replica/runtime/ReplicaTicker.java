package io.lograft.broker.replica.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.TimeSlicedIteration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Ticks the replicas of one log directory and partition loop: once a second while they are awake, and not at all while
 * they rest. Owned by: that loop.
 *
 * <ul>
 *   <li>Each task and each event of a replica wakes it, so the code that changes a replica needs no wake-up call.
 *   <li>Each tick derives from the replica's state how long it has nothing to do. The replica rests for that time.
 *   <li>No rest is longer than {@link #REST_MS_MAX}. So a deadline that is missing delays work, and never loses it.
 *   <li>Many deadlines are times of day. So all replicas wake if the clock is set, or cannot be trusted.
 * </ul>
 */
final class ReplicaTicker {
    static final long TICK_MS = 1_000;
    static final long REST_MS_MAX = 60_000;

    private final EventLoop loop;
    private final BooleanSupplier isClockSound;
    private final Set<Entry> awake = new LinkedHashSet<>();
    private final NavigableSet<Entry> resting = new TreeSet<>(
            Comparator.<Entry>comparingLong(entry -> entry.restEndMs).thenComparingLong(entry -> entry.restNumber));
    private final TimeSlicedIteration<Entry> ticks;
    private long restCount;

    /** The time of day less the monotonic time, which changes when the clock is set. */
    private long wallAheadMs;

    ReplicaTicker(EventLoop loop, BooleanSupplier isClockSound) {
        this.loop = loop;
        this.isClockSound = isClockSound;
        this.ticks = new TimeSlicedIteration<>(loop, () -> List.copyOf(awake).iterator(), Entry::tick);
        this.wallAheadMs = loop.clock().wallMs() - loop.clock().nowMs();
        loop.scheduleEvery(TICK_MS, this::tickAwake);
    }

    /**
     * Adds a replica, whose ticks begin when it is first woken. Any thread.
     *
     * @param tick does the replica's periodic work, and returns for how many milliseconds there is no more
     */
    Entry add(LongSupplier tick) {
        return new Entry(tick);
    }

    private void tickAwake() {
        long nowMs = loop.clock().nowMs();
        long aheadMs = loop.clock().wallMs() - nowMs;
        boolean wakesAll = Math.abs(aheadMs - wallAheadMs) >= TICK_MS || !isClockSound.getAsBoolean();
        wallAheadMs = aheadMs;
        while (!resting.isEmpty() && (wakesAll || resting.first().restEndMs <= nowMs)) {
            resting.first().wake();
        }
        ticks.begin();
    }

    private enum State {
        RESTING,
        AWAKE,
        STOPPED
    }

    /** One replica's place in the ticker. */
    final class Entry {
        private final LongSupplier tick;
        private State state = State.RESTING;
        private long restNumber;
        private volatile long restEndMs = Long.MIN_VALUE;

        private Entry(LongSupplier tick) {
            this.tick = tick;
        }

        /** Has the replica ticked within a second. */
        void wake() {
            if (state == State.RESTING) {
                endRest();
                state = State.AWAKE;
                awake.add(this);
            }
        }

        private void endRest() {
            resting.remove(this);
            restEndMs = Math.min(restEndMs, loop.clock().nowMs());
        }

        private void tick() {
            if (state != State.AWAKE) {
                return;
            }
            long idleMs = tick.getAsLong();
            if (idleMs > TICK_MS && state == State.AWAKE) {
                awake.remove(this);
                state = State.RESTING;
                restNumber = ++restCount;
                restEndMs = loop.clock().nowMs() + Math.min(idleMs, REST_MS_MAX);
                resting.add(this);
            }
        }

        /** Returns when the present rest ends, or when the last one ended. Any thread. */
        long restEndMs() {
            return restEndMs;
        }

        /** Ends the ticks for good. */
        void stop() {
            endRest();
            awake.remove(this);
            state = State.STOPPED;
        }
    }
}
