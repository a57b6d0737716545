package io.lograft.cli.consume;

import io.lograft.client.Admin;
import io.lograft.client.Consumer;
import io.lograft.client.LastRecords;
import io.lograft.client.LograftException;
import io.lograft.client.OffsetAndTimestamp;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** The offset at which the CLI's {@code consume} command starts reading each partition. */
sealed interface ConsumeStartOffset {
    /** At the oldest record. */
    ConsumeStartOffset BEGINNING = new Beginning();
    /** At the next record to be written. */
    ConsumeStartOffset END = new End();

    /** Seeks the consumer to this start offset in each partition. */
    void seek(Consumer consumer, Admin admin, Collection<TopicPartition> partitions);

    /**
     * Reads {@code N}, {@code -N} for N records before the end, or one of the words that people use for the two ends.
     */
    static ConsumeStartOffset parse(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "earliest", "beginning", "start" -> BEGINNING;
            case "latest", "end" -> END;
            default -> {
                try {
                    long offset = Long.parseLong(text);
                    yield text.startsWith("-") ? new Last(-offset) : new At(offset);
                } catch (NumberFormatException e) {
                    throw new IllegalArgumentException(
                            "'" + text
                                    + "' is neither an offset, nor -N for the last N records, nor earliest or latest",
                            e);
                }
            }
        };
    }

    /** See {@link #BEGINNING}. */
    record Beginning() implements ConsumeStartOffset {
        @Override
        public void seek(Consumer consumer, Admin admin, Collection<TopicPartition> partitions) {
            consumer.seekToBeginning(partitions.toArray(TopicPartition[]::new));
        }
    }

    /** See {@link #END}. */
    record End() implements ConsumeStartOffset {
        @Override
        public void seek(Consumer consumer, Admin admin, Collection<TopicPartition> partitions) {
            consumer.seekToEnd(partitions.toArray(TopicPartition[]::new));
        }
    }

    /** At this offset of each partition. */
    record At(long offset) implements ConsumeStartOffset {
        /** Fails if the offset is out of range, because the consumer would silently continue at the log start. */
        @Override
        public void seek(Consumer consumer, Admin admin, Collection<TopicPartition> partitions) {
            Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
            Map<TopicPartition, Long> ends = admin.endOffsets(partitions, Isolation.UNCOMMITTED);
            for (TopicPartition p : partitions) {
                if (offset < starts.get(p) || offset > ends.get(p)) {
                    throw new LograftException(
                            ErrorCode.OFFSET_OUT_OF_RANGE,
                            "offset " + offset + " of " + p + ": the log starts at " + starts.get(p)
                                    + ", its high watermark is " + ends.get(p));
                }
            }
            partitions.forEach(p -> consumer.seek(p, offset));
        }
    }

    /** A number of records before the end of each partition, or at its start if it has fewer. */
    record Last(long count) implements ConsumeStartOffset {
        private static final Duration SEARCH_MAX = Duration.ofSeconds(10);

        @Override
        public void seek(Consumer consumer, Admin admin, Collection<TopicPartition> partitions) {
            Map<TopicPartition, Long> starts = consumer.beginningOffsets(partitions);
            LastRecords.find(consumer, count, starts, consumer.endOffsets(partitions), SEARCH_MAX)
                    .forEach(consumer::seek);
        }
    }

    /** At the first record of this time or a later one, or else at the end. */
    record Since(Instant time) implements ConsumeStartOffset {
        @Override
        public void seek(Consumer consumer, Admin admin, Collection<TopicPartition> partitions) {
            Map<TopicPartition, Long> times = new HashMap<>();
            partitions.forEach(p -> times.put(p, time.toEpochMilli()));
            Map<TopicPartition, OffsetAndTimestamp> found = consumer.offsetsForTimes(times);
            for (TopicPartition p : partitions) {
                if (found.containsKey(p)) {
                    consumer.seek(p, found.get(p).offset());
                } else {
                    consumer.seekToEnd(p);
                }
            }
        }
    }
}
