package io.lograft.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A table's owner creates, changes and cleans it with Spark, while a worker writes it. */
@Tag("storage")
@Tag("spark")
class TableBesideSparkTest {
    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1);

    @RegisterExtension
    final TableWorkers workers = new TableWorkers();

    @RegisterExtension
    final SparkSql spark = new SparkSql();

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void theWorkerFollowsWhatTheOwnerDoes() throws Exception {
        Path lake = directory.resolve("lake");
        spark.start(lake, directory.resolve("spark"));
        brokers.start(directory.resolve("cluster"), "offsets.topic.num.partitions=1");
        String options = "--topic-pattern shop[.](.+) --table {1} --to " + lake;
        Process worker = workers.start(brokers.bootstrap(), options + " --commit-interval 500ms --upkeep-interval 0");
        spark.run("CREATE TABLE lake.users (id int, region string) USING iceberg PARTITIONED BY (region)");

        operator.runs("topic create shop.users -p 1");
        Path schema = Files.writeString(directory.resolve("user.avsc"), """
                {"type": "record", "name": "User",
                 "fields": [{"name": "id", "type": "int"}, {"name": "region", "type": "string"}]}""");
        operator.runs("schema register shop.users-value " + schema);
        produce(1, 2, 3);
        awaitRows(3);

        spark.run("ALTER TABLE lake.users SET TBLPROPERTIES ('write.metadata.compression-codec' = 'gzip')");
        spark.run("ALTER TABLE lake.users REPLACE PARTITION FIELD region WITH truncate(100, id)");
        spark.run("DELETE FROM lake.users WHERE id = 1");
        spark.run("CALL lake.system.rewrite_manifests('lake.users')");
        spark.run("CALL lake.system.expire_snapshots(table => 'lake.users', older_than => TIMESTAMP '2999-01-01',"
                + " clean_expired_metadata => true)");
        spark.run("DELETE FROM lake.users WHERE id = 2");
        produce(4);
        awaitRows(2);
        worker.destroyForcibly().waitFor();

        produce(5);
        String upkeep = " --table-property format-version=3 --table-property history.expire.max-snapshot-age-ms=1";
        TableWorkers.untilEnd(brokers.bootstrap(), options + upkeep + " --group job")
                .orFail();

        assertThat(spark.run("SELECT id, region, _offset FROM lake.users ORDER BY id"))
                .containsExactly("3|eu|2", "4|eu|3", "5|eu|4");
        List<String> files = spark.run("SELECT file_path FROM lake.users.files WHERE spec_id = 1");
        assertThat(parquetFilesIn(lake))
                .as("no file with an erased row is left")
                .containsExactlyInAnyOrderElementsOf(files);
        assertThat(spark.log()).doesNotContain("ChecksumException");
    }

    private void produce(int... ids) {
        StringBuilder lines = new StringBuilder();
        for (int id : ids) {
            lines.append("{\"id\": ").append(id).append(", \"region\": \"eu\"}\n");
        }
        operator.pipes(lines.toString(), "produce shop.users --schema shop.users-value");
    }

    private void awaitRows(int count) {
        operator.sees("table status", "shop.users +running +" + count + " +0 +0 ");
    }

    private static List<String> parquetFilesIn(Path lake) throws IOException {
        try (Stream<Path> files = Files.walk(lake)) {
            return files.map(Path::toString)
                    .filter(name -> name.endsWith(".parquet"))
                    .toList();
        }
    }
}
