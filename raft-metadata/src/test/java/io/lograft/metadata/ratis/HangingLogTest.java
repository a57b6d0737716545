package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Holds up the thread that writes a voter's log, by a hook of Ratis that all servers of the JVM share. */
@Isolated
@Timeout(180)
@Tag("slow")
final class HangingLogTest {
    private static final String WRITER_STARTS = "SegmentedRaftLogWorker.runWorker";
    private static final QuorumTimings TIMINGS =
            new QuorumTimings(400, 800, 100, 2_000, 3_000, 10_000, 600_000, 10_000);

    private final Map<Integer, CompletableFuture<Void>> disks =
            Map.of(1, new CompletableFuture<>(), 2, new CompletableFuture<>(), 3, new CompletableFuture<>());

    @TempDir
    private Path dir;

    @Test
    void aLeaderThatCannotWriteItsFirstEntryMakesWayForAnother() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 3, TIMINGS, new QuorumConfig.Limits(20_000, 4 << 20, 256))) {
            CodeInjectionForTesting.put(WRITER_STARTS, (voter, remote, arguments) -> {
                disks.get(RaftGroupMapper.brokerOf((RaftPeerId) voter).value()).join();
                return true;
            });
            try {
                voters.startAll();
                int hanging = awaitLeader(voters);
                disks.keySet().stream().filter(id -> id != hanging).forEach(this::thaw);

                MetadataQuorum successor = voters.voter(voters.awaitControllerOtherThan(hanging));

                assertThat(voters.recorders.get(hanging).leadership).isEmpty();
                thaw(hanging);
                voters.awaitAgreement(successor.image().index());
            } finally {
                CodeInjectionForTesting.remove(WRITER_STARTS);
                disks.keySet().forEach(this::thaw);
            }
        }
    }

    private static int awaitLeader(TestVoters voters) {
        CompletableFuture<Integer> leader = new CompletableFuture<>();
        TestVoters.await("a leader", () -> {
            voters.voter(1).leader().ifPresent(id -> leader.complete(id.value()));
            return leader.isDone();
        });
        return leader.join();
    }

    private void thaw(int voter) {
        disks.get(voter).complete(null);
    }
}
