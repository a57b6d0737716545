package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RaftLeaderStallDetectorTest {
    private final RaftLeaderStallDetector watch = new RaftLeaderStallDetector();

    private boolean observe(long leaderIndex, long followerIndex, long nowMs) {
        return watch.observe(
                new QuorumStatus(
                        Optional.of(new BrokerId(1)),
                        1,
                        0,
                        0,
                        -1,
                        List.of(voter(1, leaderIndex), voter(2, followerIndex))),
                nowMs);
    }

    private static QuorumStatus.VoterStatus voter(int id, long index) {
        return new QuorumStatus.VoterStatus(
                new Voter(new VoterAddress(new BrokerId(id), "host", id, id), "0123456789ab"), index, 0, 0);
    }

    @Test
    void aLeaderThatStoresNothingWhileAFollowerHasMoreHandsOverOnce() {
        assertThat(List.of(observe(5, 6, 0), observe(5, 6, 1_999), observe(5, 6, 2_000), observe(5, 6, 2_500)))
                .containsExactly(false, false, true, false);
    }

    @Test
    void aLeaderThatIsOnlyBehindOrNoWorseThanTheOthersStays() {
        assertThat(List.of(observe(5, 9, 0), observe(6, 9, 2_000), observe(9, 9, 4_000), observe(9, 9, 9_000)))
                .containsOnly(false);
    }
}
