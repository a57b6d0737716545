package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ScriptedJava;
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
@Tag("long")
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
        for (String script : List.of("bin/lograft", "bin/jvm-options", "packaging/dist")) {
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
        Path runtime = ScriptedJava.create(directory.resolve("runtime"), "25.0.3", "exit 1");

        for (String argument : List.of("--version", "--build-tools")) {
            assertThat(visitor()
                            .with("JAVA_HOME", runtime.toString())
                            .run(TIMEOUT, launcher, argument)
                            .err())
                    .startsWith("error: JDK_MISSING: JAVA_HOME=" + runtime + " has no compiler javac")
                    .contains("openjdk-25-jdk-headless")
                    .hasLineCount(1);
        }
    }

    @Test
    void aBuildNeedsMaven310OrLater() throws Exception {
        Path mvn = tools.resolve("mvn");
        for (String version : List.of("3.8.7", "3.9.11")) {
            ScriptedJava.program(mvn, "printf '\\033[1mApache Maven " + version + "\\033[m\\n'");
            assertThat(lastLine(visitor().run(TIMEOUT, launcher, "--version")))
                    .startsWith("error: MAVEN_MISSING: " + mvn + " is Maven " + version + ", ")
                    .contains("install Maven 3.10 or later");
        }
        for (String version : List.of("3.10.0", "4.0.0-rc-5")) {
            ScriptedJava.program(mvn, "echo Apache Maven " + version);
            assertThat(visitor().run(TIMEOUT, launcher, "--build-tools").orFail())
                    .isEqualTo(System.getProperty("java.home") + "\n");
        }
    }

    @Test
    void aFailedBuildShowsMavensErrorsAndNamesItsSettings() throws Exception {
        Path settings = Files.writeString(directory.resolve("settings.xml"), closedMirror());
        Files.writeString(checkout.resolve(MAVEN_OPTIONS), "-s\n" + settings + "\n", StandardOpenOption.APPEND);

        Shell.Result result = visitor().run(TIMEOUT, launcher, "--version");

        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("http://127.0.0.1:1/");
        assertThat(lastLine(result)).startsWith("error: BUILD_FAILED: ").contains("proxy", "~/.m2/settings.xml");
    }

    @Test
    void theImagesBuildTakesMavensSettingsAndNamesThemIfItFails() throws Exception {
        String step = Files.readString(Shell.ROOT.resolve("docker/Dockerfile"))
                .replaceFirst("(?s).*\nARG MAVEN_SETTINGS\nRUN (.*?)\n\n.*", "$1");

        Shell.Result result = visitor().with("MAVEN_SETTINGS", closedMirror()).run(TIMEOUT, "sh", "-c", step);

        assertThat(result.err()).contains("http://127.0.0.1:1/");
        assertThat(lastLine(result)).contains("proxy", "MAVEN_SETTINGS");
    }

    @Test
    void mavenAloneSaysWhichJdkToInstall() throws Exception {
        Shell.Result result = Shell.inRoot().run(TIMEOUT, "mvn", "-B", "-o", "-N", "validate", "-Djava.version=25.0.2");

        assertThat(result.out().lines())
                .anyMatch(line -> line.startsWith("[ERROR]") && line.contains("needs JDK 25.0.3 or later"));
    }

    @Test
    void theTestsMayBeStartedWithSh() throws Exception {
        assertThat(Shell.inRoot().run(TIMEOUT, "sh", "bin/test", "--help").orFail())
                .contains("bin/test --gate");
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
}
