package io.lograft.client;

import java.util.List;
import java.util.OptionalLong;

/**
 * The topics, groups and ACLs that a new mirror copies, or would copy in a dry run.
 *
 * @param groups the source's groups that have offsets for these topics
 * @param notes sentences for the operator
 * @param replacedOffsets for the way back: the offsets here that are given up
 * @param runningGroups for the way back: the groups whose members here must stop first
 */
public record MirrorPlan(
        List<Topic> topics,
        List<String> groups,
        int aclCount,
        List<String> notes,
        List<ReplacedOffset> replacedOffsets,
        List<String> runningGroups) {

    /**
     * A group's committed offset, or the offset of a queue's oldest unfinished record.
     *
     * @param restartOffset present if the topic has to be deleted, and the source has no offset in place of this one. Set
     *     the group to it once the mirror has recreated the topic
     * @param skippedCount the deleted records that the group skips, including markers and aborted records
     */
    public record ReplacedOffset(
            String group,
            boolean queue,
            String topic,
            int partition,
            long offset,
            OptionalLong restartOffset,
            long skippedCount) {}

    /**
     * A topic of the source.
     *
     * @param action {@code create}, {@code mirrored} (already), {@code reverse}, {@code recopy} or {@code skip}
     * @param keptOffsets for {@code reverse}: where the records that both clusters share end in each partition
     * @param note why it is skipped, or which settings are not copied
     */
    public record Topic(String name, int partitionCount, String action, List<Long> keptOffsets, String note) {}
}
