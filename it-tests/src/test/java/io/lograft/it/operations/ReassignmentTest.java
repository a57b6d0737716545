package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.TopicDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.OrderedStories;
import io.lograft.it.fixtures.ReplicaFiles;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.fixtures.TestTopic;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.RecordLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * An operator gives a topic more replicas, moves some to a new broker, cancels a move, and takes that broker out again,
 * all by commands and under load: nothing is lost, and the broker that is taken out holds nothing.
 */
@Tag("operations")
@OrderedStories
class ReassignmentTest {
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final int RATE = 2_000;
    private static final int PARTITIONS = 4;
    private static final int NEW_BROKER = 4;

    private final ClusterProcesses brokers = new ClusterProcesses(4);
    private final Operator operator = new Operator(brokers);

    @RegisterExtension
    final AfterEachCallback brokersOutput = brokers::showOutputIfFailed;

    private Path directory;
    private Lograft cluster;
    private Admin admin;
    private RecordLoad load;

    @BeforeAll
    void startTheLoad(@TempDir Path root) throws IOException {
        directory = root;
        brokers.start(directory, "offsets.topic.num.partitions=2");
        cluster = Lograft.connect(brokers.bootstrap());
        admin = cluster.admin();
        admin.createTopic(NewTopic.of(TestTopic.NAME)
                .withPartitions(PARTITIONS)
                .withReplication(1)
                .withConfig("min.insync.replicas", "1"));
        load = RecordLoad.start(cluster, TestTopic.NAME, LoadShape.DEFAULT.of(0, RATE));
        load.awaitAcknowledged(RATE, WAIT);
    }

    @AfterAll
    void stop() {
        try {
            Optional.ofNullable(load).ifPresent(RecordLoad::close);
            Optional.ofNullable(cluster).ifPresent(Lograft::close);
        } finally {
            brokers.end();
        }
    }

    @Test
    @Order(1)
    void aPlanRaisesOneReplicaToThree() throws IOException {
        String plan = plan("--brokers 1,2,3 --replication-factor 3");

        operator.runs("partition reassign execute --throttle 20000000 --wait --file", plan);

        assertThat(partitions())
                .allSatisfy(partition -> assertThat(partition.isr()).containsExactlyInAnyOrder(1, 2, 3));
        awaitMoreRecords();
    }

    @Test
    @Order(2)
    void aNewBrokerGetsItsShareAndStatusWaitsForThat() throws IOException {
        String plan = plan("--brokers 1,2,3,4");
        assertThat(refusalOf("partition reassign status --file", plan))
                .startsWith("error: NO_REASSIGNMENT: 3 of 4 partitions are not as in the file");

        operator.runs("partition reassign execute --file", plan);

        assertThat(operator.runs("partition reassign status --wait --file", plan))
                .startsWith("no reassignment is in progress")
                .containsOnlyOnce("in progress");
        assertThat(replicas().stream().flatMap(List::stream).filter(id -> id == NEW_BROKER))
                .as("the fourth part of 12 replicas")
                .hasSize(3);
        assertThat(partitions()).allMatch(partition -> partition.isr().size() == 3);
        awaitMoreRecords();
    }

    @Test
    @Order(3)
    void aMoveThatGetsNowhereIsShownAndCancelled() throws IOException {
        List<List<Integer>> before = replicas();
        operator.runs("partition reassign execute --throttle 1 --file", plan("--brokers 1,2,3"));
        awaitMoreRecords();
        assertThat(operator.runs("partition reassign status -o json"))
                .contains("\"state\":\"in-progress\"", "\"inSync\":false");

        assertThat(operator.runs("partition reassign cancel --all").lines())
                .hasSize(1 + 3)
                .allMatch(line -> line.contains("cancelled") || line.contains("RESULT"));

        assertThat(replicas()).isEqualTo(before);
        assertThat(operator.runs("partition reassign status")).isEqualTo("no reassignment is in progress\n");
        awaitMoreRecords();
    }

    @Test
    @Order(4)
    void aBrokerThatATopicNeedsIsNotDecommissioned() {
        ReplicatedTopics.create(admin, NewTopic.of("wide").withPartitions(1).withReplication(4));

        assertThat(refusalOf("broker decommission 4"))
                .startsWith("error: UNSAFE_CHANGE: broker 4 stays as it is")
                .contains("wide-0");

        assertThat(replicas()).anyMatch(replicas -> replicas.contains(NEW_BROKER));
        admin.deleteTopic("wide");
    }

    @Test
    @Order(5)
    void aDecommissionedBrokerKeepsNoReplicasAndNoFiles() {
        assertThat(operator.runs("broker decommission 4"))
                .startsWith("broker 4 has no replicas any more")
                .doesNotContain("votes");

        assertThat(admin.describeTopics(List.of()).stream().flatMap(topic -> topic.partitions().stream()))
                .isNotEmpty()
                .noneMatch(partition -> partition.replicas().contains(NEW_BROKER));
        Eventually.holds(
                WAIT,
                () -> "broker 4 has no files of partitions: " + partitionsOnDisk(),
                () -> partitionsOnDisk().isEmpty());
    }

    @Test
    @Order(6)
    void onlyAStoppedBrokerIsForgottenAndItMayJoinAgain() {
        assertThat(refusalOf("broker forget 4")).isEqualTo("error: UNSAFE_CHANGE: broker 4 is live: stop it first\n");
        brokers.stop(List.of(NEW_BROKER));
        awaitMoreRecords();

        Eventually.holds(
                WAIT,
                () -> "broker 4 is forgotten: " + operator.tries("broker forget 4"),
                () -> operator.tries("broker forget 4").status() == 0);

        operator.runs("cluster health");
        assertThat(admin.describeCluster().brokers()).hasSize(3);
        brokers.restart(List.of(NEW_BROKER));
        assertThat(admin.describeCluster().brokers()).hasSize(4);
    }

    @Test
    @Order(7)
    void noRecordIsLostAndAllReplicasAreEqual() throws IOException {
        load.finish(WAIT);
        load.audit(cluster);
        ReplicaFiles files = ReplicaFiles.of(cluster, TestTopic.NAME);
        brokers.stop(brokers.ids());
        files.assertSameEverywhere(brokers);
    }

    /** Returns the path of the plan's file. */
    private String plan(String options) throws IOException {
        String plan = operator.runs("-o json partition reassign plan --topic " + TestTopic.NAME + " " + options);
        return Files.writeString(directory.resolve("plan.json"), plan).toString();
    }

    private String refusalOf(String line, String... more) {
        Shell.Result result = operator.tries(line, more);
        assertThat(result.status()).as("the exit status of %s", result).isEqualTo(1);
        return result.err();
    }

    private void awaitMoreRecords() {
        load.awaitMore(RATE, WAIT);
        load.check();
    }

    private Collection<TopicDescription.Partition> partitions() {
        return admin.describeTopic(TestTopic.NAME).partitions();
    }

    private List<List<Integer>> replicas() {
        return partitions().stream().map(TopicDescription.Partition::replicas).toList();
    }

    private List<String> partitionsOnDisk() {
        String[] names = brokers.logDirectory(NEW_BROKER).toFile().list();
        assertThat(names).isNotNull();
        return Stream.of(names).filter(name -> name.matches(".*-[0-9]+")).toList();
    }
}
