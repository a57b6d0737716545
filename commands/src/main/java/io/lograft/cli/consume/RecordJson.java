package io.lograft.cli.consume;

import io.lograft.broker.report.Json;
import io.lograft.broker.text.RecordText;
import io.lograft.client.ConsumerRecord;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A record as {@code consume --output json} prints it. A key or value that is not valid UTF-8 goes in {@code keyBase64}
 * or {@code valueBase64}, and its plain field is null.
 */
public record RecordJson(
        String topic,
        int partition,
        long offset,
        long timestampMs,
        Optional<String> key,
        @Json.IfPresent Optional<String> keyBase64,
        @Json.Flat Value value,
        List<Header> headers,
        @Json.Flat Optional<Batch> batch) {

    record Value(Optional<String> value, @Json.IfPresent Optional<String> valueBase64) {
        static Value of(byte[] bytes) {
            Optional<byte[]> present = Optional.ofNullable(bytes);
            Optional<String> text = present.map(ByteBuffer::wrap).flatMap(RecordText::of);
            return new Value(
                    text, text.isPresent() ? Optional.empty() : present.map(Base64.getEncoder()::encodeToString));
        }
    }

    record Header(String key, @Json.Flat Value value) {}

    record Batch(String timestampType, int leaderEpoch) {}

    public static RecordJson of(ConsumerRecord record) {
        return of(record, Optional.empty());
    }

    /** Converts a record, including its timestamp type and leader epoch. */
    static RecordJson detailed(ConsumerRecord record) {
        String timestampType = record.isLogAppendTime() ? "LogAppendTime" : "CreateTime";
        return of(record, Optional.of(new Batch(timestampType, record.leaderEpoch())));
    }

    private static RecordJson of(ConsumerRecord record, Optional<Batch> batch) {
        Value key = Value.of(record.key());
        return new RecordJson(
                record.topic(),
                record.partition(),
                record.offset(),
                record.timestampMs(),
                key.value(),
                key.valueBase64(),
                Value.of(record.value()),
                record.headers().stream()
                        .map(header -> new Header(header.key(), Value.of(header.value())))
                        .toList(),
                batch);
    }
}
