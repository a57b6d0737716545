package io.lograft.client;

/**
 * A consumer's place in its group. A transaction commits offsets under it, so that the group can refuse those of a
 * consumer that has lost its partitions.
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
    /** For a reader that chooses its partitions itself. The group does not fence it. */
    public static GroupGeneration outside(String groupId) {
        return new GroupGeneration(groupId, "", "", -1);
    }
}
