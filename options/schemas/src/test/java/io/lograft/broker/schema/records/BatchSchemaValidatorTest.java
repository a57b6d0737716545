package io.lograft.broker.schema.records;

import static io.lograft.broker.schema.rest.RestRig.recordWith;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.decode.DecodedKeyOrValue;
import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.SchemaRecordDecoder;
import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.registry.SchemaId;
import io.lograft.broker.schema.rest.RestRig;
import io.lograft.broker.validation.SchemaViolations;
import io.lograft.broker.validation.TopicSchemaValidationRules;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordFault;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
final class BatchSchemaValidatorTest {
    private final RestRig api = new RestRig();

    @BeforeEach
    void register() {
        api.register("orders-value", recordWith("a"));
        api.register("orders-key", "'string'");
        api.register("Order", recordWith("b"));
        api.register(
                "orders-shop.Paid",
                "syntax = 'proto3'; package shop; message Placed {} message Paid { int32 n = 1; }",
                ",'schemaType':'PROTOBUF'");
        api.register(":.eu:orders-value", "'boolean'");
        api.register(":.eu:other", "'int'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            id      | topic        | 0000000001ff |
            payload | topic        | 000000000102 |
            payload | topic        |              |
            payload | record       | 000000000302 |
            id      | topic-record | 00000000040202 |
            id      | topic        | 7b7d         | its value names no schema
            id      | topic        | ``           | its value names no schema
            id      | topic        | 000000000902 | names schema 9, which is not in the registry
            id      | topic        | 000000000302 | names schema 3, which is no version of subject 'orders-value'
            id      | topic-record | 000000000400 | no version of subject 'orders-shop.Placed'
            payload | topic        | 0000000001ff | does not fit schema 1 (version 1 of subject 'orders-value'): it is cut off
            payload | topic        | 0000000001ff | in field 'a'
            """)
    void checksAValue(String depth, String strategy, String value, String fault) {
        SchemaViolations faults = check(
                Map.of("value.schema.validation", depth, "value.subject.name.strategy", strategy),
                batch -> batch.append(0, bytes("ff"), bytes(value)));

        assertThat(faults.count()).isEqualTo(fault == null ? 0 : 1);
        faults.named().forEach(named -> assertThat(named.message()).contains(fault));
    }

    @Test
    void namesEachFaultyRecordAndKnowsWhenANewerRegistryCouldHelp() {
        Map<String, String> topic = Map.of("confluent.key.schema.validation", "true");
        SchemaViolations faults = check(
                topic,
                batch -> Stream.of("0000000002", "ff", null, "0000000002", "0000000001")
                        .forEach(key -> batch.append(0, bytes(key), bytes("ff"))));

        assertThat(faults.named()).extracting(RecordFault::index).containsExactly(1, 4);
        assertThat(faults.mayBeOutdated()).isTrue();
        assertThat(check(topic, batch -> batch.append(0, bytes("ff"), null)).mayBeOutdated())
                .isFalse();
    }

    @Test
    void eachMessageOfAProtobufSchemaHasItsOwnSubject() {
        SchemaViolations faults = check(
                Map.of(
                        "confluent.value.schema.validation",
                        "true",
                        "confluent.value.subject.name.strategy",
                        "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy"),
                batch -> Stream.of("00000000040202", "000000000400")
                        .forEach(value -> batch.append(0, null, bytes(value))));

        assertThat(faults.named()).extracting(RecordFault::index).containsExactly(1);
    }

    @Test
    void findsAGuidInAHeaderAndRefusesADeletedVersion() {
        String guid =
                api.store.image().schema(new SchemaId(".", 1)).orElseThrow().guid();
        Map<String, String> topic = Map.of("value.schema.validation", "payload");
        Consumer<BatchBuilder> records = batch -> batch.append(
                0,
                null,
                bytes("02"),
                List.of(new RecordHeader("__value_schema_id", bytes("01" + guid.replace("-", "")))));

        assertThat(check(topic, records)).isEqualTo(SchemaViolations.NONE);
        api.ask("DELETE /subjects/orders-value");
        assertThat(check(topic, records).fault().message()).contains("a record fails", "or a deleted one");
    }

    @Test
    void offendersAreCountedByClientWithinALimit() {
        SchemaViolationCounter violations = new SchemaViolationCounter();
        TopicSchemaValidationRules counting = TopicSchemaValidationRules.of(Map.of("schema.validation.mode", "count"));
        SchemaViolations two = new SchemaViolations(List.of(new RecordFault(0, "no")), 2, false);
        for (int client = 0; client < SchemaViolationCounter.SERIES_MAX + 3; client++) {
            violations.count("orders", Optional.of(api.access.caller("ann", "c" + client)), counting, two);
        }

        assertThat(violations.metrics(topic -> true))
                .contains(
                        "{topic=\"orders\",user=\"ann\",client_id=\"c0\",outcome=\"written\"} 2\n",
                        "(other)\",outcome=\"written\"} 6\n");
        assertThat(violations.metrics(topic -> false)).doesNotContain("orders");
    }

    private SchemaViolations check(Map<String, String> topic, Consumer<BatchBuilder> records) {
        BatchBuilder batch = new BatchBuilder(1 << 10);
        records.accept(batch);
        return new BatchSchemaValidator(
                        api.store.image(), new CachingSchemaParser(), "orders", TopicSchemaValidationRules.of(topic))
                .check(RecordBatch.of(batch.build(BatchOptions.plain(Compression.GZIP))));
    }

    private static byte[] bytes(String hex) {
        return hex == null ? null : HexFormat.of().parseHex(hex);
    }

    @Test
    void aRecordMayFitItsSubjectInAnyContext() {
        api.register(":.us:orders-value", "'string'");
        SchemaViolations faults = check(
                Map.of("value.schema.validation", "payload"),
                batch -> Stream.of("02", "046869", "0468")
                        .forEach(value -> batch.append(0, null, bytes("0000000001" + value))));
        assertThat(faults.named()).extracting(RecordFault::index).containsExactly(2);
    }

    @Test
    void aDeadLetterIsDecodedInTheContextOfItsFirstTopic() {
        api.register(":.us:paid-value", recordWith("euros"));
        SchemaRecordDecoder decoder =
                new SchemaRecordDecoder(path -> api.ask("GET " + path).body(), 100, () -> 0);
        List<RecordHeader> headers =
                List.of(new RecordHeader("__dlq.errors.topic", "paid".getBytes(StandardCharsets.UTF_8)));
        assertThat(decoder.decode("dlq.q", KeyOrValue.VALUE, ByteBuffer.wrap(bytes("000000000106")), headers))
                .isEqualTo(new DecodedKeyOrValue.Decoded("1", SchemaFormat.AVRO, "Order", "{\"euros\":3}"));
    }
}
