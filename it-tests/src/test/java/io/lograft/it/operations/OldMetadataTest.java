package io.lograft.it.operations;

import static io.lograft.it.fixtures.Operator.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.hosts.Commands;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The voters come back from snapshots of their disks, which were taken while they ran and lack one change. */
@Tag("operations")
@Tag("long")
class OldMetadataTest {
    private static final String LAST_CHANGE = "7654321000";
    private static final String CURE = "put the right directories back";

    @TempDir
    Path root;

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    private final Operator operator = new Operator(brokers);

    @BeforeEach
    void start() throws IOException {
        brokers.start(root);
        brokers.expectFaults();
        operator.runs("topic create orders -p 1");
        operator.pipes("first\n", "produce orders");
    }

    @Test
    void threeVotersServeNoClientAndStop() throws IOException {
        List<Integer> all = brokers.ids();
        changeAfterSnapshotsOf(all);
        brokers.kill(all);
        exchangeWithSnapshots(all);

        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Boolean> wasServed = CompletableFuture.supplyAsync(() -> isServedBefore(isOver));
        brokers.launch(all);
        try {
            // The last voter may find no quorum to compare with.
            Eventually.holds(
                    WAIT,
                    () -> "most brokers have stopped",
                    () -> all.stream().filter(brokers::isAlive).count() <= 1);
        } finally {
            isOver.set(true);
        }
        assertThat(wasServed.join()).as("a client has seen the old metadata").isFalse();
        all.stream().filter(id -> !brokers.isAlive(id)).forEach(this::hasNamedTheCure);

        brokers.kill(all);
        exchangeWithSnapshots(all);
        requireEverythingAfterStart();
    }

    @Test
    void runningBrokersStopWhenTheirControllerComesBackOlder() throws IOException {
        List<Integer> controller = List.of(1);
        operator.runs("metadata remove-voter 3");
        operator.runs("metadata remove-voter 2");
        changeAfterSnapshotsOf(controller);
        brokers.kill(controller);
        exchangeWithSnapshots(controller);
        // A snapshot of all its disks has no newer copy, so the controller itself cannot know.
        Files.delete(copyOf(1));

        brokers.launch(controller);
        List.of(2, 3).forEach(this::hasNamedTheCure);

        brokers.kill(controller);
        exchangeWithSnapshots(controller);
        Files.deleteIfExists(copyOf(1));
        requireEverythingAfterStart();
    }

    private void changeAfterSnapshotsOf(List<Integer> voters) {
        for (int id : voters) {
            brokers.pause(id);
            Commands.run(
                    "cp",
                    "-a",
                    brokers.metadataDirectory(id).toString(),
                    snapshotOf(id).toString());
            brokers.resume(id);
        }
        operator.runs("topic alter orders -c retention.ms=" + LAST_CHANGE);
        Eventually.holds(
                WAIT,
                () -> "each copy has the change",
                () -> brokers.ids().stream().allMatch(this::hasCopiedTheChange));
    }

    private boolean hasCopiedTheChange(int id) {
        try (InputStream copy = new GZIPInputStream(Files.newInputStream(copyOf(id)))) {
            return new String(copy.readAllBytes(), StandardCharsets.ISO_8859_1).contains(LAST_CHANGE);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private boolean isServedBefore(AtomicBoolean isOver) {
        while (!isOver.get()) {
            if (operator.tries("topic describe orders").status() == 0) {
                return true;
            }
        }
        return false;
    }

    private void exchangeWithSnapshots(List<Integer> voters) throws IOException {
        for (int id : voters) {
            Path between = Files.move(brokers.metadataDirectory(id), root.resolve("between"));
            Files.move(snapshotOf(id), brokers.metadataDirectory(id));
            Files.move(between, snapshotOf(id));
        }
    }

    private void hasNamedTheCure(int id) {
        assertThat(brokers.awaitExit(id, WAIT)).isNotZero();
        assertThat(brokers.said(id).lines().toList().getLast()).contains(CURE);
    }

    private void requireEverythingAfterStart() {
        brokers.restart(brokers.ids());
        assertThat(operator.runs("topic describe orders")).contains(LAST_CHANGE);
        assertThat(operator.runs("consume orders --from-beginning --until-end")).isEqualTo("first\n");
    }

    private Path snapshotOf(int id) {
        return root.resolve("snapshot-" + id);
    }

    private Path copyOf(int id) {
        return brokers.logDirectory(id).resolve("metadata-copy");
    }
}
