package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.reassign.ReassignmentOptions;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.OrderedStories;
import io.lograft.it.fixtures.Shell;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
 * A cluster that has lost its metadata quorum comes back by the steps of docs/repair/metadata-recovery.md, with every
 * acknowledged record.
 */
@Tag("operations")
@OrderedStories
@Tag("long")
class LostQuorumTest {
    private final ClusterProcesses brokers = new ClusterProcesses(4);
    private final Operator operator = new Operator(brokers);

    @RegisterExtension
    final AfterEachCallback brokersOutput = brokers::showOutputIfFailed;

    private Path directory;

    @BeforeAll
    void start(@TempDir Path root) throws IOException {
        directory = root;
        brokers.startSome(
                List.of(1, 2, 3), directory, "offsets.topic.num.partitions=1", "log.retention.check.interval.ms=100");
    }

    @AfterAll
    void stop() {
        brokers.end();
    }

    @Test
    @Order(1)
    void theClusterComesBackFromAnOldBackup() throws IOException {
        String backup = directory.resolve("backup").toString();
        operator.runs("topic create orders -p 3 -r 3");
        write("orders", 0, 30);
        operator.runs("group reset-offsets billing --topic orders:1 --to-offset 4");
        operator.runs("topic create moved -p 3 -r 1");
        write("moved", 0, 5);
        operator.runs("topic create lengthened -p 3 -r 3 -c retention.bytes=1 -c segment.bytes=1024");
        operator.runs("topic create short -p 3 -r 3 -c retention.bytes=1 -c segment.bytes=1024");
        operator.runs("metadata save", backup);
        for (String topic : List.of("lengthened", "short")) {
            operator.runs("topic alter " + topic + " -c retention.bytes=-1");
            write(topic, 0, 60);
        }

        // The backup takes broker 1 for in sync, and knows nothing of the move, the last topic and the fourth broker.
        brokers.restart(List.of(4));
        moveToBroker4("moved");
        brokers.stop(List.of(1));
        write("orders", 30, 60);
        write("moved", 5, 10);
        operator.runs("topic create later -p 3 -r 1");
        write("later", 0, 9);
        assertThat(onBroker(1, "metadata restore --execute " + backup).err())
                .contains("UNSAFE_CHANGE: broker 2 still runs");
        brokers.kill(List.of(2, 3, 4));
        loseMetadata(1, 2, 3);

        assertThat(onBroker(1, "metadata restore " + backup).orFail()).contains("metadata-copy", "nothing was changed");
        assertThat(onBroker(1, "metadata restore --ignore-newer " + backup).orFail())
                .contains("with 5 topics", backup);
        assertThat(brokers.metadataDirectory(1)).doesNotExist();
        assertThat(onBroker(1, "metadata restore --ignore-newer --execute " + backup)
                        .orFail())
                .contains("deletions are paused", "lograft metadata resume-deletions");
        brokers.restart(List.of(1));
        assertThat(operator.tries("metadata resume").err()).contains("UNSAFE_CHANGE", "broker 2,3");
        brokers.restart(List.of(2, 3, 4));
        operator.sees("metadata resume", "UNSAFE_CHANGE.*copy on broker 1,2,3,4");
        resumeWithVoters("metadata resume --ignore-newer", 2, 3);
        operator.sees("cluster health", "older than its copy on brokers 1, 2, 3 and 4.*groups and queues wait");
        assertThat(operator.tries("consume orders --group audit --from-beginning --timeout-ms 3000")
                        .out())
                .isEmpty();
        brokers.stop(List.of(1));
        brokers.restart(List.of(1));
        assertHas("short", 60);
        operator.runs("topic alter lengthened -c retention.bytes=-1");
        resumeDeletions();
        Eventually.holds(
                Operator.WAIT,
                "the outdated retention applies",
                () -> read("short").size() < 60);
        assertHas("lengthened", 60);
        write("orders", 60, 90);
        assertHas("orders", 90);
        assertHas("moved", 10);
        operator.runs("kafka import", unclaimed(2), unclaimed(3), unclaimed(4));
        operator.runs("broker decommission 4");
    }

    @Test
    @Order(2)
    void theClusterComesBackFromItsLastVoter() throws IOException {
        brokers.kill(brokers.ids());
        loseMetadata(1, 2);
        assertThat(onBroker(1, "metadata recover --ignore-newer").err()).contains("has no metadata");
        onBroker(3, "metadata recover --execute").orFail();
        brokers.restart(List.of(1, 2, 3));
        operator.runs("broker forget 4");
        resumeWithVoters("metadata resume", 1, 2);
        resumeDeletions();
        brokers.kill(List.of(3));
        write("orders", 90, 120);
        assertHas("orders", 120);
        assertHas("later", 9);
        operator.sees("group describe billing", "orders +1 +4 +40 ");
    }

    @Test
    @Order(3)
    void aVoterThatLostItsDirectoryIsReplaced() throws IOException {
        loseMetadata(3);
        brokers.restart(List.of(3));
        operator.sees("cluster health", "voter 3 runs with a new metadata directory");
        assertThat(operator.runs("metadata replace-voter 3")).contains("was replaced");
        assertThat(operator.runs("metadata replace-voter 3")).contains("nothing was changed");
        operator.awaitsHealth();
    }

    @Test
    @Order(4)
    void theClusterComesBackFromItsLogDirectoriesByThePrintedSteps() throws IOException {
        operator.runs("topic create jobs -p 3 -r 3");
        operator.runs("queue create mailer --topic jobs");
        operator.runs("security quota set --user alice producer_byte_rate=1000000");
        write("jobs", 0, 6);
        operator.runs("group reset-offsets reports --topic jobs:0 --to-offset 1");
        // Broker 1 misses the last topic, so the first attempt there has outdated metadata.
        brokers.stop(List.of(1));
        operator.runs("topic create newest -p 3 -r 2");
        write("newest", 0, 6);
        brokers.kill(List.of(2, 3));
        loseMetadata(1, 2, 3);
        onBroker(1, "metadata recover --execute").orFail();
        brokers.restart(List.of(1, 2, 3));
        operator.sees("metadata resume", "UNSAFE_CHANGE.*copy on broker 2,3");
        brokers.stop(List.of(1, 2, 3));
        loseMetadata(1);

        List<String> steps = printedSteps();
        assertThat(onBroker(2, steps.get(0).replace(" -c broker.properties", ""))
                        .orFail())
                .contains("nothing was changed");
        assertThat(onBroker(2, steps.get(1).replace(" -c broker.properties", ""))
                        .orFail())
                .doesNotContain("import");
        brokers.restart(List.of(1, 2, 3));
        operator.sees(steps.get(2), "leaders were elected");
        steps.subList(3, steps.size()).forEach(operator::runs);

        operator.awaitsHealth();
        assertHas("newest", 6);
        assertHas("orders", 120);
        assertThat(operator.runs("queue list")).contains("mailer");
        assertThat(operator.runs("security quota list")).contains("alice");
        assertThat(operator.runs("consume jobs --group reports --from-beginning --until-end")
                        .lines())
                .containsExactlyInAnyOrder("1", "2", "3", "4", "5");
        assertThat(Files.getPosixFilePermissions(brokers.logDirectory(1).resolve("metadata-copy")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    private static List<String> printedSteps() throws IOException {
        String page = Files.readString(Shell.ROOT.resolve("docs/repair/metadata-recovery.md"));
        return page.substring(page.indexOf("## Restore the metadata"), page.indexOf("## Restore a backup"))
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("bin/lograft metadata "))
                .map(line -> line.substring("bin/lograft ".length()))
                .toList();
    }

    private void moveToBroker4(String topic) {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            Map<TopicPartition, List<Integer>> targets = IntStream.range(0, 3)
                    .boxed()
                    .collect(Collectors.toMap(number -> new TopicPartition(topic, number), number -> List.of(4)));
            cluster.admin().reassignPartitions(targets, ReassignmentOptions.unlimited());
            Eventually.holds(
                    Operator.WAIT,
                    "the replicas have moved",
                    () -> cluster.admin().describeTopic(topic).partitions().stream()
                            .allMatch(partition -> partition.replicas().equals(List.of(4))));
        }
    }

    private void resumeWithVoters(String resume, int first, int second) {
        assertThat(operator.tries("cluster health").err()).contains("lograft metadata resume");
        operator.sees(resume, "leaders were elected");
        operator.sees("broker config " + first, "auto.offset.reset.earliest.until +20");
        operator.sees("cluster health", "the metadata quorum has 1 of 3 voters");
        operator.runs("metadata add-voter " + first);
        operator.sees("cluster health", "2 of 3 voters.*: broker " + second + " does not vote");
        operator.runs("metadata add-voter " + second);
    }

    private void resumeDeletions() {
        assertThat(operator.tries("cluster health").err()).contains("lograft metadata resume-deletions");
        assertThat(operator.runs("metadata resume-deletions")).contains("run again");
        operator.awaitsHealth();
    }

    private String unclaimed(int id) throws IOException {
        try (Stream<Path> kept = Files.list(brokers.logDirectory(id).resolve("unclaimed"))) {
            return kept.findFirst().orElseThrow().toString();
        }
    }

    private Shell.Result onBroker(int id, String line) {
        return operator.tries(line, brokers.sets(id).toArray(String[]::new));
    }

    private void loseMetadata(int... ids) throws IOException {
        for (int id : ids) {
            Files.move(
                    brokers.metadataDirectory(id),
                    Files.createTempDirectory(directory, "lost").resolve("metadata"));
        }
    }

    /** By a new producer each time, whose id must not be one from before the loss. */
    private void write(String topic, int from, int to) {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            Producer producer = cluster.producer();
            IntStream.range(from, to)
                    .forEach(i -> producer.send(ProducerRecord.of(topic, Integer.toString(i))
                                    .withPartition(i % 3))
                            .join());
        }
    }

    private void assertHas(String topic, int count) {
        assertThat(read(topic))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, count).boxed().toList());
    }

    private List<Integer> read(String topic) {
        return operator.runs("consume --from-beginning --until-end", topic)
                .lines()
                .map(Integer::valueOf)
                .toList();
    }
}
