package io.lograft.it.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What a queue, its dead letters and its redrives keep when a topic or the whole cluster is restored. */
@Tag("groups")
class QueueRestoreTest {
    private static final String TIERED = " -p 1 -c remote.storage.enable=true -c remote.upload.interval.ms=1000";

    @RegisterExtension
    final ClusterProcesses first = new ClusterProcesses(1);

    @RegisterExtension
    final ClusterProcesses second = new ClusterProcesses(1);

    private final Operator operator = new Operator(first);

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws IOException {
        Files.createDirectory(directory.resolve("bucket"));
        start(first, "first");
        operator.runs("topic create jobs" + TIERED);
        operator.runs("queue create mail --topic jobs --attempts 1");
    }

    private void start(ClusterProcesses cluster, String name) throws IOException {
        cluster.start(
                directory.resolve(name),
                "remote.storage.url=" + url(),
                // The tests take the points that they restore.
                "remote.storage.backup.interval.ms=600000",
                "offsets.topic.num.partitions=1",
                "share.coordinator.state.topic.num.partitions=3");
    }

    private String url() {
        return "file://" + directory.resolve("bucket");
    }

    @Test
    void lettersAndThePositionOfRedrivesSurviveTheLossOfTheCluster() throws IOException {
        fail("redriven");
        assertThat(operator.runs("queue redrive mail")).isEqualTo("1 record was offered again\n");
        assertThat(work(operator)).containsExactly("redriven");
        operator.runs("group delete mail.redrive");
        fail("dead");
        assertThat(operator.runs("cluster backup")).contains("0 groups and 1 queue");
        first.kill(List.of(1));

        start(second, "second");
        Operator restored = new Operator(second);
        assertThat(restored.runs("cluster restore --execute --from " + url())).doesNotContain("goes back");

        assertThat(restored.runs("consume dlq.mail --until-end").lines()).containsExactly("redriven", "dead");
        assertThat(restored.runs("queue redrive mail")).isEqualTo("1 record was offered again\n");
        assertThat(work(restored)).containsExactly("dead");
    }

    @Test
    @Tag("long")
    void purgedInputComesBackAndADelayedJobRepeatsNoOthers() throws IOException {
        operator.runs("queue alter mail -c share.delay.enable=true");
        DelayedJobs.finishOneBehindADelayedOne(first.bootstrap());
        operator.runs("topic create repartition" + TIERED);
        try (Lograft cluster = Lograft.connect(first.bootstrap());
                Producer producer = cluster.producer()) {
            List.of("a", "b", "c")
                    .forEach(value -> producer.send(ProducerRecord.of("repartition", value))
                            .join());
        }
        operator.runs("group reset-offsets stage --topic repartition:0 --to-offset 1");
        operator.runs("cluster backup");
        operator.runs("group reset-offsets stage --topic repartition:0 --to-offset 3");
        operator.runs("topic delete-records repartition --partition 0 --before 3");
        assertThat(operator.runs("consume repartition --from-beginning --until-end"))
                .isEmpty();

        first.kill(List.of(1));
        start(second, "second");
        Operator restored = new Operator(second);
        assertThat(restored.runs("cluster restore --execute --from " + url()))
                .contains("deleted after the restore point come back in repartition")
                .doesNotContain("skips");

        assertThat(restored.runs("consume repartition --group stage --until-end")
                        .lines())
                .containsExactly("b", "c");
        DelayedJobs.requireOnlyANewJobIsDelivered(second.bootstrap());
        assertThat(restored.runs("queue describe mail")).containsPattern("jobs +0 +0 ");
    }

    @Test
    @Tag("long")
    void lettersWaitForTheirDeletedTopicAndTheQueuesStateGoesWithTheQueue() {
        fail("dead");
        awaitUpload("jobs", 1);
        operator.runs("topic delete jobs");
        operator.runs("topic create jobs -p 1");
        write("later");
        assertThat(work(operator)).containsExactly("later");
        assertThat(operator.runs("queue redrive mail"))
                .contains("0 records", "1 dead letter was left for a later redrive");

        operator.runs("topic restore jobs --as old-jobs");
        assertThat(operator.runs("queue redrive mail")).isEqualTo("1 record was offered again\n");
        operator.runs("queue alter mail --add-topic old-jobs");
        assertThat(work(operator)).containsExactly("dead");

        operator.runs("topic delete old-jobs");
        operator.runs("queue delete mail");
        operator.runs("topic restore old-jobs");
        operator.runs("queue create mail --topic old-jobs");
        assertThat(work(operator)).containsExactly("dead");
    }

    private void fail(String value) {
        write(value);
        operator.runs("queue work mail --until-empty -- false");
    }

    private static List<String> work(Operator cluster) {
        return cluster.runs("queue work mail --until-empty -- sh -c", "cat; echo")
                .lines()
                .toList();
    }

    private void write(String value) {
        try (Lograft cluster = Lograft.connect(first.bootstrap());
                Producer producer = cluster.producer()) {
            producer.send(ProducerRecord.of("jobs", value)).join();
        }
    }

    private void awaitUpload(String topic, long endOffset) {
        try (Lograft cluster = Lograft.connect(first.bootstrap())) {
            Eventually.holds(
                    Operator.WAIT,
                    topic + " is uploaded",
                    () -> cluster.admin()
                                    .storage()
                                    .status(topic)
                                    .topics()
                                    .getFirst()
                                    .partitions()
                                    .getFirst()
                                    .remote()
                                    .end()
                            == endOffset);
        }
    }
}
