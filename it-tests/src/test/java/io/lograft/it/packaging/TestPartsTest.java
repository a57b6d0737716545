package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/test} selects the classes with real processes by their tags, so a class outside of its shares would never run. */
@Tag("packaging")
@Tag("quick")
class TestPartsTest {
    private static final Pattern CLASS_TAG = Pattern.compile("(?m)^@Tag\\(\"(.*)\"\\)$");

    /** The parts of each share. */
    private static List<List<String>> shares;

    @BeforeAll
    static void askForTheShares() throws Exception {
        shares = Shell.inRoot()
                .run(Duration.ofMinutes(1), "bin/test", "--shares")
                .orFail()
                .lines()
                .map(line -> List.of(line.substring(line.indexOf(": ") + 2).split(" ")))
                .toList();
    }

    @Test
    void noPartIsInTwoOfTheThreeShares() {
        assertThat(shares).hasSize(3);
        assertThat(shares.stream().flatMap(List::stream))
                .doesNotHaveDuplicates()
                .contains("unit", "fuzz");
    }

    @ParameterizedTest
    @ValueSource(strings = {"it-tests", "it-tests/kafka-suite"})
    void everyClassBelongsToExactlyOneShare(String module) throws IOException {
        List<Path> classes;
        try (Stream<Path> files = Files.walk(Shell.ROOT.resolve(module).resolve("src/test/java"))) {
            classes =
                    files.filter(file -> file.toString().endsWith("Test.java")).toList();
        }

        assertThat(classes).isNotEmpty();
        for (Path file : classes) {
            List<String> tags = CLASS_TAG
                    .matcher(Files.readString(file))
                    .results()
                    .map(tag -> tag.group(1))
                    .toList();
            assertThat(tags).as("the tags of %s", file.getFileName()).doesNotContain("unit", "fuzz");
            assertThat(shares)
                    .filteredOn(parts -> parts.stream().anyMatch(tags::contains))
                    .as("the shares of %s, which has the tags %s, out of %s", file.getFileName(), tags, shares)
                    .hasSize(1);
        }
    }
}
