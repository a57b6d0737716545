package io.lograft.client;

import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A mirror, and how far it is.
 *
 * @param options as it was created, without the features that act only once
 * @param state {@code running}, {@code paused} or {@code ended}
 * @param groupCount the groups whose offsets are copied
 * @param offsetsAge the time since the groups' offsets that are in effect here were read at the source; empty
 *     before the first copy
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

        /** The offsets that the source had, when it last answered, and the copy lacks. */
        public OptionalLong lagRecords() {
            return endOffset.isPresent() && sourceEndOffset.isPresent()
                    ? OptionalLong.of(Math.max(0, sourceEndOffset.getAsLong() - endOffset.getAsLong()))
                    : OptionalLong.empty();
        }

        /** False once the partition is writable. */
        public boolean isMirrored() {
            return !state.equals("promoted") && !state.equals("failed-over");
        }
    }

    public String name() {
        return options.name();
    }

    /** The sum over the mirrored partitions; empty if it is not known for one of them. */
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

    /** The greatest that is known of a partition. */
    public Optional<Duration> lag() {
        return partitions.stream()
                .flatMap(partition -> partition.lag().stream())
                .max(Comparator.naturalOrder());
    }
}
