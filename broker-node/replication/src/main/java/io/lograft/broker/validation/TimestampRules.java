package io.lograft.broker.validation;

import io.lograft.metadata.setting.ProducedRecordSettingTable;
import java.util.Map;

/**
 * The limits on how far record timestamps may differ from the broker's clock. They do not apply with LogAppendTime.
 *
 * @param beforeMaxMs {@code message.timestamp.before.max.ms}: the limit into the past
 * @param afterMaxMs {@code message.timestamp.after.max.ms}: the limit into the future
 */
public record TimestampRules(long beforeMaxMs, long afterMaxMs) {
    /** Allows any age, and at most an hour into the future, as in Kafka 4. */
    public static final TimestampRules DEFAULTS = new TimestampRules(Long.MAX_VALUE, 3_600_000);

    /** No bounds. */
    public static final TimestampRules ANY = new TimestampRules(Long.MAX_VALUE, Long.MAX_VALUE);

    /** Throws IllegalArgumentException for a negative time. */
    public TimestampRules {
        ProducedRecordSettingTable.TIMESTAMP_BEFORE_MAX.require(beforeMaxMs);
        ProducedRecordSettingTable.TIMESTAMP_AFTER_MAX.require(afterMaxMs);
    }

    /** Returns these rules with a topic's overrides, which the quorum has already validated. */
    TimestampRules with(Map<String, String> topic) {
        return new TimestampRules(
                ProducedRecordSettingTable.TIMESTAMP_BEFORE_MAX.ofTopic(topic).orElse(beforeMaxMs),
                ProducedRecordSettingTable.TIMESTAMP_AFTER_MAX.ofTopic(topic).orElse(afterMaxMs));
    }

    /** The earliest timestamp allowed now. */
    long earliestMs(long nowMs) {
        return beforeMaxMs >= nowMs ? Long.MIN_VALUE : nowMs - beforeMaxMs;
    }

    /** The latest timestamp allowed now. */
    long latestMs(long nowMs) {
        return afterMaxMs >= Long.MAX_VALUE - nowMs ? Long.MAX_VALUE : nowMs + afterMaxMs;
    }
}
