package io.lograft.cli.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.cli.CommandOutputStream;
import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.FakeGroupAdmin;
import io.lograft.model.TopicPartition;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What Kafka's tools cost in connections and calls when they work on many groups or topics. */
@Tag("slow")
class ManyItemsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /** More than are in flight, so that parsers are used again. */
    private static final List<String> NAMES =
            IntStream.range(100, 170).mapToObj(number -> "n" + number).toList();

    private final FakeGroupAdmin groups = new FakeGroupAdmin();
    private final FakeCluster cluster = groups.cluster(1);
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @BeforeEach
    void createGroups() {
        cluster.createTopic("orders", 1);
        for (String name : NAMES) {
            groups.group(name, "consumer", 1);
            groups.committed(name, ORDERS, 0);
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void allGroupsAreDescribedInOrderOverOneConnection() {
        assertThat(run("kafka-consumer-groups", "--describe", "--all-groups")).isZero();

        assertThat(lines().filter(line -> line.contains("orders")).map(line -> line.substring(0, 4)))
                .containsExactlyElementsOf(NAMES);
        assertThat(cluster.connections).hasValue(1);
    }

    @Test
    void aFailedGroupIsReportedInItsPlaceAndStopsNoOther() {
        groups.member("n101", "member", ORDERS);

        assertThat(run("kafka-consumer-groups", "--delete", "--all-groups")).isOne();

        assertThat(lines()).hasSameSizeAs(NAMES).element(1).asString().startsWith("error: GROUP_NOT_EMPTY");
        assertThat(NAMES.stream().filter(groups::exists)).containsExactly("n101");
    }

    @Test
    void aParserThatIsUsedAgainKeepsNothingOfTheLastGroup() {
        assertThat(run("kafka-consumer-groups", "--reset-offsets", "--all-groups", "--topic", "orders", "--to-latest"))
                .isZero();

        assertThat(lines().filter(line -> line.contains("orders")).map(line -> line.substring(0, 4)))
                .containsExactlyElementsOf(NAMES);
        // A list of topics that grew with each group would take more.
        assertThat(cluster.describeTopicsRequests).hasValue(NAMES.size());
    }

    @Test
    void allTopicsAreDescribedByOneRequest() {
        NAMES.forEach(name -> cluster.createTopic(name, 1));

        assertThat(run("kafka-topics", "--describe")).isZero();

        assertThat(cluster.describeTopicsRequests).hasValue(1);
        assertThat(cluster.connections).hasValue(1);
    }

    @Test
    void topicsAreListedOnceForAllTheirDeletions() {
        NAMES.forEach(name -> cluster.createTopic(name, 1));

        assertThat(run("kafka-topics", "--delete", "--if-exists", "--topic", "n.*"))
                .isZero();

        assertThat(cluster.listTopicsRequests).hasValue(1);
        assertThat(run("kafka-topics", "--list")).isZero();
        assertThat(lines()).containsExactly("orders");
    }

    @Test
    void anItemThatEndsFirstPrintsAfterTheEarlierOnes() {
        CompletableFuture<Void> secondHasPrinted = new CompletableFuture<Void>().orTimeout(30, TimeUnit.SECONDS);

        KafkaToolItems.run(List.of(1, 2), CommandOutputStream.to(printed), errors(), (item, out, err) -> {
            if (item == 1) {
                secondHasPrinted.join();
            }
            err.println("note " + item);
            out.println("result " + item);
            return secondHasPrinted.complete(null);
        });

        assertThat(lines()).containsExactly("note 1", "result 1", "note 2", "result 2");
    }

    private int run(String tool, String... arguments) {
        List<String> line = Stream.concat(
                        Stream.of(tool, "--bootstrap-server", cluster.bootstrap()), Stream.of(arguments))
                .toList();
        return KafkaTools.run(line, Map.of(), CommandOutputStream.to(printed), errors());
    }

    private PrintStream errors() {
        return new PrintStream(printed, true, StandardCharsets.UTF_8);
    }

    private Stream<String> lines() {
        return printed.toString(StandardCharsets.UTF_8).lines();
    }
}
