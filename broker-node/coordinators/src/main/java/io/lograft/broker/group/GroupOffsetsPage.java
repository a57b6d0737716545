package io.lograft.broker.group;

import java.util.List;
import java.util.Optional;

/**
 * The offsets of some groups of a shard, in the order of their ids.
 *
 * @param groups in the first page, they are followed by an entry without offsets for each group of the shard that has
 *     pending transactions
 * @param nextGroup where the next page begins; empty in the last one
 */
public record GroupOffsetsPage(List<GroupOffsetsSummary> groups, Optional<String> nextGroup) {}
