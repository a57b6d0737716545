package io.lograft.broker.access;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.text.JsonText;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;

/**
 * Writes the security audit log, one JSON document per line, and counts its events. Changes are always written. Other
 * repeated lines are suppressed for a while, so that a busy or retrying client does not bury the rest. Thread-safe.
 */
public final class AuditLogger {
    /** The kinds of audit lines, each with the time in which it is not repeated. */
    public enum Event {
        LOGIN(60_000),
        LOGIN_FAILED(1_000),
        RENEWED(60_000),
        USED(60_000),
        DENIED(1_000),
        WOULD_DENY(60_000),
        CHANGE(0),
        ACCESS_CHANGED(0),
        LEFT_OUT(0);

        private final long quietMs;

        Event(long quietMs) {
            this.quietMs = quietMs;
        }

        long quietMs() {
            return quietMs;
        }
    }

    private static final Set<Event> REFUSALS = Set.of(Event.LOGIN_FAILED, Event.DENIED, Event.WOULD_DENY);
    /** The most denials logged for one client per round, so that it cannot rotate other entries out of the files. */
    private static final int REFUSALS_MAX = 20;

    private static final int RECENT_ENTRIES_MAX = 10_000;
    private static final int TEXT_LENGTH_MAX = 600;
    private static final int DETAILS_LENGTH_MAX = 8_000;
    private static final Pattern SECRET_KEY = Pattern.compile("(?i)password|secret|jaas|keystore");

    private final AuditSink lines;
    private final Clock clock;
    private final Map<Map<String, String>, Long> quietUntilMs = new ConcurrentHashMap<>();
    private final Map<CallerIdentity, Integer> refusalCounts = new ConcurrentHashMap<>();
    private final Map<Event, LongAdder> counts = new ConcurrentHashMap<>();

    public AuditLogger(AuditSink lines, Clock clock) {
        this.lines = lines;
        this.clock = clock;
    }

    /** Logs an event. The details alternate between names and values, and must contain no secrets. */
    public void write(Event event, CallerIdentity who, String... details) {
        counts.computeIfAbsent(event, first -> new LongAdder()).increment();
        if (REFUSALS.contains(event) && refusalCounts.getOrDefault(who, 0) >= REFUSALS_MAX) {
            refusalCounts.merge(who, 1, Integer::sum);
            return;
        }
        Map<String, String> entry = new LinkedHashMap<>();
        entry.put("audit", event.name().toLowerCase(Locale.ROOT));
        entry.put("user", shortened(who.name()));
        entry.put("proof", who.proof().name().toLowerCase(Locale.ROOT));
        entry.put("host", who.host());
        if ((event == Event.LOGIN || event == Event.RENEWED) && !who.groups().isEmpty()) {
            entry.put("groups", shortened(who.groups().toString()));
        }
        for (int at = 0; at < details.length; at += 2) {
            // Only an authorized change gets a long line.
            entry.put(
                    details[at],
                    shortened(details[at + 1], event == Event.CHANGE ? DETAILS_LENGTH_MAX : TEXT_LENGTH_MAX));
        }
        if (event.quietMs == 0 || isFirstInQuietPeriod(entry, event)) {
            if (REFUSALS.contains(event)) {
                refusalCounts.merge(who, 1, Integer::sum);
            }
            lines.write(JsonText.write(json -> {
                json.writeStartObject();
                json.writeStringField(
                        "time", Instant.ofEpochMilli(clock.wallMs()).toString());
                for (Map.Entry<String, String> field : entry.entrySet()) {
                    json.writeStringField(field.getKey(), field.getValue());
                }
                json.writeEndObject();
            }));
        }
    }

    /** Completes once all earlier lines would survive the death of this process. */
    public CompletableFuture<Void> whenWritten() {
        return lines.whenWritten();
    }

    /** A setting as a line shows it. Kafka's tools may send secrets, whose values are left out. */
    public static String setting(String key, String value) {
        return key + "=" + (SECRET_KEY.matcher(key).find() ? "(hidden)" : value);
    }

    /** Ends a rate-limiting round, and logs how many denials of each client were suppressed. */
    void endRound() {
        for (CallerIdentity who : List.copyOf(refusalCounts.keySet())) {
            int more = refusalCounts.remove(who) - REFUSALS_MAX;
            if (more > 0) {
                write(Event.LEFT_OUT, who, "refusals", Integer.toString(more));
            }
        }
    }

    private boolean isFirstInQuietPeriod(Map<String, String> entry, Event event) {
        long nowMs = clock.nowMs();
        if (nowMs < quietUntilMs.getOrDefault(entry, nowMs)) {
            return false;
        }
        if (quietUntilMs.size() >= RECENT_ENTRIES_MAX) {
            quietUntilMs.clear();
        }
        quietUntilMs.put(entry, nowMs + event.quietMs);
        return true;
    }

    /** Returns the number of such events, including suppressed ones. */
    public double count(Event event) {
        return counts.computeIfAbsent(event, first -> new LongAdder()).doubleValue();
    }

    /** Truncates a text whose length a client controls. */
    static String shortened(String text) {
        return shortened(text, TEXT_LENGTH_MAX);
    }

    private static String shortened(String text, int lengthMax) {
        return text.length() <= lengthMax ? text : text.substring(0, lengthMax) + "…";
    }
}
