package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code bin/test} selects the classes with real processes by their tags, so a class outside of its parts would never run. */
@Tag("packaging")
@Tag("quick")
class TestPartsTest {
    private static final Pattern CLASS_TAG = Pattern.compile("(?m)^@Tag\\(\"(.*)\"\\)$");
    private static final List<String> WITHOUT_PROCESSES = List.of("lint", "unit", "fuzz");

    private static List<String> parts;

    @BeforeAll
    static void askForTheParts() throws Exception {
        parts = Shell.inRoot()
                .run(Duration.ofMinutes(1), "bin/test", "--parts")
                .orFail()
                .lines()
                .map(line -> line.substring(0, line.indexOf(' ')))
                .toList();
    }

    @Test
    void noPartIsListedTwice() {
        assertThat(parts).doesNotHaveDuplicates().containsAll(WITHOUT_PROCESSES);
    }

    @Test
    void everyClassBelongsToExactlyOnePart() throws IOException {
        for (Path file : classes()) {
            List<String> tags = tagsOf(file);
            assertThat(tags).as("the tags of %s", file.getFileName()).doesNotContainAnyElementsOf(WITHOUT_PROCESSES);
            assertThat(parts)
                    .filteredOn(tags::contains)
                    .as("the parts of %s, which has the tags %s, out of %s", file.getFileName(), tags, parts)
                    .hasSize(1);
        }
    }

    @Test
    void everySubjectHasAClassInTheGate() throws IOException {
        List<String> tagsInTheGate = new ArrayList<>(WITHOUT_PROCESSES);
        for (Path file : classes()) {
            List<String> tags = tagsOf(file);
            if (!tags.contains("long") && !tags.contains("soak")) {
                tagsInTheGate.addAll(tags);
            }
        }

        assertThat(tagsInTheGate).containsAll(parts);
    }

    private static List<Path> classes() throws IOException {
        List<Path> classes = new ArrayList<>();
        for (String module : List.of("it-tests", "it-tests/kafka-suite")) {
            try (Stream<Path> files = Files.walk(Shell.ROOT.resolve(module).resolve("src/test/java"))) {
                List<Path> ofModule = files.filter(file -> file.toString().endsWith("Test.java"))
                        .toList();
                assertThat(ofModule).as("the classes of %s", module).isNotEmpty();
                classes.addAll(ofModule);
            }
        }
        return classes;
    }

    private static List<String> tagsOf(Path file) throws IOException {
        return CLASS_TAG
                .matcher(Files.readString(file))
                .results()
                .map(tag -> tag.group(1))
                .toList();
    }
}
