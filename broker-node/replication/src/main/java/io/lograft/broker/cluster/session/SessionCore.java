package io.lograft.broker.cluster.session;

import io.lograft.broker.invariant.Check;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.Comparator;
import java.util.List;

/**
 * The state machine of a broker's session with the controller. If the stream breaks, a new one resumes the
 * registration.
 *
 * <pre>
 * state            when                                      then
 * SEEKING          a voter names the controller              OPENING
 * OPENING          the registration is accepted              ACTIVE
 * OPENING, ACTIVE  the stream ends, or is silent too long    SEEKING, with growing backoff
 *                  the registration is outdated              SEEKING, as a new process
 *                  the id is taken, or of another cluster    ENDED
 * any              the broker stops                          ENDED
 * </pre>
 *
 * <p>While ACTIVE, the broker requests unfencing whenever the metadata shows it fenced, until it drains.
 *
 * <p>If the lost replicas do not fit into one command, they are reported in parts, each under an interim registration.
 * Such a registration has no log directory, so no partition relies on the broker's other replicas meanwhile. After a
 * crash in between, the next process finds the remaining losses again.
 *
 * <p>Owned by: metadata loop.
 */
public final class SessionCore {
    private static final long PAUSE_MIN_MS = 20;
    private static final long PAUSE_MAX_MS = 100;
    private static final long DRAIN_PATIENCE_MS = 8_000;

    private enum State {
        SEEKING,
        OPENING,
        ACTIVE,
        ENDED
    }

    /** The broker's goal under its current registration. */
    private enum Aim {
        PREPARE,
        TAKE_PART,
        REPORT_PART_OF_LOSSES,
        DRAIN,
        STOP
    }

    private final BrokerId self;
    private final long sessionTimeoutMs;
    private final int lostMax;

    private State state = State.SEEKING;
    private Aim aim = Aim.PREPARE;
    private ClusterImage image = ClusterImage.empty();
    /** 0 while there is no registration to resume. */
    private long brokerEpoch;

    private List<LostReplica> unreported = List.of();
    /** Whether the request for the current goal has been sent on the current stream. */
    private boolean isRequestSent;

    private boolean isDrainOverdue;
    private long lastReceivedMs;
    private long pauseMs = PAUSE_MIN_MS;
    private long seekRound;

    /** One command reports at most {@code lostMax} lost replicas. */
    public SessionCore(BrokerId self, long sessionTimeoutMs, int lostMax) {
        this.self = self;
        this.sessionTimeoutMs = sessionTimeoutMs;
        this.lostMax = lostMax;
    }

    /** Takes one event, and appends the effects that the shell is to execute. */
    public void on(SessionEvent event, long nowMs, List<SessionEffect> effects) {
        if (state == State.ENDED) {
            return;
        }
        switch (event) {
            case SessionEvent.SeekDue due -> seek(due.round(), effects);
            case SessionEvent.SeekFailed failed -> seekLater(failed.round(), effects);
            case SessionEvent.ControllerFound found -> register(found, nowMs, effects);
            case SessionEvent.Received received -> lastReceivedMs = nowMs;
            case SessionEvent.Registered registered -> registered(registered, effects);
            case SessionEvent.ImageChanged changed -> imageChanged(changed.image(), effects);
            case SessionEvent.StreamFailed failed -> streamFailed(failed, effects);
            case SessionEvent.HeartbeatDue due -> heartbeat(nowMs, effects);
            case SessionEvent.UnfenceWanted wanted -> unfenceWanted(wanted, effects);
            case SessionEvent.UnfenceRefused refused ->
                effects.add(new SessionEffect.Schedule(
                        Math.max(PAUSE_MIN_MS, refused.retryAfterMs()), new SessionEvent.UnfenceDue()));
            case SessionEvent.UnfenceDue due -> isRequestSent = false;
            case SessionEvent.RegistrationOutdated outdated -> registerAgain(Aim.PREPARE, outdated.reason(), effects);
            case SessionEvent.DrainWanted wanted -> drainWanted(effects);
            case SessionEvent.DrainOverdue overdue -> isDrainOverdue = true;
            case SessionEvent.Closed closed -> end("the broker is stopping", effects);
        }
        if (state == State.ACTIVE) {
            image.broker(self).filter(own -> own.epoch() == brokerEpoch).ifPresent(own -> sendDueRequest(own, effects));
        }
    }

    // ---- the stream

    private void seek(long round, List<SessionEffect> effects) {
        if (state == State.SEEKING && round == seekRound) {
            effects.add(new SessionEffect.Seek(round));
        }
    }

    private void seekLater(long failedRound, List<SessionEffect> effects) {
        if (state == State.SEEKING && failedRound == seekRound) {
            effects.add(new SessionEffect.Schedule(pauseMs, new SessionEvent.SeekDue(++seekRound)));
            pauseMs = Math.min(PAUSE_MAX_MS, pauseMs + pauseMs / 2);
        }
    }

    private void register(SessionEvent.ControllerFound controller, long nowMs, List<SessionEffect> effects) {
        if (state == State.SEEKING) {
            state = State.OPENING;
            lastReceivedMs = nowMs;
            effects.add(new SessionEffect.Register(controller, brokerEpoch, aim != Aim.REPORT_PART_OF_LOSSES));
        }
    }

    private void registered(SessionEvent.Registered answer, List<SessionEffect> effects) {
        state = State.ACTIVE;
        brokerEpoch = answer.brokerEpoch();
        pauseMs = PAUSE_MIN_MS;
        isRequestSent = false;
        if (aim != Aim.REPORT_PART_OF_LOSSES) {
            effects.add(new SessionEffect.Connected(brokerEpoch, answer.isResumed()));
        }
    }

    /**
     * Drops the stream if the image shows a newer registration. The controller would not end this session itself,
     * because a dead process's late registration opens no session.
     */
    private void imageChanged(ClusterImage newer, List<SessionEffect> effects) {
        image = newer;
        if (state == State.ACTIVE
                && image.broker(self).filter(own -> own.epoch() > brokerEpoch).isPresent()) {
            dropStream("another process has registered under this id", effects);
        }
    }

    private void heartbeat(long nowMs, List<SessionEffect> effects) {
        if (nowMs - lastReceivedMs > sessionTimeoutMs) {
            dropStream("it is silent", effects);
        } else if (state == State.ACTIVE) {
            effects.add(new SessionEffect.SendHeartbeat());
        }
    }

    private void streamFailed(SessionEvent.StreamFailed failed, List<SessionEffect> effects) {
        switch (failed.code()) {
            case DUPLICATE_BROKER_ID, CLUSTER_ID_MISMATCH, STALE_BROKER_EPOCH -> {
                end(failed.code().name(), effects);
                effects.add(new SessionEffect.Refused(failed.failure()));
            }
            default -> dropStream(failed.code() + ": " + failed.message(), effects);
        }
    }

    private void dropStream(String reason, List<SessionEffect> effects) {
        if (state == State.SEEKING) {
            return;
        }
        effects.add(new SessionEffect.Cancel(reason));
        if (state == State.ACTIVE) {
            effects.add(new SessionEffect.Disconnected());
        }
        state = State.SEEKING;
        seekLater(seekRound, effects);
    }

    private void end(String reason, List<SessionEffect> effects) {
        if (state != State.SEEKING) {
            effects.add(new SessionEffect.Cancel(reason));
        }
        state = State.ENDED;
    }

    // ---- the goal

    private boolean isLeaving() {
        return aim == Aim.DRAIN || aim == Aim.STOP;
    }

    /**
     * Prepares the unfence request. Ignores a list from an earlier registration, which may lack the loss that ended it.
     */
    private void unfenceWanted(SessionEvent.UnfenceWanted wanted, List<SessionEffect> effects) {
        if (isLeaving() || wanted.brokerEpoch() != brokerEpoch) {
            return;
        }
        if (wanted.lost().size() <= lostMax) {
            aim = Aim.TAKE_PART;
            unreported = wanted.lost();
            isRequestSent = false;
        } else {
            unreported = wanted.lost().stream()
                    .sorted(Comparator.comparing(this::hasDirectory))
                    .limit(lostMax)
                    .toList();
            registerAgain(
                    Aim.REPORT_PART_OF_LOSSES,
                    wanted.lost().size() + " replicas are lost, reporting " + lostMax + " of them first",
                    effects);
        }
    }

    /**
     * A replica without a directory does not count as offline under an interim registration, so it is reported first.
     */
    private boolean hasDirectory(LostReplica replica) {
        return image.hostedPartition(replica.partition())
                .flatMap(partition -> partition.replica(self))
                .filter(assigned -> !assigned.directory().isAssigned())
                .isEmpty();
    }

    private void registerAgain(Aim next, String reason, List<SessionEffect> effects) {
        if (!isLeaving()) {
            aim = next;
            brokerEpoch = 0;
            effects.add(new SessionEffect.ChangeIncarnation());
            dropStream("registering again: " + reason, effects);
        }
    }

    private void drainWanted(List<SessionEffect> effects) {
        if (!isLeaving()) {
            aim = Aim.DRAIN;
            isRequestSent = false;
            effects.add(new SessionEffect.Schedule(DRAIN_PATIENCE_MS, new SessionEvent.DrainOverdue()));
        }
    }

    private void sendDueRequest(BrokerImage own, List<SessionEffect> effects) {
        switch (aim) {
            case TAKE_PART, REPORT_PART_OF_LOSSES -> unfence(own, effects);
            case DRAIN -> drain(own, effects);
            case PREPARE, STOP -> {}
        }
    }

    private void unfence(BrokerImage own, List<SessionEffect> effects) {
        if (!own.isLive()) {
            Check.atMost(unreported.size(), lostMax, "one command reports too many lost replicas");
            sendOnce(new SessionEffect.SendUnfence(unreported), effects);
        } else if (aim == Aim.REPORT_PART_OF_LOSSES) {
            registerAgain(Aim.PREPARE, "some lost replicas were reported", effects);
        } else {
            // A process that is fenced again and lives on has lost nothing more.
            unreported = List.of();
            isRequestSent = false;
        }
    }

    private void drain(BrokerImage own, List<SessionEffect> effects) {
        if (own.draining() && Departure.isDone(image, self)) {
            aim = Aim.STOP;
            effects.add(new SessionEffect.Drained());
        } else if (own.draining()) {
            // If an operator ends the drain, a stopping broker asks again.
            isRequestSent = false;
        } else if (isDrainOverdue || !Departure.isTooSoon(image, self)) {
            sendOnce(new SessionEffect.SendDrain(), effects);
        }
    }

    private void sendOnce(SessionEffect request, List<SessionEffect> effects) {
        if (!isRequestSent) {
            isRequestSent = true;
            effects.add(request);
        }
    }
}
