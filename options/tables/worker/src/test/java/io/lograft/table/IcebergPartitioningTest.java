package io.lograft.table;

import static org.apache.iceberg.types.Types.NestedField.optional;
import static org.apache.iceberg.types.Types.NestedField.required;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.decode.SchemaFormat;
import io.lograft.cli.table.TablePartitionField;
import io.lograft.table.column.UnusableTableOptionException;
import io.lograft.table.lake.IcebergTableLayout;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;

class IcebergPartitioningTest {
    private static final long DAY_MS = 86_400_000;
    private static final String REGION = "{'name':'region','type':'string'}";

    private final TableRig rig = new TableRig();

    private void partitionBy(String fields) {
        rig.layout = new IcebergTableLayout(Optional.of(TablePartitionField.parseAll(fields)), Map.of());
    }

    private void addAt(long timestampMs) {
        rig.add(new IcebergCommitRecordBuffer.Entry(0, 0, 0, timestampMs, null, null, List.of()));
    }

    /** Commits, and returns the partition and the number of rows of each file. */
    private List<String> files() throws Exception {
        var files = rig.commit();
        PartitionSpec spec = rig.lake.load().spec();
        assertThat(files).allMatch(file -> file.specId() == spec.specId());
        return files.stream()
                .map(file -> spec.partitionToPath(file.partition()) + " " + file.recordCount())
                .toList();
    }

    @Test
    void monthsOrNoPartitionsMakeFewFilesOfScatteredTimestamps() throws Exception {
        partitionBy("months(_timestamp)");
        for (int day = 0; day < 59; day++) {
            addAt(day * DAY_MS);
        }
        assertThat(files()).containsExactly("_timestamp_month=1970-01 31", "_timestamp_month=1970-02 28");

        partitionBy("none");
        addAt(0);
        addAt(900 * DAY_MS);
        assertThat(files()).containsExactly(" 2");
        assertThat(rig.lake.rows()).hasSize(61);
    }

    @Test
    void aTimestampBeyondTheYear9999IsNull() throws Exception {
        addAt(Instant.parse("9999-12-31T00:00:00Z").toEpochMilli());
        addAt(Instant.parse("2024-01-01T00:00:00Z").toEpochMilli() * 1_000);

        assertThat(files()).containsExactly("_timestamp_day=9999-12-31 1", "_timestamp_day=null 1");
    }

    @Test
    void theFirstRecordsBringTheColumnsOfThePartitioning() throws Exception {
        partitionBy("region, year(in.at), truncate(10, in.n)");
        addAt(0);
        rig.avroFields(REGION + ",{'name':'in','type':{'type':'record','name':'I','fields':[{'name':'n','type':'int'},"
                        + "{'name':'at','type':{'type':'long','logicalType':'timestamp-millis'}}]}}")
                .value("{'region':'eu','in':{'n':11,'at':0}}")
                .value("{'region':'us','in':{'n':25,'at':0}}")
                .value("{'region':'eu','in':{'n':19,'at':5}}");

        assertThat(files())
                .containsExactly(
                        "region=null/in.at_year=null/in.n_trunc_10=null 1",
                        "region=eu/in.at_year=1970/in.n_trunc_10=10 2",
                        "region=us/in.at_year=1970/in.n_trunc_10=20 1");
    }

    @Test
    void aColumnOfThePartitioningMayWidenWithinACommit() throws Exception {
        partitionBy("n");
        rig.avroFields("{'name':'n','type':'int'}").value("{'n':1}");
        rig.avroFields("{'name':'n','type':'long'}").value("{'n':1}").value("{'n':5000000000}");

        assertThat(files()).containsExactly("n=1 2", "n=5000000000 1");
    }

    @Test
    void halfASurrogatePairAffectsOnlyItsField() throws Exception {
        partitionBy("name");
        String json = "{'name':'zoe \\ud83d','whole':'\\ud83d\\ude00','list':['\\ude00'],'more':'\\ud83d'}";
        rig.schema(
                        SchemaFormat.JSON,
                        "{'type':'object','properties':{'name':{'type':'string'},'whole':{'type':'string'},"
                                + "'list':{'type':'array','items':{'type':'string'}}}}")
                .payload(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));

        assertThat(rig.rows())
                .singleElement()
                .asString()
                .contains("surrogate pair, in field 'name'", "surrogate pair, in field 'list'", "_raw=")
                .contains("name=zoe � ", "whole=😀 ", "list=[�]", "_other={'more':'\\uD83D'}");
    }

    @Test
    void halfASurrogatePairInTheNameOfAFieldIsEscaped() throws Exception {
        rig.plain(
                "{'schema':{'type':'struct','optional':false,'fields':[{'field':'a\\ud83d','type':'int32','optional':true}]},'payload':{}}");
        rig.commit();

        assertThat(rig.columns()).startsWith("a_xD83D ");
    }

    @Test
    void aValueWithoutAPartitionValueIsNull() throws Exception {
        partitionBy("truncate(1000, c), truncate(10, in.i), truncate(10, l), hour(at)");
        rig.avroFields("{'name':'c','type':{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}},"
                        + "{'name':'in','type':{'type':'record','name':'I','fields':[{'name':'i','type':'int'}]}},"
                        + "{'name':'l','type':'long'},"
                        + "{'name':'at','type':{'type':'long','logicalType':'timestamp-micros'}}")
                .value("{'c':-99.99,'in':{'i':-1},'l':-1,'at':0}")
                .value("{'c':0.01,'in':{'i':-2147483648},'l':-9223372036854775808,'at':8000000000000000000}");

        assertThat(rig.rows())
                .satisfiesExactlyInAnyOrder(
                        row -> assertThat(row)
                                .contains("-99.99 has no partition value, in field 'c'", "_raw=", "in=(i=-1) l=-1 at=")
                                .doesNotContain(" c="),
                        row -> assertThat(row)
                                .contains("field 'in.i'", "field 'l'", "field 'at'")
                                .endsWith(" c=0.01 in=())"));
    }

    @Test
    void anImpossiblePartitioningIsAMistakeOfTheOptions() throws Exception {
        partitionBy("day(region)");
        rig.avroFields(REGION).value("{'region':'eu'}");

        assertThatThrownBy(rig::commit).isInstanceOf(UnusableTableOptionException.class);
    }

    @Test
    void aMissingColumnLeavesThePartitioningAsItIs() throws Exception {
        partitionBy("regoin");
        rig.avroFields(REGION).value("{'region':'eu'}");

        assertThat(files()).containsExactly("_timestamp_day=1970-01-01 1");
        assertThat(rig.layout.missingColumn(rig.lake.load())).contains("regoin");
    }

    @Test
    void anEmptyTableOfTheOwnerIsFilledWithItsPartitioning() throws Exception {
        Schema schema = new Schema(optional(1, "region", Types.StringType.get()));
        rig.lake.createAsOwner(
                schema, PartitionSpec.builderFor(schema).identity("region").build());
        rig.avroFields(REGION).value("{'region':'eu'}").value("{'region':'us'}");

        assertThat(files()).containsExactly("region=eu 1", "region=us 1");
        assertThat(rig.lake.rows()).map(row -> row.getField("region")).containsExactly("eu", "us");
        assertThat(rig.lake.load().position().marks().get(0).offset()).isEqualTo(2);
    }

    @Test
    void aTableThatCannotHoldATombstoneIsRefused() {
        rig.lake.createAsOwner(new Schema(required(1, "id", Types.LongType.get())), PartitionSpec.unpartitioned());

        assertThatThrownBy(rig::commit).hasMessageContaining("column id is NOT NULL");
    }

    @Test
    void aNestedColumnThatIsNotNullIsRefusedToo() throws Exception {
        Types.StructType address = Types.StructType.of(required(4, "city", Types.StringType.get()));
        rig.lake.createAsOwner(
                new Schema(optional(1, "homes", Types.MapType.ofOptional(2, 3, Types.StringType.get(), address))),
                PartitionSpec.unpartitioned());
        rig.avroFields("{'name':'homes','type':{'type':'map','values':{'type':'record','name':'A','fields':["
                        + "{'name':'city','type':['null','string']}]}}}")
                .value("{'homes':{'first':{'city':null}}}");

        assertThatThrownBy(rig::commit).hasMessageContaining("column homes.value.city is NOT NULL");
    }

    @Test
    void tooManyPartitionsAreRefusedBeforeAnyFileIsWritten() {
        for (int day = 0; day <= IcebergRecordPartitioner.PARTITIONS_MAX; day++) {
            addAt(day * DAY_MS);
        }

        assertThatThrownBy(rig::commit).isInstanceOf(IcebergRecordPartitioner.TooManyPartitions.class);
    }
}
