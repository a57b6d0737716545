package io.lograft.client.core;

import java.util.List;
import java.util.Set;

/**
 * A full or incremental metadata update that a broker pushes to the SDK.
 *
 * @param index the metadata index that the client has reached after this update
 * @param isFull true if the update holds all metadata, and false if it holds only changes
 * @param removedBrokers the ids of the removed brokers
 * @param removedTopics the names of the removed topics
 */
public record ClientMetadataUpdate(
        long index,
        boolean isFull,
        String clusterId,
        int controllerId,
        List<ClientMetadataSnapshot.Broker> brokers,
        List<Integer> removedBrokers,
        List<ClientMetadataSnapshot.Topic> topics,
        List<String> removedTopics,
        Set<Long> hiddenMarks) {}
