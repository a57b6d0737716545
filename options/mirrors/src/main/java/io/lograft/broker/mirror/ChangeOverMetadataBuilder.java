package io.lograft.broker.mirror;

import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.MirrorProgress.Step;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Builds the cluster metadata changes that record each step of one attempt to promote or fail over a mirror
 * ({@link MirrorChangeOver}). Does no I/O.
 */
record ChangeOverMetadataBuilder(String mirror, long id, int broker) {

    /**
     * Returns true if another attempt at the promotion or failover has replaced this one. Call it only after this
     * attempt has stored a step.
     */
    boolean isReplaced(ClusterImage image) {
        return image.mirrors().progress(mirror).attemptId() != id;
    }

    /** {@code newlyFrozen} is added to the stored topics. */
    MirrorChange step(Step step, long replacedAttempt, Collection<TopicId> topics, SortedSet<String> newlyFrozen) {
        return new MirrorChange.TakeStep(
                mirror,
                replacedAttempt,
                new MirrorProgress.Attempt(id, broker, step, List.copyOf(topics), newlyFrozen));
    }

    MirrorChange complete(
            TopicLink.State state,
            SortedMap<TopicId, List<Long>> ends,
            boolean endsMirror,
            SortedMap<TopicId, List<Long>> sourceEnds,
            long wallMs) {
        return new MirrorChange.Complete(mirror, id, state, ends, endsMirror, sourceEnds, wallMs);
    }

    MirrorChange undone() {
        return new MirrorChange.Undone(mirror, id);
    }
}
