package io.lograft.broker.api.metadata;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.TopicDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The topics that differ between two images. All watches that go from the first image to the second share it, so each
 * topic is compared and encoded once. Owned by: metadata loop.
 */
final class TopicDifference {
    private final ClusterImage before;
    private final ClusterImage now;
    private final List<TopicId> changed;
    private final Map<TopicId, TopicDescription> encoded = new HashMap<>();

    /** Compares the topics that the records name, or all topics if there are no records. */
    TopicDifference(ClusterImage before, ClusterImage now, Optional<List<MetadataRecord>> records) {
        this.before = before;
        this.now = now;
        this.changed = records.map(all -> all.stream().flatMap(TopicDifference::topicOf))
                .orElseGet(() -> Stream.of(before, now)
                        .flatMap(image -> image.topics().stream())
                        .map(TopicImage::id))
                .distinct()
                .filter(id -> !before.topic(id).equals(now.topic(id)))
                .sorted()
                .toList();
    }

    private static Stream<TopicId> topicOf(MetadataRecord record) {
        return switch (record) {
            case MetadataRecord.TopicRecord topic -> Stream.of(topic.id());
            case MetadataRecord.RemoveTopicRecord removed -> Stream.of(removed.id());
            case MetadataRecord.PartitionRecord partition ->
                Stream.of(partition.id().topic());
            default -> Stream.empty();
        };
    }

    boolean isBetween(ClusterImage first, ClusterImage second) {
        return first.index() == before.index() && second.index() == now.index();
    }

    /** Returns the new and the changed topics that have a watched name. */
    List<TopicDescription> changed(Predicate<String> isWatched) {
        return changed.stream()
                .flatMap(id -> now.topic(id).stream())
                .filter(topic -> isWatched.test(topic.name()))
                .map(topic -> encoded.computeIfAbsent(
                        topic.id(),
                        id -> ClusterMetadataProtoEncoder.topic(topic).build()))
                .toList();
    }

    /** Returns the watched names that no topic has any more. */
    List<String> removed(Predicate<String> isWatched) {
        return changed.stream()
                .flatMap(id -> before.topic(id).stream())
                .map(TopicImage::name)
                .filter(name -> isWatched.test(name) && now.topic(name).isEmpty())
                .sorted()
                .toList();
    }
}
