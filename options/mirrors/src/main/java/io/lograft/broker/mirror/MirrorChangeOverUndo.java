package io.lograft.broker.mirror;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.invariant.Check;
import io.lograft.broker.mirror.ChangeOverActions.Access;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.MirrorProgress.Step;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Rolls back an attempt to switch from a source cluster to its mirror (a promotion or failover), after the attempt has
 * failed or its broker has died. Mirroring resumes, and the source topics that the attempt made read-only become
 * writable again.
 *
 * <p>It marks the attempt as UNDOING in the metadata, so that it cannot complete. Then it makes the source's topics
 * writable, and ends the attempt once none is read-only. It leaves the rest to any other attempt that takes over.
 *
 * <p>The source is changed only right after a successful write to the metadata, which proves that this broker still
 * reaches the quorum. Otherwise a broker that is cut off could make the source writable after another broker has
 * completed a promotion.
 *
 * <p>An interrupted attempt is not continued, because its operator may have gone, and topics must not become writable
 * unannounced.
 *
 * <p>It acts and waits only through {@link ChangeOverActions}. Owned by: its task.
 */
public final class MirrorChangeOverUndo {
    private static final long RETRY_MS = 5_000;

    private final ChangeOverActions actions;
    private final ChangeOverMetadataBuilder log;
    private final Collection<TopicId> topics;

    /** The topics that may still be read-only at the source. */
    private final SortedSet<String> frozen = new TreeSet<>();

    private long replacedAttempt;
    private boolean isStepStored;

    private MirrorChangeOverUndo(
            ChangeOverActions actions,
            ChangeOverMetadataBuilder log,
            Collection<TopicId> topics,
            long replacedAttempt) {
        this.actions = actions;
        this.log = log;
        this.topics = List.copyOf(topics);
        this.replacedAttempt = replacedAttempt;
    }

    /** Undoes a failed attempt as far as that works at once. Returns the cause, with the topics that may stay read-only. */
    static RequestFailedException tryOnce(
            ChangeOverActions actions,
            RequestFailedException cause,
            ChangeOverMetadataBuilder log,
            Collection<TopicId> topics,
            Set<String> frozen) {
        MirrorChangeOverUndo undo = new MirrorChangeOverUndo(actions, log, topics, log.id());
        undo.frozen.addAll(frozen);
        if (undo.takeCharge() && succeeds(undo::thaw) && succeeds(undo::forgetWritable) && undo.frozen.isEmpty()) {
            // If this fails, the attempt counts as abandoned.
            succeeds(undo::endAttempt);
        }
        return undo.frozen.isEmpty()
                ? cause
                : cause.and("These topics may still have read.only=true at the source: "
                        + Amount.some(List.copyOf(undo.frozen))
                        + ". The mirror keeps trying to remove it");
    }

    /**
     * Undoes an abandoned attempt, and retries until that succeeds or another attempt takes over. It throws
     * {@link RequestFailedException} if it cannot store its step, and the next undo then starts from newer metadata.
     */
    public static void ofAbandoned(ChangeOverActions actions, MirrorProgress progress, long id, BrokerId self) {
        ChangeOverMetadataBuilder log = new ChangeOverMetadataBuilder(progress.mirror(), id, self.value());
        new MirrorChangeOverUndo(actions, log, List.of(), progress.attemptId()).runUntilDone();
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

    private void runUntilDone() {
        while (isInCharge()) {
            storeStep();
            if (!succeeds(this::thaw)) {
                actions.sleep(RETRY_MS);
            }
            retry(this::forgetWritable);
            if (frozen.isEmpty()) {
                retry(this::endAttempt);
                return;
            }
            actions.sleep(RETRY_MS);
        }
    }

    /** Stores the step for the attempt's own broker, and returns whether that may change the source. */
    private boolean takeCharge() {
        try {
            storeStep();
            return true;
        } catch (RequestFailedException failure) {
            return !failure.code().isRetriable() && takeChargeOfLateFreeze();
        }
    }

    /** A broker that was paused may have frozen topics after its successor had thawed them. */
    private boolean takeChargeOfLateFreeze() {
        ClusterImage image = actions.image();
        frozen.removeIf(topic -> image.topic(topic)
                .flatMap(found -> image.mirrors().readOnlyLink(found.id()))
                .isEmpty());
        if (frozen.isEmpty()
                || replacedAttempt == MirrorProgress.NO_ATTEMPT
                || image.mirrors().progress(log.mirror()).attempt().isPresent()) {
            frozen.clear();
            return false;
        }
        replacedAttempt = MirrorProgress.NO_ATTEMPT;
        return takeCharge();
    }

    private void storeStep() {
        actions.submit(log.step(Step.UNDOING, replacedAttempt, topics, frozen));
        isStepStored = true;
        replacedAttempt = log.id();
        frozen.addAll(actions.image().mirrors().progress(log.mirror()).frozen());
    }

    private void thaw() {
        if (isInCharge() && !frozen.isEmpty()) {
            Check.that(isStepStored, "an undo makes the source writable before its step is stored");
            frozen.retainAll(actions.setReadOnly(new TreeSet<>(frozen), false).keySet());
        }
    }

    /** A change that the source has refused does not matter if the topic is writable anyway. */
    private void forgetWritable() {
        if (isInCharge() && !frozen.isEmpty()) {
            SortedMap<String, Access> access = actions.sourceAccess(new TreeSet<>(frozen));
            frozen.removeIf(topic -> access.get(topic) == Access.WRITABLE || access.get(topic) == Access.NOT_SETTABLE);
        }
    }

    private void endAttempt() {
        if (isStepStored && isInCharge()) {
            actions.submit(log.undone());
        }
    }

    /** An attempt that has taken over is responsible for the frozen topics too, so this one forgets them. */
    private boolean isInCharge() {
        boolean isReplaced = isStepStored && log.isReplaced(actions.image());
        if (isReplaced) {
            frozen.clear();
        }
        return !isReplaced;
    }

    private void retry(Runnable step) {
        while (!succeeds(step)) {
            actions.sleep(RETRY_MS);
        }
    }

    private static boolean succeeds(Runnable step) {
        try {
            step.run();
            return true;
        } catch (RequestFailedException failed) {
            return false;
        }
    }
}
