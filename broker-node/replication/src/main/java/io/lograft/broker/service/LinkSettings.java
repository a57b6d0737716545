package io.lograft.broker.service;

import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The link of a topic, as settings that are shown and cannot be changed. A mirror in another cluster reads them, to
 * recognize a circle and to find the way back. Pure.
 */
public final class LinkSettings {
    private static final String NAME = "mirror.name";
    private static final String STATE = "mirror.state";
    private static final String CLUSTERS = "mirror.source.cluster.ids";
    private static final String TOPIC_ID = "mirror.source.topic.id";
    private static final String END_OFFSETS = "mirror.end.offsets";
    private static final String FAILED_PARTITIONS = "mirror.failed.partitions";

    private LinkSettings() {}

    /** Empty for a topic that was never mirrored. */
    public static SortedMap<String, String> of(ClusterImage image, TopicId topic) {
        SortedMap<String, String> settings = new TreeMap<>();
        image.mirrors().link(topic).ifPresent(link -> {
            settings.put(NAME, link.mirror());
            settings.put(STATE, link.state().word());
            settings.put(CLUSTERS, String.join(",", link.origin().clusterIds()));
            settings.put(TOPIC_ID, link.origin().topicId().toString());
            settings.put(END_OFFSETS, text(link.endOffsets()));
            settings.put(FAILED_PARTITIONS, text(link.findings().failures().keySet()));
        });
        settings.values().removeIf(String::isEmpty);
        return settings;
    }

    /** The link that another cluster shows for its topic; empty if it shows none that this version understands. */
    public static Optional<TopicLink> parse(TopicId topic, Map<String, String> settings) {
        if (!settings.keySet().containsAll(List.of(STATE, CLUSTERS, TOPIC_ID))) {
            return Optional.empty();
        }
        try {
            SortedMap<Integer, String> failures = new TreeMap<>();
            items(settings.getOrDefault(FAILED_PARTITIONS, ""))
                    .forEach(partition -> failures.put(Integer.valueOf(partition), ""));
            return Optional.of(new TopicLink(
                    topic,
                    settings.getOrDefault(NAME, ""),
                    new TopicLink.Origin(TopicId.parse(settings.get(TOPIC_ID)), items(settings.get(CLUSTERS))),
                    TopicLink.State.valueOf(
                            settings.get(STATE).toUpperCase(Locale.ROOT).replace('-', '_')),
                    items(settings.getOrDefault(END_OFFSETS, "")).stream()
                            .map(Long::valueOf)
                            .toList(),
                    new TopicLink.Findings(failures, new TreeMap<>())));
        } catch (IllegalArgumentException foreign) {
            return Optional.empty();
        }
    }

    private static String text(Collection<? extends Number> numbers) {
        return numbers.stream().map(Number::toString).collect(Collectors.joining(","));
    }

    private static List<String> items(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }
}
