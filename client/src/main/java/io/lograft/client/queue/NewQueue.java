package io.lograft.client.queue;

import io.lograft.model.DeadLetterTopicNames;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The definition of a queue, for {@link Queues#create}. By default it starts at the earliest record, reads only
 * committed transactions, and honours delivery delays. It tries a record 10 times, with a backoff from 1 second to 5
 * minutes, and then writes it to {@code dlq.NAME}. If a topic cannot have that name, it ends with a hash.
 *
 * <pre>{@code
 * cluster.queues().create(NewQueue.of("billing", "orders").withKeyOrder().withAttempts(5));
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param settings those that differ from the defaults
 */
public record NewQueue(String name, List<String> topics, Map<String, String> settings) {

    public NewQueue {
        topics = List.copyOf(topics);
        settings = Map.copyOf(settings);
    }

    public static NewQueue of(String name, String... topics) {
        return of(name, List.of(topics));
    }

    public static NewQueue of(String name, List<String> topics) {
        return new NewQueue(name, topics, Map.of());
    }

    /** Returns a copy that delivers each key's records in order, to one worker at a time. */
    public NewQueue withKeyOrder() {
        return withSetting(QueueKeys.ORDER, "key");
    }

    public NewQueue withAttempts(int count) {
        return withSetting(QueueKeys.ATTEMPTS, String.valueOf(count));
    }

    /** Returns a copy whose backoff doubles after each failed attempt, from {@code first} up to {@code longest}. */
    public NewQueue withBackoff(Duration first, Duration longest) {
        return withSetting(QueueKeys.BACKOFF, String.valueOf(first.toMillis()))
                .withSetting(QueueKeys.BACKOFF_MAX, String.valueOf(longest.toMillis()));
    }

    /**
     * Returns a copy with this dead-letter topic, which is created if it is missing. With an empty name, dead records
     * are only counted.
     */
    public NewQueue withDeadLetterTopic(String topic) {
        return withSetting(QueueKeys.DEAD_LETTER_TOPIC, topic);
    }

    public NewQueue withSetting(String key, String value) {
        Map<String, String> more = new HashMap<>(settings);
        more.put(key, value);
        return new NewQueue(name, topics, more);
    }

    /** Returns the settings that the queue gets in place of the brokers' defaults, unless {@link #settings} has them. */
    public Map<String, String> defaults() {
        return Map.of(
                QueueKeys.OFFSET_RESET, "earliest",
                QueueKeys.ISOLATION, "read_committed",
                QueueKeys.DELAYS, "true",
                QueueKeys.ATTEMPTS, "10",
                QueueKeys.BACKOFF, "1000",
                QueueKeys.BACKOFF_MAX, "300000",
                QueueKeys.DEAD_LETTER_TOPIC, DeadLetterTopicNames.of(name));
    }

    /** Returns the name of the dead-letter topic; empty if dead records are only counted. */
    public String deadLetterTopic() {
        return settings.getOrDefault(QueueKeys.DEAD_LETTER_TOPIC, DeadLetterTopicNames.of(name));
    }
}
