package io.lograft.client;

import io.lograft.client.transport.ClientLoop;
import io.lograft.client.transport.Session;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the SDK's producer reject a record whose delivery time is so late that retention would delete the record first.
 * A topic's retention is looked up for the first record that has a delivery time, and is cached for a minute. If the
 * lookup fails, the record is accepted. Thread-safe.
 */
final class DeliveryDelayChecker {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveryDelayChecker.class);
    private static final long LOOKUP_MS_MAX = 2_000;
    private static final long VALID_MS = 60_000;
    private static final long NO_LIMIT = -1;

    private record CachedRetention(long retentionMs, boolean usesAppendTime, long untilMs) {}

    private final Session session;
    private final Map<String, CachedRetention> topics = new ConcurrentHashMap<>();

    DeliveryDelayChecker(Session session) {
        this.session = session;
    }

    /**
     * Returns why the record must be rejected, or null if it may be sent. Retention counts from the record's timestamp.
     */
    Failure check(ProducerRecord record, long timestampMs) {
        CachedRetention known = topics.get(record.topic());
        if ((known == null || known.untilMs() < ClientLoop.nowMs()) && !session.isInLoop()) {
            known = lookUp(record.topic());
            topics.put(record.topic(), known);
        }
        if (known == null || known.retentionMs() == NO_LIMIT) {
            return null;
        }
        long nowMs = System.currentTimeMillis();
        return check(record, known.usesAppendTime() ? nowMs : timestampMs, known.retentionMs(), nowMs);
    }

    /**
     * Checks the delay against this retention, and returns null if it fits. A record that is already due always passes.
     */
    static Failure check(ProducerRecord record, long keptFromMs, long retentionMs, long nowMs) {
        long delayMs = record.deliverAtMs() - nowMs;
        if (delayMs <= 0 || record.deliverAtMs() - keptFromMs <= retentionMs) {
            return null;
        }
        String limit = "the retention.ms of topic '" + record.topic() + "', " + retentionMs;
        return new Failure(
                ErrorCode.INVALID_REQUEST,
                delayMs > retentionMs || record.timestampMs() == ProducerRecord.NOW
                        ? "a delay of " + delayMs + " ms is longer than " + limit
                                + ", so the record would be deleted before it is due"
                        : "the record's timestamp is " + Instant.ofEpochMilli(keptFromMs) + ", and " + limit
                                + ", counts from then, so the record would be deleted before it is due: leave out the timestamp, or raise retention.ms");
    }

    private CachedRetention lookUp(String topic) {
        Map<String, String> settings = new HashMap<>();
        try {
            new Operations(new AdminCalls(session, LOOKUP_MS_MAX))
                    .topicSettings(topic)
                    .forEach(setting -> settings.put(setting.name(), setting.value()));
        } catch (LograftException e) {
            LOG.debug("delays for topic {} are not checked against its retention", topic, e);
            // Each denial is written to the brokers' audit log.
            return new CachedRetention(
                    NO_LIMIT, false, e.code().isDenial() ? Long.MAX_VALUE : ClientLoop.nowMs() + VALID_MS);
        }
        String retention = settings.getOrDefault("retention.ms", "");
        boolean deletes = settings.getOrDefault("cleanup.policy", "").contains("delete");
        return new CachedRetention(
                deletes && retention.matches("[0-9]{1,18}") ? Long.parseLong(retention) : NO_LIMIT,
                "LogAppendTime".equals(settings.get("message.timestamp.type")),
                ClientLoop.nowMs() + VALID_MS);
    }
}
