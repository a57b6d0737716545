package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.fake.FakeCluster;
import io.lograft.metadata.command.MetadataVersion;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SupportedVersionCheckTest {
    @ParameterizedTest
    @CsvSource({"export, true", "topic restore orders, true", "cluster describe, false", "metadata upgrade, false"})
    void onlyCommandsThatCouldGoWrongRefuseAnOlderCluster(String command, boolean isRefused) {
        try (FakeCluster cluster = new FakeCluster(1)) {
            cluster.metadataVersion = MetadataVersion.OLDEST_SERVED - 1;
            ByteArrayOutputStream err = new ByteArrayOutputStream();

            int status = Main.run(
                    command.split(" "),
                    Map.of("LOGRAFT_BOOTSTRAP", cluster.bootstrap()),
                    OutputStream.nullOutputStream(),
                    new PrintStream(err, true, StandardCharsets.UTF_8));

            String printed = err.toString(StandardCharsets.UTF_8);
            assertThat(status).as(printed).isEqualTo(isRefused ? RootCommand.FAILED : RootCommand.DONE);
            assertThat(printed.contains("needs metadata version 10, and the cluster has 9"))
                    .as(printed)
                    .isEqualTo(isRefused);
        }
    }

    @Test
    void aStartingBrokerIsAwaitedUntilTheDeadline() {
        try (FakeCluster cluster = new FakeCluster(1);
                Lograft client = Lograft.connect(LograftOptions.of(cluster.bootstrap()))) {
            ClusterDescription started = client.admin().describeCluster();
            cluster.clusterId = "";
            cluster.metadataVersion = 0;
            ClusterDescription starting = client.admin().describeCluster();

            assertThat(SupportedVersionCheck.awaitMetadata(
                            List.of(starting, started).iterator()::next, Deadline.unlimited()))
                    .isSameAs(started);
            assertThatThrownBy(() -> SupportedVersionCheck.awaitMetadata(() -> starting, new Deadline(Duration.ZERO)))
                    .hasMessageContaining("still starting");
        }
    }
}
