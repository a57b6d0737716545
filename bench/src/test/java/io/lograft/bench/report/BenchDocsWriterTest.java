package io.lograft.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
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

    /** If this fails, run {@code bench/run report}. */
    @Test
    void thePublishedFiguresAreThoseOfTheStoredResults() throws IOException {
        BenchResults stored = new BenchResults(new BenchResultFile(Path.of("..", BenchDocsWriter.RESULTS)).read());
        Path manual = Path.of("../docs/reference/benchmarks.md");
        Path readme = Path.of("../README.md");

        assertThat(Files.readString(manual)).isEqualTo(BenchDocsWriter.manual(Files.readString(manual), stored));
        assertThat(Files.readString(readme)).isEqualTo(BenchDocsWriter.readme(Files.readString(readme), stored));
        assertThat(Files.readString(manual.resolveSibling("benchmarks.svg")))
                .isEqualTo(BenchPlotRenderer.headlines(stored));
        assertThat(Files.readString(manual.resolveSibling("benchmarks-latency.svg")))
                .isEqualTo(BenchPlotRenderer.latencies(stored, stored.cases("rate")));
    }

    @Test
    void theManualSaysWhichRunEachCaseIsFrom() throws IOException {
        BenchResults results = new BenchResults(run("Monday.", "write a", "write b"));
        results = new BenchResults(results.updatedBy(run("Tuesday.", "write b")));
        results = new BenchResults(results.updatedBy(run("Friday.", "write b", "write c")));

        assertThat(BenchDocsWriter.manual(Files.readString(Path.of("../docs/reference/benchmarks.md")), results))
                .contains("Friday.\n\nThese cases are from an earlier run: write a.\nMonday.\n")
                .doesNotContain("Tuesday.");
    }

    private static List<BenchSample> run(String note, String... cases) {
        Stream<BenchSample> samples =
                Stream.of(cases).map(name -> new BenchSample(name, BenchSample.SDK, 1, BenchSample.P50, 1));
        return Stream.concat(Stream.of(BenchSample.note(note)), samples).toList();
    }
}
