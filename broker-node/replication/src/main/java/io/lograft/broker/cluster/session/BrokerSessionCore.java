package io.lograft.broker.cluster.session;

import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.Comparator;
import java.util.List;

/**
 * The broker-side state machine of a broker's session with the controller. The broker finds the controller, opens a
 * gRPC stream to it, registers, and sends heartbeats. If the stream breaks, the broker resumes the same registration on
 * a new stream.
 *
 * <pre>
 * state            event                                     next state
 * SEEKING          a voter names the controller              OPENING
 * OPENING          the registration is accepted              ACTIVE
 * OPENING, ACTIVE  the stream ends, or is silent too long    SEEKING, with growing backoff
 *                  the registration is outdated              SEEKING, to register as a new process
 *                  duplicate broker id, or wrong cluster id  ENDED
 * any              the broker stops                          ENDED
 * </pre>
 *
 * <p>While ACTIVE and not shutting down, the broker requests unfencing whenever the metadata shows it fenced. That
 * request lists the broker's lost replicas, which may lack records that they once had.
 *
 * <p>A list that is too long for one request is reported in parts while the broker stays fenced, so no partition relies
 * on a lost replica that is not reported yet. After a crash between two parts, the restarted broker finds the remaining
 * lost replicas again. Without {@link Feature#LOG_REPORTS}, each part unfences a temporary registration that names no
 * log directory, under which the broker's replicas count as offline.
 *
 * <p>Owned by: metadata loop.
 */
public final class BrokerSessionCore {
    private static final long BACKOFF_MIN_MS = 20;
    private static final long BACKOFF_MAX_MS = 100;
    private static final long DRAIN_DELAY_MS_MAX = 8_000;

    private enum State {
        SEEKING,
        OPENING,
        ACTIVE,
        ENDED
    }

    /** The broker's goal under its current registration. */
    private enum Goal {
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
    private Goal goal = Goal.PREPARE;
    private ClusterImage image = ClusterImage.empty();
    /** 0 while there is no registration to resume. */
    private long brokerEpoch;

    private List<LostReplica> unreported = List.of();
    /** Whether the request for the current goal has been sent on the current stream. */
    private boolean isRequestSent;

    private boolean isDrainOverdue;
    private long lastReceivedMs;
    private long backoffMs = BACKOFF_MIN_MS;
    private long seekRound;

    /** One command reports at most {@code lostMax} lost replicas. */
    public BrokerSessionCore(BrokerId self, long sessionTimeoutMs, int lostMax) {
        this.self = self;
        this.sessionTimeoutMs = sessionTimeoutMs;
        this.lostMax = lostMax;
    }

    /** Takes one event, and appends the effects that the shell is to execute. */
    public void on(BrokerSessionEvent event, long nowMs, List<BrokerSessionEffect> effects) {
        if (state == State.ENDED) {
            return;
        }
        switch (event) {
            case BrokerSessionEvent.SeekDue due -> seek(due.round(), effects);
            case BrokerSessionEvent.SeekFailed failed -> seekLater(failed.round(), effects);
            case BrokerSessionEvent.ControllerFound found -> register(found, nowMs, effects);
            case BrokerSessionEvent.Received received -> lastReceivedMs = nowMs;
            case BrokerSessionEvent.Registered registered -> registered(registered, effects);
            case BrokerSessionEvent.ImageChanged changed -> imageChanged(changed.image(), effects);
            case BrokerSessionEvent.StreamFailed failed -> streamFailed(failed, effects);
            case BrokerSessionEvent.HeartbeatDue due -> heartbeat(nowMs, effects);
            case BrokerSessionEvent.UnfenceWanted wanted -> unfenceWanted(wanted, effects);
            case BrokerSessionEvent.LogsReported reported -> logsReported(reported);
            case BrokerSessionEvent.UnfenceRefused refused ->
                effects.add(new BrokerSessionEffect.Schedule(
                        Math.max(BACKOFF_MIN_MS, refused.retryAfterMs()), new BrokerSessionEvent.UnfenceDue()));
            case BrokerSessionEvent.UnfenceDue due -> isRequestSent = false;
            case BrokerSessionEvent.RegistrationOutdated outdated ->
                registerAgain(Goal.PREPARE, outdated.reason(), effects);
            case BrokerSessionEvent.DrainWanted wanted -> drainWanted(effects);
            case BrokerSessionEvent.DrainOverdue overdue -> isDrainOverdue = true;
            case BrokerSessionEvent.Closed closed -> end("the broker is stopping", effects);
        }
        if (state == State.ACTIVE) {
            image.broker(self).filter(own -> own.epoch() == brokerEpoch).ifPresent(own -> sendDueRequest(own, effects));
        }
    }

    // ---- the stream

    private void seek(long round, List<BrokerSessionEffect> effects) {
        if (state == State.SEEKING && round == seekRound) {
            effects.add(new BrokerSessionEffect.Seek(round));
        }
    }

    private void seekLater(long failedRound, List<BrokerSessionEffect> effects) {
        if (state == State.SEEKING && failedRound == seekRound) {
            effects.add(new BrokerSessionEffect.Schedule(backoffMs, new BrokerSessionEvent.SeekDue(++seekRound)));
            backoffMs = Math.min(BACKOFF_MAX_MS, backoffMs + backoffMs / 2);
        }
    }

    private void register(
            BrokerSessionEvent.ControllerFound controller, long nowMs, List<BrokerSessionEffect> effects) {
        if (state == State.SEEKING) {
            state = State.OPENING;
            lastReceivedMs = nowMs;
            effects.add(new BrokerSessionEffect.Register(controller, brokerEpoch, goal != Goal.REPORT_PART_OF_LOSSES));
        }
    }

    private void registered(BrokerSessionEvent.Registered response, List<BrokerSessionEffect> effects) {
        state = State.ACTIVE;
        brokerEpoch = response.brokerEpoch();
        backoffMs = BACKOFF_MIN_MS;
        isRequestSent = false;
        if (goal != Goal.REPORT_PART_OF_LOSSES) {
            effects.add(new BrokerSessionEffect.Connected(brokerEpoch, response.isResumed()));
        }
    }

    /**
     * Drops the stream if the image shows a newer registration. The controller would not end this session itself,
     * because a dead process's late registration opens no session.
     */
    private void imageChanged(ClusterImage newer, List<BrokerSessionEffect> effects) {
        image = newer;
        if (state == State.ACTIVE
                && image.broker(self).filter(own -> own.epoch() > brokerEpoch).isPresent()) {
            dropStream("another process has registered under this id", effects);
        }
    }

    private void heartbeat(long nowMs, List<BrokerSessionEffect> effects) {
        if (nowMs - lastReceivedMs > sessionTimeoutMs) {
            dropStream("it is silent", effects);
        } else if (state == State.ACTIVE) {
            effects.add(new BrokerSessionEffect.SendHeartbeat());
        }
    }

    private void streamFailed(BrokerSessionEvent.StreamFailed failed, List<BrokerSessionEffect> effects) {
        switch (failed.code()) {
            case DUPLICATE_BROKER_ID, CLUSTER_ID_MISMATCH, STALE_BROKER_EPOCH, UNSUPPORTED_VERSION -> {
                end(failed.code().name(), effects);
                effects.add(new BrokerSessionEffect.Refused(failed.failure()));
            }
            default -> dropStream(failed.code() + ": " + failed.message(), effects);
        }
    }

    private void dropStream(String reason, List<BrokerSessionEffect> effects) {
        if (state == State.SEEKING) {
            return;
        }
        effects.add(new BrokerSessionEffect.Cancel(reason));
        if (state == State.ACTIVE) {
            effects.add(new BrokerSessionEffect.Disconnected());
        }
        state = State.SEEKING;
        seekLater(seekRound, effects);
    }

    private void end(String reason, List<BrokerSessionEffect> effects) {
        if (state != State.SEEKING) {
            effects.add(new BrokerSessionEffect.Cancel(reason));
        }
        state = State.ENDED;
    }

    // ---- the goal

    private boolean isLeaving() {
        return goal == Goal.DRAIN || goal == Goal.STOP;
    }

    /**
     * Prepares the unfence request. Ignores a list from an earlier registration, which may lack the loss that ended it.
     */
    private void unfenceWanted(BrokerSessionEvent.UnfenceWanted wanted, List<BrokerSessionEffect> effects) {
        if (isLeaving() || wanted.brokerEpoch() != brokerEpoch) {
            return;
        }
        if (wanted.lost().size() <= lostMax || image.supports(Feature.LOG_REPORTS)) {
            goal = Goal.TAKE_PART;
            unreported = wanted.lost();
            isRequestSent = false;
        } else {
            unreported = wanted.lost().stream()
                    .sorted(Comparator.comparing(this::hasDirectory))
                    .limit(lostMax)
                    .toList();
            registerAgain(
                    Goal.REPORT_PART_OF_LOSSES,
                    "the logs of " + wanted.lost().size() + " replicas have to be reported, and one request takes "
                            + lostMax,
                    effects);
        }
    }

    /** A part may be confirmed twice, because a new stream repeats it. */
    private void logsReported(BrokerSessionEvent.LogsReported reported) {
        if (goal == Goal.TAKE_PART
                && reported.brokerEpoch() == brokerEpoch
                && reported.lost().equals(nextPart())) {
            unreported = unreported.subList(reported.lost().size(), unreported.size());
            isRequestSent = false;
        }
    }

    private List<LostReplica> nextPart() {
        return unreported.subList(0, Math.min(lostMax, unreported.size()));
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

    private void registerAgain(Goal next, String reason, List<BrokerSessionEffect> effects) {
        if (!isLeaving()) {
            goal = next;
            brokerEpoch = 0;
            effects.add(new BrokerSessionEffect.ChangeIncarnation());
            dropStream("registering again: " + reason, effects);
        }
    }

    private void drainWanted(List<BrokerSessionEffect> effects) {
        if (!isLeaving()) {
            goal = Goal.DRAIN;
            isRequestSent = false;
            effects.add(new BrokerSessionEffect.Schedule(DRAIN_DELAY_MS_MAX, new BrokerSessionEvent.DrainOverdue()));
        }
    }

    private void sendDueRequest(BrokerImage own, List<BrokerSessionEffect> effects) {
        switch (goal) {
            case TAKE_PART, REPORT_PART_OF_LOSSES -> unfence(own, effects);
            case DRAIN -> drain(own, effects);
            case PREPARE, STOP -> {}
        }
    }

    private void unfence(BrokerImage own, List<BrokerSessionEffect> effects) {
        if (!own.isLive()) {
            sendOnce(
                    unreported.size() > lostMax
                            ? new BrokerSessionEffect.ReportLogs(brokerEpoch, nextPart())
                            : new BrokerSessionEffect.SendUnfence(unreported),
                    effects);
        } else if (goal == Goal.REPORT_PART_OF_LOSSES) {
            registerAgain(Goal.PREPARE, "some lost replicas were reported", effects);
        } else {
            // A process that is fenced again and lives on has lost nothing more.
            unreported = List.of();
            isRequestSent = false;
        }
    }

    private void drain(BrokerImage own, List<BrokerSessionEffect> effects) {
        if (own.draining() && ControlledShutdownRules.isDone(image, self)) {
            goal = Goal.STOP;
            effects.add(new BrokerSessionEffect.Drained());
        } else if (own.draining()) {
            // If an operator ends the drain, a stopping broker asks again.
            isRequestSent = false;
        } else if (isDrainOverdue || !ControlledShutdownRules.isTooSoon(image, self)) {
            sendOnce(new BrokerSessionEffect.SendDrain(), effects);
        }
    }

    private void sendOnce(BrokerSessionEffect request, List<BrokerSessionEffect> effects) {
        if (!isRequestSent) {
            isRequestSent = true;
            effects.add(request);
        }
    }
}
