package io.lograft.client;

import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the offset at which the last N records of each partition begin, as for {@code tail}. Transaction markers,
 * aborted records and compaction leave offsets without a record, so it reads back from the end in growing steps. Not
 * thread-safe.
 */
public final class LastRecords {
    private static final Duration POLL = Duration.ofMillis(20);

    private final Consumer consumer;
    private final Map<TopicPartition, Long> found = new HashMap<>();
    private final Map<TopicPartition, ScanRange> open = new HashMap<>();

    private LastRecords(Consumer consumer) {
        this.consumer = consumer;
    }

    /**
     * Returns the offset from which each partition has {@code count} records before its end, or its start if it has
     * fewer. After a timeout, fewer records may follow the offset. The consumer must be assigned the partitions; seek
     * it afterwards.
     */
    public static Map<TopicPartition, Long> find(
            Consumer consumer,
            long count,
            Map<TopicPartition, Long> starts,
            Map<TopicPartition, Long> ends,
            Duration timeout) {
        LastRecords search = new LastRecords(consumer);
        ends.forEach((partition, end) -> search.begin(partition, starts.get(partition), end, count));
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!search.open.isEmpty()
                && System.nanoTime() - deadlineNs < 0
                && !Thread.currentThread().isInterrupted()) {
            search.read();
        }
        consumer.resume(ends.keySet());
        return search.found;
    }

    private void begin(TopicPartition partition, long start, long end, long count) {
        long from = Math.max(start, consumer.gaps(partition).before(end, count));
        found.put(partition, from);
        if (from == start || count <= 0) {
            consumer.pause(List.of(partition));
        } else {
            open(partition, new ScanRange(start, from, end, count));
        }
    }

    private void open(TopicPartition partition, ScanRange range) {
        open.put(partition, range);
        consumer.seek(partition, range.from);
    }

    private void read() {
        for (ConsumerRecord record : consumer.poll(POLL)) {
            ScanRange range = open.get(record.topicPartition());
            if (range == null) {
                // The topic has got another partition, whose records must be read again.
                found.putIfAbsent(record.topicPartition(), record.offset());
            } else {
                range.add(record.offset());
            }
        }
        for (TopicPartition partition : List.copyOf(open.keySet())) {
            if (consumer.position(partition) >= open.get(partition).until) {
                finish(partition, open.remove(partition));
            }
        }
    }

    private void finish(TopicPartition partition, ScanRange read) {
        boolean isEnough = read.count >= read.wanted;
        found.put(partition, isEnough && !read.last.isEmpty() ? read.last.getFirst() : read.from);
        if (isEnough || read.from == read.logStart) {
            consumer.pause(List.of(partition));
        } else {
            OffsetGaps gaps = consumer.gaps(partition);
            long from = Math.max(
                    read.logStart, gaps.before(read.from, Math.max(1, 2 * gaps.countBetween(read.from, read.until))));
            open(partition, new ScanRange(read.logStart, from, read.from, read.wanted - read.count));
        }
    }

    /** The offsets that one step reads. */
    private static final class ScanRange {
        private final long logStart;
        private final long from;
        private final long until;
        private final long wanted;
        /** The offsets of the last records. Stays empty if the range cannot have too many. */
        private final ArrayDeque<Long> last = new ArrayDeque<>();

        private long count;

        ScanRange(long logStart, long from, long until, long wanted) {
            this.logStart = logStart;
            this.from = from;
            this.until = until;
            this.wanted = wanted;
        }

        void add(long offset) {
            if (offset >= until) {
                return;
            }
            count++;
            if (until - from > wanted) {
                last.addLast(offset);
                if (last.size() > wanted) {
                    last.removeFirst();
                }
            }
        }
    }
}
