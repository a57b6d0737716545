package io.lograft.it.transactions;

import io.lograft.it.transactions.Anomaly.Kind;
import io.lograft.it.transactions.Attempt.Result;
import io.lograft.it.transactions.Attempt.Write;
import io.lograft.it.transactions.History.FetchedOffsets;
import io.lograft.it.transactions.History.Reading;
import io.lograft.it.transactions.History.Seen;
import io.lograft.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the anomalies of a history. It is pure.
 *
 * <p>A transaction with an unknown result counts as committed if any consumer got any of its values, and otherwise as
 * aborted. That needs a write to an uncompacted topic in each transaction. The records of different transactions may
 * interleave in a partition, so the order of writes is no part of a cycle.
 */
final class HistoryChecker {
    private static final int NAMES_MAX = 10;

    private record Place(TopicPartition partition, long offset) {}

    private record Key(TopicPartition partition, String key) {}

    private final History history;
    private final Map<Long, Attempt> writers = new HashMap<>();
    private final List<Attempt> committed = new ArrayList<>();
    private final List<Anomaly> anomalies = new ArrayList<>();

    private HistoryChecker(History history) {
        this.history = history;
        Set<Long> seen = new HashSet<>();
        history.readings().forEach(reading -> reading.records().forEach(record -> seen.add(record.value())));
        for (Attempt attempt : history.attempts()) {
            attempt.writes().forEach(write -> writers.put(write.value(), attempt));
            boolean isSeen = attempt.writes().stream().anyMatch(write -> seen.contains(write.value()));
            if (attempt.result() == Result.COMMITTED || (attempt.result() == Result.UNKNOWN && isSeen)) {
                committed.add(attempt);
            }
        }
    }

    /** {@code commitsMin} says how many commits each client needs. One of them must include offsets. */
    static List<Anomaly> check(History history, Map<String, Integer> commitsMin) {
        HistoryChecker checker = new HistoryChecker(history);
        Set<Long> lasting = checker.lastingValues();
        for (Reading reading : history.readings()) {
            checker.checkIsolation(reading);
            checker.checkCompleteness(reading, lasting, checker.checkProgress(reading));
        }
        checker.checkPlaces();
        checker.checkGroupOffsets();
        checker.checkCycles();
        checker.checkFencing();
        commitsMin.forEach(checker::checkCommitCount);
        return checker.anomalies;
    }

    /** The committed values that compaction may not remove. */
    private Set<Long> lastingValues() {
        Set<Long> lasting = new HashSet<>();
        Map<Key, Long> newest = new HashMap<>();
        for (Attempt attempt : committed) {
            for (Write write : attempt.writes()) {
                if (history.compactedTopics().contains(write.partition().topic())) {
                    newest.put(new Key(write.partition(), write.key()), write.value());
                } else {
                    lasting.add(write.value());
                }
            }
        }
        lasting.addAll(newest.values());
        return lasting;
    }

    private void checkIsolation(Reading reading) {
        for (Seen record : reading.records()) {
            Attempt writer = writers.get(record.value());
            if (writer == null) {
                report(Kind.ABORTED_READ, reading.reader() + " got " + record + ", which no client sent");
            } else if (writer.result() == Result.ABORTED) {
                report(Kind.ABORTED_READ, reading.reader() + " got " + record + " of " + writer.name());
            } else if (record.time() < writer.endTime()) {
                report(Kind.EARLY_READ, reading.reader() + " got " + record + " while " + writer.name() + " was open");
            }
        }
    }

    /** Returns the partitions that were read to their end. */
    private Set<TopicPartition> checkProgress(Reading reading) {
        Map<TopicPartition, Long> last = new HashMap<>();
        for (Seen record : reading.records()) {
            Long before = last.put(record.partition(), record.offset());
            if (before != null && before >= record.offset()) {
                report(Kind.DUPLICATE, reading.reader() + " got " + record + " after offset " + before);
            }
        }
        Set<TopicPartition> finished = new HashSet<>();
        history.ends().forEach((partition, end) -> {
            long reached = last.getOrDefault(partition, -1L);
            if (reached >= end) {
                finished.add(partition);
            } else {
                report(Kind.STUCK_READER, reading.reader() + " is at " + reached + " of " + end + " in " + partition);
            }
        });
        return finished;
    }

    private void checkCompleteness(Reading reading, Set<Long> lasting, Set<TopicPartition> finished) {
        Set<Long> seen = new HashSet<>();
        reading.records().forEach(record -> seen.add(record.value()));
        for (Attempt attempt : committed) {
            List<Write> missing = attempt.writes().stream()
                    .filter(write -> finished.contains(write.partition()))
                    .filter(write -> lasting.contains(write.value()) && !seen.contains(write.value()))
                    .toList();
            if (!missing.isEmpty()) {
                boolean isPartlySeen = attempt.writes().stream().anyMatch(write -> seen.contains(write.value()));
                report(
                        isPartlySeen ? Kind.TORN_TRANSACTION : Kind.LOST_WRITE,
                        reading.reader() + " did not get " + missing + " of " + attempt.name());
            }
        }
    }

    private void checkPlaces() {
        Map<Long, Place> places = new HashMap<>();
        Map<Place, Long> values = new HashMap<>();
        for (Reading reading : history.readings()) {
            for (Seen record : reading.records()) {
                Place place = new Place(record.partition(), record.offset());
                Place other = places.putIfAbsent(record.value(), place);
                if (other != null && !other.equals(place)) {
                    report(Kind.DUPLICATE, reading.reader() + " got " + record + ", which is also at " + other);
                }
                claim(values, place, record.value());
            }
        }
        for (Attempt attempt : history.attempts()) {
            for (Write write : attempt.writes()) {
                Long offset = history.acknowledged().get(write.value());
                if (offset == null) {
                    continue;
                }
                Place place = new Place(write.partition(), offset);
                Place read = places.getOrDefault(write.value(), place);
                if (!read.equals(place)) {
                    report(Kind.OFFSET_DISAGREEMENT, write + " was acknowledged at " + offset + ", read at " + read);
                }
                claim(values, place, write.value());
            }
        }
    }

    private void claim(Map<Place, Long> values, Place place, long value) {
        Long other = values.putIfAbsent(place, value);
        if (other != null && other != value) {
            report(Kind.OFFSET_DISAGREEMENT, place + " holds both " + other + " and " + value);
        }
    }

    /** A group must have the offsets of its client's last committed transaction that sent any. */
    private void checkGroupOffsets() {
        Map<String, TreeMap<Long, Attempt>> byClient = new HashMap<>();
        for (Attempt attempt : committed) {
            if (!attempt.offsets().isEmpty()) {
                byClient.computeIfAbsent(attempt.client(), _ -> new TreeMap<>()).put(attempt.endTime(), attempt);
            }
        }
        for (FetchedOffsets fetched : history.fetchedOffsets()) {
            Map.Entry<Long, Attempt> last =
                    byClient.getOrDefault(fetched.client(), new TreeMap<>()).lowerEntry(fetched.time());
            Map<TopicPartition, Long> expected =
                    last == null ? Map.of() : last.getValue().offsets();
            if (!fetched.offsets().equals(expected)) {
                report(Kind.TORN_TRANSACTION, fetched + " differs from the last committed offsets, " + expected);
            }
        }
    }

    /** Removes each transaction once all whose values it read are removed. What remains is in or behind a cycle. */
    private void checkCycles() {
        Map<String, Set<String>> sources = new LinkedHashMap<>();
        Map<String, List<String>> readers = new HashMap<>();
        Deque<String> free = new ArrayDeque<>();
        committed.forEach(attempt -> sources.put(attempt.name(), new HashSet<>()));
        for (Attempt attempt : committed) {
            Set<String> own = sources.get(attempt.name());
            for (long value : attempt.reads()) {
                Attempt writer = writers.get(value);
                if (writer != null && sources.containsKey(writer.name()) && own.add(writer.name())) {
                    readers.computeIfAbsent(writer.name(), _ -> new ArrayList<>())
                            .add(attempt.name());
                }
            }
            if (own.isEmpty()) {
                free.add(attempt.name());
            }
        }
        while (!free.isEmpty()) {
            String name = free.remove();
            sources.remove(name);
            for (String reader : readers.getOrDefault(name, List.of())) {
                Set<String> remaining = sources.get(reader);
                remaining.remove(name);
                if (remaining.isEmpty()) {
                    free.add(reader);
                }
            }
        }
        if (!sources.isEmpty()) {
            report(
                    Kind.CYCLE,
                    "these read from one another: "
                            + sources.entrySet().stream().limit(NAMES_MAX).toList());
        }
    }

    private void checkFencing() {
        committed.stream()
                .filter(Attempt::isFenced)
                .forEach(attempt -> report(Kind.ZOMBIE_COMMIT, attempt.name() + " was committed"));
    }

    private void checkCommitCount(String client, int commitsMin) {
        List<Attempt> own = committed.stream()
                .filter(attempt -> attempt.client().equals(client) && attempt.result() == Result.COMMITTED)
                .toList();
        if (own.size() < commitsMin) {
            report(Kind.TOO_FEW_COMMITS, client + " committed " + own.size() + " times, and needs " + commitsMin);
        } else if (own.stream().allMatch(attempt -> attempt.offsets().isEmpty())) {
            report(Kind.TOO_FEW_COMMITS, client + " never committed offsets");
        }
    }

    private void report(Kind kind, String text) {
        anomalies.add(new Anomaly(kind, text));
    }
}
