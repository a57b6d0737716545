package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A search for the name of a class has one answer in the main code of all modules. */
@Tag("packaging")
@Tag("quick")
final class ClassNamesTest {

    @Test
    void everyClassNameStandsOnce() throws IOException {
        Map<String, List<Path>> byName = mainSources().stream()
                .collect(Collectors.groupingBy(file -> file.getFileName().toString()));

        assertThat(byName).containsKeys("RecordBatch.java", "ClusterImage.java", "Consumer.java", "BrokerMain.java");
        assertThat(byName.values()).filteredOn(files -> files.size() > 1).isEmpty();
    }

    static List<Path> mainSources() throws IOException {
        List<Path> roots;
        try (Stream<Path> top = Files.list(Shell.ROOT);
                Stream<Path> broker = Files.list(Shell.ROOT.resolve("broker-node"))) {
            roots = Stream.concat(top, broker)
                    .map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .toList();
        }
        List<Path> sources = new ArrayList<>();
        for (Path root : roots) {
            try (Stream<Path> files = Files.walk(root)) {
                files.filter(file -> file.toString().endsWith(".java") && !file.endsWith("package-info.java"))
                        .forEach(sources::add);
            }
        }
        return sources;
    }
}
