package io.lograft.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Scripts of groups that change their protocol; {@link MigrationPlayer} has the commands. {@code -Dgolden.rewrite=true}
 * rewrites the files; read the difference.
 */
class MigrationScenarioTest {
    static List<Path> scenarios() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/golden/group-migration"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void followsTheScript(Path file) throws IOException {
        List<String> script = Files.readAllLines(file);
        List<String> played = new MigrationPlayer().play(script);
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.write(file, played);
        }
        assertThat(played).isEqualTo(script);
    }
}
