package io.lograft.broker.schema.format.protobuf;

import static io.lograft.broker.schema.format.Schemas.assertVerdict;
import static io.lograft.broker.schema.format.Schemas.backward;
import static io.lograft.broker.schema.format.Schemas.envelope;
import static io.lograft.broker.schema.format.Schemas.json;
import static io.lograft.broker.schema.format.Schemas.resource;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.UnknownFieldSet;
import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaCompatibilityResult;
import io.lograft.broker.schema.format.Schemas;
import io.lograft.broker.schema.format.parser.SchemaParser;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProtobufSchemaTest {
    @ParameterizedTest
    @ValueSource(strings = {"order", "legacy", "edition"})
    void textAndDescriptorAreTheSameSchemaInBothDirections(String name) throws Exception {
        ParsedSchema text = exactly(resource(name + ".proto"));
        ParsedSchema compiled = exactly(resource(name + ".descriptor"));

        assertThat(exactly(text.textIn("serialized")).text())
                .isEqualTo(
                        exactly(exactly(compiled.text()).textIn("serialized")).text());
        assertThat(text.fingerprint()).isEqualTo(compiled.fingerprint());
        assertThat(exactly(compiled.text()).fingerprint()).isEqualTo(compiled.fingerprint());
        assertThat(exactly(text.textIn("serialized")).fingerprint()).isEqualTo(compiled.fingerprint());
        assertThat(backward(text, compiled)).isEqualTo(SchemaCompatibilityResult.COMPATIBLE);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true  | message A { int32 a = 1; A b = 2; } | message A { .A b = 2; int32 a = 1 [json_name = 'a']; }
            false | message A {} message B {}           | message B {} message A {}
            false | message A { int32 a = 1; }          | message A { optional int32 a = 1; }
            false | message A { int32 a = 1; }          | message A { int32 a = 1; reserved 2; }
            false | message A { int32 a = 1 [(x) = 1]; } | message A { int32 a = 1 [(x) = 2]; }
            """)
    void meaningIgnoresOnlyHowASchemaIsWritten(boolean isSame, String one, String other) throws Exception {
        assertThat(proto3(one).fingerprint().equals(proto3(other).fingerprint()))
                .isEqualTo(isSame);
    }

    @Test
    void confluentsImportsAreBuiltIn() throws Exception {
        ParsedSchema schema = proto3(
                "import 'confluent/meta.proto'; import 'confluent/types/decimal.proto';"
                        + " message A { confluent.type.Decimal a = 1 [(confluent.field_meta) = { params: [{ key: 'scale', value: '2' }] }]; }");

        assertThat(exactly(schema.textIn("serialized")).text())
                .contains("(confluent.field_meta) = { params { key: \"scale\"");
    }

    /** Python's serializer counts the entries of maps, and JavaScript's does not. */
    @ParameterizedTest
    @CsvSource({
        "0400020a0178, shop.Order.Line",
        "0400000a0178, shop.Order.Line",
        "0400060801, shop.Order.Gift",
        "0400020801, shop.Order.Gift"
    })
    void aNestedMessageAfterAMapIsFoundByEitherIndex(String payload, String type) throws Exception {
        for (String source : List.of("order.proto", "order.descriptor")) {
            assertThat(exactly(resource(source)).recordName(envelope(payload))).isEqualTo(type);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            int32 a = 1;               | int64 b = 1; string c = 2;  |
            int32 a = 1; bool b = 2;   | E a = 1;                    |
            string a = 1;              | repeated bytes a = 1;       |
            int32 a = 1;               | repeated int32 a = 1;       |
            int32 a = 1;               | oneof o { int32 a = 1; }    |
            oneof o { int32 a = 1; }   | oneof o { int32 a = 1; bool b = 2; } |
            map<int32, B> a = 1;       | map<int64, B> b = 1;        |
            oneof o { int32 a = 1; bool b = 2; } | oneof o { int32 a = 1; } bool b = 2; |
            oneof o { int32 a = 1; } oneof p { bool b = 2; } | oneof o { int32 a = 1; bool b = 2; } | is a oneof with [b]
            int32 a = 1;               | sint32 a = 1;               | 'A.a' is sint32 in the new schema, but int32 in version 3
            float a = 1;               | fixed32 a = 1;              | but float
            bytes a = 1;               | B a = 1;                    | is B in the new
            A a = 1;                   | B a = 1;                    | but A
            map<int32, B> a = 1;       | repeated B a = 1;           | but map<int32, B>
            map<int32, B> a = 1;       | map<int32, A> a = 1;        | 'A.a.value'
            optional int32 a = 1;      | repeated int32 a = 1;       | is repeated in the new schema, but optional
            message C {}               | ``                          | has the message A.C in version 3
            int32 a = 1; bool b = 2;   | oneof o { int32 a = 1; bool b = 2; } | is a oneof with [a, b]
            oneof o { int32 a = 1; } bool b = 2; | oneof o { int32 a = 1; bool b = 2; } | is a oneof with [b]
            oneof o { int32 a = 1; bool b = 2; } | oneof o { int32 a = 1; } | 'A.b' is in the oneof o in version 3
            """)
    void comparesFieldsByNumber(String earlier, String candidate, String refusal) throws Exception {
        String file = "message A { %s } message B {} enum E { Z = 0; }";
        assertVerdict(backward(proto3(file.formatted(candidate)), proto3(file.formatted(earlier))), refusal);
    }

    @Test
    void comparesPackagesRequiredFieldsImportsAndFormats() throws Exception {
        assertVerdict(backward(proto3("package a;"), proto3("package b;")), "keep the package");
        assertVerdict(backward(proto3("message A {} message B {}"), proto3("message B {} message A {}")), null);
        ParsedSchema required = exactly("message A { required string a = 1; }");
        assertVerdict(backward(required, exactly("message A {}")), "'A.a' is required");
        assertVerdict(backward(exactly("message A {}"), required), "is only in version 3");
        assertVerdict(backward(importing("string"), importing("int32")), "'A.money.cents' is string");
        assertVerdict(
                backward(required, Schemas.parsed(SchemaFormat.AVRO, "'int'")), "PROTOBUF in the new schema, but AVRO");
    }

    private static ParsedSchema importing(String type) throws InvalidSchemaException {
        return Schemas.parsed(
                SchemaFormat.PROTOBUF,
                "import 'm.proto'; message A { optional M money = 1; }",
                new NamedSchemaText("m.proto", "message M { optional " + type + " cents = 1; }"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            import 'lost.proto';                   | it imports lost.proto; register that file
            message A { B b = 1; }                 | "B" is not defined
            message A { int32 a = 1; bool b = 1; } | number 1 has already been used
            message A { int32 a = 1; reserved 1; } | 'A.a' has a reserved number
            enum E { A = 1; }                      | does not begin with 0
            enum A { X = 0; } enum B { X = 0; }    | X is defined twice
            enum A { X = 0; Y = 0; }               | allow_alias
            enum A { X = 0; reserved 0; }          | the number 0 twice
            message A { bool a_b = 1; bool aB = 2; } | the JSON name of another
            message A { map<float, A> a = 1; }     | whose keys must be
            message A { required bool a = 1; }     | proto3 does not allow
            message A { bool a = 19000; }          | Protobuf does not allow
            message A { int32 a }                  | expected '='
            """)
    void saysWhyANewSchemaIsInvalid(String text, String reason) {
        assertThatThrownBy(() -> proto3(text))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            package a; package b; message A {}                   | b.A
            package 1x.y; message A {}                           | 1x.y.A
            message A { optional int32 a = 1 [json_name = x]; }  | A
            message A { optional string a = 1 [default = a.b]; } | A
            option my-option = 1; message A {}                   | A
            option (since) = 2024-01-31; message A {}            | A
            package option.v1; message A { oneof o { option.v1.A a = 1; } } | option.v1.A
            """)
    void aSchemaStoredByAnEarlierReleaseStillParsesThoughProtocRefusesIt(String text, String name) throws Exception {
        assertThat(SchemaParser.ofStored(SchemaFormat.PROTOBUF, text, List.of()).recordName())
                .isEqualTo(name);
        assertThatThrownBy(() -> exactly(text)).isInstanceOf(InvalidSchemaException.class);
    }

    @Test
    void refusesDeepTextAndKeepsAStoredSchemaWithoutItsImport() throws Exception {
        assertThatThrownBy(() -> proto3("message A {".repeat(10_000) + "}".repeat(10_000)))
                .hasMessageContaining("more than 100 levels");
        assertThat(SchemaParser.ofStored(
                                SchemaFormat.PROTOBUF,
                                "import 'lost.proto'; message A { optional lost.B b = 1; }",
                                List.of())
                        .recordName())
                .isEqualTo("A");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            order  | 002a030a01ff     | not UTF-8 text, in field 'voucher.sku'
            order  | 000d00000000     | another type than int64, in field 'order_id'
            order  | 002a050a01       | cut off or malformed near byte 2, in field 'voucher'
            order  | 0801             | lacks the message index
            order  | 007801           | its field 15 is missing from shop.Order
            legacy | 00120178         | a required value is missing, in field 'id'
            legacy | 0008012b30072c   | has no value 7, in field 'part.kind'
            legacy | 0008012b3001     | cut off
            """)
    void aPayloadThatDoesNotFitNamesItsField(String name, String payload, String reason) throws Exception {
        ParsedSchema schema = exactly(resource(name + ".proto"));
        assertThatThrownBy(() -> schema.check(envelope(payload))).hasMessageContaining(reason);
    }

    @Test
    void encodesJsonOfANamedMessage() throws Exception {
        ParsedSchema schema = exactly(resource("order.proto"));

        assertThat(schema.payloadOf(json("{'cents':-1}"), "shop.Order.Gift"))
                .asHexString()
                .isEqualTo("0400060801");
        assertThat(schema.payloadOf(json("{'order_id':5}"), "")).asHexString().isEqualTo("000805");
        assertThatThrownBy(() -> schema.payloadOf(json("{'n':5}"), "")).hasMessageContaining("Cannot find field: n");
    }

    private static ParsedSchema proto3(String body) throws InvalidSchemaException {
        return Schemas.parsed(SchemaFormat.PROTOBUF, "syntax = 'proto3'; " + body);
    }

    private static ParsedSchema exactly(String source) throws InvalidSchemaException {
        return SchemaParser.ofNew(SchemaFormat.PROTOBUF, source, List.of());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            edition = '2023'; import 'google/protobuf/cpp_features.proto'; option features.(pb.cpp).string_type = VIEW; | string_type: VIEW
            edition = '2024'; import option 'google/protobuf/java_features.proto'; option features.(pb.java).large_enum = true; | large_enum: true
            import 'google/protobuf/cpp_file_options.proto'; message M {} | cpp_file_options
            import 'google/type/localized_text.proto'; message M { optional google.type.LocalizedText t = 1; } | .LocalizedText t
            package p; import 'google/protobuf/descriptor.proto'; option (a).b.(c) = 1; \
            message A { optional A b = 1; extensions 2; } extend A { optional int32 c = 2; } \
            extend google.protobuf.FileOptions { optional A a = 5000; } | b { [p.c]: 1 }
            """)
    void theDescriptorHasWhatTheTextSays(String text, String printed) throws Exception {
        assertThat(exactly(exactly(text).textIn("serialized")).text()).contains(printed);
    }

    @Test
    void aDescriptorIsKeptIfTextWouldLoseSomething() throws Exception {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
        file.getOptionsBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().mergeVarintField(5_000, 1).build());
        String descriptor = Base64.getEncoder().encodeToString(file.build().toByteArray());
        assertThat(exactly(descriptor).text()).isEqualTo(descriptor);
    }

    @Test
    void anOptionThatIsEncodedInTwoPartsIsPrintedAsOne() throws Exception {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().addDependency("confluent/meta.proto");
        file.getOptionsBuilder().mergeFrom(HexFormat.of().parseHex("8244030a0161" + "8244031a0162"));
        assertThat(exactly(Base64.getEncoder().encodeToString(file.build().toByteArray()))
                        .text())
                .contains("{ doc: \"a\" tags: \"b\"");
    }
}
