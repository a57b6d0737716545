package io.lograft.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.text.JsonTrees;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.hosts.Commands;
import io.lograft.it.remote.S3Program;
import io.lograft.it.remote.S3Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Workers are killed while transactions are written, and pyiceberg must read exactly what Kafka's consumer reads. */
@Tag("storage")
@Tag("pyiceberg")
class TableFaultsTest {
    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1).withKafka();

    @RegisterExtension
    final S3Server s3 = new S3Server(S3Program.SEAWEEDFS);

    @RegisterExtension
    final TableWorkers workers = new TableWorkers();

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    private TransactionFeed feed;

    @BeforeEach
    void start() throws Exception {
        brokers.start(
                directory.resolve("cluster"),
                "offsets.topic.num.partitions=1",
                "transaction.state.log.num.partitions=1");
        operator.runs("topic create orders -p 3");
        feed = new TransactionFeed(brokers.bootstrap());
    }

    @AfterEach
    void stopFeeding() {
        if (feed != null) {
            feed.close();
        }
    }

    @Test
    void rivalWorkersWriteADirectory() throws Exception {
        String options = "--topic orders --to " + directory.resolve("lake");
        Process first = start(options, "first");
        Process second = start(options, "second");
        feedUntilItAdvances("first");
        feedUntilItAdvances("second");

        Commands.run("kill", "-STOP", Long.toString(first.pid()));
        feedUntilItAdvances("second");
        Commands.run("kill", "-CONT", Long.toString(first.pid()));
        second.destroyForcibly();
        operator.runs("topic add-partitions orders --to 4");
        feedUntilItAdvances("first");

        // On a busy machine, an open transaction could time out during the restart.
        feed.end();
        brokers.kill(List.of(1));
        brokers.restart(List.of(1));
        feedUntilItAdvances("first");
        first.destroyForcibly();

        List<String> committed = finish(options);
        assertThat(TableWorkers.rowsOf(directory.resolve("lake/orders").toString()))
                .containsExactlyInAnyOrderElementsOf(committed);
        String metadata = "lake/orders/metadata/";
        String version = Files.readString(directory.resolve(metadata + "version-hint.text"));
        assertThat(directory.resolve(metadata + "v" + version + ".metadata.json"))
                .as("files were merged")
                .content()
                .contains("\"operation\":\"replace\"");
    }

    /** SeaweedFS's catalog can lose one of two commits that come at once, so its workers follow each other. */
    @Test
    @Tag("seaweedfs")
    void workersWriteToSeaweedFsWithAndWithoutItsCatalog() throws Exception {
        s3.start(directory);
        String catalog = s3.openCatalog();
        String bucket = " --s3-endpoint " + s3.access().endpoint().orElseThrow() + " --s3-credentials "
                + s3.access().credentials().orElseThrow();
        String options = "--topic orders --to s3://warehouse/lograft --catalog " + catalog + bucket;
        for (String name : List.of("first", "second")) {
            Process worker = start(options, name);
            feedUntilItAdvances(name);
            worker.destroyForcibly().waitFor();
        }

        List<String> committed = finish(options);
        String[] byCatalog = Stream.concat(s3.pyicebergProperties().stream(), Stream.of("uri=" + catalog))
                .toArray(String[]::new);
        assertThat(TableWorkers.rowsOf("lograft.orders", byCatalog)).containsExactlyInAnyOrderElementsOf(committed);

        TableWorkers.untilEnd(brokers.bootstrap(), "--topic orders --to " + S3Server.URL + bucket)
                .orFail();
        assertThat(TableWorkers.rowsOf(
                        S3Server.URL + "/orders", s3.pyicebergProperties().toArray(String[]::new)))
                .containsExactlyInAnyOrderElementsOf(committed);
    }

    /** Each worker has a group of its own, so that only the commit keeps it from the records of another. */
    private Process start(String options, String group) throws Exception {
        return workers.start(
                brokers.bootstrap(), options + " --commit-interval 300ms --upkeep-interval 1s --group " + group);
    }

    /** Until the worker has reported more rows twice. */
    private void feedUntilItAdvances(String group) {
        for (int time = 0; time < 2; time++) {
            long before = rowsReportedIn(group);
            Eventually.holds(Operator.WAIT, "the worker " + group + " advances", () -> {
                feed.next();
                return rowsReportedIn(group) > before;
            });
        }
    }

    private long rowsReportedIn(String group) {
        JsonNode tables = JsonTrees.array(JsonTrees.parse(operator.runs("table status -o json --group " + group)));
        return tables.isEmpty() ? 0 : JsonTrees.longOf(tables.get(0).get("rows"));
    }

    private List<String> finish(String options) throws Exception {
        feed.end();
        List<String> committed = feed.readByKafka(brokers.kafkaBootstrap());
        TableWorkers.untilEnd(brokers.bootstrap(), options).orFail();
        assertThat(operator.runs("table status"))
                .containsPattern("orders +finished +" + committed.size() + " +" + committed.size() / 40 + " ");
        return committed;
    }
}
