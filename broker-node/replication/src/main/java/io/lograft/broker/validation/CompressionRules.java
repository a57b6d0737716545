package io.lograft.broker.validation;

import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.record.BatchRecoder;
import io.lograft.record.Compression;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * A topic's compression settings, which determine the codec of its batches on disk.
 *
 * @param type {@code compression.type}; empty for {@code producer}, which keeps each batch's codec
 * @param levels the level for each codec when the broker compresses, such as {@code compression.gzip.level}
 * @param decompressedRecordBytesMax {@code max.decompressed.message.bytes}
 */
public record CompressionRules(
        Optional<Compression> type, Map<Compression, Integer> levels, int decompressedRecordBytesMax) {
    /** Value of {@code compression.type} that leaves batches as their producers made them. */
    public static final String PRODUCER = "producer";

    /** Value of {@code compression.type} for no codec, as Kafka has it; {@code none} means the same. */
    public static final String UNCOMPRESSED = "uncompressed";

    private static final Map<Compression, Setting<Integer>> LEVELS = Map.of(
            Compression.GZIP,
            ProducedRecordSettingTable.GZIP_LEVEL,
            Compression.LZ4,
            ProducedRecordSettingTable.LZ4_LEVEL,
            Compression.ZSTD,
            ProducedRecordSettingTable.ZSTD_LEVEL);

    /** Batches keep the codecs of their producers. */
    public static final CompressionRules DEFAULTS = new CompressionRules(
            Optional.empty(), Map.of(), ProducedRecordSettingTable.DECOMPRESSED_RECORD_BYTES_LIMIT);

    /** Throws IllegalArgumentException for a level that the codec does not have. */
    public CompressionRules {
        levels = Map.copyOf(levels);
        levels.forEach((codec, level) -> LEVELS.get(codec).require(level));
    }

    /** The codec that a value of {@code compression.type} names; empty for {@code producer}. */
    public static Optional<Compression> typeOf(String value) {
        return switch (value) {
            case PRODUCER -> Optional.empty();
            case UNCOMPRESSED -> Optional.of(Compression.NONE);
            default -> Optional.of(Compression.forLabel(value).orElseThrow());
        };
    }

    /** Returns these rules with a topic's overrides, which the quorum has already validated. */
    CompressionRules with(Map<String, String> topic) {
        Map<Compression, Integer> merged = new EnumMap<>(Compression.class);
        merged.putAll(levels);
        LEVELS.forEach((codec, setting) -> setting.ofTopic(topic).ifPresent(level -> merged.put(codec, level)));
        return new CompressionRules(
                ProducedRecordSettingTable.COMPRESSION_TYPE
                        .ofTopic(topic)
                        .map(CompressionRules::typeOf)
                        .orElse(type),
                merged,
                ProducedRecordSettingTable.DECOMPRESSED_RECORD_BYTES_MAX
                        .ofTopic(topic)
                        .orElse(decompressedRecordBytesMax));
    }

    /** The recoder that gives batches the topic's codec; empty where they keep their own. */
    Optional<BatchRecoder> recoder() {
        return type.map(codec -> new BatchRecoder(codec, levels.getOrDefault(codec, codec.levelDefault())));
    }
}
