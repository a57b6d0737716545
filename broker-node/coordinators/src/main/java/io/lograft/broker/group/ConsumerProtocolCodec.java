package io.lograft.broker.group;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reads and writes the subscriptions and assignments that classic consumers embed in JoinGroup and SyncGroup, like
 * Kafka's {@code ConsumerProtocol}.
 *
 * <p>A subscription (the member's metadata) is a version (int16), topic names, the assignor's user data and, from
 * version 1 on, owned partitions. An assignment is a version, partitions and user data.
 */
public final class ConsumerProtocolCodec {
    /** The protocol type of the groups that use these bytes. */
    public static final String PROTOCOL_TYPE = "consumer";

    /** A partition, identified by its topic's name. */
    public record NamedPartition(String topic, int partition) {
        /** Resolves names to partition ids, and drops partitions that do not exist. */
        public static SortedSet<PartitionId> resolve(
                Collection<NamedPartition> named, GroupCoordinatorTopicView topics) {
            SortedSet<PartitionId> partitions = new TreeSet<>();
            for (NamedPartition each : named) {
                topics.find(each.topic())
                        .filter(topic -> each.partition() >= 0 && each.partition() < topic.partitionCount())
                        .ifPresent(topic -> partitions.add(new PartitionId(topic.id(), each.partition())));
            }
            return partitions;
        }
    }

    /**
     * A member's decoded subscription.
     *
     * @param owned the partitions that it keeps reading while it rejoins
     */
    public record MemberMetadata(Set<String> topics, Set<NamedPartition> owned) {}

    /** A member's assignment. */
    public record MemberAssignment(Set<NamedPartition> partitions, boolean hasUserData) {}

    private ConsumerProtocolCodec() {}

    /** Decodes the subscribed topics. Returns empty for bytes in another format, such as those of Connect's workers. */
    public static Optional<Set<String>> topics(OpaqueBytes metadata) {
        return read(metadata, fields -> {
            version(fields);
            return names(fields);
        });
    }

    public static Optional<MemberMetadata> decodeMetadata(OpaqueBytes metadata) {
        return read(metadata, fields -> {
            short version = version(fields);
            Set<String> topics = names(fields);
            take(fields, Math.max(0, fields.getInt()));
            // Several clients call their bytes version 1, and end them where version 0 ends.
            return new MemberMetadata(topics, version == 0 || !fields.hasRemaining() ? Set.of() : partitions(fields));
        });
    }

    /** Decodes an assignment. Zero bytes mean that the group's leader assigned nothing. */
    public static Optional<MemberAssignment> decodeAssignment(OpaqueBytes assignment) {
        if (assignment.size() == 0) {
            return Optional.of(new MemberAssignment(Set.of(), false));
        }
        return read(assignment, fields -> {
            version(fields);
            return new MemberAssignment(partitions(fields), fields.hasRemaining() && fields.getInt() > 0);
        });
    }

    /** Returns false if the assignment revokes a partition, which then has no reader until the member rejoins. */
    public static boolean keepsAllItOwned(OpaqueBytes metadata, OpaqueBytes assignment) {
        return decodeMetadata(metadata)
                .flatMap(offer -> decodeAssignment(assignment)
                        .map(share -> share.partitions().containsAll(offer.owned())))
                .orElse(false);
    }

    /** Encodes the partitions that belong to these topics as an assignment of version 0, which every client reads. */
    public static OpaqueBytes encodeAssignment(
            Collection<PartitionId> partitions, List<String> topicNames, GroupCoordinatorTopicView topics) {
        Map<TopicId, List<PartitionId>> byTopic =
                partitions.stream().collect(Collectors.groupingBy(PartitionId::topic));
        List<GroupCoordinatorTopicView.Topic> assigned = topicNames.stream()
                .flatMap(name -> topics.find(name).stream())
                .filter(topic -> byTopic.containsKey(topic.id()))
                .toList();
        int namesBytes = assigned.stream()
                .mapToInt(topic -> Short.BYTES + utf8(topic).length + Integer.BYTES)
                .sum();
        ByteBuffer fields = ByteBuffer.allocate(Short.BYTES + namesBytes + (partitions.size() + 2) * Integer.BYTES);
        fields.putShort((short) 0).putInt(assigned.size());
        for (GroupCoordinatorTopicView.Topic topic : assigned) {
            byte[] name = utf8(topic);
            List<PartitionId> ofTopic = byTopic.get(topic.id());
            fields.putShort((short) name.length).put(name).putInt(ofTopic.size());
            ofTopic.forEach(partition -> fields.putInt(partition.partition()));
        }
        fields.putInt(-1).flip();
        return OpaqueBytes.of(take(fields, fields.remaining()));
    }

    private static byte[] utf8(GroupCoordinatorTopicView.Topic topic) {
        return topic.name().getBytes(StandardCharsets.UTF_8);
    }

    private static <T> Optional<T> read(OpaqueBytes bytes, Function<ByteBuffer, T> reader) {
        try {
            return Optional.of(reader.apply(ByteBuffer.wrap(bytes.toArray())));
        } catch (BufferUnderflowException malformed) {
            return Optional.empty();
        }
    }

    private static short version(ByteBuffer fields) {
        short version = fields.getShort();
        if (version < 0) {
            throw new BufferUnderflowException();
        }
        return version;
    }

    private static Set<String> names(ByteBuffer fields) {
        Set<String> topics = new HashSet<>();
        for (int left = fields.getInt(); left > 0; left--) {
            topics.add(name(fields));
        }
        return topics;
    }

    private static Set<NamedPartition> partitions(ByteBuffer fields) {
        Set<NamedPartition> partitions = new HashSet<>();
        for (int topics = fields.getInt(); topics > 0; topics--) {
            String topic = name(fields);
            for (int left = fields.getInt(); left > 0; left--) {
                partitions.add(new NamedPartition(topic, fields.getInt()));
            }
        }
        return partitions;
    }

    private static String name(ByteBuffer fields) {
        int length = fields.getShort();
        if (length <= 0) {
            throw new BufferUnderflowException();
        }
        return new String(take(fields, length), StandardCharsets.UTF_8);
    }

    private static byte[] take(ByteBuffer fields, int length) {
        if (length > fields.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        fields.get(bytes);
        return bytes;
    }
}
