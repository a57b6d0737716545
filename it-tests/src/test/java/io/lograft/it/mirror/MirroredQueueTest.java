package io.lograft.it.mirror;

import static io.lograft.it.mirror.MirrorChecks.awaitEnd;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.groups.DelayedJobs;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A queue works on a mirrored topic, and a queue of the source moves over before it. */
@Tag("groups")
@Tag("long")
class MirroredQueueTest {
    @RegisterExtension
    final ClusterProcesses eastBroker = new ClusterProcesses(1).withKafka();

    @RegisterExtension
    final ClusterProcesses westBroker = new ClusterProcesses(1);

    private final Operator east = new Operator(eastBroker);
    private final Operator west = new Operator(westBroker);

    @TempDir
    Path directory;

    @Test
    void aQueueMovesWithItsDeadLettersAndLosesNothing() throws Exception {
        String[] settings = {"offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1"};
        eastBroker.start(directory.resolve("east"), settings);
        westBroker.start(directory.resolve("west"), settings);
        east.runs("topic create jobs -p 1");
        east.runs("queue create mail --topic jobs --attempts 1");
        write("done", "bad");
        assertThat(work(east, "mail", "grep -v bad")).isEqualTo("done\n");
        write("open");

        west.runs("mirror create old --from " + eastBroker.kafkaBootstrap());
        try (Lograft cluster = Lograft.connect(westBroker.bootstrap())) {
            awaitEnd(cluster, "old", "jobs-0", 3);
        }
        assertThat(west.runs("mirror describe old")).doesNotContain("__share_group_state");
        assertThat(west.tries("queue create audit --topic jobs").err())
                .contains("dlq.audit is kept for mirror old", "--exclude=");
        west.runs("mirror alter old --exclude dlq\\.audit");
        west.runs("queue create audit --topic jobs");
        assertThat(work(west, "audit", "cat; echo").lines()).containsExactly("done", "bad", "open");

        assertThat(east.runs("queue describe mail")).containsPattern("jobs +0 +2 +3 ");
        west.sees("queue describe mail", "jobs +0 +2 +3 ");
        assertThat(work(west, "mail", "cat; echo").lines()).containsExactly("open");
        assertThat(west.runs("mirror promote old"))
                .contains("have committed here, and continue where they are: audit, mail")
                .doesNotContain("problem");
        assertThat(west.runs("queue redrive mail")).isEqualTo("1 record was offered again\n");
        assertThat(work(west, "mail", "cat; echo").lines()).containsExactly("bad");
    }

    @Test
    void aDelayedJobRepeatsNoOthers() throws Exception {
        String[] settings = {"offsets.topic.num.partitions=1", "share.coordinator.state.topic.num.partitions=1"};
        eastBroker.start(directory.resolve("east"), settings);
        westBroker.start(directory.resolve("west"), settings);
        east.runs("topic create jobs -p 1");
        east.runs("queue create mail --topic jobs -c share.delay.enable=true");
        DelayedJobs.finishOneBehindADelayedOne(eastBroker.bootstrap());

        west.runs("mirror create old --from " + eastBroker.kafkaBootstrap());
        try (Lograft cluster = Lograft.connect(westBroker.bootstrap())) {
            awaitEnd(cluster, "old", "jobs-0", 2);
        }
        west.runs("mirror promote old");

        DelayedJobs.requireOnlyANewJobIsDelivered(westBroker.bootstrap());
        assertThat(west.runs("queue describe mail")).containsPattern("jobs +0 +0 ");
    }

    private static String work(Operator cluster, String queue, String script) {
        return cluster.runs("queue work " + queue + " --until-empty -- sh -c", script);
    }

    private void write(String... values) {
        try (Lograft cluster = Lograft.connect(eastBroker.bootstrap());
                Producer producer = cluster.producer()) {
            Stream.of(values)
                    .forEach(value ->
                            producer.send(ProducerRecord.of("jobs", value)).join());
        }
    }
}
