package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/test hunt} reaches only the tests that take their seeds from {@code TestSeeds} and are tagged {@code seeded}. */
@Tag("packaging")
@Tag("quick")
final class SeededTestsTest {
    /** Finds a loop that counts seeds, a range that is mapped to them, and three or more of them as arguments. */
    private static final Predicate<String> HAS_FIXED_RANGE = Pattern.compile("for \\((int|long) seed ="
                    + "|range(Closed)?\\([^;]*\\)\\s*\\.\\w+\\(seed ->"
                    + "|@ValueSource\\(\\w+ = \\{[^,}]*,[^,}]*,[^}]*}\\)\\s*(@.*\\s*)*void \\w+\\((int|long) seed\\b")
            .asPredicate();

    private static final Predicate<String> TAKES_SEEDS =
            Pattern.compile("TestSeeds\\.(of|atLeast|one)\\(").asPredicate();
    private static final Predicate<String> IS_TAGGED = source -> source.contains("@Tag(\"seeded\")");

    private static final Map<Path, String> SOURCES = new TreeMap<>();

    @BeforeAll
    static void readTheTestsOfAllModules() throws IOException {
        for (Path root : ClassNamesTest.sourceRoots("src/test/java")) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path file : files.filter(SeededTestsTest::isChecked).toList()) {
                    SOURCES.put(Shell.ROOT.relativize(file), Files.readString(file));
                }
            }
        }
    }

    private static boolean isChecked(Path file) {
        return file.toString().endsWith("Test.java")
                && !file.endsWith("SeededTestsTest.java")
                && !file.endsWith("TestSeedsTest.java");
    }

    @Test
    void noTestHasAFixedRangeOfSeeds() {
        assertThat(testsWhere(HAS_FIXED_RANGE))
                .as("these must take their seeds from TestSeeds")
                .isEmpty();
    }

    @Test
    void eachTestThatTakesSeedsIsTagged() {
        assertThat(testsWhere(TAKES_SEEDS)).hasSizeGreaterThan(50);
        assertThat(testsWhere(TAKES_SEEDS.and(IS_TAGGED.negate())))
                .as("only a soak, which takes longer than a hunt, may lack the tag seeded")
                .allMatch(file -> file.toString().endsWith("SoakTest.java"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "for (int seed = 0; seed < 500; seed++) {",
                "LongStream.range(0, 100).forEach(seed -> run(seed));",
                "@ValueSource(longs = {1, 2, 3})\n    @Tag(\"slow\")\n    void behavesAsAList(long seed) {"
            })
    void aFixedRangeIsRecognized(String code) {
        assertThat(HAS_FIXED_RANGE).accepts(code);
    }

    private static Stream<Path> testsWhere(Predicate<String> ofSource) {
        return SOURCES.keySet().stream().filter(file -> ofSource.test(SOURCES.get(file)));
    }
}
