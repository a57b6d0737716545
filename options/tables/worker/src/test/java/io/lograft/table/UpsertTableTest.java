package io.lograft.table;

import static io.lograft.table.DebeziumRecords.COLUMNS;
import static io.lograft.table.DebeziumRecords.bytes;
import static io.lograft.table.DebeziumRecords.field;
import static io.lograft.table.DebeziumRecords.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.cli.table.IcebergDecodingParameters.KeyFormat;
import io.lograft.cli.table.IcebergDecodingParameters.ValueFormat;
import io.lograft.record.RecordHeader;
import io.lograft.table.lake.IcebergTableLayout;
import io.lograft.table.lake.TestLake;
import io.lograft.table.upsert.InvalidRecordException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class UpsertTableTest {
    private final Set<String> readFiles = ConcurrentHashMap.newKeySet();
    private final TestLake lake = new TestLake() {
        @Override
        public Optional<byte[]> read(String url) throws IOException {
            readFiles.add(url);
            return super.read(url);
        }
    };
    private final UpsertRig rig = new UpsertRig(lake, 2);
    private long timeMs;

    private void produce(int partition, byte[] key, byte[] value) {
        rig.produce(partition, ++timeMs, key, value, List.of());
    }

    private void change(int partition, String operation, long id, String after) {
        produce(
                partition,
                DebeziumRecords.key("int32", id),
                DebeziumRecords.change(COLUMNS, operation, after, (timeMs + 1) * 1_000));
    }

    @Test
    void aKeyHasItsNewestValueUntilATombstone() throws IOException {
        produce(0, bytes("ada"), bytes("[1]"));
        produce(1, bytes("bob"), bytes("[2]"));
        produce(0, bytes("ada"), bytes("[3]"));
        assertThat(rig.rows()).containsExactly("value=[2]", "value=[3]");

        produce(1, bytes("bob"), null);
        produce(0, bytes(""), bytes("[4]"));
        assertThat(rig.rows()).containsExactly("value=[3]", "value=[4]");
        assertThat(rig.files())
                .flatMap(FileScanTask::deletes)
                .isNotEmpty()
                .allMatch(file -> file.content() == FileContent.POSITION_DELETES);
    }

    @Test
    void debeziumsChangesGiveTheSourcesColumnsFirst() throws IOException {
        change(0, "r", 1, row(1, "ada", "x"));
        rig.commit();
        produce(
                0,
                DebeziumRecords.key("int32", 2),
                DebeziumRecords.change(COLUMNS + "," + field("level", "int32"), "c", "{'id':2,'level':3}", 9_000));

        assertThat(rig.rows()).containsExactly("id=1 name=ada body=x", "id=2 level=3");
        assertThat(lake.table().schema().columns())
                .map(Types.NestedField::name)
                .startsWith("id", "name", "body", "level", "_partition_id");
    }

    @Test
    void aKeyInAvroKeepsItsRowWhenItsSchemaChanges() throws Exception {
        rig.setup.hasKeySubject = true;
        byte[] narrow = rig.setup
                .avroFields("{'name':'a','type':'int'},{'name':'b','type':'string'}")
                .encoded("{'a':1,'b':'x'}");
        byte[] wide = rig.setup
                .avroFields("{'name':'b','type':'string'},{'name':'a','type':'long'}")
                .encoded("{'a':1,'b':'x'}");
        rig.setup.avroFields("{'name':'n','type':'int'}");
        produce(0, narrow, rig.setup.encoded("{'n':1}"));
        rig.commit();
        produce(1, wide, rig.setup.encoded("{'n':2}"));

        assertThat(rig.rows()).containsExactly("n=2");
    }

    @Test
    void aKeyWithASchemaIdIsNotComparedAsBytesUnasked() throws Exception {
        byte[] key = rig.setup.avroFields("{'name':'id','type':'int'}").encoded("{'id':1}");
        produce(0, new byte[Long.BYTES], rig.setup.encoded("{'id':0}"));
        assertThat(rig.rows()).as("a long is no schema id").containsExactly("id=0");
        produce(0, key, rig.setup.encoded("{'id':1}"));

        assertThatThrownBy(rig::commit).hasMessageContaining("give --key schema, or --key bytes");
    }

    @Test
    void aTableThatComparesBytesSkipsNothingIfItsOptionIsForgotten() throws IOException {
        rig.setup.skipsInvalid = true;
        rig.setup.keyFormat = KeyFormat.BYTES;
        change(0, "c", 1, row(1, "ada", "x"));
        rig.commit();
        change(0, "d", 1, null);
        rig.setup.keyFormat = KeyFormat.AUTO;
        assertThatThrownBy(rig::commit).hasMessageContaining("continue with --key bytes");

        rig.setup.keyFormat = KeyFormat.BYTES;
        assertThat(rig.rows()).isEmpty();
    }

    @Test
    void aWrongOptionForTheKeysSkipsNothing() throws Exception {
        rig.setup.skipsInvalid = true;
        byte[] value = rig.setup.avroFields("{'name':'id','type':'int'}").encoded("{'id':1}");
        produce(0, value, value);
        assertThatThrownBy(rig::commit).hasMessageEndingWith("give --key schema, or --key bytes if the keys have none");

        rig.setup.keyFormat = KeyFormat.SCHEMA;
        assertThat(rig.rows()).containsExactly("id=1");
        produce(0, value, null);
        rig.setup.keyFormat = KeyFormat.BYTES;
        assertThatThrownBy(rig::commit).hasMessageEndingWith("continue without --key bytes");

        rig.setup.keyFormat = KeyFormat.AUTO;
        assertThat(rig.rows()).as("the table knows that its keys have a schema").isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            AVRO     | {'type':'record','name':'%s','namespace':'%s','fields':[{'name':'id','type':'int'}]}
            PROTOBUF | syntax = 'proto3'; package %2$s; message %1$s { int32 id = 1; }
            """)
    void keysOfTwoTypesWithTheSameFieldsStopTheTable(SchemaFormat format, String schema) throws Exception {
        rig.setup.hasKeySubject = true;
        rig.setup.valueFormat = ValueFormat.TEXT;
        produce(0, rig.setup.schema(format, schema.formatted("User", "shop")).encoded("{'id':1}"), bytes("a"));
        produce(0, rig.setup.schema(format, schema.formatted("User", "store")).encoded("{'id':1}"), bytes("b"));
        assertThat(rig.rows()).containsExactly("value=b");
        produce(0, rig.setup.schema(format, schema.formatted("Order", "store")).encoded("{'id':1}"), bytes("c"));

        assertThatThrownBy(rig::commit)
                .hasMessageContainingAll("its key has the type Order, but the earlier keys have User", "--key bytes");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            JSON     | {'type':'object','properties':{'at':{'type':'string','format':'date-time'}}} | '1969-12-31T23:59:59.999999%dZ' | 1969-12-31T23:59:59.999999Z
            PROTOBUF | syntax = 'proto3'; import 'google/protobuf/timestamp.proto'; message K { google.protobuf.Timestamp at = 1; } | '1969-12-31T23:59:59.999999%d00Z' | 1969-12-31T23:59:59.999999Z
            AVRO     | {'type':'record','name':'K','fields':[{'name':'at','type':{'type':'long','connect.name':'io.debezium.time.NanoTimestamp'}}]} | -%d | 1969-12-31T23:59:59.999999
            """)
    void keysStayApartThatDifferByLessThanAMicrosecond(SchemaFormat format, String schema, String time, String shown)
            throws Exception {
        rig.setup.hasKeySubject = true;
        rig.setup.schema(format, schema);
        for (int digit : new int[] {1, 2, 1}) {
            byte[] record = rig.setup.encoded("{'at':" + time.formatted(digit) + "}");
            produce(0, record, record);
        }

        assertThat(rig.rows()).containsExactly("at=" + shown, "at=" + shown);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'type':'string'                          | '__debezium_unavailable_value'
            'type':'bytes'                           | 'X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ=='
            'type':'array','items':{'type':'string'} | ['__debezium_unavailable_value']
            'type':'array','items':{'type':'int32'}  | [95,95,100,101,98,101,122,105,117,109,95,117,110,97,118,97,105,108,97,98,108,101,95,118,97,108,117,101]
            'type':'array','items':{'type':'int32','name':'io.debezium.time.Date'} | [95,95,100,101,98,101,122,105,117,109,95,117,110,97,118,97,105,108,97,98,108,101,95,118,97,108,117,101]
            'type':'map','keys':{'type':'string'},'values':{'type':'string'} | {'__debezium_unavailable_value':'__debezium_unavailable_value'}
            """)
    void aPlaceholderStopsTheTable(String type, String placeholder) {
        String columns = field("n", "int32") + ",{'field':'large','optional':true," + type + "}";
        produce(
                0,
                DebeziumRecords.key("int32", 1),
                DebeziumRecords.change(columns, "c", "{'large':" + placeholder + "}", 1));

        assertThatThrownBy(rig::commit)
                .hasMessageContainingAll("a placeholder instead of the value of 'large'", "REPLICA IDENTITY FULL");
    }

    @ParameterizedTest
    @CsvSource({"false, is an update without the former row", "true, ExtractNewRecordState"})
    void anUpdateThatMayLackAValueStopsTheTable(boolean isFlattened, String cause) {
        String row = "{'id':1,'name':'ada'}";
        rig.produce(
                0,
                1,
                DebeziumRecords.key("int32", 1),
                isFlattened
                        ? flattened("shop.public.customers.Value", row)
                        : DebeziumRecords.envelope("", COLUMNS, "u", null, row, 1),
                sentBy("postgresql"));

        assertThatThrownBy(rig::commit).hasMessageContainingAll(cause, "REPLICA IDENTITY FULL", "--skip-invalid");
    }

    /** A stream processor passes the headers of its input on to results that have another schema. */
    @ParameterizedTest
    @CsvSource({"mariadb, shop.public.customers.Value", "postgresql, shop.Total"})
    void otherRowsWithDebeziumsHeadersAreWritten(String connector, String schemaName) throws IOException {
        rig.produce(0, 1, DebeziumRecords.key("int32", 1), flattened(schemaName, "{'id':1}"), sentBy(connector));

        assertThat(rig.rows()).containsExactly("id=1");
    }

    private static byte[] flattened(String schemaName, String row) {
        return bytes("{'schema':{'type':'struct','optional':false,'name':'" + schemaName + "','fields':[" + COLUMNS
                + "]},'payload':" + row + "}");
    }

    private static List<RecordHeader> sentBy(String connector) {
        return List.of(new RecordHeader("__debezium.context.connectorName", bytes(connector)));
    }

    @Test
    void debeziumsJsonWithoutSchemasStopsTheTableUnlessItIsWantedAsText() throws IOException {
        produce(0, bytes("{'id':1}"), bytes("{'before':null,'after':{'id':1},'source':{},'op':'c','ts_ms':1}"));
        assertThatThrownBy(rig::commit).hasMessageContaining("schemas.enable=true");

        rig.setup.valueFormat = ValueFormat.TEXT;
        assertThat(rig.rows()).singleElement().asString().startsWith("value={'before'");
    }

    @Test
    void anUpdateWithoutItsDocumentIsAnErrorUntilItsDeletionFollows() throws IOException {
        byte[] key = DebeziumRecords.key("int32", 1);
        produce(0, key, DebeziumRecords.documentChange("c", "'first'", 1_000));
        produce(0, key, DebeziumRecords.documentChange("u", "'second'", 2_000));
        assertThat(rig.rows()).containsExactly("value=second");

        produce(0, key, DebeziumRecords.documentChange("u", null, 3_000));
        assertThat(rig.rows()).singleElement().asString().startsWith("_error=the update has no document");

        produce(0, key, DebeziumRecords.documentChange("d", null, 4_000));
        assertThat(rig.rows()).isEmpty();
        assertThat(lake.load().position().errorRows()).isZero();
    }

    @Test
    void aDeletedKeyStaysDeletedWhileItsOlderRecordsAreUnread() throws Exception {
        change(0, "c", 1, row(1, "ada", "x"));
        change(1, "d", 1, null);
        rig.commitOnly(partition -> partition == 1);
        rig.commitOnly(partition -> partition == 1);
        rig.maintain();

        assertThat(rig.rows()).isEmpty();
        rig.commit();
        rig.maintain();
        assertThat(rig.files()).as("after the table has caught up").isEmpty();
    }

    @Test
    void aDeletedKeyStaysDeletedWhileAnOpenTransactionHasItsOlderRecord() throws Exception {
        rig.beginTransaction(0);
        change(0, "c", 1, row(1, "ada", "x"));
        change(1, "d", 1, null);
        for (int round = 0; round < 3; round++) {
            rig.commit();
            rig.maintain();
        }
        rig.commitTransactions();

        assertThat(rig.rows()).isEmpty();
    }

    private void changeIn(String table, int partition, String operation, long id) {
        boolean hasRow = !operation.equals("t");
        produce(
                partition,
                hasRow ? DebeziumRecords.key("int32", id) : null,
                DebeziumRecords.changeIn(
                        table, COLUMNS, operation, hasRow ? row(id, table, "x") : null, (timeMs + 1) * 1_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTruncationStopsATableThatHasRowsOfAnotherSourceTable(boolean hasOwnRows) throws IOException {
        changeIn("west", 0, "c", 1);
        if (hasOwnRows) {
            changeIn("east", 0, "c", 2);
        }
        rig.commit();
        changeIn("east", 0, "t", 0);

        assertThatThrownBy(rig::commit)
                .hasMessageContaining("it truncates east, but the topic also has the changes of other tables");
        assertThat(rig.storedRows()).contains("id=1 name=west body=x");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTruncationLeavesTheRowsOfAnotherSourceTableThatAreReadAfterIt(boolean isInOneRound) throws IOException {
        changeIn("east", 1, "c", 1);
        changeIn("west", 0, "c", 2);
        changeIn("east", 0, "c", 3);
        changeIn("east", 1, "t", 0);
        rig.commitOnly(partition -> isInOneRound || partition == 1);

        assertThat(rig.rows()).containsExactly("id=2 name=west body=x");
    }

    @Test
    void aTruncationDeletesTheOlderRowsOfAllPartitions() throws IOException {
        change(0, "c", 1, row(1, "stored", "x"));
        rig.commit();
        change(1, "c", 2, row(2, "unread", "x"));
        produce(0, null, DebeziumRecords.change(COLUMNS, "t", null, (timeMs + 1) * 1_000));
        change(1, "c", 3, row(3, "later", "x"));
        rig.commitOnly(partition -> partition == 0);

        assertThat(rig.files()).isEmpty();
        assertThat(rig.rows()).containsExactly("id=3 name=later body=x");
    }

    static Stream<Arguments> invalidRecords() {
        byte[] insert = DebeziumRecords.change(COLUMNS, "c", row(2, "bob", "x"), 1);
        byte[] key = DebeziumRecords.key("int32", 2);
        return Stream.of(
                Arguments.of(null, insert, "it has no key"),
                Arguments.of(null, null, "it has no key"),
                Arguments.of(
                        bytes("2"), insert, "its key is bytes without a schema, but the earlier keys are (id number)"),
                Arguments.of(
                        DebeziumRecords.connectJson(field("id", "string"), "{'id':'2'}"),
                        insert,
                        "its key is (id text)"),
                Arguments.of(
                        DebeziumRecords.connectJson(field("id", "int32"), "{'id':'2'}"),
                        insert,
                        "its key does not fit its schema"),
                Arguments.of(
                        key,
                        new byte[] {0, 0, 0, 0, 9, 1},
                        "its value cannot be decoded: the registry has no schema 9"),
                Arguments.of(key, DebeziumRecords.change(COLUMNS, "u", null, 1), "Debezium's change has no row"));
    }

    @ParameterizedTest
    @MethodSource("invalidRecords")
    void anInvalidRecordStopsTheTableUntilItIsSkipped(byte[] key, byte[] value, String cause) throws IOException {
        change(0, "c", 1, row(1, "ada", "x"));
        rig.commit();
        produce(0, key, value);
        change(0, "u", 1, row(1, "ada", "y"));

        assertThatThrownBy(rig::commit)
                .isInstanceOf(InvalidRecordException.class)
                .hasMessageContainingAll("offset 1 of partition 0: " + cause, "--skip-invalid");
        assertThat(rig.storedRows()).containsExactly("id=1 name=ada body=x");
        rig.setup.skipsInvalid = true;
        assertThat(rig.rows()).containsExactly("id=1 name=ada body=y");
        assertThat(lake.table().properties().get("lograft.notes"))
                .contains("skipped offset 1 of partition 0: " + cause);
    }

    @Test
    void theNoteOnSkippedRecordsSaysWhereTheyAre() throws IOException {
        rig.setup.skipsInvalid = true;
        produce(1, null, null);
        LongStream.range(0, 100).forEach(count -> produce(0, null, null));
        rig.commit();

        assertThat(lake.table().properties().get("lograft.notes"))
                .contains("skipped 101 invalid records, first offset 0 of partition 1: it has no key")
                .endsWith("; then offsets 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 and 90 more up to 99 of partition 0");
    }

    @Test
    void aCommitReadsOnlyTheFilesThatCanHaveItsKeys() throws IOException {
        for (long id = -3; id < 3; id++) {
            change(0, "c", 100 * id, row(id, "first", "x"));
            change(0, "c", 100 * id + 99, row(id, "last", "x"));
            rig.commit();
        }
        change(0, "u", -300, row(-3, "changed", "x"));
        change(0, "u", 299, row(2, "changed", "x"));
        readFiles.clear();
        rig.commit();

        assertThat(readFiles).filteredOn(url -> url.endsWith(".parquet")).hasSize(2);
        assertThat(lake.load().rowCount()).isEqualTo(12);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2", "3"})
    void theUpkeepRewritesAFileOnceATenthOfItsRowsAreDeleted(String formatVersion) throws Exception {
        rig.setup.layout = new IcebergTableLayout(Optional.empty(), Map.of("format-version", formatVersion));
        LongStream.range(0, 20).forEach(id -> change(0, "c", id, row(id, "ada", "x")));
        rig.commit();
        for (int deleted = 1; deleted <= 2; deleted++) {
            change(0, "d", deleted, null);
            rig.commit();
            rig.commit();
            rig.maintain();

            assertThat(rig.storedRows()).hasSize(20 - deleted);
            assertThat(rig.files()).singleElement().matches(file -> file.file().recordCount() > 0);
            assertThat(lake.table().currentSnapshot().summary())
                    .containsEntry("total-delete-files", deleted == 1 ? "1" : "0");
        }
    }

    @Test
    void aCommitIsRefusedIfAMergeHasMovedItsRows() throws Exception {
        for (int id = 0; id < 4; id++) {
            change(0, "c", id, row(id, "old", "x"));
            change(0, "c", id + 10, row(id, "old", "x"));
            rig.commit();
        }
        change(0, "u", 1, row(1, "new", "x"));
        IcebergRoundWriter.Written frozen = rig.write(partition -> 1).orElseThrow();
        rig.maintain();

        assertThat(rig.commit(frozen)).isFalse();
        assertThat(rig.rows()).hasSize(8).contains("id=1 name=new body=x");
    }

    @Test
    void aTableOfItsOwnerGetsTheColumnsForUpserts() throws IOException {
        lake.createAsOwner(
                new Schema(Types.NestedField.optional(1, "name", Types.StringType.get())),
                PartitionSpec.unpartitioned());
        change(0, "c", 1, row(1, "ada", "x"));
        rig.commit();
        change(0, "u", 1, row(1, "bob", "x"));

        assertThat(rig.rows()).containsExactly("name=bob id=1 body=x");
    }

    @Test
    void aFieldWithTheNameOfTheRowsKeyGetsAColumnOfItsOwn() throws IOException {
        produce(0, bytes("a"), DebeziumRecords.connectJson(field("_row_key", "bytes"), "{'_row_key':'AQI='}"));
        rig.commit();

        Record row = lake.rows().getFirst();
        assertThat(TableRig.text(row.getField("_row_key__binary"))).isEqualTo("0102");
        assertThat(row.getField("_row_key")).isEqualTo(ByteBuffer.wrap(bytes("a")));
    }
}
