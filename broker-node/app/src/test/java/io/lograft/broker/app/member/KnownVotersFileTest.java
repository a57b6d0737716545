package io.lograft.broker.app.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.ratis.VoterAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KnownVotersFileTest {
    private static final List<VoterAddress> CONFIGURED = VoterAddress.parseList("1@a:7401");
    private static final List<VoterAddress> SUCCESSORS = VoterAddress.parseList("4@d:7401/7500,5@[::1]:7401");

    @TempDir
    Path directory;

    @Test
    void votersThatTheConfigurationLacksAreKnownAfterARestart() {
        KnownVotersFile voters = new KnownVotersFile(directory, CONFIGURED);
        voters.store(CONFIGURED);
        assertThat(directory).isEmptyDirectory();
        voters.store(SUCCESSORS);
        assertThat(new KnownVotersFile(directory, CONFIGURED).all()).hasSize(3).containsAll(SUCCESSORS);
    }

    @Test
    void aDamagedFileIsIgnored() throws IOException {
        Files.writeString(directory.resolve("known-voters"), "4@");
        assertThat(new KnownVotersFile(directory, CONFIGURED).all()).isEqualTo(CONFIGURED);
    }
}
