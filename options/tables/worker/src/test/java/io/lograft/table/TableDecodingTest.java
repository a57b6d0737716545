package io.lograft.table;

import static io.lograft.broker.decode.SchemaFormat.AVRO;
import static io.lograft.broker.decode.SchemaFormat.JSON;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.schema.format.SchemaEnvelope;
import io.lograft.cli.table.IcebergDecodingParameters.ValueFormat;
import io.lograft.record.RecordHeader;
import io.lograft.table.lake.IcebergTable;
import io.lograft.table.lake.TestLake;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.iceberg.data.Record;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Values without a schema id, keys, and mistakes of the setup. */
@Tag("slow")
class TableDecodingTest {
    private static final String CONNECT = "{'schema':{'type':'struct','optional':false,'fields':[%s]},'payload':%s}";

    private final TableRig rig = new TableRig();
    private final Semaphore writers = new Semaphore(1);

    @Test
    void aRoundWithoutAnyUsableSchemaWaitsAndNamesTheCure() throws Exception {
        rig.raw(null).raw(SchemaEnvelope.prefixed(1, new byte[] {14}));
        assertThatThrownBy(rig::commit).hasMessageContainingAll("has no schema 1", "import", "--accept-undecoded");

        rig.avroFields("{'name':'id','type':'int'}");
        assertThat(rig.rows()).containsExactly("()", "(id=7)");

        rig.plain("{'id':8}").commit();
        rig.raw(SchemaEnvelope.prefixed(99, new byte[] {14}));
        assertThat(rig.rows().subList(2, 4)).as("stray values").allMatch(row -> row.startsWith("(_error="));
    }

    @Test
    void aForgottenSubjectWaitsOnlyBeforeTheFirstValue() throws Exception {
        rig.avroFields("{'name':'id','type':'int'}").raw(null).commit();
        rig.plain("{'id':8}");
        assertThatThrownBy(rig::commit).hasMessageContaining("--subject orders-value");

        rig.acceptsUndecoded = true;
        rig.commit();
        rig.acceptsUndecoded = false;
        assertThat(rig.plain("{'id':9}").rows()).hasSize(3).last().asString().startsWith("(_error=it names no schema");
    }

    @Test
    void longsThatLookLikeIdsDoNotWait() throws Exception {
        rig.raw(ByteBuffer.allocate(Long.BYTES).putLong(1_731_508_712_229L).array());

        assertThat(rig.rows()).singleElement().asString().contains("_raw=0000019325");
    }

    @Test
    void avroVersionsThatOnlyRenameAFieldAgree() throws Exception {
        rig.subject = Optional.of("orders-value");
        rig.avroFields("{'name':'a','type':'int'}");
        rig.avroFields("{'name':'b','type':'int','aliases':['a']}");
        rig.avroFields("{'name':'c','type':'int','aliases':['b']}");

        assertThat(rig.raw(rig.payloadOf("{'c':7}")).rows()).containsExactly("(c=7)");
    }

    @Test
    void aStrayValueDoesNotEndTheColumnsOfConnectsJson() throws Exception {
        String good = CONNECT.formatted("{'field':'value','type':'bytes'}", "{'value':'AQ=='}");
        rig.plain(good).commit();
        rig.plain("test").commit();

        assertThat(rig.plain(good).rows())
                .map(row -> row.replaceAll("=it .* _raw", " _raw"))
                .containsExactly("(value=01)", "(_error _raw=74657374)", "(value=01)");
    }

    @Test
    void connectsJsonGetsColumnsAlsoAfterAFirstValueOfBytes() throws Exception {
        rig.plain("test").commit();
        rig.plain(CONNECT.formatted("{'field':'id','type':'int32'}", "{'id':1}"));

        assertThat(rig.rows()).containsExactly("(value=74657374)", "(id=1)");
    }

    @Test
    void aChoiceOfObjectsWithAPropertyNamedValueKeepsItsColumns() throws Exception {
        String object = "{'type':'object','properties':{'id':{'type':'integer'},'value':{'type':'%s'}}}";
        rig.schema(JSON, "{'anyOf':[" + object.formatted("string") + "," + object.formatted("number") + "]}");
        rig.value("{'id':1,'value':2}").commit();

        assertThat(rig.value("{'id':1,'value':2}").rows()).hasSize(2).containsOnly("(id=1 value=2)");
    }

    @Test
    void keysWhoseSchemasAreDeniedDoNotHoldUpTheValues() throws Exception {
        byte[] key = rig.schema(AVRO, "'long'").encoded("5");
        byte[] value = rig.schema(AVRO, "'int'").encoded("1");
        rig.hasKeySubject = true;
        rig.deniedPath = "/subjects/orders-key/";
        rig.keyed(key, value).commit();
        rig.deniedPath = "/schemas/ids/1";

        assertThat(rig.keyed(key, value).rows())
                .map(row -> row.replaceAll(" /schemas.* ", " "))
                .containsExactly("(value=1)", "(_error=its key: this user may not read value=1)");

        rig.deniedPath = "/schemas/ids/2";
        assertThatThrownBy(rig.raw(value)::commit).hasMessageContaining("may not read");
    }

    @Test
    void avroWithoutAnIdIsNotGuessed() throws Exception {
        rig.subject = Optional.of("orders-value");
        rig.avroFields("{'name':'net','type':'int'},{'name':'tax','type':'int'}");
        byte[] first = rig.payloadOf("{'net':100,'tax':19}");
        rig.avroFields("{'name':'net','type':'int'},{'name':'tax','type':'int'},{'name':'tip','type':'int'}");
        rig.raw(first).raw(rig.payloadOf("{'net':1,'tax':2,'tip':3}")).commit();

        rig.avroFields("{'name':'tax','type':'int'},{'name':'net','type':'int'}")
                .raw(first);
        assertThat(rig.rows().getLast()).contains("_error=versions 1 and 3", "--subject-version");
        rig.subjectVersion = Optional.of(1);
        assertThat(decodeAgain()).isOne();

        assertThat(rig.rows()).containsExactly("(net=100 tax=19)", "(net=1 tax=2 tip=3)", "(net=100 tax=19)");
    }

    @Test
    void jsonWithoutASchemaIsText() throws Exception {
        rig.plain(" {'id': 7}")
                .plain("{'schema':{'type':'object'},'payload':1}")
                .plain("{'cut");

        assertThat(rig.rows())
                .containsExactly(
                        "(value= {'id': 7})",
                        "(value={'schema':{'type':'object'},'payload':1})",
                        "(value__binary=7b22637574)");
    }

    @Test
    void aColumnOfBytesContinuesUnlessTheFormatIsChosen() throws Exception {
        rig.raw(new byte[] {1}).plain("{}").commit();
        rig.valueFormat = ValueFormat.TEXT;
        rig.plain("größe").raw(new byte[] {-1}).commit();
        rig.valueFormat = ValueFormat.BYTES;
        rig.raw(SchemaEnvelope.prefixed(9, new byte[0]));

        assertThat(rig.rows())
                .containsExactly(
                        "(value=01)",
                        "(value=7b7d)",
                        "(value__string=größe)",
                        "(_error=it is not UTF-8 text _raw=ff)",
                        "(value=0000000009)");
    }

    @Test
    void connectsJsonHasTheColumnsOfItsOwnSchema() throws Exception {
        String id = "{'field':'id','type':'int32','optional':false}";
        byte[] key = CONNECT.formatted(id, "{'id':1}").replace('\'', '"').getBytes(UTF_8);
        rig.plain(CONNECT.formatted(id, "{'id':1}"))
                .plain(CONNECT.formatted(
                        id + """
                ,{'field':'price','type':'bytes','name':'org.apache.kafka.connect.data.Decimal','parameters':{'scale':'2'}},
                {'field':'day','type':'int32','name':'org.apache.kafka.connect.data.Date'},{'field':'b','type':'bytes'},
                {'field':'l','type':'array','items':{'type':'double'}},
                {'field':'m','type':'map','keys':{'type':'string'},'values':{'type':'boolean'}}
                """, "{'id':2,'price':'B88=','day':1,'b':'AQ==','l':[0.5,'NaN'],'m':{'k':true}}"));
        rig.plain("{'payload':'text','schema':{'type':'string','optional':true}}")
                .keyed(key, null);

        assertThat(rig.rows())
                .containsExactly(
                        "(id=1)",
                        "(id=2 price=19.99 day=1970-01-02 b=01 l=[0.5, NaN] m={k:true})",
                        "(value=text)",
                        "(_key_value=(id=1))");
    }

    @Test
    void aKeyIsDecodedAlsoAfterItsSchemaHasChanged() throws Exception {
        rig.hasKeySubject = true;
        byte[] narrow = rig.avroFields("{'name':'id','type':'int'}").encoded("{'id':7}");
        byte[] wide = rig.avroFields("{'name':'id','type':'long'}").encoded("{'id':7}");
        byte[] value = rig.avroFields("{'name':'_key_value','type':'int'}").encoded("{'_key_value':1}");
        rig.keyed(narrow, value).keyed(wide, null).keyed(SchemaEnvelope.prefixed(99, new byte[0]), value);

        assertThat(rig.rows())
                .containsExactly(
                        "(_key_value=(id=7) _key_value__int=1)",
                        "(_key_value=(id=7))",
                        "(_error=its key: the registry has no schema 99 _raw=000000000302 _key_value__int=1)");
    }

    @Test
    void aBinaryKeyThatLooksLikeAnIdIsLeftAlone() throws Exception {
        byte[] value = rig.schema(AVRO, "'int'").encoded("1");
        rig.keyed(ByteBuffer.allocate(Long.BYTES).putLong(1 << 24).array(), value);

        assertThat(rig.rows()).containsExactly("(value=1)");
    }

    @Test
    void rowsWithErrorsAreDecodedAgain() throws Exception {
        byte[] good = rig.avroFields("{'name':'id','type':'int'}").encoded("{'id':1}");
        List<RecordHeader> headers = List.of(new RecordHeader("__value_schema_id", new byte[] {0, 0, 0, 0, 2}));
        rig.raw(good)
                .add(new IcebergCommitRecordBuffer.Entry(3, 1, 2, 1_500, new byte[] {9}, new byte[] {2, 'x'}, headers));
        rig.payload(new byte[0]).commit();
        List<Object> before = metadataOf(rig.lake.rows().get(1));
        assertThat(decodeAgain()).isZero();

        rig.avroFields("{'name':'name','type':'string'}");
        assertThat(decodeAgain()).isOne();

        assertThat(rig.lake.load().position().errorRows()).isOne();
        assertThat(metadataOf(rig.lake.rows().get(1))).isEqualTo(before);
        assertThat(rig.rows())
                .map(row -> row.replaceAll("=it is .*", ""))
                .containsExactly("(id=1)", "(name=x)", "(_error");
    }

    @Test
    void decodingAgainAsBytesKeepsTheFieldsOfAPartlyDecodedRow() throws Exception {
        rig.schema(JSON, "{'type':'object','properties':{'a':{'type':'integer'},'b':{'type':'integer'}}}")
                .payload("{\"a\":1,\"b\":true}".getBytes(UTF_8))
                .raw(new byte[] {0, 0, 0, 0, 9, 7})
                .commit();
        rig.valueFormat = ValueFormat.BYTES;

        assertThat(decodeAgain()).isOne();
        assertThat(rig.rows())
                .map(row -> row.replaceAll("_error=.* ", ""))
                .containsExactlyInAnyOrder("(a=1)", "(value=000000000907)");
    }

    private long decodeAgain() throws Exception {
        return decodeAgain(rig.lake.load(), () -> false);
    }

    private long decodeAgain(IcebergTable table, BooleanSupplier isStopping) throws Exception {
        return IcebergErrorRowRepair.run(
                        table, rig.decoder(), rig.layout, InstantSource.fixed(TestLake.NOW), writers, isStopping)
                .replacedRows();
    }

    @Test
    void decodingAgainLetsOthersCommitAndCanBeStopped() throws Exception {
        byte[] value = {0, 0, 0, 0, 1, 2, 'x'};
        rig.acceptsUndecoded = true;
        rig.raw(value).commit();
        rig.raw(value).commit();
        rig.avroFields("{'name':'name','type':'string'}");
        IcebergTable loadedBeforeACommit = rig.lake.load();
        rig.raw(null).commit();
        List<Integer> freePermits = new ArrayList<>();

        long replaced = decodeAgain(loadedBeforeACommit, () -> {
            freePermits.add(writers.availablePermits());
            return freePermits.size() > 1;
        });

        assertThat(replaced).isOne();
        assertThat(freePermits).containsExactly(1, 1);
        assertThat(rig.lake.load().position().errorRows()).isOne();
        assertThat(rig.lake.load().position().marks().get(0).offset()).isEqualTo(3);
    }

    private static List<Object> metadataOf(Record row) {
        return IntStream.range(0, 8).mapToObj(row::get).toList();
    }
}
