package io.lograft.broker.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.StringValue;
import com.google.protobuf.UnknownFieldSet;
import io.lograft.broker.decode.DecodedKeyOrValue;
import io.lograft.broker.decode.KeyOrValue;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.text.JsonTrees;
import io.lograft.record.RecordHeader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The records and schemas of {@code serialized.json} were written by real serializers. */
final class SchemaRecordDecoderTest {
    private static final String ORDER = "{\"order_id\":\"42\",\"counts\":{\"cup\":2},\"lines\":[{\"sku\":\"x\"}],"
            + "\"placed\":\"2023-11-14T22:13:20Z\",\"total\":{\"currency\":\"EUR\",\"cents\":\"1250\"},"
            + "\"state\":\"NEW\",\"customer\":7}";

    private final Map<String, String> responses = new HashMap<>();
    private final List<String> requests = new ArrayList<>();
    private JsonNode recorded;
    private boolean isDown;
    private long nowNs;
    private final SchemaRecordDecoder decoder = new SchemaRecordDecoder(this::fetch, 1000, () -> nowNs);

    @BeforeEach
    void readRecording() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/schema/serialized.json")) {
            recorded = JsonTrees.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
        recorded.get("registry").forEachEntry((path, body) -> responses.put(path, body.toString()));
    }

    @Test
    void decodesAvroWithAReferenceAndLogicalTypes() {
        assertThat(decodeRecorded("avro"))
                .isEqualTo(new DecodedKeyOrValue.Decoded(
                        "2",
                        SchemaFormat.AVRO,
                        "shop.Order",
                        "{\"id\":42,\"note\":\"zwei Kaffee ☕\",\"to\":{\"city\":\"Köln\"},\"tags\":[\"a\",\"b\"],"
                                + "\"counts\":{\"cup\":2},\"state\":\"PAID\",\"placed\":\"2023-11-14T22:13:20.123Z\","
                                + "\"day\":\"2023-11-14\",\"total\":12.50,\"weight\":0.1,\"score\":\"NaN\","
                                + "\"gift\":true,\"hash\":\"/wA=\"}"));
    }

    @Test
    void decodesProtobufByDescriptors() {
        assertProtobufIsDecoded();
    }

    @Test
    void decodesProtobufByText() {
        JsonNode texts = recorded.get("texts");
        Map.of("/schemas/ids/4", "order", "/subjects/shop%2Fmoney.proto/versions/1", "money")
                .forEach((path, name) -> {
                    ObjectNode response =
                            JsonTrees.object(recorded.get("registry").get(path));
                    response.set("schema", texts.get(name));
                    responses.put(path, response.toString());
                });
        assertProtobufIsDecoded();
    }

    private void assertProtobufIsDecoded() {
        assertThat(decodeRecorded("protobuf"))
                .isEqualTo(new DecodedKeyOrValue.Decoded("4", SchemaFormat.PROTOBUF, "shop.Order", ORDER));
        assertThat(json(decodeRecorded("protobuf-second"))).isEqualTo("{\"reason\":\"cold\"}");
        assertThat(json(decodeRecorded("protobuf-nested"))).isEqualTo("{\"sku\":\"x\"}");
        assertThat(json(decodeRecorded("protobuf-header"))).isEqualTo("{\"reason\":\"cold\"}");
    }

    @Test
    void decodesANestedMessageWhoseIndexCountsMapEntries() {
        assertThat(json(decode("00000000040400020a0178"))).isEqualTo("{\"sku\":\"x\"}");
    }

    @Test
    void decodesProtobufWithoutAPath() {
        assertThat(json(decodeRecorded("kafkajs-protobuf"))).isEqualTo("{\"n\":5,\"text\":\"hi\"}");
    }

    @Test
    void decodesJsonAndKeepsItsDigits() {
        assertThat(json(decodeRecorded("json"))).isEqualTo("{\"id\":42,\"note\":\"two\"}");
        assertThat(json(decode("0000000005" + hex("[ 1.10,\n12345678901234567890, null ]"))))
                .isEqualTo("[1.10,12345678901234567890,null]");
    }

    @ParameterizedTest
    @CsvSource({"''", "00", "00000001", "7b7d7b7d7b7d", "0000000000000007", "00ffffffff00"})
    void asksForNothingIfNoSchemaIsNamed(String hex) {
        assertThat(decode(hex)).isEqualTo(new DecodedKeyOrValue.Plain());
        assertThat(decoder.decode("orders", KeyOrValue.KEY, null, List.of())).isEqualTo(new DecodedKeyOrValue.Plain());
        assertThat(requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    AVRO     | "long"                            |              | cut off
                    AVRO     | "long"                            | 020202       | 2 bytes are left
                    AVRO     | "string"                          | feffffff0f   | cut off
                    AVRO     | "string"                          | 02ff         | not UTF-8
                    AVRO     | ["null","int"]                    | 04           | index 2
                    AVRO     | {"type":"array","items":"null"}   | 8080808010   | far more values
                    AVRO     | {"type":"record","name":"A","fields":[{"name":"a","type":"A"}]} | | nested more than 200
                    AVRO     | {"type":"nothing"}                | 00           | schema 9 cannot be used
                    PROTOBUF | message {                         | 00           | schema 9 cannot be used
                    PROTOBUF | message A { optional int32 a = 1; } | 0206       | no message type at index 3
                    PROTOBUF | message A { optional int32 a = 1; } | 001001     | field 2 is missing from A
                    PROTOBUF | message A { optional bytes a = 1; } | 000affffffff07 | cut off
                    JSON     | {}                                | 7b           | not valid JSON
                    JSON     | {}                                | 7b7d7b7d     | not valid JSON
                    XML      | <a/>                              | 00           | XML is not supported
                    """)
    void saysWhyARecordIsNotDecoded(String type, String schema, String payload, String reason) {
        register(9, type, schema);
        assertThat(decode("0000000009" + (payload == null ? "" : payload)))
                .isInstanceOfSatisfying(DecodedKeyOrValue.Undecoded.class, undecoded -> {
                    assertThat(undecoded.reason()).contains(reason);
                    assertThat(undecoded.isRegistryFailure()).isFalse();
                });
    }

    @Test
    void refusesLargeRecordsAndDeepSchemas() {
        assertThat(reason(decode("0000000005" + "20".repeat(1001)))).contains("at most 1000");
        register(9, "AVRO", "{\"type\":\"array\",\"items\":".repeat(10_000) + "\"int\"" + "}".repeat(10_000));
        assertThat(reason(decode("000000000900"))).contains("cannot be used");
        register(10, "PROTOBUF", "message A {".repeat(50_000) + "}".repeat(50_000));
        assertThat(reason(decode("000000000a00"))).contains("cannot be used");
    }

    @Test
    void endsACycleOfReferences() {
        String cyclic = "{\"schema\":\"\\\"B\\\"\",\"references\":[{\"name\":\"B\",\"subject\":\"b\",\"version\":1}]}";
        responses.put("/schemas/ids/9", cyclic);
        responses.put("/subjects/b/versions/1", cyclic);
        assertThat(reason(decode("000000000900"))).contains("cannot be used");
        assertThat(requests).hasSize(2);
    }

    @Test
    void survivesDamagedRecords() {
        Random random = new Random(1);
        for (String name :
                recorded.get("records").propertyStream().map(Map.Entry::getKey).toList()) {
            byte[] whole = HexFormat.of().parseHex(field(name, "value"));
            for (int round = 0; round < 200; round++) {
                byte[] damaged = Arrays.copyOf(whole, whole.length - random.nextInt(2));
                damaged[damaged.length - 1 - random.nextInt(Math.max(1, damaged.length - 5))] = (byte) random.nextInt();
                if (decode(HexFormat.of().formatHex(damaged)) instanceof DecodedKeyOrValue.Decoded decoded) {
                    assertThat(JsonTrees.parse(decoded.json()).isObject()).isTrue();
                }
            }
        }
    }

    @Test
    void limitsRequestsForUnknownIdsAndStillDecodesValues() {
        for (int id = 100; id < 1000; id++) {
            decoder.decode("orders", KeyOrValue.KEY, ByteBuffer.allocate(8).putInt(1, id), List.of());
        }
        assertThat(requests).hasSize(2 * RecordDecoderSchemaCache.FAILURES_MAX);
        assertThat(decodeRecorded("json")).isInstanceOf(DecodedKeyOrValue.Decoded.class);
    }

    @Test
    void findsASchemaThatWasRegisteredLater() {
        assertThat(reason(decode("000000000902"))).isEqualTo("the registry has no schema 9");
        register(9, "AVRO", "\"int\"");
        nowNs += RecordDecoderSchemaCache.FAILURE_TTL.toNanos();
        assertThat(json(decode("000000000902"))).isEqualTo("1");
    }

    @Test
    void asksOnceDuringAnOutageAndKeepsKnownSchemas() {
        decodeRecorded("json");
        isDown = true;
        assertThat(decodeRecorded("avro")).isEqualTo(new DecodedKeyOrValue.Undecoded("2", "it is down", true));
        assertThat(decodeRecorded("protobuf")).isEqualTo(new DecodedKeyOrValue.Undecoded("4", "it is down", true));
        assertThat(decodeRecorded("json")).isInstanceOf(DecodedKeyOrValue.Decoded.class);
        assertThat(requests).hasSize(2);
        isDown = false;
        nowNs += RecordDecoderSchemaCache.FAILURE_TTL.toNanos();
        assertThat(decodeRecorded("avro")).isInstanceOf(DecodedKeyOrValue.Decoded.class);
    }

    @Test
    void forgetsTheSchemaThatWasUsedLongestAgo() {
        for (int id = 1; id <= RecordDecoderSchemaCache.SCHEMAS_MAX + 1; id++) {
            register(id, "JSON", "{}");
            decode("00%08x31".formatted(id));
        }
        requests.clear();
        decode("000000000231");
        decode("000000000131");
        assertThat(requests).containsExactly("/schemas/ids/1?format=serialized&subject=orders-value");
    }

    @ParameterizedTest
    @CsvSource({"<html></html>", "{}", "[]"})
    void recognizesAServerThatIsNoRegistry(String body) {
        responses.put("/schemas/ids/9", body);
        assertThat(reason(decode("000000000902"))).contains("check that the URL");
    }

    @Test
    void eachContextHasItsOwnIds() {
        register(9, "AVRO", "\"int\"");
        responses.put(
                "/schemas/ids/9?format=serialized&subject=bills-value",
                "{\"subject\":\":.eu:bills-value\",\"schema\":\"\\\"E\\\"\",\"references\":[{\"name\":\"E\",\"subject\":\"e\",\"version\":1}]}");
        responses.put(
                "/subjects/%3A.eu%3Ae/versions/1",
                JsonTrees.write(JsonTrees.newObject()
                        .put("schema", "{\"type\":\"enum\",\"name\":\"E\",\"symbols\":[\"A\",\"B\"]}")));
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex("000000000902"));

        assertThat(json(decoder.decode("orders", KeyOrValue.VALUE, bytes, List.of())))
                .isEqualTo("1");
        assertThat(json(decoder.decode("bills", KeyOrValue.VALUE, bytes, List.of())))
                .isEqualTo("\"B\"");
        assertThat(json(decoder.decode("bills", KeyOrValue.KEY, bytes, List.of())))
                .isEqualTo("1");
    }

    @Test
    void findsASchemaOfAnotherSubject() {
        register(9, "AVRO", "\"int\"");
        responses.put("/schemas/ids/9?format=serialized&subject=orders-value", null);

        assertThat(json(decode("000000000902"))).isEqualTo("1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "logicalType":"decimal","scale":2 | 12.50
            "logicalType":"decimal","scale":5,"precision":4 | 0.01250
            "logicalType":"decimal" | 1250
            "connect.name":"org.apache.kafka.connect.data.Decimal","connect.parameters":{"scale":"2"} | 12.50
            """)
    void decodesTheDecimalsOfKafkaConnect(String properties, String number) {
        register(9, "AVRO", "{\"type\":\"bytes\"," + properties + "}");

        assertThat(json(decode("000000000904e2"))).isEqualTo(number);
    }

    @Test
    void showsAnAnyOfATypeThatTheSchemaDoesNotImport() {
        register(
                9,
                "PROTOBUF",
                "syntax = \"proto3\"; import \"google/protobuf/any.proto\"; message A { repeated google.protobuf.Any all = 1; }");
        Any foreign = Any.newBuilder()
                .setTypeUrl("t/acme.B")
                .setValue(ByteString.copyFromUtf8("hi"))
                .build();
        Any nested =
                Any.newBuilder().setTypeUrl("t/A").setValue(listOf(foreign)).build();
        ByteString record = listOf(Any.pack(StringValue.of("x"), "t"), foreign, nested);

        assertThat(json(decode("000000000900" + HexFormat.of().formatHex(record.toByteArray())))
                        .replace('"', '\''))
                .isEqualTo(
                        "{'all':[{'@type':'t/google.protobuf.StringValue','value':'x'},{'@type':'t/acme.B','value':'aGk='},"
                                + "{'@type':'t/A','all':[{'@type':'t/acme.B','value':'aGk='}]}]}");
    }

    private static ByteString listOf(Any... elements) {
        UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
        Arrays.stream(elements).forEach(element -> field.addLengthDelimited(element.toByteString()));
        return UnknownFieldSet.newBuilder().addField(1, field.build()).build().toByteString();
    }

    private String fetch(String path) throws IOException {
        requests.add(path);
        if (isDown) {
            throw new IOException("it is down");
        }
        return responses.getOrDefault(path, responses.get(path.substring(0, path.indexOf('?'))));
    }

    private void register(int id, String type, String schema) {
        responses.put(
                "/schemas/ids/" + id,
                JsonTrees.write(JsonTrees.newObject().put("schemaType", type).put("schema", schema)));
    }

    private String field(String record, String name) {
        JsonNode fields = recorded.get("records").get(record);
        return fields.has(name) ? JsonTrees.text(fields.get(name)) : null;
    }

    private DecodedKeyOrValue decodeRecorded(String name) {
        String header = field(name, "header");
        return header == null
                ? decode(field(name, "value"))
                : decode(
                        field(name, "value"),
                        new RecordHeader("__value_schema_id", HexFormat.of().parseHex(header)));
    }

    private DecodedKeyOrValue decode(String hex, RecordHeader... headers) {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(hex)).asReadOnlyBuffer();
        return decoder.decode("orders", KeyOrValue.VALUE, bytes, List.of(headers));
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String json(DecodedKeyOrValue part) {
        assertThat(part).isInstanceOf(DecodedKeyOrValue.Decoded.class);
        return ((DecodedKeyOrValue.Decoded) part).json();
    }

    private static String reason(DecodedKeyOrValue part) {
        assertThat(part).isInstanceOf(DecodedKeyOrValue.Undecoded.class);
        return ((DecodedKeyOrValue.Undecoded) part).reason();
    }
}
