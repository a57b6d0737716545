package io.lograft.table;

import static io.lograft.broker.decode.SchemaFormat.JSON;
import static io.lograft.broker.decode.SchemaFormat.PROTOBUF;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Dates, times and decimals in each format, and fields that do not fit their columns. */
class TableDeclaredTypesTest {
    private static final String ROW =
            "(born=2022-01-08 made=2024-11-13T14:38:32.229224 paid=2024-11-13T14:38:32.229224Z"
                    + " opens=00:00:01.5 total=19.990000000000000000";

    private final TableRig rig = new TableRig();

    @Test
    void inAvro() throws Exception {
        rig.avroFields("""
                {'name':'born','type':{'type':'int','connect.name':'io.debezium.time.Date'}},
                {'name':'made','type':{'type':'long','connect.name':'io.debezium.time.MicroTimestamp'}},
                {'name':'paid','type':{'type':'string','connect.name':'io.debezium.time.ZonedTimestamp'}},
                {'name':'opens','type':{'type':'long','connect.name':'io.debezium.time.MicroTime'}},
                {'name':'total','type':{'type':'record','name':'io.debezium.data.VariableScaleDecimal',
                 'fields':[{'name':'scale','type':'int'},{'name':'value','type':'bytes'}]}}
                """).value("""
                {'born':19000,'made':1731508712229224,'paid':'2024-11-13T15:38:32.229224+01:00','opens':1500000,
                 'total':{'scale':2,'value':'B88='}}
                """);

        assertThat(rig.rows()).containsExactly(ROW + ")");
    }

    @Test
    void inProtobuf() throws Exception {
        rig.schema(PROTOBUF, """
                syntax = 'proto3'; package shop;
                import 'google/protobuf/timestamp.proto'; import 'google/type/date.proto'; import 'google/type/timeofday.proto';
                import 'google/type/decimal.proto'; import 'confluent/meta.proto'; import 'confluent/type/decimal.proto';
                message Order {
                  google.type.Date born = 1;
                  int64 made = 2 [(confluent.field_meta) = {params: [{key: 'connect.name', value: 'io.debezium.time.MicroTimestamp'}]}];
                  google.protobuf.Timestamp paid = 3; google.type.TimeOfDay opens = 4; confluent.type.Decimal total = 5;
                  confluent.type.Decimal price = 6 [(confluent.field_meta) = {params: [{key: 'scale', value: '2'}]}];
                  google.type.Decimal rate = 7;
                }
                """).value("""
                {'born':{'year':2022,'month':1,'day':8},'made':1731508712229224,'paid':'2024-11-13T14:38:32.229224Z',
                 'opens':{'seconds':1,'nanos':500000000},'total':{'scale':2,'value':'B88='},
                 'price':{'scale':2,'value':'B88='},'rate':{'value':'2.5e-1'}}
                """);

        assertThat(rig.rows()).containsExactly(ROW + " price=19.99 rate=0.250000000000000000)");
    }

    @Test
    void inJsonSchema() throws Exception {
        rig.schema(JSON, """
                {'properties':{'born':{'type':'string','format':'date'},
                 'made':{'oneOf':[{'type':'null'},{'type':'integer','title':'io.debezium.time.MicroTimestamp'}]},
                 'paid':{'type':'string','format':'date-time'},'opens':{'type':'integer','title':'io.debezium.time.Time'},
                 'total':{'title':'io.debezium.data.VariableScaleDecimal',
                   'properties':{'scale':{'type':'integer'},'value':{'type':'string','connect.type':'bytes'}}},
                 'price':{'type':'number','title':'org.apache.kafka.connect.data.Decimal','connect.parameters':{'scale':'2'}}}}
                """).value("""
                {'born':'2022-01-08','made':1731508712229224,'paid':'2024-11-13T14:38:32.229224999Z','opens':1500,
                 'total':{'scale':2,'value':'B88='},'price':12345678901234567890.12}
                """);

        assertThat(rig.rows()).containsExactly(ROW + " price=12345678901234567890.12)");
    }

    @Test
    void aSourceColumnGainsPrecision() throws Exception {
        String field = "{'name':'made','type':{'type':'long','connect.name':'io.debezium.time.%s'}}";
        rig.avroFields(field.formatted("Timestamp")).value("{'made':1500}");
        rig.avroFields(field.formatted("MicroTimestamp")).value("{'made':1500000}");
        rig.avroFields(field.formatted("NanoTimestamp")).value("{'made':1500000000}");

        assertThat(rig.rows()).hasSize(3).containsOnly("(made=1970-01-01T00:00:01.500)");
    }

    @Test
    void aColumnOfPlainNumbersKeepsItsTypeAndOneUnit() throws Exception {
        String field = "{'name':'made','type':{'type':'long','connect.name':'io.debezium.time.%s'}}";
        rig.avroFields("{'name':'made','type':'long'}").value("{'made':1500}");
        rig.avroFields(field.formatted("Timestamp")).value("{'made':1500}").commit();
        rig.avroFields(field.formatted("MicroTimestamp")).value("{'made':1500000}");

        assertThat(rig.rows())
                .containsExactly("(made=1500)", "(made=1500)", "(made__timestamp=1970-01-01T00:00:01.500)");
    }

    @Test
    void anOddFieldIsNullAndTheOthersStay() throws Exception {
        rig.avroFields("""
                {'name':'id','type':'int'},
                {'name':'l','type':{'type':'array','items':{'type':'string','connect.name':'io.debezium.time.ZonedTimestamp'}}}
                """).value("{'id':1,'l':['infinity','1970-01-01T00:00:00Z']}");
        rig.schema(
                JSON, "{'additionalProperties':false,'properties':{'n':{'type':'integer'},'id':{'type':'integer'}}}");
        for (String odd : List.of("'n':18446744073709551615", "'n':{'a':[1]}", "'m':[{}]")) {
            rig.payload(("{" + odd + ",'id':2}").replace('\'', '"').getBytes(UTF_8));
        }
        rig.schema(PROTOBUF, """
                syntax = 'proto2'; message P { optional int32 id = 1; optional E e = 2; enum E { A = 0; } extensions 9; }
                extend P { optional int32 more = 9; }
                """);
        for (int tag : List.of(2 << 3, 3 << 3, 9 << 3)) {
            rig.payload(new byte[] {0, 8, 3, (byte) tag, 7});
        }

        assertThat(rig.rows())
                .map(row -> row.replaceAll(" _raw=\\w+", ";"))
                .containsExactly(
                        "(_error=Text 'infinity' could not be parsed at index 0, in field 'l'; id=1"
                                + " l=[null, 1970-01-01T00:00Z])",
                        "(_error=18446744073709551615 is no integer of 64 bits, in field 'n'; id=2)",
                        "(_error=expected an integer, but found object, in field 'n'; id=2)",
                        "(_error=the schema allows no property 'm'; id=2)",
                        "(_error=P.E has no value 7, in field 'e'; id=3)",
                        "(_error=its field 3 is missing from P; id=3)",
                        "(_error=its field 9 is missing from P; id=3)");
    }

    @Test
    void aNumberThatLosesDigitsIsKeptInRaw() throws Exception {
        rig.schema(JSON, "{'type':'number'}");
        for (String number : List.of("0.1", "0.10000000000000001", "1e300", "1234567890123456789", "1e-999", "1e999")) {
            rig.payload(number.getBytes(UTF_8));
        }

        assertThat(rig.rows()).map(row -> row.contains("_raw")).containsExactly(false, false, false, true, true, true);
    }

    @Test
    void aFractionIsNoIntegerEvenIfItsNearestDoubleIsOne() throws Exception {
        rig.schema(JSON, "{'type':'integer'}");
        for (String number : List.of("1.0", "1e3", "4503599627370497.5", "1e-400", "1e999999999", "1e-9999999999")) {
            rig.payload(number.getBytes(UTF_8));
        }

        assertThat(rig.rows()).map(row -> row.contains("_raw")).containsExactly(false, false, true, true, true, true);
    }

    @Test
    void aColumnNamesTheProtobufMessage() throws Exception {
        rig.schema(PROTOBUF, "syntax = 'proto3'; message Paid { int32 id = 1; } message Cancelled { int32 id = 1; }")
                .payload(new byte[] {0, 8, 7})
                .payload(new byte[] {2, 2, 8, 7})
                .commit();

        assertThat(rig.lake.rows()).map(row -> row.getField("_message_type")).containsExactly("Paid", "Cancelled");
    }

    @Test
    void aChoiceOfJsonObjectsHasThePropertiesOfAll() throws Exception {
        rig.schema(JSON, """
                {'oneOf':[{'properties':{'kind':{'const':'paid'},'id':{'type':'integer'},'x':{'type':'integer'}}},
                          {'properties':{'kind':{'const':'sent'},'to':{'type':'string'},'x':{'type':'string'}}}]}
                """).value("{'kind':'paid','id':7,'x':1}").value("{'kind':'sent','to':'ada','x':'y'}");

        assertThat(rig.rows()).containsExactly("(kind=paid id=7 x=1)", "(kind=sent x='y' to=ada)");
    }

    @Test
    void mySqlsTimesMayBeNegativeOrLongerThanADay() throws Exception {
        rig.avroFields("{'name':'took','type':{'type':'long','connect.name':'io.debezium.time.MicroTime'}}")
                .value("{'took':3020399000000}")
                .value("{'took':86400000000}")
                .value("{'took':-1500000}");

        assertThat(rig.rows()).containsExactly("(took=838:59:59)", "(took=24:00:00)", "(took=-00:00:01.5)");
    }
}
