package io.lograft.it.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.lograft.broker.app.remote.wiring.ObjectStoreFactory;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.text.JsonTrees;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.remote.AzuriteServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with its tiers, backups and tables in Azurite. The broker and the worker run on the image's Java. */
@Tag("storage")
@Tag("azurite")
class AzureClusterTest {
    private static final String URL = AzuriteServer.CONTAINER_URL + "/lograft";
    private static final String TABLE = "abfss://history@tests.dfs.core.windows.net/lake/orders";

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1);

    @RegisterExtension
    final AzuriteServer azurite = new AzuriteServer();

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void aLostClusterComesBackAndContinuesItsTable() throws Exception {
        start();
        operator.runs("storage check");
        operator.runs("topic create orders -p 1 -c remote.storage.enable=true -c remote.upload.interval.ms=1000");
        operator.pipes(records(0, 500), "produce orders");
        operator.runs("group reset-offsets billing --topic orders --to-offset 40");
        operator.sees("storage status orders -o json", "\"remoteEnd\":500");
        writeTable("--to " + AzuriteServer.CONTAINER_URL + "/lake").orFail();
        assertTableHas(500);
        operator.runs("cluster backup");
        assertThat(operator.runs("storage verify")).containsPattern("[1-9]\\d* intact object");

        brokers.kill(brokers.ids());
        brokers.wipeLogs(1);
        ClusterProcesses.deleteTree(brokers.metadataDirectory(1));
        brokers.restart(brokers.ids());
        operator.sees("cluster describe", "metadata version");
        assertThat(operator.runs("topic list")).doesNotContain("orders");
        assertThat(operator.runs("cluster restore --execute --from " + URL)).contains("restored from cluster");

        operator.pipes(records(500, 520), "produce orders");
        assertThat(operator.runs("consume orders --from-beginning --until-end")).isEqualTo(records(0, 520));
        operator.sees("group describe billing", "orders +0 +40 ");
        writeTable("--adopt --to " + TABLE.replace("/orders", "")).orFail();
        assertTableHas(520);

        azurite.kill();
        Shell.Result check = operator.tries("storage check");
        assertThat(check.out() + check.err()).contains("cannot connect");
        assertThat(brokers.said(1)).doesNotContain(AzuriteServer.KEY, "NoClassDefFoundError", "com.azure");
    }

    private void start() throws Exception {
        azurite.start(directory);
        Shell.inRoot()
                .run(Operator.WAIT, "docker/java-runtime.sh", System.getProperty("java.home"), java().toString())
                .orFail();
        brokers.runOn(java());
        brokers.start(
                directory.resolve("cluster"),
                "remote.storage.url=" + URL,
                "remote.storage.endpoint=" + azurite.endpoint(),
                "remote.storage.credentials=" + azurite.credentials(),
                "offsets.topic.num.partitions=1");
    }

    private Path java() {
        return directory.resolve("java");
    }

    private static String records(int from, int end) {
        return IntStream.range(from, end)
                .mapToObj(number -> "order " + number + "\n")
                .collect(Collectors.joining());
    }

    /** The worker takes its key from the environment, which is its default source. */
    private Shell.Result writeTable(String options) throws Exception {
        String command = "bin/lograft -b " + brokers.bootstrap() + " table run --topic orders --until-end " + options
                + " --azure-endpoint " + azurite.endpoint();
        return Shell.asBuilt()
                .with("LOGRAFT_JAVA_HOME", java().toString())
                .with("LOGRAFT_AOT", "off")
                .with("AZURE_STORAGE_KEY", AzuriteServer.KEY)
                .run(Operator.WAIT, command.split(" ", -1));
    }

    /** Finds the table as a reader without a catalog does, by its version hint. */
    private void assertTableHas(int rows) throws ObjectStoreException {
        try (ObjectStore table =
                ObjectStoreFactory.open(AzuriteServer.CONTAINER_URL + "/lake/orders", azurite.access())) {
            String version = new String(table.get("metadata/version-hint.text"), StandardCharsets.UTF_8);
            JsonNode metadata = JsonTrees.parse(
                    new String(table.get("metadata/v" + version + ".metadata.json"), StandardCharsets.UTF_8));
            JsonNode snapshot = metadata.get("snapshots").valueStream().toList().getLast();
            JsonNode summary = snapshot.get("summary");
            List<ObjectStore.Listed> files = table.list("data/", "");

            assertThat(JsonTrees.text(metadata.get("location"))).isEqualTo(TABLE);
            assertThat(JsonTrees.text(snapshot.get("manifest-list"))).startsWith(TABLE + "/metadata/");
            assertThat(JsonTrees.intOf(summary.get("total-records"))).isEqualTo(rows);
            assertThat(files.stream().mapToLong(ObjectStore.Listed::sizeBytes).sum())
                    .isEqualTo(JsonTrees.longOf(summary.get("total-files-size")));
        }
    }
}
