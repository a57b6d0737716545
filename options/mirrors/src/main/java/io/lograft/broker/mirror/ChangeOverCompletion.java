package io.lograft.broker.mirror;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.OffsetGaps;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.CopyStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Works out the last command of a {@link MirrorChangeOver}, and what the operator must know about it. Pure.
 *
 * @param topics those that become writable
 * @param copies their partitions, which have stopped
 */
record ChangeOverCompletion(
        ClusterImage image, ChangeOverRequest request, SortedMap<String, TopicId> topics, List<CopyStatus> copies) {

    SortedMap<TopicId, List<Long>> endOffsets() {
        return byTopic(CopyStatus::getEndOffset);
    }

    /** The topics whose jump would be the same are left out, which keeps the command small. */
    SortedMap<TopicId, List<Long>> farSourceEnds() {
        SortedMap<TopicId, List<Long>> ends = byTopic(CopyStatus::getSourceEndOffset);
        ends.keySet()
                .retainAll(copies.stream()
                        .filter(copy -> request.isFailover()
                                && copy.getSourceEndOffset() / OffsetGaps.STEP > copy.getEndOffset() / OffsetGaps.STEP)
                        .map(copy -> topics.get(copy.getTopic()))
                        .toList());
        return ends;
    }

    private SortedMap<TopicId, List<Long>> byTopic(ToLongFunction<CopyStatus> offset) {
        SortedMap<TopicId, List<Long>> ends = new TreeMap<>();
        topics.values().forEach(id -> ends.put(id, new ArrayList<>()));
        copies.forEach(copy -> ends.get(topics.get(copy.getTopic())).add(offset.applyAsLong(copy)));
        return ends;
    }

    /** Returns sentences about the source's state. {@code open} has its topics that could not be made read-only. */
    List<String> notesOnWhatIsLeft(SortedSet<String> open) {
        List<String> notes = new ArrayList<>();
        if (!open.isEmpty()) {
            notes.add("the source still accepts records for " + Amount.some(List.copyOf(open))
                    + ". To find a producer that was forgotten there, run: "
                    + ShellCommand.lograft("mirror check").argument(request.mirror()));
        }
        if (request.isFailover() && !topics.isEmpty()) {
            notes.add(
                    "the source was not asked for its last records. What it accepted after the end offsets is missing here, and a"
                            + " transaction may be here only in part");
            notes.add(
                    "new records get offsets far above the end offsets, so these partitions reuse no offset of the source");
        }
        // A promotion is expected to leave its own topics read-only. The rest stays only if the mirror ends.
        List<String> left = image.mirrors().progress(request.mirror()).frozen().stream()
                .filter(topic -> topics.containsKey(topic) ? request.isFailover() : request.endsMirror())
                .toList();
        if (!left.isEmpty()) {
            notes.add("an earlier promotion may have left read.only=true on these topics of the source: "
                    + Amount.some(left));
        }
        return notes;
    }
}
