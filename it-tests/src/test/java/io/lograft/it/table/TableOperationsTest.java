package io.lograft.it.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.TopicPartition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of tables, and does about them. */
@Tag("storage")
class TableOperationsTest {
    @RegisterExtension
    final ClusterProcesses first = new ClusterProcesses(1);

    @RegisterExtension
    final ClusterProcesses second = new ClusterProcesses(1);

    @RegisterExtension
    final TableWorkers workers = new TableWorkers();

    private final Operator operator = new Operator(first);

    @TempDir
    Path directory;

    @Test
    void workersShareTopicsAndEachStopHasItsReason() throws Exception {
        first.start(directory.resolve("first"), "offsets.topic.num.partitions=1");
        for (String topic : List.of("a", "b")) {
            operator.runs("topic create " + topic + " -p 1");
            operator.pipes("1\n2\n", "produce " + topic);
        }
        Path lake = Files.createDirectory(directory.resolve("lake"));
        Path obstacle = Files.createFile(lake.resolve("b"));
        String options = "--topic a b --to " + lake + " --group lograft-table-shop --commit-interval ";
        Process one = workers.start(first.bootstrap(), options + "200ms");
        operator.sees("table status", "(?s)a +running +2 +0 +0 .*b +waiting +0 +0 +2 .*b: .*lake/b");
        Files.delete(obstacle);
        operator.sees("table status --topic b", "b +running +2 +0 +0 ");

        Process other = workers.start(first.bootstrap(), options + "200ms");
        try (Lograft cluster = Lograft.connect(first.bootstrap())) {
            Admin admin = cluster.admin();
            Eventually.holds(
                    Operator.WAIT,
                    "each worker has a topic",
                    () -> admin.groups().describe("lograft-table-shop").members().stream()
                            .map(member -> member.partitions().size())
                            .toList()
                            .equals(List.of(1, 1)));
            stop(one);
            operator.pipes("3\n", "produce a");
            operator.pipes("3\n", "produce b");
            operator.sees("table status", "(?s)a +running +3 +0 +0 .*b +running +3 +0 +0 ");

            operator.runs("topic delete b");
            operator.sees("table status", "b: the topic does not exist");
            operator.runs("topic create b -p 1");
            operator.sees("table status", "(?s)b +stopped .*--adopt adds the new topic's records");
            stop(other);

            operator.pipes("4\n5\n", "produce a");
            operator.pipes("new\n", "produce b");
            admin.deleteRecords(Map.of(new TopicPartition("a", 0), 4L));
        }
        Shell.Result stopped = TableWorkers.untilEnd(first.bootstrap(), options + "1m --adopt");
        assertThat(stopped.status()).isOne();
        assertThat(stopped.err()).contains("error: TABLE_STOPPED: a: ", "offsets 3 to 3 of partition 0");
        assertThat(operator.runs("table status"))
                .contains("a: no worker runs; the last one said: the topic has deleted");

        assertThat(TableWorkers.untilEnd(first.bootstrap(), options + "1m --accept-gap")
                        .bothOrFail())
                .containsPattern("(?s)a +4 +0 .*b +4 +0 .*warning: a: skipped offsets 3 to 3");
    }

    @Test
    @Tag("long")
    void anUpsertStopsAtARecordWithoutAKeyAndAtATableOfTheOtherKind() throws Exception {
        first.start(directory.resolve("first"), "offsets.topic.num.partitions=1");
        operator.runs("topic create stock -p 1");
        operator.pipes("tea:1\ncake:2\ntea:3\n", "produce stock --key-separator :");
        String changes = "--topic stock --to " + directory.resolve("changes");
        String present = "--topic stock --to " + directory.resolve("present");
        assertThat(TableWorkers.untilEnd(first.bootstrap(), changes).orFail()).containsPattern("stock +3 +0 ");
        assertThat(TableWorkers.untilEnd(first.bootstrap(), present + " --upsert")
                        .orFail())
                .containsPattern("stock +2 +0 ");

        assertThat(TableWorkers.untilEnd(first.bootstrap(), changes + " --upsert")
                        .err())
                .contains("TABLE_STOPPED: stock: the table has a row for each record");
        assertThat(TableWorkers.untilEnd(first.bootstrap(), present).err())
                .contains("TABLE_STOPPED: stock: the table has a row for each key");

        operator.pipes("4\n", "produce stock");
        operator.pipes("milk:5\n", "produce stock --key-separator :");
        Process worker = workers.start(first.bootstrap(), present + " --upsert --commit-interval 200ms");
        operator.sees("table status", "(?s)stock +stopped +2 +0 +2 .*offset 3 of partition 0: it has no key");
        stop(worker);
        assertThat(TableWorkers.untilEnd(first.bootstrap(), present + " --upsert --skip-invalid")
                        .bothOrFail())
                .containsPattern("(?s)stock +3 +0 .*warning: stock: skipped offset 3 of partition 0");
    }

    @Test
    @Tag("long")
    void plainJsonGetsColumnsFromAnInferredSchema() throws Exception {
        first.start(directory.resolve("first"), "offsets.topic.num.partitions=1");
        operator.runs("topic create clicks -p 2");
        operator.pipes("{\"id\":1}\n{\"id\":2.5}\n", "produce clicks");
        Path schema = Files.writeString(directory.resolve("click.json"), operator.runs("schema infer clicks"));
        assertThat(schema).content().contains("\"number\"");
        operator.runs("schema register clicks-value " + schema);
        String options = "--topic clicks --to " + directory.resolve("lake");

        assertThat(TableWorkers.untilEnd(first.bootstrap(), options + " --accept-undecoded")
                        .orFail())
                .containsPattern("clicks +2 +2 ");
        assertThat(TableWorkers.untilEnd(first.bootstrap(), options + " --subject clicks-value --decode-again")
                        .orFail())
                .containsPattern("clicks +2 +0 ");
    }

    @Test
    @Tag("long")
    void valuesWithoutASchemaDoNotHoldUpTheNewerOnes() throws Exception {
        first.start(directory.resolve("first"), "offsets.topic.num.partitions=1");
        operator.runs("topic create clicks -p 1");
        operator.runs("schema register clicks-value "
                + Files.writeString(directory.resolve("click.json"), "{\"type\":\"object\"}"));
        // These are more than one round can hold.
        operator.pipes(("x".repeat(100_000) + "\n").repeat(1_500), "produce clicks");
        operator.pipes("\0\0\0\0\1{}\n", "produce clicks");

        assertThat(TableWorkers.untilEnd(first.bootstrap(), "--topic clicks --to " + directory.resolve("lake"))
                        .orFail())
                .containsPattern("clicks +1,?501 +1,?500 ");
    }

    @Test
    @Tag("long")
    void sigtermCommitsWhatTheWorkerHasRead() throws Exception {
        first.start(directory.resolve("first"), "offsets.topic.num.partitions=1");
        operator.runs("topic create a -p 1");
        Process worker = workers.start(
                first.bootstrap(), "--topic a --to " + directory.resolve("lake") + " --commit-interval 1h");
        operator.sees("table status", "a +running +0 +0 ");
        operator.pipes("1\n2\n", "produce a");
        // A worker shows what it has read only by committing it.
        Thread.sleep(5_000);

        stop(worker);

        assertThat(workers.said()).containsPattern("a +2 +0 +file:");
    }

    private static void stop(Process worker) throws InterruptedException {
        worker.destroy();
        assertThat(worker.waitFor(Operator.WAIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    @Test
    @Tag("pyiceberg")
    void aRestoredClusterContinuesTheTableOnceItIsAdopted() throws Exception {
        String url = "file://" + Files.createDirectory(directory.resolve("bucket"));
        String[] settings = {"remote.storage.url=" + url, "offsets.topic.num.partitions=1"};
        String options = "--topic orders --to " + directory.resolve("lake");
        first.start(directory.resolve("first"), settings);
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        operator.runs("topic create orders -p 1 -c remote.storage.enable=true");
        operator.pipes("kept\n", "produce orders");
        operator.runs("cluster backup");
        operator.runs("topic alter orders -c remote.log.copy.disable=true");
        operator.pipes("lost\n", "produce orders");
        TableWorkers.untilEnd(first.bootstrap(), options).orFail();
        first.kill(List.of(1));

        second.start(directory.resolve("second"), settings);
        Operator restored = new Operator(second);
        restored.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        restored.runs("cluster restore --execute --from " + url);
        restored.pipes("new\n", "produce orders");

        assertThat(TableWorkers.untilEnd(second.bootstrap(), options).err())
                .contains("error: TABLE_STOPPED: orders: ", "continue with --adopt");
        assertThat(TableWorkers.untilEnd(second.bootstrap(), options + " --adopt")
                        .bothOrFail())
                .contains("partition 0 lost offsets 1 to 1");
        assertThat(TableWorkers.rowsOf(directory.resolve("lake/orders").toString()))
                .map(row -> row.replaceAll("0 (\\d+) .* ", "$1 "))
                .containsExactlyInAnyOrder("0 kept", "1 lost", "2000000000 new");
    }
}
