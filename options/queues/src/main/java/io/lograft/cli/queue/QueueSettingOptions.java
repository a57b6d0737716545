package io.lograft.cli.queue;

import io.lograft.cli.CliFailure;
import io.lograft.cli.DurationConverter;
import io.lograft.client.queue.QueueKeys;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/**
 * The options of {@code queue create} and {@code queue alter}. Each option is a shorthand for one or more of the
 * queue's settings.
 */
final class QueueSettingOptions {
    enum Order {
        KEY,
        NONE
    }

    @Option(
            names = "--order",
            paramLabel = "key|none",
            description = "With key, the records of a key are delivered in order, to one worker at a time.")
    private Order order;

    @Option(names = "--attempts", paramLabel = "N", description = "A record is dead after this many failed attempts.")
    private Integer attempts;

    @Option(
            names = "--backoff",
            paramLabel = "FIRST..LONGEST",
            description = "The pause after a failed attempt, such as 1s..5m. It doubles up to the longest."
                    + " One time gives a constant pause.")
    private String backoff;

    @Option(
            names = "--lease",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "A record goes to another worker if it is neither settled nor renewed for this long.")
    private Duration lease;

    @Option(names = "--dead-letter", paramLabel = "TOPIC", description = "The topic for dead records. It is created.")
    private String deadLetterTopic;

    @Option(names = "--no-dead-letter", description = "Only count dead records.")
    private boolean hasNoDeadLetters;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "Any setting of the queue, such as share.auto.offset.reset=latest; may be repeated.")
    private Map<String, String> configs = new LinkedHashMap<>();

    /** Returns the settings for the options that were given. Throws CliFailure if they contradict each other. */
    Map<String, String> settings() {
        Map<String, String> settings = new LinkedHashMap<>(configs);
        if (order != null) {
            put(settings, QueueKeys.ORDER, order.name().toLowerCase(Locale.ROOT));
        }
        if (attempts != null) {
            put(settings, QueueKeys.ATTEMPTS, attempts);
        }
        if (backoff != null) {
            putBackoff(settings);
        }
        if (lease != null) {
            put(settings, QueueKeys.LEASE, lease.toMillis());
        }
        if (deadLetterTopic != null) {
            put(settings, QueueKeys.DEAD_LETTER_TOPIC, deadLetterTopic);
        }
        if (hasNoDeadLetters) {
            put(settings, QueueKeys.DEAD_LETTER_TOPIC, "");
        }
        return settings;
    }

    private void putBackoff(Map<String, String> settings) {
        int dots = backoff.indexOf("..");
        long firstMs = backoffMs(dots < 0 ? backoff : backoff.substring(0, dots));
        long longestMs = dots < 0 ? firstMs : backoffMs(backoff.substring(dots + 2));
        if (firstMs > longestMs) {
            throw new CliFailure(CliFailure.USAGE, "--backoff " + backoff + ": the first pause is above the longest");
        }
        put(settings, QueueKeys.BACKOFF, firstMs);
        put(settings, QueueKeys.BACKOFF_MAX, longestMs);
    }

    private static long backoffMs(String text) {
        try {
            return new DurationConverter().convert(text).toMillis();
        } catch (TypeConversionException wrong) {
            throw new CliFailure(CliFailure.USAGE, "--backoff: " + wrong.getMessage());
        }
    }

    private static void put(Map<String, String> settings, String key, Object value) {
        if (settings.put(key, value.toString()) != null) {
            throw new CliFailure(CliFailure.USAGE, "two options set " + key + "; give only one of them");
        }
    }
}
