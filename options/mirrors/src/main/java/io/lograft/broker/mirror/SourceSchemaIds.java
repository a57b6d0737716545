package io.lograft.broker.mirror;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import java.util.Collection;

/** Works out how far this cluster's schema ids must jump to pass those of a mirror's source. Pure. */
public final class SourceSchemaIds {
    private SourceSchemaIds() {}

    /**
     * Returns one jump more than the source has made. Its ids have jumped with the offsets of these copied topics, and no
     * schema from after that need be here.
     */
    public static int jumpCount(ClusterImage image, Collection<TopicId> topics) {
        return 1
                + topics.stream()
                        .flatMap(id -> image.topic(id).stream())
                        .mapToInt(topic -> topic.growth().gapsOf(0).bounds().size() / 2)
                        .max()
                        .orElse(0);
    }
}
