package io.lograft.broker.report;

import io.lograft.model.Problem;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Follows the problems of a cluster over time: since when each kind exists, and which events their beginnings and ends make.
 * Pure, and not thread-safe.
 */
public final class FindingHistory {
    /** The events of the metadata tell enough about a restart or a failover that ends sooner. */
    static final long ANNOUNCED_AFTER_MS = 10_000;

    /** A sentence changes with its counts and errors, and is still the same problem. The broker is -1 for none. */
    private record Key(Problem kind, int broker) {}

    private final Map<Key, Long> firstSeenMs = new HashMap<>();
    private final Map<Key, Finding> announced = new LinkedHashMap<>();

    /** Takes the current problems, and returns the texts of the events that follow from them. */
    public List<String> update(List<Finding> problems, long wallMs) {
        Set<Key> current =
                problems.stream().flatMap(finding -> keys(finding).stream()).collect(Collectors.toSet());
        firstSeenMs.keySet().retainAll(current);
        current.forEach(key -> firstSeenMs.putIfAbsent(key, wallMs));

        List<String> events = new ArrayList<>(announced.entrySet().stream()
                .filter(entry -> !current.contains(entry.getKey()))
                .map(Map.Entry::getValue)
                .filter(finding -> keys(finding).stream().noneMatch(current::contains))
                .map(finding -> "resolved: " + finding.what())
                .distinct()
                .toList());
        announced.keySet().retainAll(current);
        for (Finding finding : problems) {
            List<Key> due = keys(finding).stream()
                    .filter(key -> wallMs - firstSeenMs.get(key) >= ANNOUNCED_AFTER_MS)
                    .toList();
            if (!announced.keySet().containsAll(due)) {
                events.add("problem: " + finding.sentence());
                due.forEach(key -> announced.put(key, finding));
            }
        }
        return events;
    }

    private static List<Key> keys(Finding finding) {
        return finding.brokers().isEmpty()
                ? List.of(new Key(finding.kind(), -1))
                : finding.brokers().stream()
                        .map(broker -> new Key(finding.kind(), broker))
                        .toList();
    }

    /** Returns when each kind of current problem was first seen. */
    public Map<Problem, Long> sinceMs() {
        Map<Problem, Long> byKind = new EnumMap<>(Problem.class);
        firstSeenMs.forEach((key, seenMs) -> byKind.merge(key.kind(), seenMs, Math::min));
        return byKind;
    }
}
