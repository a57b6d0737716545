package io.lograft.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Scripts that tell what happens to broker 1's replica, and what it does. Lines that begin with {@code >} are carried
 * out, and the lines below are what follows from them, with the time in milliseconds. {@link ReplicaScript} has the
 * sentences. {@code -Dlograft.rewrite=true} rewrites the files, and you must then review the difference.
 */
class ReplicaScenarioTest {
    private static final Path SOURCES = Path.of("src/test/resources/golden/replica");

    static List<Path> scenarios() throws IOException {
        try (Stream<Path> files = Files.list(SOURCES)) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void followsTheScript(Path file) throws IOException {
        List<String> script = Files.readAllLines(file);
        List<String> played = new ReplicaScript().play(script);
        if (Boolean.getBoolean("lograft.rewrite")) {
            Files.write(file, played);
        }
        assertThat(String.join("\n", played)).isEqualTo(String.join("\n", script));
    }
}
