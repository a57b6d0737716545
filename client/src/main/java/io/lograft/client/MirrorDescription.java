package io.lograft.client;

import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The options, state and copy progress of a mirror.
 *
 * @param options the options with which the mirror was created, except those that act only once
 * @param state {@code running}, {@code paused} or {@code ended}
 * @param groupCount the number of groups whose offsets are copied
 * @param offsetsAge how long ago this cluster's copy of the group offsets was read from the source; empty before the
 *     first copy
 * @param notes sentences about topics and groups that are not copied
 */
public record MirrorDescription(
        NewMirror options,
        String state,
        List<Partition> partitions,
        int groupCount,
        Optional<Duration> offsetsAge,
        List<String> notes) {

    /**
     * The copy of one partition. A value is empty if it is not known.
     *
     * @param state {@code mirroring}, {@code waiting}, {@code stopped}, {@code failed}, {@code promoted}, {@code
     *     failed-over}, or {@code unknown} if its leader did not answer
     * @param endOffset the offset after the copied records
     * @param sourceEndOffset the source's high watermark, when it last answered
     * @param lag the time since the copy last had all that the source had
     * @param note why it waits or has failed, or its last gap
     */
    public record Partition(
            TopicPartition partition,
            String state,
            OptionalLong endOffset,
            OptionalLong sourceEndOffset,
            Optional<Duration> lag,
            String note) {

        /** Returns how many offsets the copy was behind at the source's last response. */
        public OptionalLong lagRecords() {
            return endOffset.isPresent() && sourceEndOffset.isPresent()
                    ? OptionalLong.of(Math.max(0, sourceEndOffset.getAsLong() - endOffset.getAsLong()))
                    : OptionalLong.empty();
        }

        /** Returns true until a promotion or failover has made the partition writable. */
        public boolean isMirrored() {
            return !state.equals("promoted") && !state.equals("failed-over");
        }
    }

    public String name() {
        return options.name();
    }

    /** Returns the total lag of the mirrored partitions, or empty if it is unknown for one of them. */
    public OptionalLong lagRecords() {
        List<OptionalLong> lags = partitions.stream()
                .filter(Partition::isMirrored)
                .map(Partition::lagRecords)
                .toList();
        return lags.contains(OptionalLong.empty())
                ? OptionalLong.empty()
                : OptionalLong.of(
                        lags.stream().mapToLong(OptionalLong::getAsLong).sum());
    }

    /** Returns the greatest known time lag of any partition. */
    public Optional<Duration> lag() {
        return partitions.stream()
                .flatMap(partition -> partition.lag().stream())
                .max(Comparator.naturalOrder());
    }
}
