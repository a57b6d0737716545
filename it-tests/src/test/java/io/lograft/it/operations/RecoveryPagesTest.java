package io.lograft.it.operations;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.RecoveryPage;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.model.SchemaDefinition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Causes the losses that the recovery pages describe, types their steps as they are printed, and compares the output with
 * the pages'. Every block of commands runs, unless a comment here says why not.
 */
@Tag("operations")
@Tag("long")
class RecoveryPagesTest {
    private static final List<Integer> VOTERS = List.of(1, 2, 3);

    /** With the long timeouts, a busy machine causes no elections and verdicts, which would change the output. */
    private static final List<String> SETTINGS = List.of(
            "offsets.topic.num.partitions=3",
            "metadata.election.timeout.min.ms=3000",
            "broker.session.timeout.ms=12000",
            "replica.lag.time.max.ms=20000",
            "health.mode=advise");

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(5);

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void aDeletedTopicAndALostClusterComeBack() throws IOException {
        String bucket = "file://" + Files.createDirectory(directory.resolve("bucket"));
        startWithOrders("remote.storage.url=" + bucket);
        operator.runs("topic create invoices -p 3 -r 3");
        operator.runs("topic create clicks -p 3 -r 3");
        write("invoices", 0, 900);

        backUp();
        undelete();
        restoreTheCluster(bucket);
    }

    private void backUp() throws IOException {
        RecoveryPage page = new RecoveryPage("backups/README.md", operator);
        page.type("storage check");
        page.type("topic alter");
        page.type("cluster backup");
        page.type("storage verify");
        page.repeat("storage status");
        page.assertFinished();
    }

    private void undelete() throws IOException {
        RecoveryPage page = new RecoveryPage("backups/undelete-topic.md", operator);
        // These records are not uploaded yet.
        write("orders", 1000, 1200);
        operator.runs("topic delete orders");
        // A person needs longer to notice the deletion than the brokers need for the last uploads.
        operator.sees("storage status", "(?s)DELETED-TOPIC(?!.*stay on broker)");
        page.repeat("storage status");
        page.type("topic restore orders");
        page.repeat("topic describe orders");
        page.repeat("group describe billing");
        assertHasOrders(1200);

        operator.runs("topic delete orders");
        operator.runs("topic create orders -p 3 -r 3");
        assertThat(operator.tries("topic restore orders").err()).contains("--as NEW");
        page.type("--as orders-before");
        operator.runs("topic delete orders");
        operator.tries("topic purge orders");
        operator.runs("topic delete orders-before");
        operator.runs("topic restore orders-before --as orders");
        page.assertFinished();
    }

    private void restoreTheCluster(String bucket) throws IOException {
        RecoveryPage page = new RecoveryPage("backups/restore-cluster.md", operator);
        page.replace("s3://backups/shop", bucket);
        operator.runs("cluster backup");
        brokers.kill(VOTERS);
        VOTERS.forEach(brokers::wipeLogs);
        loseMetadata(VOTERS);

        brokers.restart(VOTERS);
        awaitTheLatestMetadataVersion();
        page.repeat("storage check");
        page.type("cluster restore");
        page.type("--execute");
        page.repeat("cluster health");
        page.type("storage verify");
        page.repeat("topic describe orders");
        page.repeat("group describe billing");
        assertHasOrders(1200);
        page.type("--take-over");
        page.assertFinished();
    }

    @Test
    void aVoterIsReplacedAndALostQuorumComesBack() throws IOException {
        startWithOrders();
        changeTheVoters();
        recoverTheMetadata();
        assertHasOrders(1000);
    }

    private void changeTheVoters() throws IOException {
        RecoveryPage page = new RecoveryPage("repair/quorum.md", operator);
        page.repeat("metadata status");

        brokers.kill(List.of(2));
        loseMetadata(List.of(2));
        brokers.restart(List.of(2));
        page.repeat("cluster health");
        page.repeat("metadata status");
        page.type("replace-voter 2");
        page.repeat("metadata status");
        page.repeat("cluster health");

        operator.runs("metadata transfer-leader 1");
        page.type("transfer-leader 2");
        operator.sees("metadata status", "^leader 2,");
        page.type("remove-voter 3");
        page.repeat("cluster health");
        operator.runs("metadata remove-voter 2");
        page.type("add-voter 2");
        operator.awaitsHealth();
        page.assertFinished();
    }

    private void recoverTheMetadata() throws IOException {
        RecoveryPage page = new RecoveryPage("repair/metadata-recovery.md", operator);
        page.replace("-c broker.properties", String.join(" ", brokers.sets(2)));
        page.replace("metadata.backup", directory.resolve("metadata.backup").toString());
        page.type("metadata save");
        brokers.kill(VOTERS);
        loseMetadata(VOTERS);

        page.type("metadata recover");
        page.type("metadata recover -c broker.properties --execute");
        brokers.restart(VOTERS);
        page.repeat("metadata resume");
        page.type("add-voter 1");
        page.type("schema config");
        page.type("resume-deletions");
        page.repeat("cluster health");

        restoreTheBackup(page);
        page.assertFinished();
    }

    /** The backup is older than the first schema, and no log directory has a copy of the metadata. */
    private void restoreTheBackup(RecoveryPage page) throws IOException {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            cluster.admin().schemas().register("orders-value", SchemaDefinition.of("AVRO", "\"string\""));
        }
        operator.awaitsHealth();
        brokers.kill(VOTERS);
        loseMetadata(VOTERS);
        for (int id : VOTERS) {
            Files.delete(brokers.logDirectory(id).resolve("metadata-copy"));
        }
        page.type("metadata restore");
        brokers.restart(VOTERS);
        operator.sees("metadata resume", "leaders were elected");
        try (Stream<Path> unclaimed = Files.list(brokers.logDirectory(2).resolve("unclaimed"))) {
            Path folder = unclaimed
                    .filter(one -> Files.exists(one.resolve("__schemas-0")))
                    .findFirst()
                    .orElseThrow();
            page.replace("/var/lib/lograft/log/unclaimed/22100000000004", folder.toString());
        }
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            SchemaDefinition other = SchemaDefinition.of("AVRO", "\"long\"");
            assertThatThrownBy(() -> cluster.admin().schemas().register("refunds-value", other))
                    .hasMessageContaining("lograft schema import");
            page.type("schema import");
            page.type("schema config");
            assertThat(cluster.admin()
                            .schemas()
                            .register("refunds-value", other)
                            .id())
                    .isGreaterThan(10_000);
        }
        page.type("resume-deletions");
        operator.sees("schema list", "orders-value");
    }

    @Test
    void disksAndBrokersAreReplaced() throws IOException {
        brokers.withSpareDirectories();
        startWithOrders();
        changeTheDisks();
        watchTheHealing();
        changeTheBrokers();
        assertHasOrders(1000);
    }

    private void changeTheDisks() throws IOException {
        RecoveryPage page = new RecoveryPage("repair/disks.md", operator);
        // This block measures the reader's own disk.
        page.skip("dd if=");
        page.repeat("broker log-dirs");
        Path spare = ClusterProcesses.spareDirectory(directory, 2);
        Path target = Files.exists(spare.resolve("orders-0")) ? brokers.logDirectory(2) : spare;
        page.replace("/mnt/disk2/log", target.toString());
        page.type("move-dir");
        assertThat(target.resolve("orders-0")).exists();
        page.type("topic alter");

        brokers.kill(List.of(2));
        page.type("topic describe --offline");
        brokers.wipeLogs(2);
        ClusterProcesses.deleteTree(spare);
        brokers.restart(List.of(2));
        page.repeat("cluster health");
        // ManualCommandsTest runs this block.
        page.skip("local kill");
        page.assertFinished();
    }

    private void watchTheHealing() throws IOException {
        RecoveryPage page = new RecoveryPage("book/healing.md", operator);
        page.type("balance.mode");
        brokers.kill(List.of(3));
        page.repeat("balance status");
        brokers.restart(List.of(3));
        page.type("--for 4h");
        page.type("--end");
        page.assertFinished();
    }

    private void changeTheBrokers() throws IOException {
        RecoveryPage page = new RecoveryPage("book/brokers.md", operator);
        brokers.restart(List.of(4));
        operator.awaitsHealth();
        page.repeat("broker list");
        page.type("rebalance --dry-run");
        page.type("rebalance --throttle");

        brokers.kill(List.of(3));
        operator.sees("cluster health", "broker 3");
        page.type("broker replace");
        page.repeat("cluster health");

        brokers.restart(List.of(5));
        page.type("broker decommission");
        page.type("add-voter 5");
        brokers.stop(List.of(4));
        page.repeat("broker forget");

        page.type("broker drain");
        page.type("broker undrain");
        page.repeat("safe-to-stop");
        // This block needs the broker's own machine, and ManualCommandsTest runs the next one.
        page.skip("broker stop");
        page.skip("local restart");
        page.assertFinished();
    }

    /** {@code JournalRescueTest} types the steps of this page that repair the last copy. */
    @Test
    void aDamagedRangeIsGivenUp() throws IOException {
        start();
        operator.runs("topic create orders -p 1 -r 3");
        List.of("first", "unlucky", "third").forEach(record -> operator.pipes(record, "produce orders"));
        operator.awaitsHealth();
        RecoveryPage page = new RecoveryPage("repair/damage.md", operator);
        page.replace("data/local/broker-1/log", brokers.logDirectory(1).toString());
        brokers.stop(VOTERS);
        page.type("log dump");
        for (int id : VOTERS) {
            Path segment = brokers.logDirectory(id).resolve("orders-0/00000000000000000000.log");
            Files.writeString(segment, Files.readString(segment, ISO_8859_1).replace("unlucky", "UNLUCKY"), ISO_8859_1);
        }
        brokers.restart(VOTERS);
        operator.sees("consume orders --from-beginning --until-end", "RECORDS_DAMAGED");

        page.repeat("partition explain");
        page.repeat("--dry-run");
        page.type("give-up-range");
        operator.sees("consume orders --from-beginning --until-end", "^first\nthird\n");
        operator.awaitsHealth();
    }

    /** Starts the brokers with the topic orders, of whose 1,000 records the group billing has read 900. */
    private void startWithOrders(String... settings) throws IOException {
        start(settings);
        operator.runs("topic create orders -p 3 -r 3");
        write("orders", 0, 900);
        operator.runs("consume orders --group billing --from-beginning --until-end");
        write("orders", 900, 1000);
    }

    private void start(String... settings) throws IOException {
        brokers.startSome(
                VOTERS,
                directory,
                Stream.concat(SETTINGS.stream(), Stream.of(settings)).toArray(String[]::new));
        awaitTheLatestMetadataVersion();
    }

    private void awaitTheLatestMetadataVersion() {
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
    }

    private void loseMetadata(List<Integer> ids) {
        ids.forEach(id -> ClusterProcesses.deleteTree(brokers.metadataDirectory(id)));
    }

    private void write(String topic, int from, int end) {
        String lines = IntStream.range(from, end)
                .mapToObj(number -> "key-" + number + ":" + number + "\n")
                .collect(Collectors.joining());
        operator.pipes(lines, "produce " + topic + " --key-separator :");
    }

    private void assertHasOrders(int count) {
        assertThat(operator.runs("consume orders --from-beginning --until-end")
                        .lines()
                        .map(Integer::valueOf))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, count).boxed().toList());
    }
}
