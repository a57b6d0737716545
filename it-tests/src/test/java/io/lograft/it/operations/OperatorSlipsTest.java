package io.lograft.it.operations;

import static io.lograft.it.fixtures.Operator.WAIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.hosts.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An operator gets a place or an identity wrong, starts the brokers, and takes the slip back. No record is lost. */
@Tag("operations")
@Tag("long")
class OperatorSlipsTest {
    private static final String TOPIC = "orders";
    private static final String OTHER_TOPIC = "payments";
    private static final Duration EXIT = Duration.ofMinutes(1);

    @TempDir
    Path root;

    @RegisterExtension
    final ClusterProcesses three = new ClusterProcesses(3);

    @RegisterExtension
    final ClusterProcesses one = new ClusterProcesses(1);

    private final List<String> written = new ArrayList<>();
    private ClusterProcesses brokers;
    private Operator operator;

    private interface Step {
        void run() throws IOException;
    }

    @Test
    void allBrokersAreKilledAndStartOnceWithoutADirectory() throws IOException {
        begin(three);
        brokers.kill(brokers.ids());
        brokers.ids().forEach(id -> brokers.configure(id, logDirs(directoryWithout(id, TOPIC + "-0"))));
        brokers.restart(brokers.ids());

        operator.sees("partition explain " + TOPIC + ":0", "(?s)is missing or does not open.*log\\.dirs.*only if");

        brokers.stop(brokers.ids());
        startRight();
    }

    @Test
    void oneBrokerSurvivesEachSlipWithItsDirectoriesAndFolders() throws IOException {
        begin(one);
        Path outside = Files.createDirectory(root.resolve("outside"));

        accepted(() -> brokers.configure(1, logDirs(root.resolve("typo"), directoryWithout(1, TOPIC + "-0"))));
        accepted(() -> brokers.configure(1, logDirs(root.resolve("other-typo"))));
        accepted(() -> brokers.configure(
                1, logDirs(directories(1).getLast(), directories(1).getFirst())));

        brokers.stop(brokers.ids());
        Commands.run(
                "cp",
                "-a",
                directories(1).getFirst().toString(),
                root.resolve("old").toString());
        startRight();
        accepted(() ->
                brokers.configure(1, logDirs(root.resolve("old"), directories(1).getLast())));
        refused(
                () -> brokers.configure(
                        1, logDirs(directories(1).getFirst(), directories(1).getLast(), root.resolve("old"))),
                () -> {},
                "one is a copy of the other");

        Path link =
                Files.createSymbolicLink(root.resolve("link"), directories(1).getFirst());
        refused(() -> brokers.configure(1, logDirs(directories(1).getFirst(), link)), () -> {}, "the same directory");

        Path folder = folder(TOPIC + "-0");
        accepted(() -> Files.move(folder, outside.resolve("away")), () -> Files.move(outside.resolve("away"), folder));
        accepted(() -> Commands.run(
                "cp", "-a", folder.toString(), directoryWithout(1, TOPIC + "-0").toString()));
        Path twin = folder.resolveSibling("old-" + TOPIC + "-0");
        refused(
                () -> Commands.run("cp", "-a", folder.toString(), twin.toString()),
                () -> ClusterProcesses.deleteTree(twin),
                "move the copy, old-orders-0, out of the log directory");
        refused(
                () -> swap(TOPIC + "-0", TOPIC + "-1"),
                () -> swap(TOPIC + "-0", TOPIC + "-1"),
                "has the log of partition");
        accepted(() -> swap(TOPIC + "-0", OTHER_TOPIC + "-0"));

        // After a kill, the newest records of the folder may be only in its directory's journal.
        brokers.kill(brokers.ids());
        Files.move(folder(TOPIC + "-0"), directoryWithout(1, TOPIC + "-0").resolve(TOPIC + "-0"));
        startRight();

        refused(
                () -> brokers.configure(1, logDirs(1), "metadata.dir=" + root.resolve("new")),
                () -> {},
                "check log.dirs, metadata.dir");
    }

    @Test
    void aNewerTopicSurvivesAStartWithAnOldCopyOfTheMetadata() throws IOException {
        begin(one);
        brokers.stop(brokers.ids());
        Path old = root.resolve("old");
        Commands.run(
                "cp", "-a", ClusterProcesses.home(root, 1).resolve("metadata").toString(), old.toString());
        startRight();
        operator.runs("topic create newer -p 1");
        operator.pipes("first\n", "produce newer");

        // Each start moves the old quorum's index on, until it has passed that of the broker's copy.
        brokers.stop(brokers.ids());
        brokers.configure(1, logDirs(1), "metadata.dir=" + old);
        for (int start = 0; start < 3; start++) {
            awaitRefusal(brokers.ids(), "put the right directories back");
        }
        startRight();

        assertThat(operator.runs("consume newer --from-beginning --until-end").lines())
                .containsExactly("first");
    }

    @Test
    void aRecreatedTopicSurvivesAStartWithOldMetadataFromWhichTheClusterIsRecovered() throws IOException {
        begin(one);
        brokers.stop(brokers.ids());
        Path metadata = brokers.metadataDirectory(1);
        Path old = root.resolve("old");
        Commands.run("cp", "-a", metadata.toString(), old.toString());
        brokers.restart(brokers.ids());
        operator.runs("topic delete " + TOPIC);
        operator.runs("topic create " + TOPIC + " -p 1");
        operator.pipes("second\n", "produce " + TOPIC);
        brokers.stop(brokers.ids());
        ClusterProcesses.deleteTree(metadata);
        Files.move(old, metadata);

        awaitRefusal(brokers.ids(), "lograft metadata recover");

        operator.runs("metadata recover --execute", brokers.sets(1).toArray(String[]::new));
        brokers.restart(brokers.ids());
        operator.sees("metadata resume", "leaders were elected");
        assertThat(operator.runs("consume " + TOPIC + " --from-beginning --until-end"))
                .isEqualTo("second\n");
    }

    @Test
    void threeBrokersSurviveEachSlipWithTheirIdentities() throws IOException {
        begin(three);
        List<Integer> second = List.of(2);

        brokers.stop(List.of(1, 2));
        brokers.configure(2, logDirs(1));
        awaitRefusal(second, "belongs to broker 1");
        brokers.configure(2, logDirs(2), "broker.id=1");
        awaitRefusal(second, "broker");
        brokers.stop(List.of(3));
        startRight();

        brokers.stop(second);
        brokers.configure(2, logDirs(2), "metadata.dir=" + root.resolve("new-2"));
        brokers.restart(second);
        brokers.stop(brokers.ids());
        startRight();

        brokers.stop(brokers.ids());
        brokers.ids().forEach(id -> brokers.configure(id, logDirs(id), "metadata.dir=" + root.resolve("all-" + id)));
        brokers.launch(brokers.ids());
        Eventually.holds(
                WAIT,
                "a broker names the cause",
                () -> brokers.ids().stream()
                        .anyMatch(id ->
                                !brokers.isAlive(id) && brokers.tail(id).contains("check log.dirs, metadata.dir")));
        brokers.kill(brokers.ids());
        startRight();

        brokers.stop(second);
        brokers.configure(
                2,
                logDirs(2),
                "metadata.voters=2@" + brokers.address(2).replaceAll(":.*", ":") + (brokers.grpcPort(2) + 1));
        brokers.restart(second);
        brokers.stop(brokers.ids());
        startRight();
    }

    private void begin(ClusterProcesses cluster) throws IOException {
        brokers = cluster;
        operator = new Operator(brokers);
        brokers.ids().forEach(id -> brokers.configure(id, logDirs(id)));
        brokers.start(root, "log.unclaimed.retention.ms=1000");
        brokers.expectFaults();
        operator.runs("topic create " + TOPIC + " -p 2");
        operator.runs("topic create " + OTHER_TOPIC + " -p 1");
        write();
    }

    /** The broker starts with the slip, which is taken back by the right settings alone. */
    private void accepted(Step slip) throws IOException {
        accepted(slip, () -> {});
    }

    private void accepted(Step slip, Step wayBack) throws IOException {
        brokers.stop(brokers.ids());
        slip.run();
        brokers.restart(brokers.ids());
        brokers.stop(brokers.ids());
        wayBack.run();
        startRight();
    }

    private void refused(Step slip, Step wayBack, String cause) throws IOException {
        brokers.stop(brokers.ids());
        slip.run();
        awaitRefusal(brokers.ids(), cause);
        wayBack.run();
        startRight();
    }

    private void awaitRefusal(List<Integer> ids, String cause) {
        brokers.launch(ids);
        for (int id : ids) {
            assertThat(brokers.awaitExit(id, EXIT)).isNotZero();
            assertThat(brokers.said(id).lines().toList().getLast()).contains(cause);
        }
    }

    /** Starts all brokers with the right settings. They must need no operator, and have all records. */
    private void startRight() {
        brokers.ids().forEach(id -> brokers.configure(id, logDirs(id)));
        brokers.restart(brokers.ids());
        operator.awaitsHealth();
        for (String topic : List.of(TOPIC, OTHER_TOPIC)) {
            assertThat(operator.runs("consume " + topic + " --partition 0 --from-beginning --until-end")
                            .lines())
                    .containsExactlyElementsOf(written.stream()
                            .filter(line -> line.startsWith(topic))
                            .toList());
        }
        write();
    }

    private void write() {
        for (String topic : List.of(TOPIC, OTHER_TOPIC)) {
            written.add(topic + " " + written.size());
            operator.pipes(written.getLast() + "\n", "produce " + topic + " --partition 0");
        }
    }

    private void swap(String one, String other) throws IOException {
        Path first = folder(one);
        Path second = folder(other);
        Path between = Files.move(first, root.resolve("between"));
        Files.move(second, first);
        Files.move(between, second);
    }

    private Path folder(String name) {
        return directories(1).stream()
                .map(directory -> directory.resolve(name))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow();
    }

    private Path directoryWithout(int id, String folder) {
        return directories(id).stream()
                .filter(directory -> !Files.exists(directory.resolve(folder)))
                .findFirst()
                .orElseThrow();
    }

    private List<Path> directories(int id) {
        return List.of(ClusterProcesses.logDirectory(root, id), ClusterProcesses.spareDirectory(root, id));
    }

    private String logDirs(int id) {
        return logDirs(directories(id).toArray(Path[]::new));
    }

    private static String logDirs(Path... directories) {
        return "log.dirs=" + Stream.of(directories).map(Path::toString).collect(Collectors.joining(","));
    }
}
