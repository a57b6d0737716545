package io.lograft.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.table.TablePartitionField;
import io.lograft.table.column.UnusableTableOptionException;
import io.lograft.table.lake.IcebergTableLayout;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.PartitionField;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.types.Types;
import org.junit.jupiter.api.Test;

/** A table keeps to the rules that AWS documents for Amazon S3 Tables. */
class S3TablesTest {
    private final TableRig rig = new TableRig();

    S3TablesTest() {
        rig.lake.isInS3Tables = true;
    }

    @Test
    void newColumnsAreInLowerCaseAndKeepTheirFields() throws Exception {
        String json = "{'ID':1,'id':2,'homeTown':{'zipCode':3}}";
        rig.avroFields("{'name':'ID','type':'int'},{'name':'id','type':'int'},{'name':'homeTown','type':"
                        + "{'type':'record','name':'Town','fields':[{'name':'zipCode','type':'int'}]}}")
                .value(json)
                .commit();
        rig.value(json).avroFields("{'name':'id','type':'int'}").value("{'id':2}");

        assertThat(rig.rows())
                .containsExactly(
                        "(id=1 id__int=2 hometown=(zipcode=3))",
                        "(id=1 id__int=2 hometown=(zipcode=3))",
                        "(id__int=2)");
    }

    @Test
    void theOwnerAddsAndDropsColumnsInLowerCase() throws Exception {
        rig.alter(table -> table.addColumn("userid", Types.IntegerType.get()))
                .avroFields("{'name':'userId','type':'int'},{'name':'eMail','type':'string'}")
                .value("{'userId':1,'eMail':'a'}")
                .alter(table -> table.deleteColumn("email"))
                .value("{'userId':2,'eMail':'b'}")
                .alter(table -> table.addColumn("email", Types.StringType.get()))
                .value("{'userId':3,'eMail':'c'}");

        assertThat(rig.rows()).containsExactly("(userid=1)", "(userid=2)", "(userid=3 email=c)");
    }

    @Test
    void thePartitioningMayNameAFieldWithCapitals() throws Exception {
        rig.layout = new IcebergTableLayout(Optional.of(TablePartitionField.parseAll("userId")), Map.of());
        rig.avroFields("{'name':'userId','type':'int'}").value("{'userId':1}").commit();
        rig.value("{'userId':2}").commit();

        assertThat(rig.lake.table().spec().fields())
                .extracting(PartitionField::name)
                .containsExactly("userid");
    }

    @Test
    void noPropertyTurnsOffTheExpiryOfTheService() throws Exception {
        rig.lake
                .table()
                .updateProperties()
                .set(TableProperties.MAX_SNAPSHOT_AGE_MS, "86400000")
                .set(TableProperties.MIN_SNAPSHOTS_TO_KEEP, "5")
                .commit();
        rig.plain("a").commit();
        assertThat(rig.lake.table().properties().keySet()).noneMatch(name -> name.startsWith("history.expire."));

        rig.layout = new IcebergTableLayout(Optional.empty(), Map.of(TableProperties.MAX_SNAPSHOT_AGE_MS, "1"));
        assertThatThrownBy(rig::commit)
                .isInstanceOf(UnusableTableOptionException.class)
                .hasMessageContaining("history.expire.max-snapshot-age-ms");
    }

    @Test
    void aCommitDropsTheSnapshotsThatWouldOutgrowTheLimitAndDeletesNoFile() throws Exception {
        rig.plain("a").commit();
        long first = rig.lake.table().currentSnapshot().snapshotId();
        String manifests = rig.lake.table().currentSnapshot().manifestListLocation();
        rig.lake.table().newAppend().set("padding", "x".repeat(600 << 10)).commit();
        rig.plain("b");

        assertThat(rig.rows()).hasSize(2);
        assertThat(rig.lake.table().snapshot(first)).isNull();
        assertThat(rig.lake.read(manifests)).isPresent();
        rig.plain("c").commit();
        assertThat(rig.lake.load().metadataBytes()).isLessThan(512 << 10);
    }
}
