package io.lograft.table;

import static io.lograft.broker.decode.SchemaFormat.JSON;
import static io.lograft.broker.decode.SchemaFormat.PROTOBUF;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.record.RecordHeader;
import java.nio.ByteBuffer;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.iceberg.data.Record;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class IcebergRowWriterTest {
    private static final long DAY_MS = 86_400_000;

    private final TableRig rig = new TableRig();

    @Test
    void aRowHasAllOfItsRecord() throws Exception {
        List<RecordHeader> headers = List.of(new RecordHeader("h", new byte[] {1}), new RecordHeader("h", null));
        rig.add(new IcebergCommitRecordBuffer.Entry(3, 7, 2, 1_500, new byte[] {9}, new byte[] {5}, headers));
        rig.add(new IcebergCommitRecordBuffer.Entry(3, 8, 2, -1, null, null, List.of()));
        rig.add(new IcebergCommitRecordBuffer.Entry(3, 9, 2, Long.MAX_VALUE, null, new byte[0], List.of()));

        assertThat(rig.rows()).containsExactly("(value=05)", "()", "(value=)");
        List<Record> rows = rig.lake.rows();
        assertThat(IntStream.range(0, 5).mapToObj(rows.getFirst()::get))
                .containsExactly(
                        3, 7L, 2, OffsetDateTime.parse("1970-01-01T00:00:01.5Z"), ByteBuffer.wrap(new byte[] {9}));
        assertThat((List<?>) rows.getFirst().getField("_headers"))
                .map(header -> ((Record) header).getField("value"))
                .isEqualTo(Arrays.asList(ByteBuffer.wrap(new byte[] {1}), null));
        assertThat(rows).map(row -> row.getField("_tombstone")).containsExactly(false, true, false);
        assertThat(rows.subList(1, 3)).allMatch(row -> row.getField("_timestamp") == null);
    }

    @Test
    void aBadRecordIsARowWithItsErrorAndBytesAmongIntactOnes() throws Exception {
        rig.avroFields(
                        "{'name':'s','type':'string'},{'name':'at','type':{'type':'long','logicalType':'timestamp-millis'}}")
                .value("{'s':'first','at':0}")
                .payload(new byte[] {20, 1})
                .value("{'s':'late','at':9223372036854775807}")
                .raw(SchemaEnvelope.prefixed(99, new byte[0]))
                .raw("x".getBytes(UTF_8))
                .value("{'s':'last','at':0}");

        assertThat(rig.rows())
                .containsExactly(
                        "(s=first at=1970-01-01T00:00Z)",
                        "(_error=it is cut off or malformed near byte 1, in field 's' _raw=00000000011401)",
                        "(_error=the timestamp 9223372036854775807 is out of range, in field 'at'"
                                + " _raw=0000000001086c617465feffffffffffffffff01 s=late)",
                        "(_error=the registry has no schema 99; import the schemas, or give --value bytes if the values"
                                + " have none; then --decode-again repairs this row _raw=0000000063)",
                        "(_error=it names no schema; --subject orders-value decodes such values; then --decode-again"
                                + " repairs this row _raw=78)",
                        "(s=last at=1970-01-01T00:00Z)");
    }

    @Test
    void jsonThatDoesNotFitItsColumnsIsAnError() throws Exception {
        rig.schema(JSON, "{'additionalProperties':false,'properties':{'n':{'type':'integer'}}}");
        for (String json :
                List.of("{'n':'1'}", "{'n':1.5}", "{'n':99999999999999999999}", "{'m':1}", "{'n':1", "{}{}", "")) {
            rig.payload(json.replace('\'', '"').getBytes(UTF_8));
        }

        assertThat(rig.rows())
                .hasSize(7)
                .allMatch(row -> row.startsWith("(_error="))
                .first()
                .asString()
                .contains("expected an integer, but found string, in field 'n'");
    }

    @Test
    void noDamageToAPayloadCostsARow() throws Exception {
        rig.avroFields("{'name':'l','type':{'type':'array','items':['null','R','string']}}");
        damage("{'l':['größe',null,{'l':['x']}]}");
        rig.schema(PROTOBUF, "syntax = 'proto3'; message P { repeated P l = 1; map<string, uint64> m = 2; }");
        damage("{'l':[{'m':{'a':1}}],'m':{'größe':2}}");
        rig.schema(JSON, "{'properties':{'j':{'type':'array','items':{'type':'integer'}}}}");
        damage("{'j':[1,2],'größe':[{'a':null}]}");

        assertThat(rig.rows())
                .hasSize(900)
                .anyMatch(row -> row.contains("_error"))
                .anyMatch(row -> !row.contains("_error"));
    }

    private void damage(String json) throws Exception {
        Random random = new Random(1);
        byte[] intact = rig.payloadOf(json);
        for (int count = 0; count < 300; count++) {
            byte[] payload = intact.clone();
            payload[random.nextInt(payload.length)] = (byte) random.nextInt();
            rig.payload(payload);
        }
    }

    @Test
    void anUnreachableRegistryMakesNoErrorRows() throws Exception {
        rig.avroFields("{'name':'s','type':'string'}").value("{'s':'fine'}");
        rig.isRegistryDown = true;

        assertThatThrownBy(rig::commit).hasMessage("the registry is down");
        assertThat(rig.lake.rows()).isEmpty();
    }

    @Test
    void aSubjectDecodesValuesWithoutAnId() throws Exception {
        rig.subject = Optional.of("orders-value");
        rig.avroFields("{'name':'a','type':['null','int']},{'name':'s','type':'string'}");
        rig.raw(rig.payloadOf("{'a':null,'s':'looks like an id'}")).commit();
        rig.schema(PROTOBUF, "syntax = 'proto3'; message P { int32 p = 1; }");
        rig.raw(new byte[] {8, 5});

        assertThat(rig.rows()).containsExactly("(s=looks like an id)", "(p=5)");
    }

    @Test
    void aTableGetsNoMoreColumnsThanItsLimit() throws Exception {
        for (String prefix : List.of("a", "b", "c", "d")) {
            rig.schema(
                            PROTOBUF,
                            IntStream.rangeClosed(1, 900)
                                    .mapToObj(number -> "optional bool " + prefix + number + " = " + number + ";")
                                    .collect(Collectors.joining(
                                            "", "syntax = 'proto3'; message M" + prefix + " {", "}")))
                    .value("{'" + prefix + "1':true}");
        }

        assertThat(rig.rows().subList(2, 4))
                .containsExactly(
                        "(c1=true)",
                        "(_error=its schema would give the table more than 3000 columns _raw=0000000004000801)");
    }

    @Test
    void scatteredTimestampsMakeOneFileForEachDay() throws Exception {
        for (int offset = 0; offset < 200; offset++) {
            rig.add(new IcebergCommitRecordBuffer.Entry(
                    0, offset, 0, (offset % 10 - 5) * DAY_MS + offset + 1, null, null, List.of()));
        }

        assertThat(rig.commit())
                .allMatch(file -> file.recordCount() == 20)
                .map(file -> file.partition().get(0, Integer.class))
                .containsExactly(-5, -4, -3, -2, -1, 0, 1, 2, 3, 4);
    }

    @Test
    void aRoundEndsWithItsMemory() {
        TableWorkerMemoryBudget memory = new TableWorkerMemoryBudget(500 << 20);
        memory.divideAmong(10);
        memory.hold(99 << 20);
        assertThat(memory.isFull(99 << 20)).isFalse();
        memory.hold(1 << 20);
        assertThat(memory.isFull(99 << 20)).isTrue();
        assertThat(memory.isFull(1 << 20)).as("a table below its share").isFalse();
    }
}
