package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * No two public classes in the main code of all modules have the same name, so an import has one candidate. A
 * package-private class needs no unique name, and so need not repeat its package.
 */
@Tag("packaging")
@Tag("quick")
final class ClassNamesTest {
    /** Only the declaration of a top-level class starts in the first column. */
    private static final Pattern PUBLIC_CLASS = Pattern.compile("^public ", Pattern.MULTILINE);

    @Test
    void publicClassNamesAreUnique() throws IOException {
        Map<String, List<Path>> byName = publicClasses().stream()
                .collect(Collectors.groupingBy(file -> file.getFileName().toString()));

        assertThat(byName).containsKeys("RecordBatch.java", "ClusterImage.java", "Consumer.java", "BrokerMain.java");
        assertThat(byName.values()).filteredOn(files -> files.size() > 1).isEmpty();
    }

    private static List<Path> publicClasses() throws IOException {
        List<Path> classes = new ArrayList<>();
        for (Path file : mainSources()) {
            if (PUBLIC_CLASS.matcher(Files.readString(file)).find()) {
                classes.add(file);
            }
        }
        return classes;
    }

    /** Returns this folder of each module that has it. */
    static List<Path> sourceRoots(String folder) throws IOException {
        try (Stream<Path> top = Files.list(Shell.ROOT);
                Stream<Path> broker = Files.list(Shell.ROOT.resolve("broker-node"));
                Stream<Path> options = Files.walk(Shell.ROOT.resolve("options"), 2)) {
            return Stream.concat(top, Stream.concat(broker, options))
                    .map(module -> module.resolve(folder))
                    .filter(Files::isDirectory)
                    .toList();
        }
    }

    static List<Path> mainSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path root : sourceRoots("src/main/java")) {
            try (Stream<Path> files = Files.walk(root)) {
                files.filter(file -> file.toString().endsWith(".java") && !file.endsWith("package-info.java"))
                        .forEach(sources::add);
            }
        }
        return sources;
    }
}
