package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.fake.FakeCluster;
import io.lograft.metadata.command.MetadataVersion;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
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
            assertThat(status).as(printed).isEqualTo(isRefused ? Main.FAILED : Main.DONE);
            assertThat(printed.contains("needs metadata version 10, and the cluster has 9"))
                    .as(printed)
                    .isEqualTo(isRefused);
        }
    }
}
