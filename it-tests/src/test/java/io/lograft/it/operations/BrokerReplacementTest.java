package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.TestTopic;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.RecordLoad;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An operator replaces a dead voter and then a running one, and edits no broker's configuration. */
@Tag("operations")
@Tag("long")
class BrokerReplacementTest {
    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(5);

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void replicasAndVotesMoveThoughTheCommandAndTheControllerAreInterrupted() throws Exception {
        brokers.startSome(List.of(1, 2, 3), directory);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            TestTopic.create(cluster);
            try (RecordLoad load = RecordLoad.start(cluster, TestTopic.NAME, LoadShape.DEFAULT.of(0, 200))) {
                load.awaitAcknowledged(1_000, Operator.WAIT);
                brokers.kill(List.of(3));
                explainsWhyNothingHeals();
                brokers.restart(List.of(4, 5));
                replaceTheDeadVoter(cluster);
                operator.runs("cluster rebalance");
                assertThat(TestTopic.describe(cluster).partitions())
                        .anyMatch(partition -> partition.isr().contains(5));
                replaceARunningVoter();
                load.awaitMore(100, Operator.WAIT);
                load.finish(Operator.WAIT);
                load.audit(cluster);
            }
            assertThat(TestTopic.describe(cluster).partitions())
                    .allMatch(partition -> Set.copyOf(partition.isr()).equals(Set.of(1, 4, 5)));
        }
        operator.sees("cluster health", "^healthy: 3 brokers");
        assertThat(brokers.metadataDirectory(5).resolve("known-voters"))
                .content()
                .contains("4@")
                .doesNotContain("3@");
    }

    private void explainsWhyNothingHeals() {
        operator.sees(
                "cluster balance status",
                "(?s)balance.mode is heal.*broker 3 has been down since .* will be replaced if it is not back by");
        assertThat(operator.runs("broker maintenance 3 --for 4h")).startsWith("broker 3 is in maintenance until");
        operator.runs("broker config --set balance.dead.after.ms=1s");
        assertThat(operator.runs("partition explain load:0"))
                .contains("broker 3 is down, but the broker is in maintenance until");
        operator.runs("broker maintenance 3 --end");
        operator.sees("cluster health", "no other broker is free to take a replica -> add a broker");
        assertThat(operator.runs("cluster events")).contains("healing cannot proceed: broker 3 is down");
        assertThat(operator.tries("broker replace 3 --with 2").err()).contains("UNSAFE_CHANGE");
        operator.runs("broker config --set balance.mode=advise");
    }

    private void replaceTheDeadVoter(Lograft cluster) {
        operator.sees("cluster balance status", "worth moving with balance.mode=heal, because a broker is dead");
        assertThat(operator.tries("broker replace 3 --with 2").err()).contains("broker 2 votes already");
        assertThat(operator.tries("broker replace 3 --with 4 --throttle 1 --timeout 1")
                        .err())
                .contains("REQUEST_TIMED_OUT");
        operator.sees("cluster describe", "voters 1,2,4\\n");
        int controller = cluster.admin().describeCluster().controllerId();
        brokers.kill(List.of(controller));
        brokers.restart(List.of(controller));
        operator.sees("cluster balance status", "broker 3 has been down .* is being replaced by broker 4");

        assertThat(operator.runs("broker replace 3 --with 4"))
                .contains("the voters are 1,2,4", "broker 3 was removed from the cluster");
        assertThat(operator.runs("broker replace 3 --with 4")).contains("nothing to replace");
    }

    private void replaceARunningVoter() {
        assertThat(operator.runs("broker replace 2 --with 5")).contains("the voters are 1,4,5", "now stop broker 2");
        brokers.stop(List.of(2));
        operator.sees("cluster events", "broker 2 was forgotten");
    }
}
