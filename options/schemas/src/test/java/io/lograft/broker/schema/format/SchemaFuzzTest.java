package io.lograft.broker.schema.format;

import static io.lograft.broker.schema.format.Schemas.backward;
import static io.lograft.broker.schema.format.Schemas.envelope;
import static io.lograft.broker.schema.format.Schemas.json;
import static io.lograft.broker.schema.format.Schemas.resource;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.avro.AvroSchemaTest;
import io.lograft.broker.schema.format.parser.SchemaParser;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Damaged schemas and payloads are either refused with a message, or work in every way. */
@Tag("slow")
final class SchemaFuzzTest {
    private static final int ROUNDS = 400;
    private static final Pattern TOKEN = Pattern.compile("\"[^\"]*\"|\\w+|[^\\w\\s]");

    static Stream<Arguments> seeds() throws IOException {
        String order =
                json("{'order_id':1,'item_counts':{'a':1},'voucher':{'sku':'x'},'extra':{'a':[1]},'states':['PAID']}");
        return Stream.of(
                Arguments.of(SchemaFormat.AVRO, AvroSchemaTest.ORDER, AvroSchemaTest.ORDER_JSON),
                Arguments.of(SchemaFormat.PROTOBUF, resource("order.proto"), order),
                Arguments.of(SchemaFormat.PROTOBUF, resource("order.descriptor"), order),
                Arguments.of(SchemaFormat.PROTOBUF, resource("legacy.proto"), json("{'id':1,'part':[{'kind':'A'}]}")),
                Arguments.of(SchemaFormat.JSON, json("""
                        {'$id':'a.json','type':['object','null'],'required':['a'],'additionalProperties':false,
                         'properties':{'a':{'$ref':'#/$defs/n'},'b':{'items':[{'$ref':'#'},{'enum':[1,'x']}]},
                          'c':{'oneOf':[{'pattern':'^a+'},{'not':{'maxLength':3}}]}},'patternProperties':{'^x':true},
                         '$defs':{'n':{'allOf':[{'minimum':0},{'multipleOf':2}]}},'dependencies':{'b':['a']}}
                        """), json("{'a':2,'b':[null,1],'c':'aa'}")));
    }

    @ParameterizedTest(name = "{index} {0}")
    @MethodSource("seeds")
    void damagedSchemas(SchemaFormat format, String text, String record) throws Exception {
        ParsedSchema whole = SchemaParser.ofNew(format, text, List.of());
        byte[] payload = whole.payloadOf(record, "");
        Random random = new Random(1);
        int refused = 0;
        for (int round = 0; round < ROUNDS; round++) {
            String damaged = damaged(text, random);
            try {
                ParsedSchema schema = round % 2 == 0
                        ? SchemaParser.ofNew(format, damaged, List.of())
                        : SchemaParser.ofStored(format, damaged, List.of());
                assertThat(backward(schema, SchemaParser.ofStored(format, damaged, List.of()))
                                .refusals())
                        .as(damaged)
                        .isEmpty();
                assertThat(backward(schema, whole).and(backward(whole, schema)).refusals())
                        .allMatch(message -> message.contains("; "));
                fits(schema, payload);
            } catch (InvalidSchemaException invalid) {
                assertThat(invalid.getMessage()).isNotBlank();
                refused++;
            }
        }
        assertThat(refused).isBetween(10, ROUNDS - 10);
    }

    @ParameterizedTest(name = "{index} {0}")
    @MethodSource("seeds")
    void damagedPayloads(SchemaFormat format, String text, String record) throws Exception {
        ParsedSchema schema = SchemaParser.ofNew(format, text, List.of());
        byte[] payload = schema.payloadOf(record, "");
        Random random = new Random(1);

        assertThat(fits(schema, payload)).isTrue();
        assertThat(IntStream.range(0, ROUNDS)
                        .filter(round -> !fits(schema, damaged(payload, random)))
                        .count())
                .isGreaterThan(ROUNDS / 4);
    }

    private static boolean fits(ParsedSchema schema, byte[] payload) {
        try {
            schema.check(envelope(payload));
            return true;
        } catch (IOException misfit) {
            assertThat(misfit.getMessage()).isNotBlank();
            return false;
        }
    }

    /** Replaces a token with another of the same text, or a byte of a descriptor. */
    private static String damaged(String text, Random random) {
        if (!text.contains("{")) {
            return Base64.getEncoder()
                    .encodeToString(damaged(Base64.getDecoder().decode(text), random));
        }
        List<MatchResult> tokens = TOKEN.matcher(text).results().toList();
        MatchResult replaced = tokens.get(random.nextInt(tokens.size()));
        return text.substring(0, replaced.start())
                + tokens.get(random.nextInt(tokens.size())).group()
                + text.substring(replaced.end());
    }

    private static byte[] damaged(byte[] whole, Random random) {
        byte[] damaged = Arrays.copyOf(whole, whole.length - random.nextInt(4) / 3);
        damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
        return damaged;
    }
}
