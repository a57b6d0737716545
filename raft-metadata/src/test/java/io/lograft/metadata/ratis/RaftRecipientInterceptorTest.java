package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class RaftRecipientInterceptorTest {
    @Test
    @Tag("slow")
    void aVoterDoesNotAcknowledgeTheEntriesOfAnother(@TempDir Path dir) throws Exception {
        try (TestVoters voters =
                new TestVoters(dir, 3, QuorumTimings.several(), new QuorumConfig.Limits(20_000, 4 << 20, 256))) {
            voters.start(3);
            Voter second = voters.voter(3).formation().get(1);
            try (ScriptedLeader leader = new ScriptedLeader(voters)) {
                Object reply = leader.sendFor(second, 1, 4, -1, leader.entry(4, 0));

                assertThat(reply)
                        .asString()
                        .contains(
                                "UNAVAILABLE",
                                "leads to voter "
                                        + RaftGroupMapper.peerId(voters.voter(3).self()));
            }
        }
    }
}
