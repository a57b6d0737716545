package io.lograft.broker.log.config;

import io.lograft.broker.budget.ProducerStateBudget;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.metadata.setting.StorageSettingTable;
import java.time.Duration;
import java.util.Map;

/**
 * Settings of one partition's log.
 *
 * @param segmentBytes a segment is closed before it grows beyond this ({@code log.segment.bytes})
 * @param segmentAge a segment is closed when its first append is this long ago ({@code log.roll.ms})
 * @param indexIntervalBytes log bytes between index entries ({@code log.index.interval.bytes})
 * @param producerExpiry a producer that appended nothing for this long is forgotten ({@code producer.id.expiration.ms})
 * @param producerBudget shared by all logs of the broker
 * @param timestamps whose clock stamps the records ({@code message.timestamp.type})
 */
public record LogConfig(
        int segmentBytes,
        Duration segmentAge,
        int indexIntervalBytes,
        LogTailCacheConfig tail,
        Duration producerExpiry,
        ProducerStateBudget producerBudget,
        Timestamps timestamps,
        CleanupConfig cleanup) {

    /** The clock that stamps the records. */
    public enum Timestamps {
        /** The producer's. */
        CREATE_TIME,
        /** The leader's, when it appends. */
        LOG_APPEND_TIME;

        /** The clock that a value of {@code message.timestamp.type} names. */
        public static Timestamps of(String value) {
            return value.equals(ProducedRecordSettingTable.LOG_APPEND_TIME) ? LOG_APPEND_TIME : CREATE_TIME;
        }
    }

    /** Holds about 7,000 committed offsets. */
    private static final int COORDINATOR_ROLL_BYTES_MIN = 512 << 10;

    private static final int COORDINATOR_ROLLS_PER_LOG = 8;

    /** The documented defaults. */
    public static final LogConfig DEFAULTS = new LogConfig(
            1 << 30,
            Duration.ofDays(7),
            4096,
            LogTailCacheConfig.DEFAULTS,
            Duration.ofDays(1),
            ProducerStateBudget.UNLIMITED,
            Timestamps.CREATE_TIME,
            CleanupConfig.DEFAULTS);

    public LogConfig {
        StorageSettingTable.SEGMENT_BYTES.require(segmentBytes);
        StorageSettingTable.ROLL_MS.require(segmentAge.toMillis());
        StorageSettingTable.INDEX_INTERVAL_BYTES.require(indexIntervalBytes);
        ProducedRecordSettingTable.PRODUCER_EXPIRY.require(producerExpiry.toMillis());
    }

    /**
     * When a segment is closed by its age: a record that has to be compacted by a time is in a closed segment by then.
     */
    public long rollAgeMs() {
        long age = segmentAge.toMillis();
        return cleanup.compacts() ? Math.min(age, cleanup.compaction().lagMaxMs()) : age;
    }

    /**
     * Returns the size at which a segment is closed. Compaction leaves out the active segment, so in a coordinator's log
     * that stays small beside the closed ones. If compaction stalls, the segments grow instead of their number.
     */
    public int rollBytes(long closedBytes) {
        long wanted = Math.max(COORDINATOR_ROLL_BYTES_MIN, closedBytes / COORDINATOR_ROLLS_PER_LOG);
        return isOfCoordinator() ? (int) Math.min(segmentBytes, wanted) : segmentBytes;
    }

    /** Returns true if a coordinator reads this whole log when it takes over. */
    public boolean isOfCoordinator() {
        return cleanup.compacts() && cleanup.compaction().isOfCoordinator();
    }

    public LogConfig withSegmentBytes(int bytes) {
        return new LogConfig(
                bytes, segmentAge, indexIntervalBytes, tail, producerExpiry, producerBudget, timestamps, cleanup);
    }

    public LogConfig withSegmentAge(Duration age) {
        return new LogConfig(
                segmentBytes, age, indexIntervalBytes, tail, producerExpiry, producerBudget, timestamps, cleanup);
    }

    public LogConfig withIndexIntervalBytes(int bytes) {
        return new LogConfig(
                segmentBytes, segmentAge, bytes, tail, producerExpiry, producerBudget, timestamps, cleanup);
    }

    public LogConfig withTailBytesMax(int bytes) {
        return withTail(new LogTailCacheConfig(bytes, tail.age(), tail.budget()));
    }

    public LogConfig withTail(LogTailCacheConfig other) {
        return new LogConfig(
                segmentBytes,
                segmentAge,
                indexIntervalBytes,
                other,
                producerExpiry,
                producerBudget,
                timestamps,
                cleanup);
    }

    public LogConfig withTimestamps(Timestamps type) {
        return new LogConfig(
                segmentBytes, segmentAge, indexIntervalBytes, tail, producerExpiry, producerBudget, type, cleanup);
    }

    public LogConfig withCleanup(CleanupConfig other) {
        return new LogConfig(
                segmentBytes, segmentAge, indexIntervalBytes, tail, producerExpiry, producerBudget, timestamps, other);
    }

    public LogConfig withProducerBudget(ProducerStateBudget budget) {
        return new LogConfig(
                segmentBytes, segmentAge, indexIntervalBytes, tail, producerExpiry, budget, timestamps, cleanup);
    }

    public LogConfig withProducerExpiry(Duration expiry) {
        return new LogConfig(
                segmentBytes, segmentAge, indexIntervalBytes, tail, expiry, producerBudget, timestamps, cleanup);
    }

    /** Returns this config with a layer of validated settings on top, which are under their topic keys. */
    public LogConfig with(Map<String, String> layer) {
        return new LogConfig(
                StorageSettingTable.SEGMENT_BYTES.ofTopic(layer).orElse(segmentBytes),
                StorageSettingTable.ROLL_MS
                        .ofTopic(layer)
                        .map(Duration::ofMillis)
                        .orElse(segmentAge),
                StorageSettingTable.INDEX_INTERVAL_BYTES.ofTopic(layer).orElse(indexIntervalBytes),
                tail,
                producerExpiry,
                producerBudget,
                ProducedRecordSettingTable.TIMESTAMP_TYPE
                        .ofTopic(layer)
                        .map(Timestamps::of)
                        .orElse(timestamps),
                cleanup.withLayer(layer));
    }
}
