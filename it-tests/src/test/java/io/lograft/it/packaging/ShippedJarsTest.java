package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The jars of the broker, the command line and the worker for tables link with each other. The build compares the versions that
 * their poms declare. That does not show what a newer version has removed, or what an exclusion hides.
 */
@Tag("packaging")
final class ShippedJarsTest {
    private static final List<String> NEVER_CALLED = List.of(
            // Hadoop's RPC, which was generated for protobuf 2.
            "hadoop-common needs com/google/protobuf/GeneratedMessage$ExtendableBuilder.<init>",
            // A gRPC stub that comes with the messages of Kafka's telemetry, which uses Kafka's own protocol.
            "kafka-clients needs io/grpc/protobuf/ProtoUtils.marshaller");

    @Test
    void eachJarFindsWhatItUsesInTheOthers() throws IOException {
        assertThat(JarLinkChecker.brokenLinksOf(jars()))
                .map(link -> link.replaceFirst("-\\d\\S*\\.jar ", " ").replaceFirst("\\(.*", ""))
                .containsExactlyInAnyOrderElementsOf(NEVER_CALLED);
    }

    @Test
    void theWorkerGetsNoSecondCopyOfALibrary() throws IOException {
        assertThat(jars())
                .map(jar -> jar.getFileName().toString().replaceFirst("-\\d+(\\.\\d+)*", ""))
                .filteredOn(
                        name -> !name.equals("annotations.jar")) // Both Android and AWS have a library of this name.
                .hasSizeGreaterThan(100)
                .doesNotHaveDuplicates();
    }

    private static List<Path> jars() throws IOException {
        List<Path> jars = new ArrayList<>();
        for (String folder : List.of("cli/target/dist/lib", "options/tables/worker/target/dist")) {
            try (Stream<Path> files = Files.list(Shell.ROOT.resolve(folder))) {
                files.filter(file -> file.toString().endsWith(".jar")).forEach(jars::add);
            }
        }
        return jars;
    }
}
