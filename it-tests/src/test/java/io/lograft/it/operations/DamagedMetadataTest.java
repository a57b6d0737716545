package io.lograft.it.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.OrderedStories;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A fault in one voter's directory needs no operator, and metadata that has gone back deletes no record. */
@Tag("operations")
@Tag("long")
@OrderedStories
class DamagedMetadataTest {
    private final ClusterProcesses brokers = new ClusterProcesses(3);
    private final Operator operator = new Operator(brokers);

    @RegisterExtension
    final AfterEachCallback brokersOutput = brokers::showOutputIfFailed;

    private Path directory;

    /** Without the wait, the last story can lose a change that the quorum has agreed. */
    @BeforeAll
    void start(@TempDir Path root) throws IOException {
        directory = root;
        brokers.start(root, "metadata.election.wait.ms=0");
    }

    @AfterAll
    void stop() {
        brokers.end();
    }

    @Test
    @Order(1)
    void aVoterThatHasLostItsStoreAndLogIsRefilled() throws IOException {
        operator.runs("topic create orders -p 1 -r 3");
        brokers.kill(List.of(1));
        ClusterProcesses.deleteTree(brokers.metadataDirectory(1).resolve("store"));
        ClusterProcesses.deleteTree(brokers.metadataDirectory(1).resolve("raft"));
        Files.writeString(brokers.metadataDirectory(1).resolve("meta.properties"), "damaged");

        brokers.restart(List.of(1));

        operator.awaitsHealth();
        operator.sees("metadata transfer-leader 1", "1");
        assertThat(brokers.said(1)).contains("does not vote until the other voters have refilled it", "votes again");
        assertThat(operator.runs("topic list")).contains("orders");
    }

    /** A new term begins a new file of the Raft log. */
    @Test
    @Order(2)
    void aVoterWithoutFileDescriptorsRestartsWhenItHasSomeAgain() throws Exception {
        // The voters connect to each other while they still can.
        operator.sees("metadata transfer-leader 2", "2");
        String limit = prlimit(3, "--nofile", "--output=SOFT", "--noheadings").strip();
        prlimit(3, "--nofile=3:");
        try {
            Shell.lograft(brokers.address(1), "", "metadata", "transfer-leader", "1")
                    .orFail();
            Eventually.holds(
                    Operator.WAIT, "the voter stops", () -> brokers.said(3).contains("for lack of descriptors"));
        } finally {
            prlimit(3, "--nofile=" + limit + ":");
        }

        operator.awaitsHealth();
        operator.sees("metadata transfer-leader 3", "3");
        assertThat(brokers.isAlive(3)).isTrue();
        assertThat(brokers.metadataDirectory(3).resolve("lost-entries")).doesNotExist();
    }

    private String prlimit(int broker, String... options) throws IOException, InterruptedException {
        Stream<String> command =
                Stream.concat(Stream.of("prlimit", "--pid=" + brokers.pid(broker)), Stream.of(options));
        return Shell.inRoot().run(Operator.WAIT, command.toArray(String[]::new)).orFail();
    }

    @Test
    @Order(3)
    void aQuorumThatHasLostATopicKeepsItsLogsAndGetsItBackFromTheVoterThatDiffers() throws IOException {
        brokers.stop(List.of(1));
        Path old = copy(brokers.metadataDirectory(1));
        brokers.restart(List.of(1));
        operator.awaitsHealth();
        brokers.stop(List.of(3));
        operator.runs("topic create forgotten -p 1 -r 2");
        operator.pipes("a\nb\n", "produce forgotten");
        brokers.kill(List.of(1, 2));
        ClusterProcesses.deleteTree(brokers.metadataDirectory(1));
        Files.move(old, brokers.metadataDirectory(1));
        // With these copies, the brokers would stop before the voters have compared their metadata.
        Files.delete(brokers.logDirectory(1).resolve("metadata-copy"));
        Files.delete(brokers.logDirectory(2).resolve("metadata-copy"));

        brokers.restart(List.of(1, 3));
        assertThat(operator.runs("topic list")).doesNotContain("forgotten");
        brokers.launch(List.of(2));
        operator.sees("cluster health", "the metadata of broker 2 differs");
        operator.sees("cluster health", "deletions are paused");
        operator.sees("metadata status", " 2 .* differs ");

        brokers.kill(List.of(1, 2, 3));
        for (int id : List.of(1, 3)) {
            ClusterProcesses.deleteTree(brokers.metadataDirectory(id));
        }
        operator.runs(
                "metadata recover --ignore-newer --execute", brokers.sets(2).toArray(String[]::new));
        brokers.restart(List.of(1, 2, 3));
        operator.sees("metadata resume --ignore-newer", "leaders were elected");
        assertThat(operator.runs("consume forgotten --from-beginning --until-end"))
                .isEqualTo("a\nb\n");
    }

    private Path copy(Path original) throws IOException {
        Path copy = directory.resolve("old-copy");
        try (Stream<Path> paths = Files.walk(original)) {
            for (Path path : paths.toList()) {
                Files.copy(path, copy.resolve(original.relativize(path).toString()));
            }
        }
        return copy;
    }
}
