package io.lograft.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/test} selects the classes with real processes by their tags, so a class without a subject would never run. */
@Tag("packaging")
@Tag("quick")
class TestPartsTest {
    @ParameterizedTest
    @ValueSource(strings = {"it-tests", "it-tests/kafka-suite"})
    void everyClassIsTaggedWithASubject(String module) throws IOException {
        Matcher subjects = Pattern.compile("subjects='(.*)'").matcher(Files.readString(Shell.ROOT.resolve("bin/test")));
        assertThat(subjects.find()).isTrue();
        String tag = "(?m)^@Tag\\(\"(" + subjects.group(1).replace(' ', '|') + ")\"\\)$";
        List<Path> classes;
        try (Stream<Path> files = Files.walk(Shell.ROOT.resolve(module).resolve("src/test/java"))) {
            classes =
                    files.filter(file -> file.toString().endsWith("Test.java")).toList();
        }

        assertThat(classes).isNotEmpty();
        for (Path file : classes) {
            assertThat(Pattern.compile(tag).matcher(Files.readString(file)).find())
                    .as("%s has a @Tag out of: %s", file.getFileName(), subjects.group(1))
                    .isTrue();
        }
    }
}
