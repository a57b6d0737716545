package io.lograft.client.core;

import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;

/** Creates values of {@code ClientMetadataSnapshot} for tests, with defaults for the parts that a test does not care about. */
public final class ClientMetadataSnapshotFixture {
    private ClientMetadataSnapshotFixture() {}

    /** Creates a topic to which no partitions were added. */
    public static ClientMetadataSnapshot.Topic topic(
            String name, TopicId id, List<ClientMetadataSnapshot.Partition> partitions) {
        return new ClientMetadataSnapshot.Topic(name, new ClientTopicIncarnation(id, 0, 0), partitions, Map.of());
    }
}
