package io.lograft.broker.console;

import io.lograft.client.LograftException;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerOptions;
import io.lograft.client.ProducerRecord;
import io.lograft.client.RecordMetadata;
import io.lograft.model.FutureErrors;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/**
 * Handles the web console's requests that create, configure, grow or delete a topic, or produce a record to
 * it.
 */
record ConsoleTopicActions(ConsoleRequest visit) {
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(15);

    record Produced(int partition, long offset) {}

    void create() {
        ConsoleQueryParameters query = visit.query();
        Map<String, String> settings = new LinkedHashMap<>();
        query.pairs("settings")
                .forEach(pair -> settings.put(pair.getKey(), pair.getValue().strip()));
        visit.admin()
                .createTopic(new NewTopic(
                        query.required("topic"), query.count("partitions", 0), query.count("replicas", 0), settings));
    }

    /** Without the parameter "to", the topic goes back to the brokers' value. */
    void configure() {
        ConsoleQueryParameters query = visit.query();
        String name = query.required("setting");
        boolean isSet = query.values().containsKey("to");
        visit.admin()
                .alterTopic(
                        query.required("topic"),
                        isSet ? Map.of(name, query.text("to").strip()) : Map.of(),
                        isSet ? List.of() : List.of(name));
    }

    void grow() {
        ConsoleQueryParameters query = visit.query();
        query.required("partitions");
        visit.admin().addPartitions(query.required("topic"), query.count("partitions", 0));
    }

    void delete() {
        visit.admin().deleteTopic(visit.query().required("topic"));
    }

    Produced produce() {
        ProducerRecord record = record(visit.query());
        ProducerOptions options = ProducerOptions.builder()
                .blockTimeout(DELIVERY_TIMEOUT)
                .deliveryTimeout(DELIVERY_TIMEOUT)
                .build();
        try (Producer producer = visit.cluster().producer(options)) {
            RecordMetadata written = producer.send(record).join();
            return new Produced(written.partition(), written.offset());
        } catch (CompletionException failed) {
            throw FutureErrors.unwrap(failed) instanceof LograftException refused ? refused : failed;
        }
    }

    /** Builds the record from the form. An empty key becomes null. */
    static ProducerRecord record(ConsoleQueryParameters query) {
        byte[] key = query.text("key").isEmpty() ? null : bytes(query, "key");
        ProducerRecord record = ProducerRecord.of(query.required("topic"), key, bytes(query, "value"));
        for (Map.Entry<String, String> header : query.pairs("headers")) {
            record = record.withHeader(header.getKey(), header.getValue().getBytes(StandardCharsets.UTF_8));
        }
        long partition = query.number("partition", 0);
        if (partition < 0 || partition > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("partition is " + partition + ", which no topic has");
        }
        return query.text("partition").isEmpty() ? record : record.withPartition((int) partition);
    }

    private static byte[] bytes(ConsoleQueryParameters query, String name) {
        String text = query.text(name);
        return switch (query.text(name + "Format")) {
            case "", "text" -> text.getBytes(StandardCharsets.UTF_8);
            case "hex" -> hex(name, text.replaceAll("\\s", ""));
            case "null" -> null;
            default -> throw new IllegalArgumentException(name + "Format must be one of text, hex, null");
        };
    }

    private static byte[] hex(String name, String digits) {
        if (digits.length() % 2 != 0 || !digits.chars().allMatch(HexFormat::isHexDigit)) {
            throw new IllegalArgumentException("the " + name + " is not pairs of hexadecimal digits, such as 00 ff");
        }
        return HexFormat.of().parseHex(digits);
    }
}
