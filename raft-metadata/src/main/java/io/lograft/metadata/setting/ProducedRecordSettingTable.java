package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.oneOf;
import static io.lograft.metadata.setting.NumericSettingRange.ints;
import static io.lograft.metadata.setting.NumericSettingRange.intsFrom;
import static io.lograft.metadata.setting.NumericSettingRange.longsFrom;
import static io.lograft.metadata.setting.NumericSettingRange.millis;
import static io.lograft.metadata.setting.Setting.Change.AT_RUN_TIME;
import static io.lograft.metadata.setting.SettingSectionBuilder.DAY_MS;

import io.lograft.record.RecordBatch;
import java.time.Duration;

/**
 * Defines the broker and topic settings that control which produced records a leader accepts and how it stores them,
 * such as batch size, timestamps and compression.
 */
public final class ProducedRecordSettingTable {
    /** A value of {@link #TIMESTAMP_TYPE}. */
    public static final String LOG_APPEND_TIME = "LogAppendTime";

    /** No batch is larger: with its envelope it must fit a message of 16 MiB to every replica and reader. */
    public static final int BATCH_BYTES_LIMIT = RecordBatch.SIZE_BYTES_LIMIT;

    /** Kafka's default of {@link #DECOMPRESSED_RECORD_BYTES_MAX}, which stands for no limit. */
    public static final int DECOMPRESSED_RECORD_BYTES_LIMIT = Integer.MAX_VALUE - 8;

    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.RECORDS);

    public static final Setting<Integer> MESSAGE_BYTES_MAX = ROWS.broker(
                    "message.max.bytes", intsFrom(1).adjustedTo(1, BATCH_BYTES_LIMIT))
            .topicKey("max.message.bytes")
            .byDefault(1_048_588)
            .changes(AT_RUN_TIME)
            .described("The greatest size of a record batch, after compression. No batch can be larger than 16 MiB less"
                    + " 4 KiB. A request that sets more is refused by default. A greater value in a broker's file or in a mirror's"
                    + " source is lowered, with a warning.");

    public static final Setting<String> MESSAGE_BYTES_EXCESS = ROWS.broker(
                    "message.max.bytes.excess", oneOf("refuse", "lower"))
            .byDefault("refuse")
            .described("With lower, a request for a greater batch size than Lograft supports sets the greatest one.");

    public static final Setting<Integer> DECOMPRESSED_RECORD_BYTES_MAX = ROWS.broker(
                    "max.decompressed.message.bytes", ints(1, DECOMPRESSED_RECORD_BYTES_LIMIT))
            .sameTopicKey()
            .byDefault(DECOMPRESSED_RECORD_BYTES_LIMIT)
            .changes(AT_RUN_TIME)
            .described("A producer's compressed batch is refused if one of its records is larger than this after"
                    + " decompression. Stored records are not affected. No batch may expand to more than 64 MiB.");

    public static final Setting<String> TIMESTAMP_TYPE = ROWS.broker(
                    "message.timestamp.type", oneOf("CreateTime", LOG_APPEND_TIME))
            .sameTopicKey()
            .kafkaKey("log.message.timestamp.type")
            .byDefault("CreateTime")
            .changes(AT_RUN_TIME)
            .described(
                    "With CreateTime, records keep the producer's timestamp. With LogAppendTime, they get the time at"
                            + " which the leader appends them.");

    public static final Setting<Long> TIMESTAMP_BEFORE_MAX = ROWS.broker(
                    "message.timestamp.before.max.ms", longsFrom(0).orNoLimit())
            .sameTopicKey()
            .kafkaKey("log.message.timestamp.before.max.ms")
            .byDefault(Long.MAX_VALUE)
            .changes(AT_RUN_TIME)
            .described("With CreateTime, a record is refused if its timestamp is further behind the broker's clock than"
                    + " this.");

    public static final Setting<Long> TIMESTAMP_AFTER_MAX = ROWS.broker(
                    "message.timestamp.after.max.ms", longsFrom(0).orNoLimit())
            .sameTopicKey()
            .kafkaKey("log.message.timestamp.after.max.ms")
            .byDefault(3_600_000)
            .changes(AT_RUN_TIME)
            .described("With CreateTime, a record is refused if its timestamp is further ahead of the broker's clock"
                    + " than this.");

    public static final Setting<String> COMPRESSION_TYPE = ROWS.broker(
                    "compression.type", oneOf("producer", "uncompressed", "none", "gzip", "snappy", "lz4", "zstd"))
            .sameTopicKey()
            .byDefault("producer")
            .changes(AT_RUN_TIME)
            .described("The codec of the batches on disk. With producer, each batch keeps its codec. Otherwise the"
                    + " leader recompresses batches that arrive with another codec. The values uncompressed and none"
                    + " mean the same.");

    public static final Setting<Integer> GZIP_LEVEL = ROWS.broker("compression.gzip.level", ints(-1, 9))
            .sameTopicKey()
            .byDefault(-1)
            .changes(AT_RUN_TIME)
            .described("The level at which the leader compresses with gzip. -1 is the codec's default.");

    public static final Setting<Integer> LZ4_LEVEL = ROWS.broker("compression.lz4.level", ints(1, 17))
            .sameTopicKey()
            .byDefault(9)
            .changes(AT_RUN_TIME)
            .described("The level at which the leader compresses with lz4.");

    public static final Setting<Integer> ZSTD_LEVEL = ROWS.broker("compression.zstd.level", ints(-131_072, 22))
            .sameTopicKey()
            .byDefault(3)
            .changes(AT_RUN_TIME)
            .described("The level at which the leader compresses with zstd.");

    public static final Setting<Duration> PRODUCER_EXPIRY = ROWS.broker(
                    "producer.id.expiration.ms",
                    millis(1, Long.MAX_VALUE).adjustedTo(1_000, Long.MAX_VALUE).orNoLimit())
            .byDefault(DAY_MS)
            .changes(AT_RUN_TIME)
            .described("A partition forgets an idempotent producer that has not written to it for this long.");

    public static final Setting<Duration> PRODUCER_EXPIRY_MIN = ROWS.broker(
                    "producer.id.expiration.min.ms", millis(1_000, Integer.MAX_VALUE))
            .byDefault(600_000)
            .described("A broker that nears max.producer.states forgets idle producers early, but not before this time."
                    + " Keep it above the delivery timeout of your producers.");

    public static final Setting<Integer> PRODUCER_STATES_MAX = ROWS.broker(
                    "max.producer.states", ints(100, Integer.MAX_VALUE))
            .described(
                    "How many producer states a broker keeps before it slows down clients that create new producers. A"
                            + " producer has one state in each replica that it wrote to. The default is one for each 2 KiB of heap.");

    private ProducedRecordSettingTable() {}
}
