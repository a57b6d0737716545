package io.lograft.broker.report;

import io.lograft.model.TopicPartition;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats partition offsets as one command-line argument: {@code orders:0=4,1=10,payments:0=7}. Pure. */
public final class PartitionOffsetsTextCodec {
    private static final Pattern ITEM = Pattern.compile("(?:([^:,=]+):)?([0-9]{1,9})=([0-9]{1,18})");

    private PartitionOffsetsTextCodec() {}

    /** Parses the offsets. Throws IllegalArgumentException for malformed text or a duplicate partition. */
    public static Map<TopicPartition, Long> parse(String text) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        String topic = null;
        for (String item : text.split(",", -1)) {
            Matcher parts = ITEM.matcher(item);
            if (!parts.matches() || (topic == null && parts.group(1) == null)) {
                throw new IllegalArgumentException("'" + item + "' is not like orders:0=4");
            }
            topic = parts.group(1) == null ? topic : parts.group(1);
            TopicPartition partition = new TopicPartition(topic, Integer.parseInt(parts.group(2)));
            if (offsets.put(partition, Long.parseLong(parts.group(3))) != null) {
                throw new IllegalArgumentException(partition + " is named twice");
            }
        }
        return offsets;
    }

    /** Formats offsets as {@link #parse} accepts them. */
    public static String write(Map<TopicPartition, Long> offsets) {
        StringBuilder text = new StringBuilder();
        String topic = null;
        for (Map.Entry<TopicPartition, Long> offset : new TreeMap<>(offsets).entrySet()) {
            text.append(text.isEmpty() ? "" : ",");
            if (!offset.getKey().topic().equals(topic)) {
                topic = offset.getKey().topic();
                text.append(topic).append(':');
            }
            text.append(offset.getKey().partition()).append('=').append(offset.getValue());
        }
        return text.toString();
    }
}
