package io.lograft.it.storage;

import static io.lograft.it.storage.CopyingClients.STAGES;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.remote.S3Program;
import io.lograft.it.remote.S3Server;
import io.lograft.metadata.command.MetadataVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three brokers and their disks are lost while a producer, two stages and a worker run. The input is uploaded every second,
 * but the outputs only for a restore point. So the newest offsets would skip input.
 */
@Tag("storage")
@Tag("long")
class LossUnderLoadTest {

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    @RegisterExtension
    final S3Server store = new S3Server(S3Program.S3PROXY);

    @TempDir
    Path directory;

    private final Operator operator = new Operator(brokers);

    @Test
    void nothingBeforeThePointIsLostAndNoStageSkipsInput() throws Exception {
        start();
        Set<String> promised;
        try (CopyingClients clients = new CopyingClients(
                brokers.bootstrap(), CopyingClients.NewOrders.WRITTEN, directory.resolve("before.txt"))) {
            promised = moreOrders(clients);
            awaitCopies(clients, promised);
            assertThat(operator.runs("cluster backup")).contains("with 2 groups and 1 queue");
            assertThat(operator.runs("storage verify")).contains("2 intact backups");
            awaitCopies(clients, moreOrders(clients));
            awaitUploadOfOrders();
            brokers.kill(brokers.ids());
        }

        assertThat(restore()).doesNotContain("at risk");

        Set<String> orders = read("orders");
        assertThat(orders).containsAll(promised);
        STAGES.forEach(
                stage -> assertThat(read(stage)).as(stage).containsAll(promised).hasSizeLessThan(orders.size()));
        try (CopyingClients clients = new CopyingClients(
                brokers.bootstrap(), CopyingClients.NewOrders.NONE, directory.resolve("after.txt"))) {
            awaitCopies(clients, orders);
        }
    }

    private void start() throws IOException {
        store.start(directory);
        brokers.start(
                directory,
                store.settings(
                        "remote.storage.backup.interval.ms=1000",
                        "offsets.topic.num.partitions=2",
                        "transaction.state.log.num.partitions=1",
                        "share.coordinator.state.topic.num.partitions=3"));
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        operator.runs("topic create orders -p 2 -r 3 -c remote.storage.enable=true -c remote.upload.interval.ms=1000");
        STAGES.forEach(stage -> operator.runs("topic create -p 1 -r 3 -c remote.storage.enable=true", stage));
        operator.runs("queue create work --topic orders --no-dead-letter");
    }

    private String restore() {
        for (int id : brokers.ids()) {
            brokers.wipeLogs(id);
            ClusterProcesses.deleteTree(brokers.metadataDirectory(id));
        }
        brokers.restart(brokers.ids());
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        return operator.runs("cluster restore --execute --from " + S3Server.URL);
    }

    private void awaitUploadOfOrders() {
        int count = read("orders").size();
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            Eventually.holds(
                    Operator.WAIT,
                    count + " orders are uploaded",
                    () -> cluster.admin().storage().status("orders").topics().getFirst().partitions().stream()
                                    .mapToLong(partition -> partition.remote().end())
                                    .sum()
                            >= count);
        }
    }

    private Set<String> read(String topic) {
        return operator.runs("consume --from-beginning --until-end", topic)
                .lines()
                .collect(Collectors.toSet());
    }

    private Set<String> moreOrders(CopyingClients clients) {
        int count = read("orders").size() + 300;
        Eventually.holds(
                Operator.WAIT,
                () -> count + " orders are written: " + clients.output(),
                () -> read("orders").size() >= count);
        return read("orders");
    }

    private void awaitCopies(CopyingClients clients, Set<String> orders) {
        for (String stage : STAGES) {
            Eventually.holds(
                    Operator.WAIT,
                    () -> stage + " has copied each order: " + clients.output(),
                    () -> read(stage).containsAll(orders));
        }
    }
}
