package io.lograft.it.transactions;

import io.lograft.it.transactions.History.FetchedOffsets;
import io.lograft.it.transactions.History.Reading;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects the history from all workers, and gives them times and values. Thread-safe. */
final class HistoryRecorder {
    private final List<Attempt> attempts = new ArrayList<>();
    private final Map<Long, Long> acknowledged = new HashMap<>();
    private final List<Reading> readings = new ArrayList<>();
    private final List<FetchedOffsets> fetchedOffsets = new ArrayList<>();
    private long counter;

    /** A number above all earlier ones. It serves as a logical time, or as a unique value. */
    synchronized long next() {
        return ++counter;
    }

    synchronized void add(Attempt attempt) {
        attempts.add(attempt);
    }

    synchronized void add(Reading reading) {
        readings.add(reading);
    }

    synchronized void add(FetchedOffsets offsets) {
        fetchedOffsets.add(offsets);
    }

    synchronized void acknowledge(long value, long offset) {
        acknowledged.put(value, offset);
    }

    synchronized History history(Map<TopicPartition, Long> ends, Set<String> compactedTopics) {
        return new History(
                List.copyOf(attempts),
                Map.copyOf(acknowledged),
                List.copyOf(readings),
                List.copyOf(fetchedOffsets),
                ends,
                compactedTopics);
    }
}
