package io.lograft.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** After the usual migrations and accidents of a database, its copy is equal, or names the cause and a cure that works. */
@Tag("storage")
@Tag("long")
@Tag("pyiceberg")
class DatabaseCopyCasesTest {
    private static final String CREATE =
            "CREATE TABLE customers (id int PRIMARY KEY, n int, city varchar(20) DEFAULT 'Oslo',"
                    + " price numeric(10, 2), code int, body text);";
    private static final String TOUCH = "UPDATE customers SET n = n + 1 WHERE id <= 5;";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1).withKafka();

    @RegisterExtension
    final DebeziumSource source = new DebeziumSource();

    @TempDir
    Path directory;

    private DatabaseCopyRig copy;

    @Test
    @Tag("postgresql")
    void onPostgresql() throws Exception {
        source.startPostgresql();
        start();
        anUpdateWithoutItsFormerRowStopsTheTable();
        runCommonCases();
        aRecreatedTopicHasLostADeletion();
    }

    @Test
    @Tag("mariadb")
    void onMariaDb() throws Exception {
        source.startMariaDb();
        start();
        runCommonCases();
    }

    private void start() throws Exception {
        source.sql(CREATE + insert(1, 10));
        copy = new DatabaseCopyRig(brokers, source, directory, this::columns);
        copy.start();
        copy.requireEqual();
    }

    private Map<String, String> columns() throws Exception {
        Map<String, String> columns = new LinkedHashMap<>();
        source.sql(
                        "SELECT column_name FROM information_schema.columns WHERE table_name = 'customers' ORDER BY ordinal_position")
                .forEach(name -> columns.put(name, name));
        return columns;
    }

    private static String insert(int firstId, int lastId) {
        return IntStream.rangeClosed(firstId, lastId)
                .mapToObj(id -> "(%1$d, 0, 'c%1$d', %1$d * 1.5, %1$d, repeat(md5('%1$d'), 100))".formatted(id))
                .collect(Collectors.joining(", ", "INSERT INTO customers VALUES ", ";"));
    }

    private void anUpdateWithoutItsFormerRowStopsTheTable() throws Exception {
        source.sql(TOUCH);
        assertThat(copy.runJob("").err()).contains("error: TABLE_STOPPED", "REPLICA IDENTITY FULL", "--skip-invalid");

        source.sql(DebeziumSource.printed("REPLICA IDENTITY"));
        assertThat(copy.requireEqualOrSaid(" --skip-invalid")).contains("records were skipped");
        assertThat(copy.cure()).isFalse();
    }

    private void runCommonCases() throws Exception {
        changesOfRowsNeedNoCure();
        aCrashOfConnectRepeatsAnExchangeOfKeys();
        aNewColumnWithoutADefaultIsConfirmed();
        changesOfColumnsAreCuredByASnapshot();
        aSecondSnapshotLeavesDeletedRows();
        aRecreatedTableLeavesRows();
        aFullSnapshotFindsAChangeWithoutASign();
    }

    private void changesOfRowsNeedNoCure() throws Exception {
        source.sql("TRUNCATE customers;" + insert(1, 12) + """
                UPDATE customers SET city = NULL WHERE id = 1;
                DELETE FROM customers WHERE id = 11;
                UPDATE customers SET id = 20 WHERE id = 12;
                INSERT INTO customers (id) VALUES (21);
                """ + retype("id", "bigint") + TOUCH);
        copy.requireEqual();
    }

    private void aCrashOfConnectRepeatsAnExchangeOfKeys() throws Exception {
        copy.storeOffsets();
        source.sql("""
                UPDATE customers SET id = 99 WHERE id = 1;
                UPDATE customers SET id = 1 WHERE id = 2;
                UPDATE customers SET id = 2 WHERE id = 99;
                """);
        copy.requireEqual();
        source.killConnect();
        source.startConnectAgain();
        copy.requireEqual();
    }

    private void aNewColumnWithoutADefaultIsConfirmed() throws Exception {
        source.sql("ALTER TABLE customers ADD mail text; UPDATE customers SET mail = concat('m', id) WHERE id > 3");
        assertThat(copy.requireEqualOrSaid()).contains("3 rows may differ", "(mail)");
        assertThat(copy.runJob(" --unconfirmed delete").err()).contains("TABLE_STOPPED", "take a snapshot");
        assertThat(copy.requireEqualOrSaid(" --unconfirmed keep")).isEmpty();
    }

    private void changesOfColumnsAreCuredByASnapshot() throws Exception {
        alterAndCure(retype("price", "numeric(12, 4)") + retype("code", "text"), "price", "code");
        alterAndCure(
                "ALTER TABLE customers RENAME COLUMN city TO town; ALTER TABLE customers ADD state varchar(9) DEFAULT 'new';",
                "city",
                "town",
                "state");
        alterAndCure("ALTER TABLE customers DROP mail;" + TOUCH + "ALTER TABLE customers ADD mail text;", "mail");
        alterAndCure("""
                ALTER TABLE customers ADD body_new text;
                UPDATE customers SET body_new = repeat(md5(body), 100);
                ALTER TABLE customers DROP body;
                ALTER TABLE customers RENAME COLUMN body_new TO body;
                """, "body_new");
    }

    private String retype(String column, String type) {
        return "ALTER TABLE customers "
                + (source.isPostgresql() ? "ALTER " + column + " TYPE " : "MODIFY " + column + " ") + type + ";";
    }

    private void alterAndCure(String statements, String... named) throws Exception {
        source.sql(statements + TOUCH);
        assertThat(copy.requireEqualOrSaid()).contains(named);
        assertThat(copy.cure()).isFalse();
    }

    private void aSecondSnapshotLeavesDeletedRows() throws Exception {
        source.killConnect();
        source.losePosition();
        source.sql("DELETE FROM customers WHERE id > 9;" + TOUCH);
        source.startConnectAgain();

        assertThat(copy.requireEqualOrSaid()).contains("3 rows may differ", "a full snapshot has begun");
        assertThat(copy.requireEqualOrSaid(" --unconfirmed delete")).isEmpty();
    }

    private void aRecreatedTableLeavesRows() throws Exception {
        // An insert right after the row's last change could be one that Debezium has repeated.
        source.sql(source.isPostgresql() ? "SELECT pg_sleep(2)" : "SELECT sleep(2)");
        recreateTable("(1, 0), (2, 0), (3, 0)");

        assertThat(copy.requireEqualOrSaid()).contains("as after DROP TABLE");
        assertThat(copy.cure()).isTrue();
    }

    private void aFullSnapshotFindsAChangeWithoutASign() throws Exception {
        recreateTable("(4, 0), (5, 0)");
        source.takeFullSnapshot();

        assertThat(copy.requireEqualOrSaid()).contains("3 rows may differ");
        assertThat(copy.requireEqualOrSaid(" --unconfirmed delete")).isEmpty();
    }

    /** The new table has the same columns, so only its inserts can show that it is another one. */
    private void recreateTable(String rows) throws Exception {
        source.sql(
                source.isPostgresql()
                        ? "CREATE TABLE spare (LIKE customers INCLUDING ALL); ALTER TABLE spare REPLICA IDENTITY FULL"
                        : "CREATE TABLE spare LIKE customers");
        source.sql("DROP TABLE customers; ALTER TABLE spare RENAME TO customers; INSERT INTO customers (id, n) VALUES "
                + rows);
    }

    private void aRecreatedTopicHasLostADeletion() throws Exception {
        source.sql("DELETE FROM customers WHERE id = 5");
        copy.awaitConnector();
        Operator operator = new Operator(brokers);
        operator.runs("topic delete " + source.topicOf("customers"));
        operator.runs("topic create " + source.topicOf("customers") + " -p 3");
        copy.storeOffsets();
        source.sql(TOUCH);

        assertThat(copy.runJob("").err()).contains("TABLE_STOPPED", "--adopt");
        assertThat(copy.requireEqualOrSaid(" --adopt")).contains("1 row may differ", "adopted");
        assertThat(copy.cure()).isTrue();
    }
}
