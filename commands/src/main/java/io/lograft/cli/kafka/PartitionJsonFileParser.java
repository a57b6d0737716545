package io.lograft.cli.kafka;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.text.JsonTrees;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Parses the JSON partition lists of {@code kafka-leader-election.sh} and {@code kafka-delete-records.sh}. Pure.
 *
 * <p>The whole file is checked before anything is done.
 */
final class PartitionJsonFileParser {
    private PartitionJsonFileParser() {}

    /**
     * A partition of the file.
     *
     * @param location names it in messages
     */
    record Item(String location, JsonNode fields) {
        String topic() {
            JsonNode topic = field("topic");
            if (!JsonTrees.isScalar(topic) || !topic.asText().matches("[A-Za-z0-9._-]+")) {
                throw new KafkaToolUsageException(location + ": \"topic\" is " + topic + ", not the name of a topic");
            }
            return topic.asText();
        }

        long partition() {
            return number("partition", 0, Integer.MAX_VALUE);
        }

        /** -1 stands for the high watermark. */
        long offset() {
            return number("offset", -1, Long.MAX_VALUE);
        }

        /** Reads a whole number. It also accepts 3.0 and "3", which spreadsheets and scripts write. */
        private long number(String name, long min, long max) {
            JsonNode value = field(name);
            String text = JsonTrees.isScalar(value) ? value.asText().strip() : "";
            if (text.matches("-?[0-9]{1,19}([.]0*)?")) {
                BigDecimal number = new BigDecimal(text);
                if (number.compareTo(BigDecimal.valueOf(min)) >= 0 && number.compareTo(BigDecimal.valueOf(max)) <= 0) {
                    return number.longValueExact();
                }
            }
            throw new KafkaToolUsageException(
                    location + ": \"" + name + "\" is " + value + ", not a whole number from " + min + " on");
        }

        private JsonNode field(String name) {
            if (!fields.has(name)) {
                throw new KafkaToolUsageException(location + " has no \"" + name + "\"");
            }
            return fields.get(name);
        }
    }

    /** Reads the entries, and rejects a duplicate partition. */
    static List<Item> read(String file, KafkaToolLookups lookups) {
        return read(file, lookups, false);
    }

    /** Reads the entries and drops duplicates, for files whose entries only name partitions. */
    static List<Item> readDistinct(String file, KafkaToolLookups lookups) {
        return read(file, lookups, true);
    }

    private static List<Item> read(String file, KafkaToolLookups lookups, boolean mayRepeat) {
        int count = 0;
        List<Item> items = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (JsonNode element : partitions(file, lookups.read(file))) {
            count++;
            String place = file + ": entry " + count;
            if (!element.isObject()) {
                throw new KafkaToolUsageException(place + " is not an object");
            }
            Item item = new Item(place, element);
            String name = item.topic() + "-" + item.partition();
            if (seen.add(name)) {
                items.add(item);
            } else if (!mayRepeat) {
                throw new KafkaToolUsageException(file + " names partition " + name + " twice");
            }
        }
        return items;
    }

    private static Iterable<JsonNode> partitions(String file, String text) {
        JsonNode document;
        try {
            document = JsonTrees.parse(text);
        } catch (IllegalArgumentException e) {
            throw new KafkaToolUsageException(file + " is not a JSON object with \"partitions\" at " + e.getMessage());
        }
        JsonNode partitions = document.path("partitions");
        if (!partitions.isArray()) {
            throw new KafkaToolUsageException(file + " is not a JSON object with \"partitions\"");
        }
        JsonNode version = document.get("version");
        if (version != null && !JsonTrees.write(version).matches("\"?1([.]0*)?\"?")) {
            throw new KafkaToolUsageException(file + " has version " + version + "; only version 1 is known");
        }
        return partitions;
    }
}
