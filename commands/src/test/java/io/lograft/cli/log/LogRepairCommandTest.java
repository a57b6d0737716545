package io.lograft.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.dump.SampleDirectory;
import io.lograft.cli.CoreCommandLine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LogRepairCommandTest {
    @TempDir
    Path root;

    @Test
    @Tag("slow")
    void repairsACutSegmentOnceAndNamesWhatItCannotRepair() throws IOException {
        SampleDirectory.write(root.toFile());
        Path segment;
        try (Stream<Path> files = Files.walk(root)) {
            segment = files.filter(file ->
                            file.toString().endsWith(".log") && file.toFile().length() > 0)
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
        Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), (int) Files.size(segment) - 1));
        // After a clean shutdown the end is known, and the log opens with a damaged range.
        Files.delete(root.resolve(".clean-shutdown"));
        String partition = segment.getParent().toString();

        assertThat(run(1, "log", "dump", "--verify", partition))
                .contains("\nrecovery orders-0: Refuse to open the log: ");
        assertThat(run(0, "log", "repair", partition))
                .contains(
                        "ends at offset",
                        "\n  damage: ",
                        "\n  step: Save the segments",
                        "\n  step: Cut ",
                        ".1-kept",
                        "--unclean");
        run(0, "log", "dump", "--verify", partition);
        assertThat(run(0, "log", "repair", root.toString()))
                .isEqualTo("no log is too damaged to open; to check all records, run: lograft log dump --verify\n");
        assertThat(run(2, "log", "repair", segment.toString())).contains("neither a log directory");

        Path identity = segment.resolveSibling("partition.metadata");
        Files.delete(identity);
        run(0, "log", "repair", partition);
        assertThat(identity).as("restored from the inventory").exists();

        Files.delete(identity);
        Files.createDirectory(identity);
        assertThat(run(1, "log", "repair", partition)).contains("cannot be repaired");
    }

    @Test
    void listsTheDamagedRangesBeforeTheEnd() throws IOException {
        SampleDirectory.write(root.toFile());
        Files.delete(root.resolve(".clean-shutdown"));
        List<Path> segments;
        try (Stream<Path> files = Files.list(root.resolve("orders-0"))) {
            segments = files.filter(file ->
                            file.toString().endsWith(".log") && file.toFile().length() > 0)
                    .sorted()
                    .toList();
        }
        for (Path segment : List.of(segments.getFirst(), segments.getLast())) {
            Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), (int) Files.size(segment) - 1));
        }

        assertThat(run(0, "log", "repair", root.toString())).containsOnlyOnce("\n  still damaged: offsets ");
        assertThat(run(1, "log", "dump", root.resolve("orders-0").toString())).contains("damaged-range firstOffset=");
    }

    private static String run(int status, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int actual = CoreCommandLine.run(arguments, Map.of(), out, new PrintStream(out, true, StandardCharsets.UTF_8));
        String printed = out.toString(StandardCharsets.UTF_8);
        assertThat(actual).as(printed).isEqualTo(status);
        return printed;
    }
}
