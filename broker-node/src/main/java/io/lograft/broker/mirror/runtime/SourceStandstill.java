package io.lograft.broker.mirror.runtime;

import io.lograft.broker.mirror.MirrorException;
import io.lograft.broker.mirror.SourceCluster;
import io.lograft.broker.mirror.SourceView;
import io.lograft.broker.service.LinkSettings;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.CopyStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Watches whether anything is still written to some topics of a source, and makes them read-only there if the source
 * is a Lograft. For one thread.
 */
final class SourceStandstill {
    /** Kafka cannot refuse producers, so a quiet time is the only sign that they have stopped. */
    static final long QUIET_MS = 2_000;

    private final SourceCluster source;
    private final Set<String> topics;
    private final List<String> frozen = new ArrayList<>();
    private Map<TopicPartition, Long> ends = Map.of();
    private List<TopicPartition> lastMoved = List.of();
    private long movedAtMs;

    SourceStandstill(SourceCluster source, Set<String> topics) {
        this.source = source;
        this.topics = topics;
    }

    /** Sets {@code read.only} where the source has that setting. Returns what the operator should know. */
    List<String> freeze() {
        String key = SettingTable.READ_ONLY.topicKey();
        int broker = source.await(source.view(topics)).anyBroker();
        List<String> notes = new ArrayList<>();
        List<String> open = new ArrayList<>();
        new TreeMap<>(source.await(source.settings(broker, topics))).forEach((topic, settings) -> {
            // The setting does not stop a mirror of the source.
            boolean isMirrored = LinkSettings.parse(TopicLink.Origin.NO_ID, settings.values())
                    .filter(TopicLink::isReadOnly)
                    .isPresent();
            if (isMirrored || !settings.values().containsKey(key)) {
                open.add(topic);
            } else if (!Boolean.parseBoolean(settings.values().get(key))) {
                // If the answer is lost, the setting may have been made.
                frozen.add(topic);
                try {
                    source.await(source.alter(broker, topic, key, Optional.of("true")));
                } catch (MirrorException refused) {
                    notes.add(refused.getMessage());
                    open.add(topic);
                }
            }
        });
        if (!open.isEmpty()) {
            notes.add("the source still accepts records for " + Amount.some(open)
                    + ". Those that are written there from now on are not copied");
        }
        return notes;
    }

    /** Undoes {@link #freeze}. Returns the topics for which that failed. */
    List<String> thaw() {
        List<String> left = new ArrayList<>();
        for (String topic : frozen) {
            try {
                int broker = source.await(source.view(List.of())).anyBroker();
                source.await(source.alter(broker, topic, SettingTable.READ_ONLY.topicKey(), Optional.empty()));
            } catch (MirrorException failed) {
                left.add(topic);
            }
        }
        return left;
    }

    /** Asks the source again. Says what keeps its topics from standing still; empty once they do. */
    Optional<String> look(long nowMs) {
        SourceView view = source.await(source.view(topics));
        Map<TopicPartition, Long> stable = offsets(view, SourceCluster.Edge.LAST_STABLE_OFFSET);
        Map<TopicPartition, Long> now = offsets(view, SourceCluster.Edge.HIGH_WATERMARK);
        if (!now.equals(ends)) {
            lastMoved = differing(now, ends);
            movedAtMs = nowMs;
            ends = now;
        }
        if (nowMs - movedAtMs < QUIET_MS) {
            return Optional.of(
                    "producers still write to " + Amount.some(lastMoved) + " at the source; stop them first");
        }
        return stable.equals(now)
                ? Optional.empty()
                : Optional.of("a transaction is open in " + Amount.some(differing(now, stable)) + " at the source");
    }

    /** The partitions whose copy does not end where the source did at the last {@link #look}. */
    List<TopicPartition> behind(List<CopyStatus> copies) {
        return differing(
                ends, copies.stream().collect(Collectors.toMap(CopyStates::partition, CopyStatus::getEndOffset)));
    }

    private static List<TopicPartition> differing(Map<TopicPartition, Long> one, Map<TopicPartition, Long> other) {
        return one.keySet().stream()
                .filter(partition -> !one.get(partition).equals(other.get(partition)))
                .toList();
    }

    private Map<TopicPartition, Long> offsets(SourceView view, SourceCluster.Edge edge) {
        Map<Integer, List<TopicPartition>> byLeader = new HashMap<>();
        for (String topic : topics) {
            int count = view.topics().containsKey(topic)
                    ? view.topics().get(topic).leaders().size()
                    : 1;
            for (int number = 0; number < count; number++) {
                TopicPartition partition = new TopicPartition(topic, number);
                int leader = view.leader(partition)
                        .orElseThrow(() -> MirrorException.ofSource(view.absence(partition)))
                        .broker();
                byLeader.computeIfAbsent(leader, first -> new ArrayList<>()).add(partition);
            }
        }
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        byLeader.forEach((leader, led) -> offsets.putAll(source.await(source.offsets(leader, led, edge))));
        return offsets;
    }
}
