package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.TestTopic;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.RecordLoad;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Every planned change of a cluster, one after the other, while clients write 20,000 records a second with acks=all. */
@Tag("operations")
@Tag("long")
class ChangesUnderLoadTest {
    private static final int RATE = 20_000;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(4);

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void noRequestFailsAndNothingIsLost() throws Exception {
        brokers.ids().forEach(id -> brokers.configure(id, rack(id)));
        brokers.startSome(List.of(1, 2, 3), directory);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            TestTopic.create(cluster);
            try (RecordLoad load = RecordLoad.start(cluster, TestTopic.NAME, LoadShape.DEFAULT.of(0, RATE))) {
                long startNs = System.nanoTime();
                load.awaitAcknowledged(RATE, Operator.WAIT);
                addFourthBroker(cluster);
                takeFirstBrokerOut();
                changeSettings();
                restartAll();
                long seconds = Duration.ofNanos(System.nanoTime() - startNs).toSeconds();
                load.finish(Operator.WAIT);
                System.out.println(
                        load.audit(cluster) + "; in " + seconds + " s, acknowledged after " + load.latencies());
            }
        }
        operator.sees("cluster health", "^healthy: 3 brokers");
        assertThat(operator.runs("topic describe load --all-settings"))
                .containsPattern("retention.ms +259200000 +all brokers");
        assertThat(brokers.said(2)).contains("\"formattedMessage\":\"broker 2 has stopped\"");
    }

    /** The fourth broker shares the rack of the first. */
    private static String rack(int id) {
        return "broker.rack=zone-" + id % 3;
    }

    private void addFourthBroker(Lograft cluster) {
        brokers.restart(List.of(4));
        operator.sees("broker list", "(?m)^ *4 .*live, rack zone-1");
        operator.awaitsHealth();
        assertThat(operator.runs("cluster rebalance --dry-run")).contains("nothing was changed");
        assertThat(TestTopic.describe(cluster).partitions())
                .noneMatch(partition -> partition.replicas().contains(4));
        operator.runs("cluster rebalance");
        assertThat(TestTopic.describe(cluster).partitions())
                .anyMatch(partition -> partition.replicas().contains(4))
                .allMatch(partition -> partition.replicas().containsAll(List.of(2, 3)));
    }

    private void takeFirstBrokerOut() {
        operator.runs("broker decommission 1");
        operator.runs("metadata add-voter 4");
        operator.runs("metadata remove-voter 1");
        brokers.stop(List.of(1));
        operator.sees("cluster events", "broker 1 has stopped");
        operator.runs("broker forget 1");
    }

    private void changeSettings() {
        operator.runs("broker config --set log.retention.ms=3d");
        operator.runs("broker config 2 --set logging.format=json");
        operator.sees("broker config 2", "(?s)broker.rack +zone-2 +--set.*logging.format +json +this broker");
        assertThat(operator.tries("broker config --set log.dirs=/a").err())
                .contains("cannot be changed while brokers run");
    }

    private void restartAll() {
        List<Integer> left = List.of(2, 3, 4);
        String voters = left.stream()
                .map(id -> id + "@127.0.0.1:" + (brokers.grpcPort(id) + 1))
                .collect(Collectors.joining(","));
        for (int id : left) {
            Eventually.holds(
                    Operator.WAIT,
                    "broker " + id + " may stop",
                    () -> operator.tries("broker safe-to-stop " + id).status() == 0);
            brokers.stop(List.of(id));
            brokers.configure(id, rack(id), "metadata.voters=" + voters);
            brokers.restart(List.of(id));
        }
    }
}
