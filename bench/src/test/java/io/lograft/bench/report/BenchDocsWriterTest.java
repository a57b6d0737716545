package io.lograft.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BenchDocsWriterTest {
    @Test
    void onlyTheTextBetweenTheMarkersChanges() {
        String page = BenchDocsWriter.replace("a\n<!-- bench:x -->\nold\n<!-- /bench:x -->\nb\n", "x", "new\n");

        assertThat(page).isEqualTo("a\n<!-- bench:x -->\n\nnew\n\n<!-- /bench:x -->\nb\n");
        assertThat(BenchDocsWriter.replace(page, "x", "new\n")).isEqualTo(page);
        assertThatThrownBy(() -> BenchDocsWriter.replace(page, "y", "")).hasMessageContaining("bench:y");
    }

    @Test
    void theManualAndTheReadmeHaveAllMarkers() throws IOException {
        BenchResults results = new BenchResults(
                List.of(new BenchSample("write 1 KiB", BenchSample.SDK, 1, BenchSample.BROKER_CPU, 123_456)));

        assertThat(BenchDocsWriter.manual(Files.readString(Path.of("../docs/reference/benchmarks.md")), results))
                .containsOnlyOnce("123,456");
        assertThat(BenchDocsWriter.readme(Files.readString(Path.of("../README.md")), results))
                .containsOnlyOnce("benchmarks.svg")
                .doesNotContain("123,456");
    }
}
