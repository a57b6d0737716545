package io.lograft.broker.schema.format;

import static io.lograft.broker.schema.format.Schemas.assertVerdict;
import static io.lograft.broker.schema.format.Schemas.backward;
import static io.lograft.broker.schema.format.Schemas.parsed;

import io.lograft.broker.decode.SchemaFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A schema is refused if it can decode the earlier records, but would give their values another meaning. */
class ChangedMeaningTest {
    private static void assertChange(SchemaFormat format, String frame, String earlier, String next, String refusal)
            throws InvalidSchemaException {
        assertVerdict(
                backward(parsed(format, frame.formatted(next)), parsed(format, frame.formatted(earlier))), refusal);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'bytes','logicalType':'decimal','precision':9,'scale':2} | {'type':'bytes','logicalType':'decimal','precision':9,'scale':4} | scale 4
            {'type':'bytes','logicalType':'decimal','precision':9,'scale':2} | {'type':'bytes','logicalType':'decimal','precision':14,'scale':2} |
            {'type':'bytes','logicalType':'decimal','precision':9} | 'string' | a decimal
            'string' | {'type':'bytes','logicalType':'decimal','precision':9} | a decimal
            {'type':'long','logicalType':'timestamp-millis'} | {'type':'long','logicalType':'timestamp-micros'} | timestamp-micros
            {'type':'long','logicalType':'timestamp-millis'} | {'type':'long','logicalType':'local-timestamp-millis'} | local-timestamp
            {'type':'int','logicalType':'date'} | {'type':'long','logicalType':'timestamp-millis'} | date
            {'type':'long','logicalType':'time-micros'} | ['double',{'type':'long','logicalType':'timestamp-micros'}] | time-micros
            {'type':'int','logicalType':'date'} | [{'type':'long','logicalType':'timestamp-millis'},'double'] | timestamp-millis
            {'type':'int','logicalType':'date'} | ['double',{'type':'long','logicalType':'timestamp-millis'}] |
            'long' | {'type':'long','logicalType':'timestamp-millis'} |
            {'type':'long','connect.name':'io.debezium.time.Timestamp'} | {'type':'long','connect.name':'io.debezium.time.MicroTimestamp'} | timestamp-micros
            {'type':'long','connect.name':'io.debezium.time.MicroTimestamp'} | {'type':'long','logicalType':'timestamp-millis'} | timestamp-micros
            {'type':'int','connect.name':'io.debezium.time.Date'} | {'type':'int','logicalType':'date'} |
            {'type':'string','connect.name':'io.debezium.time.IsoTimestamp'} | {'type':'string','connect.name':'io.debezium.time.ZonedTimestamp'} |
            {'type':'string','connect.name':'io.debezium.data.Enum'} | {'type':'string','connect.name':'io.debezium.data.Json'} |
            """)
    void avro(String earlier, String next, String refusal) throws Exception {
        assertChange(
                SchemaFormat.AVRO,
                "{'type':'record','name':'R','fields':[{'name':'f','type':%s}]}",
                earlier,
                next,
                refusal);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            string a = 1; string b = 2; | string b = 1; string a = 2; | has the number 1
            string a = 1; string b = 2; | string b = 1; | has the number 1
            string a = 1; string b = 2; | string a = 1; string c = 2; string b = 3; | has the number 2
            string a = 1; | string renamed = 1; |
            string a = 1; | string a = 2; |
            enum E { NEW = 0; PAID = 1; } E e = 1; | enum E { NEW = 0; LOST = 1; PAID = 2; } E e = 1; | LOST
            enum E { NEW = 0; PAID = 1; } E e = 1; | enum E { NEW = 0; SETTLED = 1; LOST = 2; } E e = 1; |
            """)
    void protobufNumbers(String earlier, String next, String refusal) throws Exception {
        assertChange(SchemaFormat.PROTOBUF, "syntax = 'proto3'; message M { %s }", earlier, next, refusal);
    }

    @ParameterizedTest
    @CsvSource({"Timestamp, MicroTimestamp, timestamp-micros", "MicroTime, MicroTime,"})
    void protobufUnits(String earlier, String next, String refusal) throws Exception {
        String frame = """
                syntax = 'proto3'; import 'confluent/meta.proto';
                message M { int64 at = 1 [(confluent.field_meta) = {params: [{key: 'connect.name', value: 'io.debezium.time.%s'}]}]; }
                """;
        assertChange(SchemaFormat.PROTOBUF, frame, earlier, next, refusal);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'title':'io.debezium.time.Timestamp' | 'title':'io.debezium.time.MicroTimestamp' | field 'rows[].f' is timestamp-micros
            'title':'io.debezium.time.Timestamp' | 'title':'org.apache.kafka.connect.data.Timestamp' |
            'title':'org.apache.kafka.connect.data.Decimal','connect.parameters':{'scale':'2'} | 'title':'org.apache.kafka.connect.data.Decimal','connect.parameters':{'scale':'4'} | scale 4
            'title':'The time' | 'title':'The date' |
            """)
    void jsonSchema(String earlier, String next, String refusal) throws Exception {
        String frame = """
                {'properties':{'parent':{'$ref':'#'},'rows':{'items':{'$ref':'#/definitions/row'}}},
                 'definitions':{'row':{'properties':{'f':{'oneOf':[{'type':'null'},{'type':'number',%s}]}}}}}
                """;
        assertChange(SchemaFormat.JSON, frame, earlier, next, refusal);
    }
}
