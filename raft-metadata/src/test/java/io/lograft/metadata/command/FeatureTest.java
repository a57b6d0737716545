package io.lograft.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the features against the manual's table of versions. Rewrite the table with {@code -Dlograft.rewrite=true}. */
final class FeatureTest {
    private static final Path PAGE = Path.of("../docs/upgrades/metadata-versions.md");
    private static final String HEADING = """
            | Lograft version | metadata version | features that need this metadata version |
            |---|---|---|
            | 0.1.0 | 1 | everything that a cluster needs to run |
            """;
    private static final Map<Integer, String> RELEASES =
            Map.of(4, "0.2.0", 5, "0.3.0", 6, "0.4.0", 7, "0.5.0", 8, "0.6.0", 9, "0.7.0", 10, "0.8.0");

    @Test
    void theManualListsEachFeatureUnderItsVersion() throws IOException {
        String page = Files.readString(PAGE);
        assertThat(page).contains(HEADING);
        int start = page.indexOf(HEADING) + HEADING.length();
        String rows = IntStream.rangeClosed(MetadataVersion.FIRST + 1, MetadataVersion.LATEST)
                .mapToObj(FeatureTest::row)
                .collect(Collectors.joining("\n"));
        String expected = page.substring(0, start) + rows + page.substring(page.indexOf("\n\n", start));
        if (Boolean.getBoolean("lograft.rewrite")) {
            Files.writeString(PAGE, expected);
        }

        assertThat(Files.readString(PAGE))
                .as("rewrite it with -Dlograft.rewrite=true")
                .isEqualTo(expected);
    }

    @Test
    void aNewlyFormedClusterHasNoFeatureAndAnUpgradedOneHasAll() {
        assertThat(Feature.values())
                .noneMatch(feature -> feature.isSupportedAt(MetadataVersion.FIRST))
                .allMatch(feature -> feature.isSupportedAt(MetadataVersion.LATEST));
    }

    private static String row(int version) {
        String features = Stream.of(Feature.values())
                .filter(feature -> feature.version() == version)
                .map(Feature::description)
                .collect(Collectors.joining("; "));
        return "| " + RELEASES.getOrDefault(version, "") + " | " + version + " | " + features + " |";
    }
}
