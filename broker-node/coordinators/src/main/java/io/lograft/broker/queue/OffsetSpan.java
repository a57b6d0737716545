package io.lograft.broker.queue;

import java.util.List;

/** The offsets from the first to the last, both included. */
public record OffsetSpan(long first, long last) {

    /** Adds offsets that are above all others in the list, and joins them to the last span if they follow it. */
    public static void append(List<OffsetSpan> spans, long first, long last) {
        if (!spans.isEmpty() && spans.getLast().last() + 1 == first) {
            spans.set(spans.size() - 1, new OffsetSpan(spans.getLast().first(), last));
        } else {
            spans.add(new OffsetSpan(first, last));
        }
    }
}
