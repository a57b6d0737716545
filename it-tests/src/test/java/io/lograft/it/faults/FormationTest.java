package io.lograft.it.faults;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.QuorumDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three brokers on empty disks form a quorum, and as soon as they say that they are ready any one of them may be killed: one
 * is, each time another one, and the two others have what was committed before. {@code make formation} does it a hundred times
 * on a machine that is kept busy.
 */
@Tag("faults")
@Tag("long")
class FormationTest {
    private static final int STARTS = Integer.getInteger("formation.starts", 1);
    private static final int BUSY_THREADS = Integer.getInteger("formation.busy", 0);
    /** Of a controller that has just changed, to know what each voter has. */
    private static final Duration FOLLOWING_MAX = Duration.ofSeconds(10);

    private static final Duration CHANGE_MAX = Duration.ofMinutes(1);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<Long> readyMs = new ArrayList<>();
    private final List<Long> changedMs = new ArrayList<>();
    private final List<Long> terms = new ArrayList<>();

    @Test
    void anyBrokerMayBeKilledOnceAllAreReady() throws Exception {
        try (BusyMachine _ = new BusyMachine(BUSY_THREADS, directory.resolve("busy"))) {
            for (int start = 0; start < STARTS; start++) {
                formAndLoseOne(start);
                System.out.printf(
                        "start %d: ready after %d ms in term %d, a change %d ms after the loss of a broker%n",
                        start + 1, readyMs.getLast(), terms.getLast(), changedMs.getLast());
            }
        }
        System.out.printf(
                "%d starts: ready after %s ms, terms %s, a change after %s ms%n",
                STARTS, spread(readyMs), spread(terms), spread(changedMs));
    }

    private void formAndLoseOne(int start) throws Exception {
        long startNs = System.nanoTime();
        brokers.start(directory.resolve("start-" + start));
        readyMs.add((System.nanoTime() - startNs) / 1_000_000);
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            Eventually.holds(
                    FOLLOWING_MAX,
                    () -> "all voters follow: " + cluster.admin().describeQuorum(),
                    () -> cluster.admin().describeQuorum().voters().stream().allMatch(voter -> voter.matchIndex() > 0));
            QuorumDescription quorum = cluster.admin().describeQuorum();
            terms.add(quorum.term());
            // The controller in every third start at least.
            int victim = start % 3 == 0 ? quorum.leaderId() : 1 + start % 3;
            brokers.kill(List.of(victim));
            long killedNs = System.nanoTime();
            Eventually.holds(CHANGE_MAX, "the metadata change without broker " + victim, () -> {
                cluster.admin()
                        .createTopic(NewTopic.of("after-" + System.nanoTime())
                                .withPartitions(1)
                                .withReplication(1));
                return true;
            });
            changedMs.add((System.nanoTime() - killedNs) / 1_000_000);
        }
        brokers.kill(brokers.ids());
    }

    private static String spread(List<Long> values) {
        List<Long> sorted = values.stream().sorted().toList();
        return "%d / %d / %d (least, median, most)"
                .formatted(sorted.getFirst(), sorted.get(sorted.size() / 2), sorted.getLast());
    }
}
