package io.lograft.broker.validation;

import io.lograft.metadata.setting.ProducedRecordSettingTable;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The rules against which a broker validates the batches that producers send to one topic.
 *
 * @param batchBytesMax {@code max.message.bytes}: the maximum size of a batch, both as sent and as stored; at most
 *     {@link #BATCH_BYTES_LIMIT}
 * @param areKeysNeeded true for a compacted topic, where compaction would remove a record without a key
 * @param ban why the topic is read-only; empty if it is writable
 */
public record ProduceRules(
        int batchBytesMax,
        CompressionRules compression,
        TimestampRules timestamps,
        boolean areKeysNeeded,
        Optional<TopicReadOnlyReason> ban,
        TopicSchemaValidationRules schemas) {
    /** No batch is larger. The metadata of an earlier version may hold a greater setting. */
    public static final int BATCH_BYTES_LIMIT = ProducedRecordSettingTable.BATCH_BYTES_LIMIT;

    public ProduceRules {
        batchBytesMax = Math.min(batchBytesMax, BATCH_BYTES_LIMIT);
        Objects.requireNonNull(compression, "compression");
        Objects.requireNonNull(timestamps, "timestamps");
    }

    /** Creates rules for a writable topic that allows records without a key. */
    public static ProduceRules writable(int batchBytesMax, CompressionRules compression, TimestampRules timestamps) {
        return new ProduceRules(
                batchBytesMax, compression, timestamps, false, Optional.empty(), TopicSchemaValidationRules.NONE);
    }

    /** Returns a copy that requires keys, for a compacted topic. */
    public ProduceRules requiringKeys() {
        return new ProduceRules(batchBytesMax, compression, timestamps, true, ban, schemas);
    }

    /** Returns a copy with this write ban, or with none if it is empty. */
    public ProduceRules withWriteBan(Optional<TopicReadOnlyReason> other) {
        return new ProduceRules(batchBytesMax, compression, timestamps, areKeysNeeded, other, schemas);
    }

    /** Creates rules that limit only the batch size. */
    public static ProduceRules of(int batchBytesMax) {
        return ProduceRules.writable(batchBytesMax, CompressionRules.DEFAULTS, TimestampRules.ANY);
    }

    /**
     * These rules of the broker with a topic's own settings over them; the quorum has checked their values.
     *
     * @param isAppendTime the leader stamps the records, so the producers' timestamps are not checked
     */
    public ProduceRules with(Map<String, String> topic, boolean isAppendTime) {
        return new ProduceRules(
                ProducedRecordSettingTable.MESSAGE_BYTES_MAX.ofTopic(topic).orElse(batchBytesMax),
                compression.with(topic),
                isAppendTime ? TimestampRules.ANY : timestamps.with(topic),
                false,
                Optional.empty(),
                TopicSchemaValidationRules.of(topic));
    }
}
