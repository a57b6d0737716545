package io.lograft.client;

import java.util.List;

/**
 * The topics, groups and ACLs that a new mirror copies, or would copy in a dry run.
 *
 * @param groups the source's groups that have offsets for these topics
 * @param notes sentences for the operator
 */
public record MirrorPlan(List<Topic> topics, List<String> groups, int aclCount, List<String> notes) {

    /**
     * A topic of the source.
     *
     * @param action {@code create}, {@code mirrored} (already), {@code reverse} or {@code skip}
     * @param keptOffsets for {@code reverse}: where the records that both clusters share end in each partition
     * @param note why it is skipped, or which settings are not copied
     */
    public record Topic(String name, int partitionCount, String action, List<Long> keptOffsets, String note) {}
}
