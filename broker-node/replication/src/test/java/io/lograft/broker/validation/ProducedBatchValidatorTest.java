package io.lograft.broker.validation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.BatchVerdict;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.RecordFault;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ProducedBatchValidatorTest {
    private static final long NOW = 1_700_000_000_000L;
    private static final ProduceRules BROKER =
            ProduceRules.writable(1 << 20, CompressionRules.DEFAULTS, TimestampRules.DEFAULTS);

    private static ProducedBatchValidator check(String... topic) {
        return new ProducedBatchValidator(BROKER.with(settings(topic), false));
    }

    private static Map<String, String> settings(String... topic) {
        Map<String, String> settings = new java.util.HashMap<>();
        for (int i = 0; i < topic.length; i += 2) {
            settings.put(topic[i], topic[i + 1]);
        }
        return settings;
    }

    private static ByteBuffer batch(Compression codec, long timestampMs) {
        BatchBuilder builder = new BatchBuilder(1 << 20);
        for (int i = 0; i < 20; i++) {
            builder.append(
                    timestampMs + i,
                    ("key " + i).getBytes(UTF_8),
                    "some value ".repeat(40).getBytes(UTF_8));
        }
        return ByteBuffer.wrap(builder.build(BatchOptions.idempotent(codec, 9, (short) 1, 7)));
    }

    @ParameterizedTest
    @EnumSource(value = Compression.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void aTopicWithSchemasDecompressesABatchOnce(Compression codec) {
        ProducedBatchValidator check = check("confluent.value.schema.validation", "true");
        ByteBuffer bytes = batch(codec, NOW);
        RecordBatch shared = check.forAllChecks(RecordBatch.at(bytes, 0));

        // A second decompression would fail now.
        bytes.put(BatchHeader.SIZE_BYTES, new byte[bytes.limit() - BatchHeader.SIZE_BYTES]);

        assertThat(check.finish(shared, NOW).fault()).isEmpty();
        assertThat(check("compression.type", "uncompressed").finish(shared, NOW).fault())
                .isEmpty();
        RecordCursor records = shared.records();
        for (int i = 0; i < 20; i++) {
            assertThat(records.advance()).isTrue();
            assertThat(records.record().key()).asString(UTF_8).isEqualTo("key " + i);
        }
        RecordBatch damaged = check.forAllChecks(RecordBatch.at(bytes, 0));
        assertThat(check.finish(damaged, NOW).fault()).isPresent();
    }

    @ParameterizedTest
    @EnumSource(Compression.class)
    void aCompactedTopicTakesNoRecordWithoutAKey(Compression codec) {
        BatchBuilder builder = new BatchBuilder(1 << 20);
        builder.append(NOW, "key".getBytes(UTF_8), null);
        builder.append(NOW, null, "value".getBytes(UTF_8));
        ByteBuffer batch = ByteBuffer.wrap(builder.build(BatchOptions.plain(codec)));
        assertThat(new ProducedBatchValidator(BROKER)
                        .finish(RecordBatch.at(batch, 0), NOW)
                        .fault())
                .isEmpty();
        ProducedBatchValidator check = new ProducedBatchValidator(BROKER.requiringKeys());
        assertThat(check.faultyRecords(RecordBatch.at(batch, 0), NOW))
                .extracting(RecordFault::index)
                .containsExactly(1);
        assertThat(check.finish(RecordBatch.at(batch, 0), NOW).fault()).hasValueSatisfying(fault -> {
            assertThat(fault.code()).isEqualTo(ErrorCode.INVALID_REQUEST);
            assertThat(fault.message()).contains("record 1 of the batch has no key");
        });
        assertThat(check.finish(RecordBatch.at(batch(codec, NOW), 0), NOW).fault())
                .isEmpty();
    }

    @Test
    void recordsAreBlamedWithoutDecompressingTheBatchAsAWhole() {
        byte[] value = new byte[1 << 20];
        BatchBuilder builder = new BatchBuilder(Integer.MAX_VALUE);
        for (int i = 0; i < 8; i++) {
            builder.append(i == 7 ? NOW + 86_400_000 : NOW, null, value);
        }
        RecordBatch batch = RecordBatch.at(ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.GZIP))), 0);
        ProducedBatchValidator check = new ProducedBatchValidator(BROKER);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        List<RecordFault> faults = check.faultyRecords(batch, NOW);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(faults).extracting(RecordFault::index).containsExactly(7);
        assertThat(allocated).isLessThan(4 << 20);
    }

    private static List<String> values(ByteBuffer batch) {
        List<String> values = new ArrayList<>();
        RecordCursor records = RecordBatch.at(batch, batch.position()).records();
        while (records.advance()) {
            values.add(records.record().timestampMs() + " "
                    + new String(records.record().key(), UTF_8));
        }
        assertThat(records.fault()).isEmpty();
        return values;
    }

    @ParameterizedTest
    @EnumSource
    void byDefaultABatchKeepsItsCodecAndItsBytes(Compression codec) {
        ByteBuffer batch = batch(codec, NOW);
        RecordBatch sent = RecordBatch.at(batch, 0);
        BatchVerdict verdict = check().finish(sent, NOW);

        assertThat(verdict.fault()).isEmpty();
        assertThat(verdict.batch()).isSameAs(sent);
        assertThat(check().isCostly(BatchHeader.read(batch, 0))).isEqualTo(codec != Compression.NONE);
    }

    @ParameterizedTest
    @CsvSource({"uncompressed, NONE", "none, NONE", "gzip, GZIP", "snappy, SNAPPY", "lz4, LZ4", "zstd, ZSTD"})
    void aTopicsCodecIsGivenToBatchesThatHaveAnotherOne(String type, Compression expected) {
        ProducedBatchValidator check = check("compression.type", type);
        for (Compression codec : Compression.values()) {
            ByteBuffer batch = batch(codec, NOW);
            RecordBatch sent = RecordBatch.at(batch, 0);
            BatchVerdict verdict = check.finish(sent, NOW);

            assertThat(verdict.fault()).isEmpty();
            BatchHeader header = verdict.batch().header();
            assertThat(header.codecBits()).isEqualTo(expected.bits());
            assertThat(header.baseSequence()).isEqualTo(7);
            assertThat(values(verdict.batch().bytes())).isEqualTo(values(batch));
            if (codec == expected) {
                assertThat(verdict.batch()).isSameAs(sent);
            } else {
                assertThat(verdict.batch()).isNotSameAs(sent);
            }
            assertThat(check.checkFrame(verdict.batch().bytes()).fault()).isEmpty();
            assertThat(check.isCostly(BatchHeader.read(batch, 0)))
                    .isEqualTo(codec != Compression.NONE || expected != Compression.NONE);
        }
    }

    @Test
    void theLevelIsTheTopicsOrTheBrokers() {
        CompressionRules broker = new CompressionRules(
                Optional.of(Compression.ZSTD), Map.of(Compression.ZSTD, 7, Compression.GZIP, 2), 1);
        assertThat(broker.recoder().orElseThrow().level()).isEqualTo(7);
        assertThat(broker.with(Map.of("compression.zstd.level", "-3"))
                        .recoder()
                        .orElseThrow()
                        .level())
                .isEqualTo(-3);
        assertThat(broker.with(Map.of("compression.type", "gzip"))
                        .recoder()
                        .orElseThrow()
                        .level())
                .isEqualTo(2);
        assertThat(broker.with(Map.of("compression.type", "lz4"))
                        .recoder()
                        .orElseThrow()
                        .level())
                .isEqualTo(9);
        assertThat(broker.with(Map.of("compression.type", "producer")).recoder())
                .isEmpty();
        assertThatThrownBy(() -> new CompressionRules(Optional.empty(), Map.of(Compression.LZ4, 0), 1))
                .hasMessageContaining("compression.lz4.level=0: must be a whole number from 1 to 17");
    }

    @Test
    void aBatchThatIsTooLargeInTheTopicsCodecIsRefused() {
        ByteBuffer batch = batch(Compression.ZSTD, NOW);
        ProducedBatchValidator check = check("compression.type", "uncompressed", "max.message.bytes", "4000");

        assertThat(check.checkFrame(batch).fault()).isEmpty();
        assertThat(check.finish(RecordBatch.at(batch, 0), NOW).fault()).hasValueSatisfying(fault -> {
            assertThat(fault.code()).isEqualTo(ErrorCode.RECORD_TOO_LARGE);
            assertThat(fault.message()).contains("the topic's codec none", "limit of 4000");
        });
    }

    /** The largest record has 453 bytes. As in Kafka, the limit does not apply to a batch without compression. */
    @ParameterizedTest
    @CsvSource({"ZSTD, 452, INVALID_REQUEST", "ZSTD, 453, NONE", "NONE, 452, NONE"})
    void eachRecordOfACompressedBatchIsLimited(Compression codec, String limit, ErrorCode expected) {
        Optional<ErrorCode> code = check("max.decompressed.message.bytes", limit)
                .finish(RecordBatch.at(batch(codec, NOW), 0), NOW)
                .fault()
                .map(fault -> fault.code());

        assertThat(code.orElse(ErrorCode.NONE)).isEqualTo(expected);
    }

    @Test
    void aBombIsRefusedWhetherOrNotTheCodecChanges() {
        BatchBuilder builder = new BatchBuilder(Integer.MAX_VALUE);
        builder.append(NOW, null, new byte[65 << 20]);
        ByteBuffer bomb = ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.ZSTD)));
        assertThat(bomb.remaining()).isLessThan(1 << 20);

        for (ProducedBatchValidator check : List.of(check(), check("compression.type", "lz4"))) {
            assertThat(check.checkFrame(bomb).fault()).isEmpty();
            assertThat(check.finish(RecordBatch.at(bomb, 0), NOW).fault()).hasValueSatisfying(fault -> {
                assertThat(fault.code()).isEqualTo(ErrorCode.RECORD_TOO_LARGE);
                assertThat(fault.message()).contains("expands to more than the bound of 67108864 bytes");
            });
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0, ''",
        "-9000000000, ''",
        "3599980, ''",
        "3600001, INVALID_TIMESTAMP",
        "86400000, INVALID_TIMESTAMP",
    })
    void aTimestampFarAheadIsRefusedByDefaultAndAnOldOneIsNot(long offMs, String code) {
        Optional<String> fault = check().finish(RecordBatch.at(batch(Compression.LZ4, NOW + offMs), 0), NOW)
                .fault()
                .map(found -> found.code().name());
        assertThat(fault.orElse("")).isEqualTo(code);
    }

    @Test
    void aTopicSaysHowFarItsTimestampsMayBeOff() {
        ProducedBatchValidator check =
                check("message.timestamp.before.max.ms", "1000", "message.timestamp.after.max.ms", "50");
        assertThat(check.finish(RecordBatch.at(batch(Compression.NONE, NOW - 1000), 0), NOW)
                        .fault())
                .isEmpty();
        assertThat(check.finish(RecordBatch.at(batch(Compression.NONE, NOW + 31), 0), NOW)
                        .fault())
                .isEmpty();
        for (long outside : new long[] {NOW - 1001, NOW + 32}) {
            assertThat(check.finish(RecordBatch.at(batch(Compression.NONE, outside), 0), NOW)
                            .fault())
                    .hasValueSatisfying(fault -> assertThat(fault.code()).isEqualTo(ErrorCode.INVALID_TIMESTAMP));
        }
        ProduceRules stamped = BROKER.with(Map.of("message.timestamp.before.max.ms", "1000"), true);
        assertThat(new ProducedBatchValidator(stamped)
                        .finish(RecordBatch.at(batch(Compression.NONE, 5), 0), NOW)
                        .fault())
                .isEmpty();
        assertThatThrownBy(() -> new TimestampRules(-1, 0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theRefusalOfATimestampNamesTheBrokerAndItsTime() {
        BatchFault fault = new BatchFault(ErrorCode.INVALID_TIMESTAMP, "allowed is less");
        assertThat(ProducedBatchValidator.withClock(fault, Optional.of(new BrokerId(2)), "noon")
                        .message())
                .isEqualTo("allowed is less; the clock of broker 2 says noon");
    }

    @Test
    void bothChecksShareOneDecodedHeader() {
        RecordBatch framed = check().checkFrame(batch(Compression.LZ4, NOW)).batch();
        BatchHeader header = framed.header();

        assertThat(check().finish(framed, NOW).batch().header()).isSameAs(header);
    }

    @Test
    void theDecodedHeaderFollowsWritesToTheBatch() {
        ByteBuffer bytes = batch(Compression.NONE, NOW);
        RecordBatch framed = check().checkFrame(bytes).batch();
        BatchHeader sent = framed.header();

        framed.assign(40, 3);
        assertThat(framed.header()).isEqualTo(BatchHeader.read(bytes, 0)).isEqualTo(sent.assigned(40, 3));
        framed.assignLogAppendTime(NOW + 5);
        assertThat(framed.header()).isEqualTo(BatchHeader.read(bytes, 0));
    }
}
