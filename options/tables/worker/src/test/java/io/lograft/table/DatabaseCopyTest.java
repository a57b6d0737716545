package io.lograft.table;

import static io.lograft.table.DebeziumRecords.field;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.cli.table.IcebergExportParameters.UnconfirmedRows;
import io.lograft.cli.table.TablePartitionField;
import io.lograft.table.lake.IcebergTableLayout;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A table of Debezium's changes says that it may differ from its source, until the cure has made it equal. */
@Tag("slow")
class DatabaseCopyTest {
    private static final long STEP_US = 10_000_000;

    private final UpsertRig rig = new UpsertRig(2);
    private String columns = columns("a:string b:string");
    private long timeUs;

    /** Returns the column id, and those of words such as {@code name:type}. */
    private static String columns(String words) {
        return Stream.of(("id:int32 " + words).split(" ", -1))
                .map(word -> word.split(":", 2))
                .map(parts -> field(parts[0], parts[1]))
                .collect(Collectors.joining(","));
    }

    /** The key chooses the partition. The values are JSON's properties beside the id. */
    private void send(String operation, int id, String source, String values) {
        timeUs += STEP_US;
        String row = "{'id':" + id + (values.isEmpty() ? "" : "," + values) + "}";
        byte[] value =
                DebeziumRecords.envelope(source, columns, operation, operation.equals("u") ? row : null, row, timeUs);
        rig.produce(id % 2, timeUs / 1_000, DebeziumRecords.key("int32", id), value, List.of());
    }

    private void insert(int... ids) {
        for (int id : ids) {
            send("c", id, "'ts_us':" + (timeUs + STEP_US), "");
        }
    }

    private void incrementalSnapshot(int... ids) {
        for (int id : ids) {
            send("r", id, "'snapshot':'incremental'", "");
        }
    }

    private void fullSnapshot(int... ids) {
        for (int at = 0; at < ids.length; at++) {
            String place = at == ids.length - 1 ? "last" : at == 0 ? "first" : "true";
            send("r", ids[at], "'snapshot':'" + place + "'", "");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a:string b:string c:int32 | (c)
            a:string                  | (b)
            a:string c:string         | (b, c)
            a:string b:int32          | (b, b__long)
            b:string a:string         | dropped and added again (a)
            """)
    void aChangeOfColumnsShowsUntilASnapshot(String changed, String named) throws IOException {
        insert(1, 2, 3);
        assertThat(rig.difference()).isEmpty();
        columns = columns(changed);
        send("u", 1, "", "");
        assertThat(rig.difference()).startsWith("2 rows may differ").endsWith(named);

        incrementalSnapshot(1, 2);
        assertThat(rig.difference()).startsWith("1 row may differ");
        incrementalSnapshot(3);
        assertThat(rig.difference()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aColumnThatWasAwayShowsWhicheverPartitionIsReadFirst(int first) throws IOException {
        insert(2);
        columns = columns("a:string");
        insert(1);
        columns = columns("a:string b:string");
        insert(4);
        rig.commitOnly(partition -> partition == first);

        assertThat(rig.difference()).startsWith("2 rows may differ").endsWith("(b)");
    }

    @Test
    void aWiderTypeAndAColumnThatTheOwnerDropsAreNoDifference() throws IOException {
        insert(1);
        rig.commit();
        rig.setup.lake.table().updateSchema().deleteColumn("a").commit();
        columns = columns.replace("int32", "int64");
        insert(2);

        assertThat(rig.difference()).isEmpty();
    }

    @Test
    void aColumnsNameFollowsItsPresentType() throws IOException {
        String asNumber = columns("at:int64");
        columns = asNumber;
        send("c", 1, "", "'at':7");
        columns = asNumber.replace("'int64'", "'int64','name':'io.debezium.time.MicroTimestamp'");
        send("c", 2, "", "'at':0");
        rig.commitOnly(partition -> partition == 0);
        assertThat(rig.rows()).containsExactly("id=1 at__long=7", "id=2 at=1970-01-01T00:00");

        columns = asNumber;
        send("u", 1, "", "'at':8");
        assertThat(rig.rows()).containsExactly("id=1 at=8", "id=2 at__old=1970-01-01T00:00");

        columns = asNumber.replace("'int64'", "'int64','name':'io.debezium.time.Date'");
        send("u", 1, "", "'at':1");
        assertThat(rig.rows()).containsExactly("id=1 at=1970-01-02", "id=2 at__old=1970-01-01T00:00");
    }

    @Test
    void aColumnThatTheOwnerDropsStaysAwayWhileTheSourceHasIt() throws IOException {
        insert(1);
        rig.commit();
        rig.setup.lake.table().updateSchema().deleteColumn("b").commit();
        for (int round = 0; round < 3; round++) {
            send("u", 1, "", "'b':'private'");
            assertThat(rig.rows()).containsExactly("id=1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aColumnThatTheSourceAddsAgainIsANewOne(boolean ownerDropsIt) throws IOException {
        send("c", 1, "", "'b':'private'");
        columns = columns("a:string");
        insert(2);
        rig.commit();
        rig.review(Optional.of(UnconfirmedRows.KEEP));
        if (ownerDropsIt) {
            rig.setup.lake.table().updateSchema().deleteColumn("b").commit();
        }

        columns = columns("a:string b:string");
        send("c", 3, "", "'b':'new'");
        // A round that fails after its change of the columns is repeated.
        assertThat(rig.write(partition -> Integer.MAX_VALUE)).isPresent();

        assertThat(rig.difference()).startsWith("2 rows may differ").endsWith("(b)");
        assertThat(rig.rows()).containsExactly(ownerDropsIt ? "id=1" : "id=1 b__old=private", "id=2", "id=3 b=new");
        assertThat(rig.setup.lake.table().schema().findField("b__old_2")).isNull();
    }

    @ParameterizedTest
    @CsvSource({"string, \"7\", 7", "boolean, true, true"})
    void aColumnIsRetypedAgainAfterTheOwnerHasDroppedItsFormerValues(String type, String json, String value)
            throws IOException {
        send("c", 1, "", "'b':'x'");
        rig.commit();
        columns = columns("a:string b:int32");
        send("u", 1, "", "'b':2");
        rig.commit();
        rig.setup.lake.table().updateSchema().deleteColumn("b__old").commit();

        columns = columns("a:string b:" + type);
        send("r", 1, "'snapshot':'incremental'", "'b':" + json);

        assertThat(rig.rows()).containsExactly("id=1 b=" + value);
    }

    @Test
    void sourceTablesWithDifferentColumnsShareThem() throws IOException {
        for (int id = 1; id <= 3; id++) {
            columns = columns(id == 2 ? "a:string" : "a:string b:string");
            send("c", id, id == 2 ? "'table':'west'" : "'table':'east'", id == 2 ? "" : "'b':'x'");
            rig.commit();
        }

        assertThat(rig.rows()).containsExactly("id=1 b=x", "id=2", "id=3 b=x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "bucket(2, a)"})
    void aRetypedColumnStopsOnlyATableThatIsPartitionedByItsValues(String partitioning) throws IOException {
        rig.setup.layout = new IcebergTableLayout(Optional.of(TablePartitionField.parseAll(partitioning)), Map.of());
        send("c", 1, "", "'a':'x'");
        rig.commit();
        columns = columns("a:int32 b:string");
        send("u", 1, "", "'a':2");

        if (partitioning.equals("a")) {
            assertThatThrownBy(rig::commit).hasMessageContaining("write a new table with another --partition-by");
            assertThat(rig.storedRows()).containsExactly("id=1 a=x");
        } else {
            assertThat(rig.rows()).containsExactly("id=1 a=2");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theRowsThatASecondSnapshotLeavesAreDeletedOnRequest(int first) throws IOException {
        fullSnapshot(1, 2, 3, 4, 5);
        rig.commitOnly(partition -> partition == first);
        assertThat(rig.difference()).isEmpty();
        fullSnapshot(1, 2, 4);
        insert(6);
        rig.commitOnly(partition -> partition == first);
        assertThat(rig.difference()).startsWith("2 rows may differ").contains("a full snapshot has begun");

        rig.review(Optional.of(UnconfirmedRows.DELETE));

        assertThat(rig.rows()).containsExactly("id=1", "id=2", "id=4", "id=6");
        assertThat(rig.difference()).isEmpty();
        assertThat(rig.setup.lake.load().rowCount()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noRowIsDeletedUntilAFullSnapshotHasEndedOrAnotherHasFollowed(boolean isAborted) throws IOException {
        insert(1, 2, 3, 4);
        rig.commit();
        send("r", 1, "'snapshot':'first'", "");
        send("r", 2, "'snapshot':'true'", "");
        if (isAborted) {
            send("u", 1, "", "");
        }
        rig.commit();

        assertThatThrownBy(() -> rig.review(Optional.of(UnconfirmedRows.DELETE)))
                .hasMessageContaining("has not ended");

        if (isAborted) {
            incrementalSnapshot(1, 2, 3);
        } else {
            send("r", 3, "'snapshot':'last'", "");
        }
        rig.commit();
        rig.review(Optional.of(UnconfirmedRows.DELETE));
        assertThat(rig.rows()).containsExactly("id=1", "id=2", "id=3");
    }

    @Test
    void aSecondSnapshotOfOneRowShowsToo() throws IOException {
        fullSnapshot(1, 2);
        fullSnapshot(2);

        assertThat(rig.difference()).startsWith("1 row may differ");

        rig.review(Optional.of(UnconfirmedRows.DELETE));
        assertThat(rig.rows()).containsExactly("id=2");
    }

    @ParameterizedTest
    @CsvSource({"false, 3", "true, 3", "true, 6"})
    void theRestOfASnapshotWhoseStartIsLostIsNoCure(boolean hasBegun, int firstKeptId) throws IOException {
        if (hasBegun) {
            insert(1);
            rig.commit();
        }
        for (int id = 1; id <= 6; id++) {
            if (id == firstKeptId) {
                rig.deleteRecords(0);
                rig.deleteRecords(1);
            }
            send("r", id, "'snapshot':'" + (id == 1 ? "first" : id == 6 ? "last" : "true") + "'", "");
        }
        rig.commit();
        assertThatThrownBy(() -> rig.review(Optional.of(UnconfirmedRows.DELETE)))
                .hasMessageContaining("take a snapshot");

        for (int id = 1; id <= 6; id++) {
            send("u", id, "", "");
        }
        assertThat(rig.difference()).startsWith("the table may lack rows");

        fullSnapshot(1, 2, 3, 4, 5, 6);
        assertThat(rig.difference()).isEmpty();
    }

    @Test
    void jsonWithoutSchemasIsCuredBySkippingItAndASnapshot() throws IOException {
        byte[] key = DebeziumRecords.bytes("{'id':9}");
        byte[] deletion = DebeziumRecords.bytes("{'before':{'id':9},'after':null,'source':{},'op':'d','ts_ms':1}");
        rig.produce(1, 1, key, deletion, List.of());
        rig.produce(1, 1, key, null, List.of());
        rig.setup.skipsInvalid = true;
        String afterSkipping = rig.difference();
        rig.setup.skipsInvalid = false;
        incrementalSnapshot(1, 2, 3);

        assertThat(rig.rows()).containsExactly("id=1", "id=2", "id=3");
        assertThat(rig.difference()).isEmpty();
        assertThat(afterSkipping).endsWith("records were skipped");
    }

    @Test
    void theUnconfirmedRowsAreNotReadAgainByEachCommit() throws IOException {
        insert(1, 2);
        rig.commit();
        String oldFile = rig.files().getFirst().file().location();
        insert(3, 4);
        columns = columns("a:string");
        insert(5);
        assertThat(rig.difference()).startsWith("4 rows may differ");

        rig.setup.lake.delete(oldFile);
        send("u", 3, "", "");

        assertThat(rig.difference()).startsWith("3 rows may differ");
    }

    @Test
    void theUnconfirmedRowsThatTheOwnerDeletesAreNoLongerCounted() throws IOException {
        insert(1, 2);
        rig.commit();
        String oldFile = rig.files().getFirst().file().location();
        columns = columns("a:string");
        insert(3);
        assertThat(rig.difference()).startsWith("2 rows may differ");

        rig.setup.lake.table().newDelete().deleteFile(oldFile).commit();
        insert(4);

        assertThat(rig.difference()).isEmpty();
    }

    @Test
    void keysThatAreExchangedInOneStatementShowUntilASnapshot() throws IOException {
        insert(1, 2);
        rig.commit();
        // With a deferrable primary key, the second deletion is that of the former row 2.
        send("d", 1, "", "");
        insert(2);
        send("d", 2, "", "");
        insert(1);
        assertThat(rig.difference()).startsWith("the table may lack rows");

        incrementalSnapshot(1, 2);
        assertThat(rig.difference()).isEmpty();
    }

    @Test
    void rowsAreNotDeletedBeforeASnapshotButMayBeKept() throws IOException {
        fullSnapshot(1, 2);
        columns = columns("a:string b:string c:string");
        insert(3);
        rig.commit();
        assertThatThrownBy(() -> rig.review(Optional.of(UnconfirmedRows.DELETE)))
                .hasMessageContaining("take a snapshot");

        rig.review(Optional.of(UnconfirmedRows.KEEP));
        insert(4);

        assertThat(rig.difference()).isEmpty();
        assertThat(rig.rows()).hasSize(4);
    }

    @Test
    void theRowsOfSeveralSourceTablesAreNotDeletedAfterTheSnapshotOfOne() throws IOException {
        send("c", 1, "'table':'east'", "");
        send("r", 2, "'table':'west','snapshot':'last'", "");
        rig.commit();

        assertThatThrownBy(() -> rig.review(Optional.of(UnconfirmedRows.DELETE)))
                .hasMessageContaining("several tables");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInsertForAKeyWithARowShowsUnlessDebeziumRepeatsIt(boolean isInOneRound) throws IOException {
        insert(1, 2, 3);
        send("c", 1, "'ts_us':" + STEP_US, "");
        if (!isInOneRound) {
            assertThat(rig.difference()).isEmpty();
        }
        insert(1);

        assertThat(rig.difference()).startsWith("2 rows may differ").endsWith("as after DROP TABLE");
    }

    @Test
    void aLoadAfterATruncationThatIsReadLateIsNoDifference() throws IOException {
        insert(1, 3);
        timeUs += STEP_US;
        rig.produce(0, timeUs / 1_000, null, DebeziumRecords.envelope("", columns, "t", null, null, timeUs), List.of());
        insert(1, 3);
        rig.commitOnly(partition -> partition == 1);

        assertThat(rig.difference()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewPrimaryKeyWithANullShowsUnlessUpdatesHaveHadTheirFormerRows(boolean hasSeenUpdate) throws IOException {
        send(hasSeenUpdate ? "u" : "c", 1, "", "");
        timeUs += STEP_US;
        byte[] value = DebeziumRecords.envelope("'connector':'postgresql'", columns, "c", null, "{'id':2}", timeUs);
        rig.produce(0, timeUs / 1_000, DebeziumRecords.key("int32", 2), value, DebeziumRecords.formerKey(1));

        assertThat(rig.difference().contains("REPLICA IDENTITY FULL")).isEqualTo(!hasSeenUpdate);
    }

    @Test
    void skippedRecordsShowUntilASnapshotAlthoughAllRowsAreNewer() throws IOException {
        insert(1);
        rig.setup.skipsInvalid = true;
        timeUs += STEP_US;
        byte[] value = DebeziumRecords.envelope("", columns, "u", null, "{'id':2}", timeUs);
        // The record is sent later than the changes after it are captured.
        rig.produce(0, 10 * timeUs / 1_000, DebeziumRecords.key("int32", 2), value, List.of());
        send("u", 1, "", "");
        assertThat(rig.difference()).isEqualTo("the table may lack rows of its source: records were skipped");

        incrementalSnapshot(1, 2);
        assertThat(rig.difference()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, which the topic had deleted", "false, did not begin at the topic's first record"})
    void deletedRecordsShowUntilASnapshot(boolean hasBegun, String cause) throws IOException {
        insert(1);
        if (hasBegun) {
            rig.commit();
        }
        insert(2);
        rig.deleteRecords(0);
        insert(4);
        assertThat(rig.difference()).endsWith(cause);

        incrementalSnapshot(1, 2, 4);
        assertThat(rig.difference()).isEmpty();
    }

    @Test
    void aTruncationDoesNotMakeUpForDeletedRecordsThatMayFollowIt() throws IOException {
        insert(1);
        rig.commit();
        timeUs += STEP_US;
        rig.produce(1, timeUs / 1_000, null, DebeziumRecords.envelope("", columns, "t", null, null, timeUs), List.of());
        insert(2);
        rig.deleteRecords(0);

        assertThat(rig.difference()).startsWith("the table may lack rows");
    }

    @Test
    void theStatusNamesTheNewestCausesAndForgetsNone() throws IOException {
        insert(1);
        rig.setup.skipsInvalid = true;
        rig.produce(0, timeUs / 1_000, null, null, List.of());
        for (String more : List.of("c:string", "c:string d:string", "c:string d:string e:string")) {
            columns = columns("a:string b:string " + more);
            send("u", 1, "", "");
        }

        assertThat(rig.difference()).startsWith("the table may lack rows of its source: earlier causes");
    }
}
