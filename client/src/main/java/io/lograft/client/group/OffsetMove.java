package io.lograft.client.group;

import io.lograft.model.TopicPartition;
import java.util.OptionalLong;

/**
 * A planned reset of a group's committed offset in one partition.
 *
 * <pre>{@code
 * for (OffsetMove move : admin.groups().plan("billing", OffsetTarget.earliest(), partitions)) {
 *     System.out.println(move.topicPartition() + ": " + move.before() + " -> " + move.after());
 * }
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param before the committed offset; empty for none
 * @param after the offset to be committed
 * @param bound whether the target was outside the log
 */
public record OffsetMove(TopicPartition topicPartition, OptionalLong before, long after, Bound bound) {

    /**
     * Whether the target was clamped to the start or the end of the log.
     *
     * <pre>{@code
     * boolean isAsAskedFor = move.bound() == OffsetMove.Bound.NONE;
     * }</pre>
     */
    public enum Bound {
        NONE,
        LOG_START,
        LOG_END
    }

    /** Returns the move to a target, clamped to the log. {@code committed} is null if there is no committed offset. */
    static OffsetMove to(TopicPartition partition, Long committed, long target, long logStart, long logEnd) {
        OptionalLong before = committed == null ? OptionalLong.empty() : OptionalLong.of(committed);
        if (target < logStart) {
            return new OffsetMove(partition, before, logStart, Bound.LOG_START);
        }
        return target > logEnd
                ? new OffsetMove(partition, before, logEnd, Bound.LOG_END)
                : new OffsetMove(partition, before, target, Bound.NONE);
    }
}
