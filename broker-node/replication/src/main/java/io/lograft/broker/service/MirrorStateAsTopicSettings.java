package io.lograft.broker.service;

import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Exposes a mirrored topic's source and mirroring state as read-only topic settings, such as {@code mirror.state}, and
 * parses the settings that another cluster exposes. A mirror reads these settings from its source cluster to detect
 * mirroring cycles, and to fail back (to copy in the opposite direction after a failover). Does no I/O.
 */
public final class MirrorStateAsTopicSettings {
    private static final String NAME = "mirror.name";
    private static final String STATE = "mirror.state";
    private static final String CLUSTERS = "mirror.source.cluster.ids";
    private static final String TOPIC_ID = "mirror.source.topic.id";
    private static final String END_OFFSETS = "mirror.end.offsets";
    private static final String FAILED_PARTITIONS = "mirror.failed.partitions";

    /** The oldest caught-up time of all partitions. */
    private static final String CAUGHT_UP = "mirror.caught.up.ms";

    /** The bounds of each partition's gaps, with semicolons between the partitions. */
    private static final String GAPS = "offset.gaps";

    private MirrorStateAsTopicSettings() {}

    /** Returns the settings for a topic. There are none if it was never mirrored and has no offset gaps. */
    public static SortedMap<String, String> of(ClusterImage image, TopicId topic) {
        SortedMap<String, String> settings = new TreeMap<>();
        image.mirrors().link(topic).ifPresent(link -> {
            settings.put(NAME, link.mirror());
            settings.put(STATE, link.state().word());
            settings.put(CLUSTERS, String.join(",", link.origin().clusterIds()));
            settings.put(TOPIC_ID, link.origin().topicId().toString());
            settings.put(END_OFFSETS, text(link.endOffsets()));
            settings.put(FAILED_PARTITIONS, text(link.findings().failures().keySet()));
            Collection<Long> times = link.findings().caughtUpAtMs().values();
            if (!link.isReadOnly()
                    && !times.isEmpty()
                    && times.size() == link.endOffsets().size()) {
                settings.put(CAUGHT_UP, Collections.min(times).toString());
            }
        });
        image.topic(topic)
                .map(found -> found.growth().offsetGaps().stream()
                        .map(gaps -> text(gaps.bounds()))
                        .collect(Collectors.joining(";")))
                // Kafka's protocol cannot carry longer strings.
                .filter(gaps -> gaps.length() <= Short.MAX_VALUE)
                .ifPresent(gaps -> settings.put(GAPS, gaps));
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
            List<Long> ends = items(settings.getOrDefault(END_OFFSETS, "")).stream()
                    .map(Long::valueOf)
                    .toList();
            SortedMap<Integer, Long> times = new TreeMap<>();
            if (settings.containsKey(CAUGHT_UP)) {
                IntStream.range(0, ends.size())
                        .forEach(partition -> times.put(partition, Long.valueOf(settings.get(CAUGHT_UP))));
            }
            return Optional.of(new TopicLink(
                    topic,
                    settings.getOrDefault(NAME, ""),
                    new TopicLink.Origin(TopicId.parse(settings.get(TOPIC_ID)), items(settings.get(CLUSTERS))),
                    TopicLink.State.valueOf(
                            settings.get(STATE).toUpperCase(Locale.ROOT).replace('-', '_')),
                    ends,
                    new TopicLink.Findings(failures, new TreeMap<>(), times),
                    new TreeMap<>()));
        } catch (IllegalArgumentException foreign) {
            return Optional.empty();
        }
    }

    /** The gaps that another cluster shows for its topic's partitions; empty if it shows none that this version understands. */
    public static List<OffsetGaps> parseGaps(Map<String, String> settings) {
        try {
            return Stream.ofNullable(settings.get(GAPS))
                    .flatMap(all -> Stream.of(all.split(";", -1)))
                    .map(bounds -> new OffsetGaps(
                            items(bounds).stream().map(Long::valueOf).toList()))
                    .toList();
        } catch (IllegalArgumentException foreign) {
            return List.of();
        }
    }

    private static String text(Collection<? extends Number> numbers) {
        return numbers.stream().map(Number::toString).collect(Collectors.joining(","));
    }

    private static List<String> items(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }
}
