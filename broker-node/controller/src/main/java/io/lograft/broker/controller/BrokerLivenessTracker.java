package io.lograft.broker.controller;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Backoff;
import io.lograft.model.BrokerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks the brokers' heartbeat sessions on the controller, and decides when to fence a broker. Each session uses a
 * gRPC stream.
 *
 * <ul>
 *   <li>A broker with an open stream is fenced when it has sent nothing for the session timeout.
 *   <li>If the stream breaks, the broker gets a grace period in which to reconnect, and the controller probes its TCP
 *       port. The broker is fenced when that period ends, or as soon as the port is found closed. A broker that
 *       reconnects, or responds to the probe with its broker epoch, gets the full session timeout again.
 *   <li>A broker that is draining (leaving its leaderships and ISRs) is fenced as soon as its stream breaks.
 *   <li>Sessions are not in the metadata log, so a new controller gives the brokers the session timeout, from the
 *       election, to connect. The former controller is probed and gets only the grace period. If it still responds as a
 *       Raft voter, it too gets the session timeout.
 *   <li>If the controller itself could not read its sockets for a while ({@link #controllerStalled}), a broker without
 *       a stream gets the session timeout once more.
 * </ul>
 *
 * <p>Owned by: the controller's loop. Call {@link #elected} first, and {@link #tick} when {@link #nextDeadlineMs} is
 * reached. Other calls need only be in time order. Times are monotonic milliseconds, passed as arguments.
 */
public final class BrokerLivenessTracker {
    /** Nothing is due. */
    public static final long NEVER_MS = Long.MAX_VALUE;

    /** The state of the process that holds a broker id. */
    public enum Holder {
        /** No process holds the id, or its holder is fenced. */
        NONE,
        /** Its stream is open. */
        LIVE,
        /** The holder is unfenced but has no stream here, so its port must be probed. */
        UNKNOWN
    }

    private static final class Tracked {
        private BrokerRef ref;
        private boolean isFenced;
        private boolean isDraining;
        private boolean hasStream;
        private long deadlineMs;
        /** It was the controller before this one, and nothing has been heard of it since. */
        private boolean isSuspect;
        /**
         * Whether a controller stall may extend its deadline. That is allowed once per stream, unless it is known to be
         * gone.
         */
        private boolean mayGetExtension = true;

        private final Deque<Long> fencedAtMs = new ArrayDeque<>();

        private Tracked(BrokerRef ref) {
            this.ref = ref;
            this.isFenced = true;
        }

        private void dueAt(long atMs) {
            deadlineMs = atMs;
            isSuspect = false;
        }
    }

    private final BrokerLivenessSettings settings;
    private final NavigableMap<BrokerId, Tracked> brokers = new TreeMap<>();

    public BrokerLivenessTracker(BrokerLivenessSettings settings) {
        this.settings = settings;
    }

    /**
     * This broker became the controller. Forgets everything and gives every unfenced broker its time.
     *
     * @param formerController the broker that led the quorum before, where that is known and it is another
     */
    public void elected(
            ClusterImage image, Optional<BrokerId> formerController, long nowMs, List<BrokerLivenessEffect> effects) {
        brokers.clear();
        changed(image, nowMs);
        formerController.map(brokers::get).filter(former -> !former.isFenced).ifPresent(former -> {
            former.dueAt(nowMs + settings.streamGraceMs());
            former.isSuspect = true;
            effects.add(new BrokerLivenessEffect.Probe(former.ref));
        });
    }

    /** The former controller, while its grace lasts and nothing has been heard of it. */
    public Optional<BrokerId> suspect() {
        for (Tracked tracked : brokers.values()) {
            if (tracked.isSuspect && !tracked.isFenced) {
                return Optional.of(tracked.ref.id());
            }
        }
        return Optional.empty();
    }

    /**
     * Gives the former controller the full session timeout if its voter responds, since it has resigned or was only
     * slow. On a busy machine, the probe may take longer than the grace period.
     */
    public void voterResponded(BrokerId broker, long nowMs) {
        Tracked tracked = brokers.get(broker);
        if (tracked != null && tracked.isSuspect) {
            tracked.dueAt(nowMs + settings.sessionTimeoutMs());
        }
    }

    /** The metadata changed: follows registrations, fencing and unfencing. Cheap where no broker changed. */
    public void changed(ClusterImage image, long nowMs) {
        brokers.values()
                .removeIf(known -> known.isFenced
                        && !known.hasStream
                        && image.broker(known.ref.id()).isEmpty());
        for (BrokerImage broker : image.brokers().values()) {
            Tracked tracked = brokers.computeIfAbsent(broker.id(), id -> new Tracked(broker.ref()));
            if (tracked.ref.epoch() != broker.epoch()) {
                tracked.ref = broker.ref();
                tracked.hasStream = false;
            }
            boolean wasFenced = tracked.isFenced;
            boolean wasDraining = tracked.isDraining;
            tracked.isFenced = broker.fenced();
            tracked.isDraining = broker.draining();
            if (wasFenced && !tracked.isFenced) {
                tracked.dueAt(nowMs + settings.sessionTimeoutMs());
            } else if (!wasFenced && tracked.isFenced && !wasDraining) {
                tracked.fencedAtMs.addLast(nowMs);
                forgetOldFlaps(tracked, nowMs);
            }
        }
    }

    /** The broker has a stream to this controller, under this registration (a new or a resumed one). */
    public void opened(BrokerRef broker, long nowMs) {
        Tracked tracked = brokers.computeIfAbsent(broker.id(), id -> new Tracked(broker));
        if (tracked.ref.epoch() < broker.epoch()) {
            tracked.ref = broker;
            tracked.isFenced = true;
            tracked.isDraining = false;
        }
        if (tracked.ref.equals(broker)) {
            tracked.hasStream = true;
            tracked.mayGetExtension = true;
            tracked.dueAt(nowMs + settings.sessionTimeoutMs());
        }
    }

    /** Restarts a broker's session timeout after any message. */
    public void messageReceived(BrokerRef broker, long nowMs) {
        Tracked tracked = present(broker);
        if (tracked != null && tracked.hasStream) {
            tracked.dueAt(nowMs + settings.sessionTimeoutMs());
        }
    }

    /** Handles a broken session stream. Must not be called if the broker has opened another since. */
    public void streamBroke(BrokerRef broker, long nowMs, List<BrokerLivenessEffect> effects) {
        Tracked tracked = present(broker);
        if (tracked == null || !tracked.hasStream) {
            return;
        }
        tracked.hasStream = false;
        if (tracked.isFenced) {
            return;
        }
        if (tracked.isDraining) {
            tracked.mayGetExtension = false;
            tracked.dueAt(nowMs);
            return;
        }
        tracked.dueAt(Math.min(tracked.deadlineMs, nowMs + settings.streamGraceMs()));
        effects.add(new BrokerLivenessEffect.Probe(broker));
    }

    /**
     * Handles the response to a probe.
     *
     * @param brokerEpoch the responding process's epoch; if it differs from the probed one, that process is gone
     */
    public void probeSucceeded(BrokerRef broker, long brokerEpoch, long nowMs) {
        Tracked tracked = present(broker);
        if (tracked != null && !tracked.hasStream && !tracked.isFenced) {
            tracked.mayGetExtension &= brokerEpoch == broker.epoch();
            tracked.dueAt(brokerEpoch == broker.epoch() ? nowMs + settings.sessionTimeoutMs() : nowMs);
        }
    }

    /**
     * Repeats a probe that timed out, until the broker is back or fenced. The same delay may also cause
     * {@link #controllerStalled}, and a dead broker would then keep its partitions for a whole session timeout.
     */
    public void probeTimedOut(BrokerRef broker, List<BrokerLivenessEffect> effects) {
        Tracked tracked = present(broker);
        if (tracked != null && !tracked.hasStream && !tracked.isFenced) {
            effects.add(new BrokerLivenessEffect.Probe(broker));
        }
    }

    /** A probe found the broker's port closed: its process has ended, and the grace is of no use. */
    public void probeRefused(BrokerRef broker, long nowMs) {
        Tracked tracked = present(broker);
        if (tracked != null && !tracked.hasStream && !tracked.isFenced) {
            tracked.mayGetExtension = false;
            tracked.dueAt(nowMs);
        }
    }

    /**
     * Extends the deadlines of disconnected brokers after the controller could not read its sockets. Brokers drop their
     * streams to a silent controller, and need several round trips to reconnect.
     */
    public void controllerStalled(long sinceMs, long nowMs) {
        if (nowMs - sinceMs <= settings.streamGraceMs()) {
            return;
        }
        for (Tracked tracked : brokers.values()) {
            if (!tracked.isFenced && !tracked.hasStream && tracked.mayGetExtension) {
                tracked.mayGetExtension = false;
                tracked.dueAt(nowMs + settings.sessionTimeoutMs());
            }
        }
    }

    /** Asks for the fencing of all brokers whose time is over, in one command. */
    public void tick(long nowMs, List<BrokerLivenessEffect> effects) {
        List<BrokerRef> overdue = new ArrayList<>();
        for (Tracked tracked : brokers.values()) {
            if (!tracked.isFenced && tracked.deadlineMs <= nowMs) {
                overdue.add(tracked.ref);
                tracked.dueAt(nowMs + settings.fenceRetryMs());
            }
        }
        if (!overdue.isEmpty()) {
            effects.add(new BrokerLivenessEffect.Fence(overdue));
        }
    }

    /** When {@link #tick} has something to do next, {@link #NEVER_MS} for not at all. */
    public long nextDeadlineMs() {
        long next = NEVER_MS;
        for (Tracked tracked : brokers.values()) {
            if (!tracked.isFenced) {
                next = Math.min(next, tracked.deadlineMs);
            }
        }
        return next;
    }

    /** How long from now a broker that asks to be unfenced has to wait, as it was fenced too often of late; else 0. */
    public long unfenceDelayMs(BrokerId broker, long nowMs) {
        Tracked tracked = brokers.get(broker);
        if (tracked == null) {
            return 0;
        }
        forgetOldFlaps(tracked, nowMs);
        int excess = tracked.fencedAtMs.size() - settings.flapsFree();
        if (excess <= 0) {
            return 0;
        }
        long delayMs = new Backoff(settings.unfenceDelayMs(), settings.unfenceDelayMaxMs()).delayMs(excess);
        return Math.max(0, tracked.fencedAtMs.getLast() + delayMs - nowMs);
    }

    /** Whether another process holds the id, for a registration under it. */
    public Holder holder(BrokerId broker) {
        Tracked tracked = brokers.get(broker);
        if (tracked == null || tracked.isFenced) {
            return Holder.NONE;
        }
        return tracked.hasStream ? Holder.LIVE : Holder.UNKNOWN;
    }

    private Tracked present(BrokerRef broker) {
        Tracked tracked = brokers.get(broker.id());
        return tracked != null && tracked.ref.equals(broker) ? tracked : null;
    }

    private void forgetOldFlaps(Tracked tracked, long nowMs) {
        while (!tracked.fencedAtMs.isEmpty() && tracked.fencedAtMs.getFirst() <= nowMs - settings.flapWindowMs()) {
            tracked.fencedAtMs.removeFirst();
        }
    }
}
