package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.invariant.Check;
import io.lograft.broker.mirror.MirrorChangeOverEvent.Access;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.MirrorProgress.Step;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Rolls back an attempt to switch from a source cluster to its mirror (a promotion or failover), after the attempt has
 * failed or its broker has died. Mirroring resumes, and the source topics that the attempt made read-only become
 * writable again.
 *
 * <p>There are four phases. STORING marks the attempt as UNDOING in the metadata. THAWING makes the source's topics
 * writable. CHECKING reads whether those topics are writable. CLEARING ends the attempt.
 *
 * <pre>
 * STORING   → THAWING   UNDOING is stored, so the attempt cannot complete, and no other attempt has taken over
 * THAWING   → CHECKING  the source has refused a change, which does not matter if the topic is writable anyway
 * CHECKING  → CHECKING  after a backoff, while the source does not respond
 * CHECKING  → STORING   after a backoff, because a topic is still read-only
 * any       → CLEARING  no topic is read-only at the source any more
 * </pre>
 *
 * <p>The source is changed only right after a successful write to the metadata, which proves that this broker still
 * reaches the quorum. Otherwise a broker that is cut off could make the source writable after another broker has
 * completed a promotion.
 *
 * <p>An interrupted attempt is not continued, because its operator may have gone, and topics must not become writable
 * unannounced.
 *
 * <p>Does no I/O. Owned by: the caller that executes its steps.
 */
public final class MirrorChangeOverUndoCore implements ChangeOverProcedure {
    static final long RETRY_MS = 5_000;

    private enum Phase {
        STORING,
        THAWING,
        CHECKING,
        CLEARING
    }

    private final ChangeOverMetadataBuilder log;
    private final Collection<TopicId> topics;

    /** Why the attempt has failed; empty if no operator waits. */
    private final Optional<RequestFailedException> cause;

    /** The topics that may still be read-only at the source. */
    private final SortedSet<String> frozen;

    private long replacedAttempt;
    private Phase phase = Phase.STORING;
    private boolean isResultPending;
    private boolean isStepStored;

    private MirrorChangeOverUndoCore(
            ChangeOverMetadataBuilder log,
            Collection<TopicId> topics,
            Set<String> frozen,
            Optional<RequestFailedException> cause) {
        this.log = log;
        this.topics = List.copyOf(topics);
        this.frozen = new TreeSet<>(frozen);
        this.cause = cause;
        this.replacedAttempt = log.id();
    }

    /** Creates the undo for a failed attempt's own run. It tries once, and then fails with the cause. */
    static MirrorChangeOverUndoCore after(
            RequestFailedException cause,
            ChangeOverMetadataBuilder log,
            Collection<TopicId> topics,
            Set<String> frozen) {
        return new MirrorChangeOverUndoCore(log, topics, frozen, Optional.of(cause));
    }

    /** Creates the undo for an abandoned attempt. It retries until it succeeds, or another attempt takes over. */
    public static MirrorChangeOverUndoCore ofAbandoned(MirrorProgress progress, long id, BrokerId self) {
        MirrorChangeOverUndoCore undo = new MirrorChangeOverUndoCore(
                new ChangeOverMetadataBuilder(progress.mirror(), id, self.value(), true),
                List.of(),
                Set.of(),
                Optional.empty());
        undo.replacedAttempt = progress.attemptId();
        return undo;
    }

    /**
     * Returns true if this broker is responsible for rolling back the promotion or failover attempt stored in the
     * metadata. The caller must not roll back while this broker is itself running one for that mirror.
     */
    public static boolean isDueAt(BrokerId self, MirrorProgress progress, ClusterImage image) {
        return progress.attempt()
                .map(attempt -> new BrokerId(attempt.broker()))
                .filter(owner -> owner.equals(self)
                        || (image.broker(owner).filter(BrokerImage::isLive).isEmpty() && image.isTaskOwner(self)))
                .isPresent();
    }

    @Override
    public MirrorChangeOverEffect on(MirrorChangeOverEvent event, ClusterImage image, long nowMs) {
        if (!isResultPending) {
            return enterPhase(phase, image);
        }
        return switch (event) {
            case MirrorChangeOverEvent.Failed(RequestFailedException failure)
            when phase == Phase.STORING -> notStored(failure, image);
            case MirrorChangeOverEvent.Failed failed -> retryLater(frozen.isEmpty() ? Phase.CLEARING : Phase.CHECKING);
            case MirrorChangeOverEvent.Done done when phase == Phase.STORING -> stored(image);
            case MirrorChangeOverEvent.Done done -> end();
            case MirrorChangeOverEvent.Altered altered -> {
                frozen.retainAll(altered.refusals().keySet());
                yield frozen.isEmpty() ? thawed(image) : enterPhase(Phase.CHECKING, image);
            }
            case MirrorChangeOverEvent.AccessRead read -> {
                frozen.removeIf(topic -> read.topics().get(topic) == Access.WRITABLE
                        || read.topics().get(topic) == Access.NOT_SETTABLE);
                yield frozen.isEmpty() ? thawed(image) : retryLater(Phase.STORING);
            }
            default -> throw new IllegalStateException(event + " does not answer " + phase);
        };
    }

    private MirrorChangeOverEffect enterPhase(Phase next, ClusterImage image) {
        if (isStepStored && log.isReplaced(image)) {
            return leaveToSuccessor();
        }
        Check.that(
                next != Phase.THAWING || isStepStored || !log.isStored(),
                "an undo makes the source writable before its step is stored");
        phase = next;
        isResultPending = true;
        return switch (phase) {
            case STORING -> log.step(Step.UNDOING, replacedAttempt, topics, frozen);
            case THAWING -> new MirrorChangeOverEffect.SetReadOnly(new TreeSet<>(frozen), false);
            case CHECKING -> new MirrorChangeOverEffect.ReadAccess(new TreeSet<>(frozen));
            case CLEARING -> log.undone();
        };
    }

    private MirrorChangeOverEffect stored(ClusterImage image) {
        isStepStored = true;
        replacedAttempt = log.id();
        frozen.addAll(image.mirrors().progress(log.mirror()).frozen());
        return frozen.isEmpty() ? thawed(image) : enterPhase(Phase.THAWING, image);
    }

    private MirrorChangeOverEffect notStored(RequestFailedException failure, ClusterImage image) {
        if (cause.isEmpty()) {
            // The next undo starts from newer metadata.
            return new MirrorChangeOverEffect.Fail(failure);
        }
        if (!log.isStored()) {
            // No other broker knows of the freeze.
            return frozen.isEmpty() ? end() : enterPhase(Phase.THAWING, image);
        }
        if (failure.code().isRetriable()) {
            return end();
        }
        // A broker that was paused may have frozen topics after its successor had thawed them.
        frozen.removeIf(topic -> image.topic(topic)
                .flatMap(found -> image.mirrors().readOnlyLink(found.id()))
                .isEmpty());
        if (!frozen.isEmpty()
                && replacedAttempt != MirrorProgress.NO_ATTEMPT
                && image.mirrors().progress(log.mirror()).attempt().isEmpty()) {
            replacedAttempt = MirrorProgress.NO_ATTEMPT;
            return enterPhase(Phase.STORING, image);
        }
        return leaveToSuccessor();
    }

    private MirrorChangeOverEffect thawed(ClusterImage image) {
        return isStepStored ? enterPhase(Phase.CLEARING, image) : end();
    }

    private MirrorChangeOverEffect leaveToSuccessor() {
        frozen.clear();
        return end();
    }

    private MirrorChangeOverEffect retryLater(Phase next) {
        if (cause.isPresent()) {
            return end();
        }
        phase = next;
        isResultPending = false;
        return new MirrorChangeOverEffect.Wait(RETRY_MS);
    }

    private MirrorChangeOverEffect end() {
        if (cause.isEmpty()) {
            return new MirrorChangeOverEffect.Succeed(new TreeSet<>(), List.of(), MirrorLocalOffsets.NONE);
        }
        return new MirrorChangeOverEffect.Fail(
                frozen.isEmpty()
                        ? cause.get()
                        : cause.get()
                                .and("These topics may still have read.only=true at the source: "
                                        + Amount.some(List.copyOf(frozen))
                                        + (log.isStored() ? ". The mirror keeps trying to remove it" : "")));
    }
}
