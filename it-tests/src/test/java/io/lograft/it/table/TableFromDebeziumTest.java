package io.lograft.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A table with upserts equals the table in PostgreSQL, for Spark and for pyiceberg, although workers are killed. */
@Tag("storage")
@Tag("spark")
@Tag("pyiceberg")
@Tag("postgresql")
class TableFromDebeziumTest {
    private static final String TOPIC = "shop.public.customers";
    private static final String TABLE = "lake.customers";
    private static final Duration WAIT = Duration.ofMinutes(4);
    private static final List<String> COLUMNS =
            List.of("id", "name", "born", "opens", "made", "paid", "price", "total", "level", "letter");

    /** PostgreSQL stores so much random text outside its row, and leaves it out of the changes of other columns. */
    private static final String LARGE =
            "(SELECT string_agg(md5(n || ' ' || part), '') FROM generate_series(1, 300) AS part)";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1).withKafka();

    @RegisterExtension
    final DebeziumSource source = new DebeziumSource();

    @RegisterExtension
    final TableWorkers workers = new TableWorkers();

    @RegisterExtension
    final SparkSql spark = new SparkSql();

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    private Path lake;

    @Test
    void theTableEqualsItsSource() throws Exception {
        lake = Files.createDirectory(directory.resolve("lake"));
        spark.start(lake, directory.resolve("spark"));
        source.startPostgresql();
        source.sql("""
                CREATE TABLE customers (id int PRIMARY KEY, name text DEFAULT 'nobody', born date, opens time,
                  made timestamp(3), paid timestamptz, price numeric(10, 2), total numeric, letter text, photo bytea);
                """ + DebeziumSource.printed("REPLICA IDENTITY") + insert(1, 30));
        brokers.start(directory.resolve("broker"), "offsets.topic.num.partitions=1");
        operator.runs("topic create " + TOPIC + " -p 3");
        source.startConnect(brokers.kafkaBootstrap());
        Process first = startWorker();
        awaitRows(30);
        source.sql("""
                UPDATE customers SET name = NULL, price = -price WHERE id % 2 = 0;
                DELETE FROM customers WHERE id < 3;
                """);
        awaitRows(28);

        source.sql("ALTER TABLE customers ADD level int; UPDATE customers SET level = id WHERE id % 4 = 0");
        first.destroyForcibly().waitFor();
        spark.run(
                "CALL lake.system.rewrite_data_files(table => '" + TABLE + "', options => map('rewrite-all', 'true'))");
        spark.run("CALL lake.system.expire_snapshots('" + TABLE + "', TIMESTAMP '2999-01-01')");
        // The wider key has other bytes, so most keys move to another partition.
        source.sql("ALTER TABLE customers ALTER id TYPE bigint, ALTER made TYPE timestamp(6)");
        source.sql("""
                UPDATE customers SET made = made + interval '7 microseconds', born = NULL WHERE id % 3 = 0;
                UPDATE customers SET id = id + 5000000000 WHERE id % 7 = 0;
                DELETE FROM customers WHERE id % 5 = 0;
                """ + insert(1, 1));
        startWorker();
        operator.sees("table status", "differs .*\\n.* may differ from the source .*\\(level\\)");
        source.takeSnapshot();
        requireEqualRows();
        assertThat(spark.run("DESCRIBE " + TABLE))
                .map(row -> row.split("\\|", -1)[1])
                .startsWith(
                        "bigint",
                        "string",
                        "date",
                        "string",
                        "timestamp_ntz",
                        "timestamp",
                        "decimal(10,2)",
                        "decimal(38,18)",
                        "string",
                        "binary",
                        "bigint");

        source.sql("BEGIN;" + insert(31, 35) + "TRUNCATE customers;" + insert(34, 40) + "COMMIT");
        requireEqualRows();
        assertThat(spark.run(DebeziumSource.printed("FROM lake."))).hasSize(7);
    }

    private Process startWorker() throws IOException {
        return workers.start(
                brokers.bootstrap(),
                "--topic " + TOPIC + " --table customers --to " + lake
                        + " --upsert --commit-interval 2s --upkeep-interval 5s");
    }

    private void requireEqualRows() throws Exception {
        List<String> expected = source.sql("SELECT id, name, born, opens, made, paid AT TIME ZONE 'UTC', price,"
                + " total::numeric(38, 18), level, letter, md5(photo) FROM customers ORDER BY id");
        String query = COLUMNS.stream()
                .map(column -> "CAST(" + column + " AS string) AS text_of_" + column)
                .collect(Collectors.joining(", ", "SELECT ", ", md5(photo) FROM " + TABLE + " ORDER BY id"));
        operator.sees("table status", "running +" + expected.size() + " +0 +0 ");
        assertThat(spark.run(query)).isEqualTo(expected);
        assertThat(TableWorkers.columnsOf(lake.resolve("customers"), "id", "name", "price", "level", "letter"))
                .containsExactlyInAnyOrderElementsOf(
                        source.sql("SELECT id, name, price, level, letter FROM customers"));
    }

    private static String insert(int firstId, int lastId) {
        return """
                INSERT INTO customers SELECT n, 'customer ' || n, date '1969-12-20' + n, time '08:00:00.25' + n * interval '1 min',
                  timestamp '2024-11-13 14:38:32.229' + n * interval '1 day', timestamptz '2024-11-13 14:38:32.229224+02',
                  n * 19.99, round(n / 7.0, n %% 9), %1$s, %1$s::bytea FROM generate_series(%2$d, %3$d) AS n;
                """.formatted(LARGE, firstId, lastId);
    }

    private void awaitRows(int count) {
        Eventually.holds(
                WAIT,
                "the table has " + count + " rows",
                () -> operator.tries("table status").out().matches("(?s).*running +" + count + " .*"));
    }
}
