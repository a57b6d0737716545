package io.lograft.broker.mirror;

import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorProgress;
import io.lograft.metadata.command.MirrorProgress.Step;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Builds the cluster metadata changes that record each step of one attempt to promote or fail over a mirror
 * ({@link MirrorChangeOver}). Does no I/O.
 *
 * @param isStored true if the metadata can store the attempt's id and current step, which needs metadata version 6. If
 *     false, only each topic's mirroring state is changed, with one command per topic
 */
record ChangeOverMetadataBuilder(String mirror, long id, int broker, boolean isStored) {

    static ChangeOverMetadataBuilder of(ClusterImage image, String mirror, long id, int broker) {
        return new ChangeOverMetadataBuilder(mirror, id, broker, image.supports(Feature.MIRROR_PROGRESS));
    }

    /**
     * Returns true if another attempt at the promotion or failover has replaced this one. Call it only after this
     * attempt has stored a step.
     */
    boolean isReplaced(ClusterImage image) {
        return isStored && image.mirrors().progress(mirror).attemptId() != id;
    }

    /** {@code newlyFrozen} is added to the stored topics. */
    List<MirrorChange> step(
            Step step, long replacedAttempt, Collection<TopicId> topics, SortedSet<String> newlyFrozen) {
        if (isStored) {
            return List.of(new MirrorChange.TakeStep(
                    mirror,
                    replacedAttempt,
                    new MirrorProgress.Attempt(id, broker, step, List.copyOf(topics), newlyFrozen)));
        }
        TopicLink.State state = step == Step.STOPPING ? TopicLink.State.STOPPING : TopicLink.State.MIRRORING;
        return topics.stream()
                .<MirrorChange>map(topic -> new MirrorChange.Advance(topic, state, List.of()))
                .toList();
    }

    List<MirrorChange> complete(
            TopicLink.State state,
            SortedMap<TopicId, List<Long>> ends,
            boolean endsMirror,
            SortedMap<TopicId, List<Long>> sourceEnds,
            long wallMs) {
        if (isStored) {
            return List.of(new MirrorChange.Complete(mirror, id, state, ends, endsMirror, sourceEnds, wallMs));
        }
        List<MirrorChange> changes = new ArrayList<>();
        ends.forEach((topic, offsets) -> changes.add(new MirrorChange.Advance(topic, state, offsets)));
        if (endsMirror) {
            changes.add(new MirrorChange.Switch(mirror, Mirror.State.ENDED));
        }
        return changes;
    }

    List<MirrorChange> undone() {
        return isStored ? List.of(new MirrorChange.Undone(mirror, id)) : List.of();
    }
}
