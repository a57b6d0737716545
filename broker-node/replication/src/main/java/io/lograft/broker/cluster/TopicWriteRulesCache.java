package io.lograft.broker.cluster;

import io.lograft.metadata.image.ClusterImage;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Derives the {@link TopicWriteRules} of a topic once for each version of the metadata. It keeps only the rules of
 * topics that were asked for in one version. Thread-safe.
 */
public final class TopicWriteRulesCache {
    /** The reference is weak, so that a broker without further writes keeps no outdated metadata. */
    private record Version(WeakReference<ClusterImage> image, Map<String, TopicWriteRules> byTopic) {}

    private final Supplier<ClusterImage> images;
    private final ReplicaDefaults defaults;
    private volatile Version last = new Version(new WeakReference<>(null), Map.of());

    public TopicWriteRulesCache(Supplier<ClusterImage> images, ReplicaDefaults defaults) {
        this.images = images;
        this.defaults = defaults;
    }

    /** Returns the rules by the newest metadata, or empty if that has no such topic. */
    public Optional<TopicWriteRules> of(String name) {
        ClusterImage image = images.get();
        Version version = last;
        if (!version.image().refersTo(image)) {
            version = new Version(new WeakReference<>(image), new ConcurrentHashMap<>());
            last = version;
        }
        Map<String, TopicWriteRules> byTopic = version.byTopic();
        return image.topic(name)
                .map(topic -> byTopic.computeIfAbsent(name, first -> TopicWriteRules.of(image, topic, defaults)));
    }
}
