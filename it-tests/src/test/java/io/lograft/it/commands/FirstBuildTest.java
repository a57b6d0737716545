package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first build on a visitor's machine works, or its last line names the cause and the cure. */
@Tag("commands")
class FirstBuildTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String MAVEN_OPTIONS = ".mvn/maven.config";

    @TempDir
    Path directory;

    private Path checkout;
    private Path tools;
    private String launcher;

    /** Makes a checkout that has the scripts, and a project that needs one download. */
    @BeforeEach
    void checkOut() throws IOException {
        checkout = directory.resolve("Ann's clone");
        for (String script : List.of("bin/lograft", "bin/jvm-options", "docker/build-jars")) {
            Files.createDirectories(checkout.resolve(script).getParent());
            Files.copy(Shell.ROOT.resolve(script), checkout.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.writeString(checkout.resolve("pom.xml"), """
                <project>
                  <modelVersion>4.0.0</modelVersion>
                  <parent><groupId>remote</groupId><artifactId>parent</artifactId><version>1</version></parent>
                  <artifactId>cli</artifactId>
                </project>
                """);
        // The machine's own settings might name a mirror that answers.
        Path noSettings = Files.writeString(directory.resolve("global.xml"), "<settings/>");
        Files.createDirectory(checkout.resolve(".mvn"));
        Files.writeString(checkout.resolve(MAVEN_OPTIONS), "-gs\n" + noSettings + "\n");
        launcher = checkout.resolve("bin/lograft").toString();
        tools = Files.createDirectory(directory.resolve("tools"));
        // As root, the launcher would install a JDK.
        script(tools.resolve("id"), "echo 1000");
    }

    private Shell visitor() {
        return Shell.inRoot()
                .in(checkout)
                .with("PATH", tools + ":" + System.getenv("PATH"))
                .with("HOME", directory.toString())
                .with("JAVA_HOME", System.getProperty("java.home"))
                .with("LOGRAFT_JAVA_HOME", "");
    }

    @Test
    void aJavaWithoutACompilerIsNoJdk() throws Exception {
        // The launcher would find this machine's JDKs, so it is made to look where there are none.
        Files.writeString(
                Path.of(launcher), Files.readString(Path.of(launcher)).replaceAll("/usr/lib/jvm|/opt/java", "none"));
        script(tools.resolve("java"), "exit 1");
        script(tools.resolve("mvn"), "exit 1");
        String runtime = java(directory.resolve("runtime")).toString();

        for (String variable : List.of("JAVA_HOME", "LOGRAFT_JAVA_HOME")) {
            Shell shell = visitor().with("JAVA_HOME", "").with(variable, runtime);
            for (String argument : List.of("--version", "--build-tools")) {
                assertThat(shell.run(TIMEOUT, launcher, argument).err())
                        .as("%s with %s", argument, variable)
                        .startsWith("error: JDK_MISSING: ")
                        .contains("javac", "openjdk-25-jdk-headless")
                        .hasLineCount(1);
            }
        }
    }

    @Test
    void aBuildPassesOverARuntimeForAJdk() throws Exception {
        Path jdk = java(directory.resolve(".sdkman/candidates/java/25.99.1"));
        script(jdk.resolve("bin/javac"), "exit 1");
        Shell shell =
                visitor().with("JAVA_HOME", java(directory.resolve("runtime")).toString());

        assertThat(shell.run(TIMEOUT, launcher, "--build-tools").orFail()).isEqualTo(jdk + "\n");
    }

    @Test
    void aFailedDownloadNamesMavensSettings() throws Exception {
        Path settings = Files.writeString(directory.resolve("settings.xml"), closedMirror());
        Files.writeString(checkout.resolve(MAVEN_OPTIONS), "-s\n" + settings + "\n", StandardOpenOption.APPEND);

        assertThat(lastLine(visitor().run(TIMEOUT, launcher, "--version")))
                .startsWith("error: BUILD_FAILED: Maven could not download")
                .contains("proxy", "~/.m2/settings.xml");
    }

    @Test
    void anotherFailureIsNotTakenForADownload() throws Exception {
        Files.writeString(checkout.resolve("pom.xml"), "<project>");

        assertThat(lastLine(visitor().run(TIMEOUT, launcher, "--version")))
                .startsWith("error: BUILD_FAILED: the build failed");
    }

    @Test
    void theImagesBuildTakesMavensSettingsAndNamesThemIfADownloadFails() throws Exception {
        Shell.Result result = visitor().with("MAVEN_SETTINGS", closedMirror()).run(TIMEOUT, "sh", "docker/build-jars");

        assertThat(result.out()).contains("http://127.0.0.1:1/");
        assertThat(lastLine(result)).contains("proxy", "MAVEN_SETTINGS=\"$(cat ~/.m2/settings.xml)\"");
    }

    @Test
    void mavenAloneSaysWhichJdkToInstall() throws Exception {
        Shell.Result result = Shell.inRoot().run(TIMEOUT, "mvn", "-B", "-o", "-N", "validate", "-Djdk.range=[99,100)");

        assertThat(result.out().lines())
                .anyMatch(line -> line.startsWith("[ERROR]") && line.contains("install openjdk-25-jdk-headless"));
    }

    @Test
    void theTestsMayBeStartedWithSh() throws Exception {
        assertThat(Shell.inRoot().run(TIMEOUT, "sh", "bin/test", "--help").orFail())
                .contains("bin/test --gate");
    }

    @Test
    void theCachesAreMadeInAPathWithAnApostrophe() throws Exception {
        Path dist = checkout.resolve("cli/target/dist");
        Files.createFile(Files.createDirectories(dist.resolve("lib")).resolve("lograft-cli-1.jar"));
        script(checkout.resolve("bin/make-caches"), "echo cache | tee \"$3/broker.aot\" > \"$3/command.aot\"");

        Shell.Result result = visitor().with("LOGRAFT_AOT", "on").run(TIMEOUT, launcher, "--prepare");

        assertThat(result.bothOrFail()).isEmpty();
        assertThat(dist).isDirectoryContaining("glob:**/broker-*.aot").isDirectoryNotContaining("glob:**/training.*");
    }

    /** Maven cannot connect to this mirror, because no program listens at the port 1. */
    private String closedMirror() {
        return """
                <settings>
                  <localRepository>%s</localRepository>
                  <mirrors><mirror><id>closed</id><mirrorOf>*</mirrorOf><url>http://127.0.0.1:1/</url></mirror></mirrors>
                </settings>
                """.formatted(directory.resolve("repository"));
    }

    private static String lastLine(Shell.Result failed) {
        assertThat(failed.status()).isOne();
        return failed.err().lines().toList().getLast();
    }

    /** Makes a Java 25 without a compiler. */
    private static Path java(Path home) throws IOException {
        script(Files.createDirectories(home.resolve("bin")).resolve("java"), "exit 1");
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"25.99.1\"\n");
        return home;
    }

    private static void script(Path file, String line) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + line + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
