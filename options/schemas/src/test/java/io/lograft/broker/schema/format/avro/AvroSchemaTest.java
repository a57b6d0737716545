package io.lograft.broker.schema.format.avro;

import static io.lograft.broker.schema.format.Schemas.backward;
import static io.lograft.broker.schema.format.Schemas.envelope;
import static io.lograft.broker.schema.format.Schemas.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.broker.schema.format.CompatibilityPolicy;
import io.lograft.broker.schema.format.InvalidSchemaException;
import io.lograft.broker.schema.format.NamedSchemaText;
import io.lograft.broker.schema.format.ParsedSchema;
import io.lograft.broker.schema.format.SchemaCompatibilityResult;
import io.lograft.broker.schema.format.SchemaLimits;
import io.lograft.broker.schema.format.Schemas;
import io.lograft.broker.schema.format.parser.SchemaParser;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

public final class AvroSchemaTest {
    public static final String ORDER = json("""
            {'type':'record','name':'shop.Order','fields':[
             {'name':'to','type':['null',{'type':'record','name':'Address','fields':[{'name':'city','type':'string'}]}]},
             {'name':'counts','type':{'type':'map','values':{'type':'array','items':'double'}}},
             {'name':'state','type':{'type':'enum','name':'State','symbols':['NEW','PAID']}},
             {'name':'placed','type':{'type':'long','logicalType':'timestamp-millis'}},
             {'name':'total','type':{'type':'fixed','name':'Total','size':4,'logicalType':'decimal','precision':8,'scale':2}},
             {'name':'gift','type':'boolean','default':false}]}
            """);
    public static final String ORDER_JSON = json("{'to':{'city':'Köln'},'counts':{'a':[1.5],'b':[]},'state':'PAID',"
            + "'placed':'2023-11-14T22:13:20.123Z','total':-12.50,'gift':false}");

    private static final String DECIMAL = "{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}";

    @Test
    void theNameOfAPropertyMayHaveHalfOfASurrogatePair() throws Exception {
        assertThat(Schemas.parsed(SchemaFormat.AVRO, json("{'type':'int','\\ud83d':1}")))
                .isInstanceOf(AvroSchema.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            true  | 'string' | {'type':'string'}
            true  | {'type':'fixed','name':'a.F','size':1} | {'size':1,'namespace':'a','name':'F','type':'fixed'}
            true  | {'type':'int','a':1,'b':2.0} | {'type':'int','b':2,'a':1}
            false | 'long' | {'type':'long','logicalType':'timestamp-millis'}
            """)
    void meaningIgnoresHowASchemaIsWritten(boolean isSame, String one, String other) throws Exception {
        assertThat(parsed(one).fingerprint().equals(parsed(other).fingerprint()))
                .isEqualTo(isSame);
    }

    @Test
    void aRedundantNamespaceChangesNothingButADefaultDoes() throws Exception {
        String field = "{'name':'e','type':{'type':'enum','name':'E',%s'symbols':['A','B']},'default':'%s'}";
        String meaning = record(field.formatted("", "A")).fingerprint();

        assertThat(record(field.formatted("'namespace':'shop',", "A")).fingerprint())
                .isEqualTo(meaning);
        assertThat(record(field.formatted("", "B")).fingerprint()).isNotEqualTo(meaning);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'float'  | 3.4028235e38 | 1e50
            'float'  | '-Infinity'  | -1e50
            'double' | 1e50         | 1e400
            {'type':'bytes','logicalType':'decimal','precision':5,'scale':2} | -999.99 | 12345.6
            {'type':'fixed','name':'F','size':8,'logicalType':'decimal','precision':5,'scale':2} | 0 | 1e3
            """)
    void aNumberBeyondItsTypeIsRefused(String type, String fitting, String tooLarge) throws Exception {
        ParsedSchema schema = parsed(type);

        assertThat(schema.payloadOf(json(fitting), "")).isNotEmpty();
        assertThatThrownBy(() -> schema.payloadOf(tooLarge, "")).hasMessageContaining("a value is no ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1250", "100", "+125", "1e10", "12.5", "N/A", ""})
    void aNumberInQuotesIsNotTakenForTheBase64OfADecimal(String text) throws Exception {
        ParsedSchema schema = record("{'name':'total','type':" + DECIMAL + "}");

        assertThatThrownBy(() -> schema.payloadOf(json("{'total':'" + text + "'}"), ""))
                .hasMessageContaining("a value is no decimal");
    }

    @Test
    void aDecimalMayBeBase64AsKafkaConnectWritesIt() throws Exception {
        ParsedSchema schema = parsed(DECIMAL);

        assertThat(schema.payloadOf(json("'BOI='"), "")).isEqualTo(schema.payloadOf("12.50", ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ['null','double','long'] | 9007199254740993       | 2
            ['null','double','long'] | 7                      | 1
            ['float','int']          | 16777217               | 1
            ['float','long']         | 30000000000            | 1
            ['float','long']         | 3.0E10                 | 0
            ['double','long']        | 1700000000123000000    | 1
            ['float','double']       | 0.1234567890123        | 1
            ['float','double']       | 0.10                   | 0
            ['float','double']       | 0.12345678901234567891 | 1
            ['float','double']       | 1e300                  | 1
            ['float','double']       | 'NaN'                  | 0
            ['null','float','long']  | 0.1234567890123        | 1
            ['null','double']        | 1e-99999               | 1
            """)
    void aUnionRoundsANumberOnlyIfNoBranchHoldsIt(String union, String number, int branch) throws Exception {
        // The payload begins with the index of the branch, which Avro doubles.
        assertThat(parsed(union).payloadOf(json(number), "")[0]).isEqualTo((byte) (2 * branch));
    }

    @Test
    void defaultsCannotMakeAShortTextHuge() throws Exception {
        ParsedSchema schema = parsed("{'type':'array','items':{'type':'record','name':'R','fields':["
                + "{'name':'s','type':'string','default':'" + "x".repeat(1_000) + "'}]}}");

        assertThat(schema.payloadOf("[{},{}]", "")).hasSize(2_006);
        assertThatThrownBy(() -> schema.payloadOf("[{}" + ",{}".repeat(2_000) + "]", ""))
                .hasMessageContaining("defaults of its missing fields");
    }

    @Test
    void anInvalidDefaultIsRefusedOnlyInANewSchema() throws Exception {
        String text = json("{'type':'record','name':'Order','fields':[{'name':'n','type':'int','default':null}]}");
        assertThatThrownBy(() -> parsed(text)).hasMessageContaining("Invalid default for field n");

        ParsedSchema stored = SchemaParser.ofStored(SchemaFormat.AVRO, text, List.of());
        assertThat(backward(record("{'name':'n','type':'long'}"), stored).isCompatible())
                .isTrue();
        ParsedSchema referring = SchemaParser.ofStored(
                SchemaFormat.AVRO, json("['null','Order']"), List.of(new NamedSchemaText("Order", text)));
        assertThat(referring.textIn("resolved")).contains("\"fields\"");
    }

    @Test
    void aRefusalNamesFieldVersionAndCure() throws Exception {
        String nested = "{'name':'to','type':['null',{'type':'record','name':'record','fields':[%s]}]}";
        ParsedSchema without = record(nested.formatted(""));
        ParsedSchema with = record(nested.formatted("{'name':'zip','type':'int'}"));

        assertThat(backward(with, without).refusals())
                .containsExactly("field 'to.zip' has no default in the new schema, and is missing from version 3;"
                        + " give it a default");
        assertThat(SchemaCompatibilityResult.forward(without, with, "version 3", CompatibilityPolicy.STRICT)
                        .refusals())
                .containsExactly("field 'to.zip' has no default in version 3, and is missing from the new schema;"
                        + " keep the field, or first give it a default");
    }

    @Test
    void verdictsAreThoseOfAvro() throws Exception {
        Random random = new Random(1);
        int compatible = 0;
        for (int round = 0; round < 2000; round++) {
            long shape = random.nextLong();
            String reader = json(type(new Random(shape), random, "n", true));
            String writer = json(type(new Random(shape), random, "n", true));
            boolean expected = SchemaCompatibility.checkReaderWriterCompatibility(
                                    new Schema.Parser()
                                            .setValidateDefaults(false)
                                            .parse(reader),
                                    new Schema.Parser()
                                            .setValidateDefaults(false)
                                            .parse(writer))
                            .getType()
                    == SchemaCompatibility.SchemaCompatibilityType.COMPATIBLE;
            SchemaCompatibilityResult compatibility = backward(
                    SchemaParser.ofStored(SchemaFormat.AVRO, reader, List.of()),
                    SchemaParser.ofStored(SchemaFormat.AVRO, writer, List.of()));
            assertThat(compatibility.isCompatible())
                    .as("%s reads %s", reader, writer)
                    .isEqualTo(expected);
            compatible += expected ? 1 : 0;
        }
        assertThat(compatible).isBetween(400, 1600);
    }

    /** Two types of one {@code shape} differ where {@code noise} says so. */
    private static String type(Random shape, Random noise, String name, boolean mayBeUnion) {
        int kind = shape.nextInt(name.length() > 3 ? 3 : 8);
        String inner = kind < 3 ? "" : type(shape, noise, name + "i", kind != 5);
        String named = "'name':'" + name + (noise.nextInt(8) == 0 ? "x','aliases':['" + name + "']" : "'");
        return switch (noise.nextInt(10) == 0 ? 0 : kind) {
            case 0 ->
                List.of("'int'", "'long'", "'float'", "'double'", "'string'", "'bytes'")
                        .get(noise.nextInt(6));
            case 1 -> "{'type':'fixed'," + named + ",'size':" + (1 + noise.nextInt(5) / 4) + "}";
            case 2 ->
                "{'type':'enum'," + named + ",'symbols':['A'"
                        + List.of("]}", ",'B']}", "],'default':'A'}").get(noise.nextInt(3));
            case 3 -> "{'type':'array','items':" + inner + "}";
            case 4 -> "{'type':'map','values':" + inner + "}";
            case 5 -> mayBeUnion && noise.nextInt(4) > 0 ? "['null'," + inner + "]" : inner;
            default ->
                "{'type':'record'," + named + ",'fields':[{'type':" + inner
                        + List.of(",'name':'a'", ",'name':'b','aliases':['a']", ",'name':'c','default':0")
                                .get(noise.nextInt(3))
                        + "}]}";
        };
    }

    @Test
    void recursiveSchemasWorkAndDeepOnesAreRefused() throws Exception {
        ParsedSchema list = record("{'name':'next','type':['null','Order']}");
        assertThat(backward(list, record("{'name':'next','type':['null','Order']}")))
                .isEqualTo(SchemaCompatibilityResult.COMPATIBLE);

        NamedSchemaText imported = new NamedSchemaText("shop.Order", list.text());
        Schemas.parsed(SchemaFormat.AVRO, "['shop.Order']", imported).check(envelope("000200"));
        Schemas.parsed(
                        SchemaFormat.AVRO,
                        "{'type':'record','name':'R','fields':[{'name':'a','type':['R','shop.Order']}]}",
                        imported)
                .check(envelope("00020200"));
        assertThatThrownBy(() -> parsed("{'type':'array','items':".repeat(10_000) + "'int'" + "}".repeat(10_000)))
                .hasMessageContaining("more than 100 levels");
        assertThatThrownBy(() -> parsed(" ".repeat(SchemaLimits.BYTES_MAX) + "'int'"))
                .isInstanceOfSatisfying(
                        InvalidSchemaException.class,
                        refused -> assertThat(refused.isTooLarge()).isTrue());
    }

    @Test
    void encodesTheJsonThatItDecodes() throws Exception {
        AvroSchema schema = (AvroSchema) parsed(ORDER);
        byte[] payload = schema.payloadOf(ORDER_JSON.replace(json(",'gift':false"), ""), "");

        assertThat(schema.render(envelope(payload), 1000).json()).isEqualTo(ORDER_JSON);
        assertThatThrownBy(() -> schema.payloadOf(ORDER_JSON.replace("\"Köln\"", "5"), ""))
                .hasMessage("a value is no string, in field 'to.city'");
    }

    @Test
    void aPayloadThatDoesNotFitNamesItsField() throws Exception {
        ParsedSchema schema = record("{'name':'n','type':'int'},{'name':'all','type':{'type':'array','items':'null'}}");

        schema.check(envelope("020200"));
        assertThatThrownBy(() -> parsed("'long'").check(envelope("81".repeat(10))))
                .hasMessageContaining("malformed");
        assertThatThrownBy(() -> schema.check(envelope("02020000"))).hasMessageContaining("1 bytes are left");
        assertThatThrownBy(() -> schema.check(envelope("808080801000")))
                .hasMessageContaining("for an int, in field 'n'");
        assertThatThrownBy(() -> schema.check(envelope("028080808010"))).hasMessageContaining("far more values");
    }

    private static ParsedSchema record(String fields) throws InvalidSchemaException {
        return parsed("{'type':'record','name':'shop.Order','fields':[" + fields + "]}");
    }

    private static ParsedSchema parsed(String text) throws InvalidSchemaException {
        return SchemaParser.ofNew(SchemaFormat.AVRO, json(text), List.of());
    }

    @Test
    void aUnionOfThousandsGainsABranch() throws Exception {
        String all = IntStream.range(0, 2_000)
                .mapToObj("{'type':'record','name':'E%d','fields':[]}"::formatted)
                .collect(Collectors.joining(","));
        assertThat(backward(parsed("['null'," + all + "]"), parsed("[" + all + "]")))
                .isEqualTo(SchemaCompatibilityResult.COMPATIBLE);
    }

    @Test
    void saysWhereATextIsInvalid() throws Exception {
        assertThatThrownBy(() -> parsed("/* a\n b */ {'type':'int',\n}")).hasMessageContaining("line 3");
        String early = json("[{'type':'array','items':'F'},{'type':'fixed','name':'F','size':1}]");
        assertThatThrownBy(() -> parsed(early)).hasMessageContaining("F is undefined");
        SchemaParser.ofStored(SchemaFormat.AVRO, early, List.of()).check(envelope("0002ff00"));
    }
}
