package io.lograft.client;

/**
 * A consumer's group, member id and generation, like Kafka's {@code ConsumerGroupMetadata}. A transaction commits
 * offsets with it, so that the group can fence a consumer that has lost its partitions.
 *
 * <pre>{@code
 * producer.sendOffsets(consumer.groupGeneration(offsets.keySet()), offsets);
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param instanceId empty unless the member is static
 * @param generation the generation or member epoch
 */
public record GroupGeneration(String groupId, String memberId, String instanceId, int generation) {
    /** Returns the value for a consumer with manually assigned partitions. The group does not fence it. */
    public static GroupGeneration outside(String groupId) {
        return new GroupGeneration(groupId, "", "", -1);
    }
}
