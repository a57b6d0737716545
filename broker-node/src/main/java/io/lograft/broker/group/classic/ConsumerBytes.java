package io.lograft.broker.group.classic;

import io.lograft.broker.group.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the bytes that consumers send as their metadata and get as their assignment. Metadata are a version (int16),
 * names of topics, the assignor's bytes and, from version 1 on, owned partitions. An assignment begins with a version
 * and partitions.
 */
final class ConsumerBytes {
    private ConsumerBytes() {}

    /** Empty where the bytes are something else, as those of Connect's workers are. */
    static Optional<Set<String>> topics(Bytes metadata) {
        ByteBuffer fields = ByteBuffer.wrap(metadata.toArray());
        try {
            return fields.getShort() < 0 ? Optional.empty() : Optional.of(names(fields));
        } catch (BufferUnderflowException cutOff) {
            return Optional.empty();
        }
    }

    /** False where the member was told to give a partition up, which gets a reader only when the member joins again. */
    static boolean keepsAllItOwned(Bytes metadata, Bytes assignment) {
        ByteBuffer offered = ByteBuffer.wrap(metadata.toArray());
        ByteBuffer assigned = ByteBuffer.wrap(assignment.toArray());
        try {
            short version = offered.getShort();
            names(offered);
            take(offered, Math.max(0, offered.getInt()));
            assigned.getShort();
            return version == 0
                    || !offered.hasRemaining()
                    || partitions(assigned).containsAll(partitions(offered));
        } catch (BufferUnderflowException cutOff) {
            return false;
        }
    }

    private static Set<String> names(ByteBuffer fields) {
        Set<String> topics = new HashSet<>();
        for (int left = fields.getInt(); left > 0; left--) {
            topics.add(name(fields));
        }
        return topics;
    }

    private static Set<Map.Entry<String, Integer>> partitions(ByteBuffer fields) {
        Set<Map.Entry<String, Integer>> partitions = new HashSet<>();
        for (int topics = fields.getInt(); topics > 0; topics--) {
            String topic = name(fields);
            for (int left = fields.getInt(); left > 0; left--) {
                partitions.add(Map.entry(topic, fields.getInt()));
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
