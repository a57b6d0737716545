package io.lograft.table;

import static io.lograft.broker.decode.SchemaFormat.AVRO;
import static io.lograft.broker.decode.SchemaFormat.JSON;
import static io.lograft.broker.decode.SchemaFormat.PROTOBUF;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The mapping of schemas to columns is a stored format. A change here gives the tables of users second columns. */
class TableColumnsTest {
    private final TableRig rig = new TableRig();

    @Test
    void avrosTypes() throws Exception {
        rig.avroFields("""
                {'name':'s','type':['string','null']}, {'name':'n','type':'null'},
                {'name':'e','type':{'type':'enum','name':'E','symbols':['A','B']}},
                {'name':'at','type':{'type':'long','logicalType':'timestamp-millis'}},
                {'name':'local','type':{'type':'long','logicalType':'local-timestamp-millis'}},
                {'name':'day','type':{'type':'int','logicalType':'date'}},
                {'name':'time','type':{'type':'int','logicalType':'time-millis'}},
                {'name':'price','type':{'type':'bytes','logicalType':'decimal','precision':64,'scale':2}},
                {'name':'f','type':{'type':'fixed','name':'F','size':2}},
                {'name':'u','type':['null','int','string']},
                {'name':'lines','type':{'type':'array','items':{'type':'record','name':'L','fields':[{'name':'q','type':'float'}]}}},
                {'name':'m','type':{'type':'map','values':'boolean'}}
                """).value("""
                {'s':'größe','n':null,'e':'B','at':1500,'local':1500,'day':1,'time':1500,'price':-12.5,'f':'AQI=',
                 'u':'x','lines':[{'q':1.5},{'q':2}],'m':{'k':true}}
                """);

        assertThat(rig.rows())
                .containsExactly("(s=größe e=B at=1970-01-01T00:00:01.500Z local=1970-01-01T00:00:01.500 day=1970-01-02"
                        + " time=00:00:01.5 price=-12.50 f=0102 u=(string=x) lines=[(q=1.5), (q=2.0)] m={k:true})");
        assertThat(rig.columns())
                .isEqualTo("s string, n string, e string, at timestamptz, local timestamp, day date, time string,"
                        + " price decimal(38, 2), f binary, u [int int, string string], lines [element [q float]],"
                        + " m [key string, value boolean]");
    }

    @Test
    void recursiveAndEmptyRecordsAreJsonText() throws Exception {
        rig.avroFields("""
                {'name':'next','type':['null','R']}, {'name':'none','type':{'type':'record','name':'N','fields':[]}},
                {'name':'id','type':'int'}
                """).value("{'next':{'next':null,'none':{},'id':2},'none':{},'id':1}");

        assertThat(rig.rows()).containsExactly("(next={'next':null,'none':{},'id':2} none={} id=1)");
    }

    @Test
    void aSmallRecordThatWouldFillTheHeapIsAnError() throws Exception {
        String fields = IntStream.range(0, 500)
                .mapToObj(number -> "'f" + number + "':{'type':'integer'}")
                .collect(Collectors.joining(","));
        rig.schema(JSON, "{'type':'array','items':{'type':'object','properties':{" + fields + "}}}")
                .payload(("[" + "{},".repeat(100_000) + "{}]").getBytes(UTF_8));

        assertThat(rig.rows()).singleElement().asString().contains("more than 2000000 fields");
    }

    @Test
    void aValueThatIsNoRecordIsOneColumn() throws Exception {
        rig.schema(AVRO, "'bytes'").payload(new byte[] {1, 2});
        rig.schema(AVRO, "['null','long']").value("7").value("null");

        assertThat(rig.rows()).containsExactly("(value=0102)", "(value__long=7)", "()");
    }

    @Test
    void aColumnIsWidenedIfIcebergAllowsItAndElseGetsASecond() throws Exception {
        String inList = ",{'name':'l','type':{'type':'array','items':{'type':'record','name':'L','fields':[%s]}}}";
        String first = "{'name':'amount','type':'int'},{'name':'note','type':'string'}"
                + inList.formatted("{'name':'a','type':'int'}");
        rig.avroFields(first).value("{'amount':1,'note':'a','l':[{'a':1}]}").commit();
        rig.avroFields("{'name':'amount','type':'long'},{'name':'NOTE','type':'string'}"
                        + inList.formatted("{'name':'b','type':'string'},{'name':'a','type':'long'}"))
                .value("{'amount':5000000000,'NOTE':'b','l':[{'a':2,'b':'x'}]}");
        rig.avroFields("{'name':'amount','type':'double'},{'name':'note','type':'bytes'}")
                .value("{'amount':0.5,'note':'AQ=='}");
        rig.avroFields(first).value("{'amount':4,'note':'d','l':[{'a':4}]}");

        assertThat(rig.rows())
                .containsExactly(
                        "(amount=1 note=a l=[(a=1)])",
                        "(amount=5000000000 l=[(a=2 b=x)] NOTE__string=b)",
                        "(amount__double=0.5 note__binary=01)",
                        "(amount=4 note=d l=[(a=4)])");
    }

    @Test
    void noFieldTakesTheNameOfAColumnOfOursOrOfIceberg() throws Exception {
        rig.schema(JSON, """
                {'additionalProperties':false,'properties':{'_offset':{'type':'integer'},'_partition':{'type':'integer'},
                 '_timestamp_day':{'type':'integer'},'a.b':{'type':'integer'},'a b':{'type':'integer'},'':{'type':'integer'}}}
                """).value("{'_offset':1,'_partition':2,'_timestamp_day':3,'a.b':4,'a b':5,'':6}");

        assertThat(rig.rows())
                .containsExactly("(_offset__long=1 _partition__long=2 _timestamp_day__long=3 a_x2Eb=4 a b=5 _=6)");
    }

    @Test
    void protobufsTypes() throws Exception {
        rig.schema(PROTOBUF, """
                syntax = 'proto3';
                import 'google/protobuf/timestamp.proto';
                import 'google/protobuf/wrappers.proto';
                import 'google/protobuf/struct.proto';
                message Order {
                  int32 zero = 1; optional string absent = 2; uint32 small = 3; uint64 large = 4; Kind kind = 5;
                  google.protobuf.Timestamp at = 6; google.protobuf.Int64Value boxed = 7; google.protobuf.Struct free = 8;
                  map<int32, Line> lines = 9; repeated Order parts = 10; Nothing nothing = 11; repeated Kind kinds = 12;
                  enum Kind { NEW = 0; PAID = 1; }
                  message Line { bytes code = 1; }
                  message Nothing {}
                }
                """).value("""
                {'small':4294967295,'large':'18446744073709551615','kind':7,'at':'1970-01-01T00:00:01.000001999Z','boxed':0,
                 'free':{'a':'b'},'lines':{'3':{'code':'AQ=='}},'parts':[{'zero':5}],'nothing':{},'kinds':['PAID']}
                """);

        assertThat(rig.rows())
                .singleElement()
                .asString()
                .startsWith("(zero=0 small=4294967295 large=18446744073709551615 kind=7 at=1970-01-01T00:00:01.000001Z"
                        + " boxed=0 free={'a':'b'} lines={3:(code=01)} parts=[{'zero':5,")
                .endsWith("nothing={} kinds=[PAID])");
    }

    @Test
    void aProtobufFieldHasTheColumnOfItsName() throws Exception {
        rig.schema(PROTOBUF, "syntax = 'proto3'; message Order { string buyer = 1; }")
                .value("{'buyer':'ada'}");
        rig.schema(PROTOBUF, "syntax = 'proto3'; message Order { string buyer = 2; string customer = 1; }")
                .value("{'customer':'bob','buyer':'agent'}");
        rig.schema(PROTOBUF, "syntax = 'proto3'; message Refund { string reason = 1; string buyer = 5; }")
                .value("{'reason':'cold','buyer':'eve'}");

        assertThat(rig.rows()).containsExactly("(buyer=ada)", "(buyer=agent customer=bob)", "(buyer=eve reason=cold)");
    }

    @Test
    void jsonSchemasTypes() throws Exception {
        rig.schema(JSON, """
                {'type':'object','allOf':[{'properties':{'id':{'type':'integer'}}}],
                 'definitions':{'line':{'type':'object','additionalProperties':false,'properties':{'q':{'type':'number'}}}},
                 'properties':{'name':{'oneOf':[{'type':'null'},{'type':'string'}]},'paid':{'type':['boolean','null']},
                   'kind':{'enum':['a','b']},'lines':{'type':'array','items':{'$ref':'#/definitions/line'}},
                   'tags':{'type':'object','additionalProperties':{'type':'string'}},'any':{},'parent':{'$ref':'#'}}}
                """).value("""
                {'id':1.0,'name':'x','paid':null,'kind':'a','lines':[{'q':2}],'tags':{'k':'v'},'any':[1.10,'s'],
                 'parent':{'id':2},'extra':{'deep':1e999},'more':null}
                """);

        assertThat(rig.rows())
                .containsExactly("(name=x kind=a lines=[(q=2.0)] tags={k:v} any=[1.10,'s'] parent={'id':2} id=1"
                        + " _other={'extra':{'deep':1e999},'more':null})");
    }

    @Test
    void textAndJsonTextDoNotShareAColumn() throws Exception {
        String schema = "{'additionalProperties':false,'properties':{'a':{'type':%s}}}";
        rig.schema(JSON, schema.formatted("'string'")).value("{'a':'1'}");
        rig.schema(JSON, schema.formatted("['string','integer']")).payload("{\"a\":1}".getBytes(UTF_8));

        assertThat(rig.rows()).containsExactly("(a=1)", "(a__json=1)");
    }

    @Test
    @Tag("slow")
    void aSchemaThatDoublesAtEachLevelHasBoundedColumns() throws Exception {
        String levels = IntStream.range(0, 40)
                .mapToObj(level -> "message M%d { M%d a = 1; M%<d b = 2; }".formatted(level, level + 1))
                .collect(Collectors.joining());
        rig.schema(PROTOBUF, "syntax = 'proto3';" + levels + "message M40 { int32 leaf = 1; }")
                .value("{'b':{'a':{}}}");

        assertThat(rig.rows()).containsExactly("(b={'a':{}})");
    }

    /** Each schema gives the same few names other types. */
    @Test
    @Tag("slow")
    void anyAvroSchemasCanFollowEachOther() throws Exception {
        Random random = new Random(1);
        for (int version = 0; version < 25; version++) {
            String text = randomRecord(random, "R");
            rig.schema(AVRO, text);
            Schema schema = new Schema.Parser().parse(text.replace('\'', '"'));
            for (Object value : new RandomData(schema, 2, random.nextLong())) {
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                new GenericDatumWriter<>(schema)
                        .write(value, EncoderFactory.get().directBinaryEncoder(bytes, null));
                rig.payload(bytes.toByteArray());
            }
        }

        assertThat(rig.rows()).hasSize(50).noneMatch(row -> row.contains("_error="));
    }

    private static String randomRecord(Random random, String name) {
        return IntStream.range(0, 4)
                .filter(index -> random.nextInt(3) > 0)
                .mapToObj(index ->
                        "{'name':'%s','type':%s}".formatted("aAbc".charAt(index), randomType(random, name + index)))
                .collect(Collectors.joining(",", "{'type':'record','name':'" + name + "','fields':[", "]}"));
    }

    private static String randomType(Random random, String name) {
        String[] scalars = {"int", "long", "float", "double", "string", "bytes", "boolean"};
        int kind = random.nextInt(scalars.length + (name.length() > 3 ? 0 : 6));
        return switch (kind - scalars.length) {
            case 0 -> "{'type':'array','items':" + randomType(random, name + "l") + "}";
            case 1 -> "{'type':'map','values':" + randomType(random, name + "m") + "}";
            case 2 -> "['null','int'," + randomRecord(random, name + "u") + "]";
            case 3, 4, 5 -> randomRecord(random, name);
            default -> "'" + scalars[kind] + "'";
        };
    }
}
