package io.lograft.broker.queue;

import java.util.List;

/** An inclusive range of offsets in a queue's partition. */
public record QueueOffsetRange(long first, long last) {

    /** Appends a range above all others in the list, and merges it with the last one if they are adjacent. */
    public static void append(List<QueueOffsetRange> spans, long first, long last) {
        if (!spans.isEmpty() && spans.getLast().last() + 1 == first) {
            spans.set(spans.size() - 1, new QueueOffsetRange(spans.getLast().first(), last));
        } else {
            spans.add(new QueueOffsetRange(first, last));
        }
    }
}
