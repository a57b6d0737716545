package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.junit.jupiter.api.Test;

class RaftAdminTest {
    @Test
    void aRefusalHasNoWordsOfRatis() {
        MetadataCommandReply late =
                RaftAdmin.refusal(new ReconfigurationTimeoutException("ConfigurationStagingState: NOPROGRESS"));
        assertThat(late.error()).isEqualTo(ErrorCode.VOTER_NOT_CAUGHT_UP);
        assertThat(late.message()).contains("Raft port", "try again").doesNotContain("NOPROGRESS");
        assertThat(RaftAdmin.refusal(new IllegalStateException("LeaderStateImpl"))
                        .message())
                .doesNotContain("Impl");
    }
}
