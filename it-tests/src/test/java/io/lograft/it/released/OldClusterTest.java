package io.lograft.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.metadata.command.MetadataVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A cluster below the oldest metadata version at which today's brokers serve is upgraded only when it is stopped. */
@Tag("upgrade")
@Tag("long")
class OldClusterTest {
    private static final String[] BOTH_WAYS = {"UNSUPPORTED_VERSION", "stop all brokers", "upgrade each broker to 0.8.0"
    };

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(4);

    private final Operator operator = new Operator(brokers);

    @TempDir
    Path directory;

    @Test
    void aRunningClusterIsNotJoinedAndNoFileChanges() throws Exception {
        Release old = Release.of("0.8.0");
        new StoredVoters(old).unpack(directory);
        brokers.ids().forEach(id -> brokers.use(id, old));
        brokers.start(directory, StoredVoters.settings());

        for (int id : List.of(3, 4)) {
            brokers.stop(List.of(id));
            Map<Path, Integer> before = files(ClusterProcesses.home(directory, id));
            brokers.useTodays(id);
            assertRefused(id);
            assertThat(files(ClusterProcesses.home(directory, id))).isEqualTo(before);
        }

        // The broker without a vote finds no voter at its start, and learns the version only from the controller.
        brokers.stop(List.of(1, 2));
        Map<Path, Integer> logs = files(brokers.logDirectory(4));
        launchUntil(4, "gRPC listens");
        brokers.stop(List.of(4));
        int printed = launchUntil(4, "gRPC listens");
        brokers.use(3, old);
        brokers.restart(List.of(1, 2, 3));
        assertThat(brokers.awaitExit(4, Operator.WAIT)).isEqualTo(1);
        assertThat(brokers.said(4).substring(printed)).contains(BOTH_WAYS);
        assertThat(files(brokers.logDirectory(4))).isEqualTo(logs);

        brokers.use(4, old);
        brokers.restart(List.of(4));
        brokers.stop(brokers.ids());
        brokers.ids().forEach(brokers::useTodays);
        brokers.restart(brokers.ids());
        operator.sees("cluster describe", "metadata version " + MetadataVersion.LATEST);
        checkRecords();
    }

    @Test
    void aStoppedClusterStartsDespiteKillsAndAVoterThatIsGone() throws Exception {
        new StoredVoters(StoredVoters.FOUNDER).unpack(directory);
        brokers.startSome(List.of(), directory, StoredVoters.settings());
        List<Integer> remaining = List.of(1, 2);

        for (String step : List.of(
                "gRPC listens",
                "preparing the metadata",
                "is registered",
                "logs are recovered",
                "asking to be unfenced")) {
            List<Integer> printed = remaining.stream().map(this::printedLength).toList();
            brokers.launch(remaining);
            Eventually.holds(
                    Operator.WAIT,
                    "a broker says " + step,
                    () -> remaining.stream().anyMatch(id -> brokers.said(id).indexOf(step, printed.get(id - 1)) >= 0));
            brokers.kill(remaining);
        }
        brokers.restart(remaining);

        operator.sees("cluster describe", "metadata version " + MetadataVersion.OLDEST_SERVED);
        checkRecords();
        operator.runs("metadata remove-voter 3");
        operator.sees("metadata upgrade", "the metadata version is " + MetadataVersion.LATEST);
    }

    /** The voter that lags cannot be elected, so the new one is. */
    @Test
    void aSingleNewVoterDoesNotRaiseTheVersionOfOlderOnes() throws Exception {
        Release old = Release.of("0.8.0");
        new StoredVoters(old).unpack(directory);
        brokers.startSome(List.of(), directory, StoredVoters.settings());
        brokers.use(2, old);
        brokers.use(StoredVoters.LAGGING, old);
        launchUntil(1, "gRPC listens");
        brokers.launch(List.of(StoredVoters.LAGGING));

        assertThat(brokers.awaitExit(1, Operator.WAIT)).isEqualTo(1);
        assertThat(brokers.said(1))
                .contains("no majority of the voters runs this version")
                .contains(BOTH_WAYS);

        brokers.use(1, old);
        brokers.restart(List.of(1, 2));
        operator.sees("cluster describe", "metadata version " + StoredVoters.FOUNDER.metadataVersion());
    }

    private void assertRefused(int id) {
        int printed = printedLength(id);
        brokers.launch(List.of(id));
        assertThat(brokers.awaitExit(id, Operator.WAIT)).isEqualTo(1);
        assertThat(brokers.said(id).substring(printed)).contains(BOTH_WAYS);
    }

    /** Returns how much the broker had printed before. */
    private int launchUntil(int id, String text) {
        int printed = printedLength(id);
        brokers.launch(List.of(id));
        Eventually.holds(
                Operator.WAIT,
                "broker " + id + " says " + text,
                () -> brokers.said(id).indexOf(text, printed) >= 0);
        return printed;
    }

    private int printedLength(int id) {
        return Files.exists(ClusterProcesses.home(directory, id).resolve("broker.out"))
                ? brokers.said(id).length()
                : 0;
    }

    private void checkRecords() {
        operator.sees("cluster describe", " 0 offline");
        for (int partition = 0; partition < StoredVoters.PARTITIONS; partition++) {
            assertThat(operator.runs("consume orders --from-beginning --until-end --partition " + partition)
                            .lines())
                    .isEqualTo(IntStream.rangeClosed(1, StoredVoters.RECORDS)
                            .mapToObj(Integer::toString)
                            .toList());
        }
    }

    /** Returns a hash of each file, except for those that only tell of the process. */
    private static Map<Path, Integer> files(Path root) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> all = Files.walk(root)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith("broker.out") && !file.endsWith("broker.pid")) {
                    hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
                }
            }
        }
        return hashes;
    }
}
