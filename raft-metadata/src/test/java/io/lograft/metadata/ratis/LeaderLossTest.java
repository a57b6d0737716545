package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The election timeout is longer than these tests may take, so every election but the first is an early one. */
@Timeout(180)
@Tag("slow")
final class LeaderLossTest {
    private static final QuorumTimings TIMINGS =
            new QuorumTimings(600_000, 700_000, 600_000, 700_000, 60_000, 1_000, 600_000, 10_000);
    private static final QuorumTimings FIRST_LEADER =
            new QuorumTimings(600_000, 700_000, 1_000, 1_500, 60_000, 1_000, 600_000, 10_000);

    @TempDir
    private Path dir;

    @Test
    void aLeaderThatEndsIsSucceededAtOnceInOneElection() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 3, TIMINGS, QuorumConfig.Limits.STANDARD)) {
            start(voters, 3);
            // From the second round on, the successor needs the vote of a voter that was down.
            for (int round = 0; round < 3; round++) {
                int leader = awaitFollowed(voters);
                long term = voters.voter(leader).status().term();

                voters.stop(leader);

                MetadataQuorum successor = voters.voter(voters.awaitControllerOtherThan(leader));
                assertThat(successor.status().term()).isEqualTo(term + 1);
                commit(successor);
                voters.start(leader);
            }
        }
    }

    @Test
    @Tag("long")
    void fiveVotersNeedNoAnswerFromAFollowerThatIsDown() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 5, TIMINGS, QuorumConfig.Limits.STANDARD)) {
            start(voters, 5);
            int leader = awaitFollowed(voters);
            long term = voters.voter(leader).status().term();

            voters.stop(1);
            voters.stop(leader);

            MetadataQuorum successor = voters.voter(voters.awaitControllerOtherThan(leader));
            assertThat(successor.status().term()).isEqualTo(term + 1);
        }
    }

    @Test
    @Tag("long")
    void aLeaderWhoseConnectionsBreakStaysAndNoPreVoteIsGranted() throws Exception {
        try (TestVoters voters = new TestVoters(dir, 3, TIMINGS, QuorumConfig.Limits.STANDARD)) {
            start(voters, 3);
            int leaderId = awaitFollowed(voters);
            MetadataQuorum leader = voters.voter(leaderId);
            long term = leader.status().term();
            List<MetadataQuorum> followers = Stream.of(1, 2, 3)
                    .filter(id -> id != leaderId)
                    .map(voters::voter)
                    .toList();
            RaftElectionClient candidacy =
                    new RaftElectionClient(followers.getFirst().raft(), peerId(leader), term);

            for (int round = 0; round < 3; round++) {
                followers.parallelStream().forEach(follower -> leader.raft().reconnect(peerId(follower)));

                assertThat(candidacy
                                .sendPreVote(peerId(followers.getLast()))
                                .getServerReply()
                                .getSuccess())
                        .isFalse();
                commit(leader);
            }

            assertThat(leader.isController()).isTrue();
            assertThat(followers).allMatch(follower -> follower.status().term() == term);
        }
    }

    /** Only the last voter stands in the first election, because a candidate that loses would wait the long timeout. */
    private static void start(TestVoters voters, int count) throws IOException {
        for (int id = 1; id < count; id++) {
            voters.start(id);
        }
        voters.start(count, FIRST_LEADER);
    }

    private static RaftPeerId peerId(MetadataQuorum voter) {
        return RaftGroupMapper.peerId(voter.self());
    }

    private static void commit(MetadataQuorum leader) throws Exception {
        assertThat(leader.submit(new MetadataCommand.NoOp())
                        .get(60, TimeUnit.SECONDS)
                        .isOk())
                .isTrue();
    }

    /** Returns the controller, once all voters follow it. */
    private static int awaitFollowed(TestVoters voters) {
        int leader = voters.awaitController();
        TestVoters.await(
                "all voters to follow " + leader,
                () -> voters.recorders.keySet().stream()
                        .allMatch(id -> voters.voter(id).leader().equals(Optional.of(new BrokerId(leader)))));
        return leader;
    }
}
