package io.lograft.client.core;

import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The SDK's snapshot of the cluster metadata: brokers, topics and partition leaders. Immutable; published to all
 * threads by one volatile write.
 *
 * @param clusterId empty before the first answer
 * @param index index of the newest metadata change in it
 * @param controllerId -1 while there is none
 */
public record ClientMetadataSnapshot(
        String clusterId, long index, int controllerId, Map<Integer, Broker> brokers, Map<String, Topic> topics) {
    /** Nothing is known yet. */
    public static final ClientMetadataSnapshot EMPTY = new ClientMetadataSnapshot("", 0, -1, Map.of(), Map.of());

    /**
     * A broker's advertised address and its rack, which is empty for none.
     *
     * @param isBlocked the controller has moved its leaderships away, because one of its network threads is stalled
     */
    public record Broker(
            int id,
            String host,
            int port,
            boolean isFenced,
            String rack,
            Optional<ServerAddress> external,
            boolean isBlocked) {}

    /**
     * A topic with its partitions, in order of their numbers.
     *
     * @param partitionsAddedMs when partitions were added, by the first number of each addition
     */
    public record Topic(
            String name,
            ClientTopicIncarnation incarnation,
            List<Partition> partitions,
            Map<Integer, Long> partitionsAddedMs) {

        public TopicId id() {
            return incarnation.id();
        }

        /** Returns true if the partition is known to have been added after this time. */
        public boolean isAddedAfter(int partition, long timeMs) {
            return partitionsAddedMs.entrySet().stream()
                    .anyMatch(added -> added.getKey() <= partition && added.getValue() > timeMs);
        }
    }

    /**
     * A partition's leader and in-sync replicas.
     *
     * @param leader -1 while there is none
     */
    public record Partition(int leader, int leaderEpoch, List<Integer> isr, OffsetGaps gaps) {}

    /**
     * Returns the brokers that a request to all brokers waits for. A blocked one counts as fenced, unless no other is
     * live.
     */
    public List<Integer> responsiveBrokers() {
        List<Broker> live =
                brokers.values().stream().filter(broker -> !broker.isFenced()).toList();
        boolean areAllBlocked = live.stream().allMatch(Broker::isBlocked);
        return live.stream()
                .filter(broker -> areAllBlocked || !broker.isBlocked())
                .map(Broker::id)
                .toList();
    }

    /** An in-sync follower in this rack; -1 if there is none, or if the leader is in that rack. */
    public int followerIn(String rack, Partition partition) {
        if (rack.isEmpty() || isIn(rack, partition.leader())) {
            return -1;
        }
        return partition.isr().stream().filter(id -> isIn(rack, id)).findFirst().orElse(-1);
    }

    private boolean isIn(String rack, int brokerId) {
        Broker broker = brokers.get(brokerId);
        return broker != null && !broker.isFenced() && broker.rack().equals(rack);
    }

    public Optional<Topic> topic(String name) {
        return Optional.ofNullable(topics.get(name));
    }

    /** The topic with this id; empty if it was deleted, even if another has its name now. */
    public Optional<Topic> topic(TopicId id) {
        return topics.values().stream().filter(topic -> topic.id().equals(id)).findFirst();
    }

    /** Returns the incarnation of the topic that has this name, or null if there is none. */
    public ClientTopicIncarnation incarnationOf(String name) {
        Topic topic = topics.get(name);
        return topic == null ? null : topic.incarnation();
    }

    /** Returns the incarnation of the topic that has this partition, or null if there is none. */
    public ClientTopicIncarnation incarnationOf(TopicPartition partition) {
        return absenceOf(partition) == null ? incarnationOf(partition.topic()) : null;
    }

    /** Returns the error for an unknown topic or partition, or null if the view has the partition. */
    public Failure absenceOf(TopicPartition partition) {
        Topic topic = topics.get(partition.topic());
        if (topic == null) {
            return new Failure(ErrorCode.UNKNOWN_TOPIC, "no topic '" + partition.topic() + "'");
        }
        int count = topic.partitions().size();
        return partition.partition() < count
                ? null
                : new Failure(
                        ErrorCode.UNKNOWN_PARTITION,
                        "topic '" + partition.topic() + "' has " + Amount.of(count, "partition") + ", no "
                                + partition.partition());
    }

    /** Returns a partition, which must be in the view. */
    public Partition partition(TopicPartition partition) {
        return topics.get(partition.topic()).partitions().get(partition.partition());
    }

    /** Returns the partition's offset gaps, or none if it is unknown. */
    public OffsetGaps gapsOf(TopicPartition partition) {
        return absenceOf(partition) == null ? partition(partition).gaps() : OffsetGaps.NONE;
    }

    public boolean isEmpty() {
        return clusterId.isEmpty();
    }
}
