package io.lograft.client.group;

import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A consumer group with its members, committed offsets and lag.
 *
 * <pre>{@code
 * GroupDescription group = admin.groups().describe("billing");
 * long lag = group.partitions().stream().mapToLong(partition -> partition.lag().orElse(0)).sum();
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param state the group's state, as in {@link GroupListing}
 * @param kind the group's type, as in {@link GroupListing}
 * @param assignor the assignor in use, or empty while there is none
 * @param epoch the generation of a classic group, or otherwise the group epoch
 * @param coordinator the broker that coordinates the group
 * @param members the members, sorted by id
 * @param partitions the partitions that have a committed offset or an owner, sorted
 * @param waitsForRelease true if a Kafka Streams application with this id cannot join until it is released or reset
 */
public record GroupDescription(
        String groupId,
        String state,
        String kind,
        String assignor,
        int epoch,
        Coordinator coordinator,
        List<Member> members,
        List<Partition> partitions,
        boolean waitsForRelease) {

    public GroupDescription {
        members = List.copyOf(members);
        partitions = List.copyOf(partitions);
    }

    /**
     * The broker that coordinates a group.
     *
     * <pre>{@code
     * System.out.println(group.coordinator().address());
     * }</pre>
     *
     * @param address its advertised {@code host:port}
     */
    public record Coordinator(int brokerId, String address) {}

    /**
     * A member.
     *
     * <pre>{@code
     * group.members().forEach(member -> System.out.println(member.clientId() + " at " + member.host()));
     * }</pre>
     *
     * @param instanceId of a static member
     * @param clientId a name for people, may be empty
     * @param host where it connects from
     * @param joined empty where the coordinator does not know
     * @param partitions those that the member owns, in order
     * @param isOutOfCredit the member is a stream of the simple API whose client has no credit left
     */
    public record Member(
            String memberId,
            Optional<String> instanceId,
            String clientId,
            String host,
            int epoch,
            Optional<Instant> joined,
            List<TopicPartition> partitions,
            boolean isOutOfCredit) {}

    /**
     * The group's committed offset and lag in one partition. A value is also empty if the leader did not respond in
     * time.
     *
     * <pre>{@code
     * boolean isLate = partition.lagTime().map(age -> age.toSeconds() > 60).orElse(false);
     * }</pre>
     *
     * @param committed offset of the next record to process; empty where nothing is committed
     * @param logEnd the last stable offset
     * @param lag records between the two that were not deleted
     * @param lagTime how long ago the next record to process was written, by the clock of the leader; zero without a
     *     lag
     * @param memberId the owner
     * @param ownedSince empty for members of classic groups
     * @param highWatermark the end with the records of open transactions
     */
    public record Partition(
            TopicPartition topicPartition,
            OptionalLong committed,
            OptionalLong logEnd,
            OptionalLong lag,
            Optional<Duration> lagTime,
            Optional<String> memberId,
            Optional<Instant> ownedSince,
            OptionalLong highWatermark) {

        /** The lag up to the high watermark, which also grows behind an open transaction. */
        public OptionalLong totalLag() {
            if (lag.isEmpty() || highWatermark.isEmpty()) {
                return OptionalLong.empty();
            }
            long heldFrom = Math.max(committed.orElse(0), logEnd.orElse(0));
            return OptionalLong.of(lag.getAsLong() + Math.max(0, highWatermark.getAsLong() - heldFrom));
        }
    }
}
