package io.lograft.broker.vitals;

import io.lograft.metadata.control.SickBrokerDetectionSettings;
import java.util.ArrayDeque;
import java.util.Deque;

/** The sum of the amounts that were added within the last {@link SickBrokerDetectionSettings#WINDOW_MS}. For one thread. */
final class RecentSum {
    private record Entry(long amount, long timeMs) {}

    private final Deque<Entry> entries = new ArrayDeque<>();
    private long sum;

    void add(long amount, long nowMs) {
        sum = at(nowMs) + amount;
        entries.addLast(new Entry(amount, nowMs));
    }

    long at(long nowMs) {
        while (!entries.isEmpty() && nowMs - entries.getFirst().timeMs() >= SickBrokerDetectionSettings.WINDOW_MS) {
            sum -= entries.removeFirst().amount();
        }
        return sum;
    }
}
