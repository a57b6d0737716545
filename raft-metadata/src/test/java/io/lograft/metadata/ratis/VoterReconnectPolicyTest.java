package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

final class VoterReconnectPolicyTest {
    private static final RaftPeerId VOTER_2 = RaftPeerId.valueOf("2-a");
    private static final RaftPeerId VOTER_3 = RaftPeerId.valueOf("3-a");

    private final VoterReconnectPolicy connections = new VoterReconnectPolicy();

    @Test
    void voterThatIsHeardKeepsItsConnection() {
        for (long nowMs = 0; nowMs < 60_000; nowMs += 500) {
            assertThat(connections.observe(Map.of(VOTER_2, 200L, VOTER_3, 2_900L), nowMs))
                    .isEmpty();
        }
    }

    @Test
    void voterThatIsBackInReachGetsANewConnectionAtOnceAndOnce() {
        for (long nowMs = 3_000; nowMs < 180_000; nowMs += 1_500) {
            assertThat(connections.observe(Map.of(VOTER_2, 100L, VOTER_3, nowMs), nowMs))
                    .containsExactly(VOTER_3);
            assertThat(connections.recordAttempt(VOTER_3, false, nowMs + 1_000)).isFalse();
        }
        assertThat(connections.observe(Map.of(VOTER_3, 180_000L), 180_000)).containsExactly(VOTER_3);
        assertThat(connections.observe(Map.of(VOTER_3, 180_500L), 180_500))
                .as("while the port is tried")
                .isEmpty();
        assertThat(connections.recordAttempt(VOTER_3, true, 180_600)).isTrue();
        assertThat(connections.observe(Map.of(VOTER_3, 181_000L), 181_000)).containsExactly(VOTER_3);
        assertThat(connections.recordAttempt(VOTER_3, true, 181_000)).isFalse();
    }

    @Test
    void slowVoterGetsEverMoreTimeForItsFirstAnswer() {
        List<Long> renewedMs = new ArrayList<>();
        for (long nowMs = 3_000; nowMs <= 160_000; nowMs += 500) {
            assertThat(connections.observe(Map.of(VOTER_3, nowMs), nowMs)).containsExactly(VOTER_3);
            if (connections.recordAttempt(VOTER_3, true, nowMs)) {
                renewedMs.add(nowMs);
            }
        }
        assertThat(renewedMs).containsExactly(10_000L, 30_000L, 70_000L, 150_000L);
    }

    @Test
    void voterThatWasHeardMeanwhileKeepsItsConnection() {
        assertThat(connections.observe(Map.of(VOTER_3, 60_000L), 60_000)).containsExactly(VOTER_3);
        assertThat(connections.observe(Map.of(VOTER_3, 10L), 60_500)).isEmpty();
        assertThat(connections.recordAttempt(VOTER_3, true, 60_600)).isFalse();
        assertThat(connections.observe(Map.of(), 61_000)).isEmpty();
        assertThat(connections.observe(Map.of(VOTER_3, 3_000L), 64_000)).containsExactly(VOTER_3);
        assertThat(connections.recordAttempt(VOTER_3, true, 64_000)).isFalse();
    }
}
