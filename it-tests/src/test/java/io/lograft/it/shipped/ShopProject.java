package io.lograft.it.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.PrintedBlock;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Builds a copy of {@code examples/shop} with the command of its README, against the SDK that was just packaged. */
final class ShopProject {
    static final String README = "examples/shop/README.md";

    private static final Duration BUILD_MAX = Duration.ofMinutes(10);

    private ShopProject() {}

    /** Builds the project in an empty directory that is laid out as a clone, and returns the project's folder. */
    static Path build(Path clone) throws IOException, InterruptedException {
        Path project = Files.createDirectories(clone.resolve("examples/shop"));
        Shell.inRoot()
                .run(BUILD_MAX, "cp", "-R", "examples/shop/pom.xml", "examples/shop/src", project.toString())
                .orFail();
        Files.createSymbolicLink(clone.resolve("bin"), Shell.ROOT.resolve("bin"));

        Path repository = Files.createDirectory(clone.resolve("repository"));
        installTheSdk(repository);
        linkOtherLibraries(Path.of(System.getProperty("localRepository")), repository, "io");
        linkOtherLibraries(Path.of(System.getProperty("localRepository"), "io"), repository.resolve("io"), "lograft");
        Shell.inRoot()
                .in(clone)
                .with("JAVA_HOME", System.getProperty("java.home"))
                .with(
                        "MAVEN_OPTS",
                        "-XX:TieredStopAtLevel=1 -Dmaven.compiler.failOnWarning=true -Dmaven.repo.local=" + repository)
                .run(
                        BUILD_MAX,
                        "bash",
                        "-ec",
                        PrintedBlock.containing("mvn", README).code())
                .orFail();
        // JUnit would log a warning for each link.
        Shell.inRoot().run(BUILD_MAX, "rm", "-rf", repository.toString()).orFail();
        return project;
    }

    /** Stands in for {@code make install}, which would leave this build's SDK in the user's local repository. */
    private static void installTheSdk(Path repository) throws IOException {
        Matcher found = Pattern.compile("<version>(.*?)</version>").matcher(read("client/shaded/pom.xml"));
        assertThat(found.find()).isTrue();
        String version = found.group(1);
        assertThat(read("examples/shop/pom.xml"))
                .as("the shop depends on this version of the SDK")
                .contains("<artifactId>lograft-sdk</artifactId><version>" + version + "</version>");

        install("pom.xml", repository, "lograft", version, ".pom");
        install("client/shaded/pom.xml", repository, "lograft-sdk", version, ".pom");
        install("client/shaded/target/lograft-sdk.jar", repository, "lograft-sdk", version, ".jar");
    }

    private static String read(String file) throws IOException {
        return Files.readString(Shell.ROOT.resolve(file));
    }

    private static void install(String file, Path repository, String artifact, String version, String suffix)
            throws IOException {
        Path folder = Files.createDirectories(repository.resolve("io/lograft", artifact, version));
        Files.copy(Shell.ROOT.resolve(file), folder.resolve(artifact + "-" + version + suffix));
    }

    /** Links all folders of the user's repository but one, so that Maven does not download their libraries again. */
    private static void linkOtherLibraries(Path from, Path to, String excluded) throws IOException {
        List<Path> folders;
        try (Stream<Path> all = Files.list(from)) {
            folders = all.filter(folder -> !folder.endsWith(excluded)).toList();
        }
        for (Path folder : folders) {
            Files.createSymbolicLink(to.resolve(folder.getFileName()), folder);
        }
    }
}
