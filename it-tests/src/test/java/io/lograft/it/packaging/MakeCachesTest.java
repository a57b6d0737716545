package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.ScriptedJava;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * When the start-up caches are made and used, in a clone with an apostrophe in its path. Java is a script here, and a
 * sleep only counts a second.
 */
@Tag("packaging")
class MakeCachesTest {
    private static final String JAVA = """
            case $* in *Output=broker.aot*) echo cache > broker.aot ;; *Output=command.aot*) echo cache > command.aot ;; esac
            case $* in
              *BrokerMain*) echo $$ >> "$SCENE/brokers"; env >> "$SCENE/variables"; exec tail -f /dev/null ;;
              *"Main quickstart"*) echo "the result" >&2; exit "${STATUS:-0}" ;;
              *) echo "$@" ;;
            esac
            """;
    private static final String READY = "for id in 1 2 3; do echo \"broker $id is ready\" >> broker-$id.out; done";

    @TempDir
    Path directory;

    private Path clone;
    private Path dist;
    private Shell shell;

    @BeforeEach
    void checkOut() throws IOException {
        clone = directory.resolve("Ann's clone");
        dist = clone.resolve("cli/target/dist");
        Files.createDirectories(clone.resolve("bin"));
        for (String script : List.of("bin/lograft", "bin/jvm-options", "bin/make-caches")) {
            Files.copy(Shell.ROOT.resolve(script), clone.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.createFile(clone.resolve("pom.xml"));
        Files.createFile(Files.createDirectories(dist.resolve("lib")).resolve("lograft-cli-1.jar"));
        Files.writeString(directory.resolve("seconds"), "0\n");
        Files.createFile(directory.resolve("brokers"));
        eachSecond(READY);
        shell = new Shell(clone, Map.of("SCENE", directory.toString()))
                .with("PATH", directory + ":" + System.getenv("PATH"))
                .with(
                        "LOGRAFT_JAVA_HOME",
                        ScriptedJava.create(directory.resolve("jdk"), "25.0.3", JAVA)
                                .toString())
                .with("LOGRAFT_BUILD", "never")
                .with("LOGRAFT_AOT", "");
    }

    @Test
    void theQuickstartMakesThemOnceAfterItsResultAndLeavesNoProcess() throws Exception {
        assertThat(run("quickstart", "--once").bothOrFail()).startsWith("the result\n\nCreating start-up caches");

        assertThat(run("topic", "list").orFail()).contains("-XX:AOTCache=" + dist.toRealPath() + "/command-25.0.3.aot");
        assertThat(run("quickstart").bothOrFail()).isEqualTo("the result\n");
        assertBrokersHaveEnded();
    }

    @Test
    void nothingElseMakesThemUnasked() throws Exception {
        run("topic", "list").orFail();
        run("quickstart", "--help").orFail();
        shell = shell.with("STATUS", "3");
        assertThat(run("quickstart").status()).isEqualTo(3);
        shell = shell.with("STATUS", "");
        Files.delete(clone.resolve("pom.xml"));
        run("quickstart").orFail();

        assertThat(directory.resolve("brokers")).isEmptyFile();
        assertThat(ProcessHandle.allProcesses().flatMap(process -> process.info().commandLine().stream()))
                .noneMatch(line -> line.contains(clone.toString()));
    }

    @Test
    void theyAreNotUsedOnceAJarIsOverwritten() throws Exception {
        run("--prepare").orFail();
        assertThat(run("topic", "list").orFail()).contains("AOTCache=");

        Files.setLastModifiedTime(
                dist.resolve("lib/lograft-cli-1.jar"),
                FileTime.from(Instant.now().plusSeconds(60)));

        assertThat(run("topic", "list").orFail()).doesNotContain("AOTCache=");
    }

    @Test
    void theirBrokersGetNoneOfTheUsersSettings() throws Exception {
        shell = shell.with("LOGRAFT_REMOTE_STORAGE_URL", "file:///users-own")
                .with("KAFKA_LOG_DIRS", "/users-own")
                .with("JAVA_TOOL_OPTIONS", "-javaagent:users-own.jar");

        run("--prepare").orFail();

        assertThat(directory.resolve("variables")).content().contains("SCENE=").doesNotContain("users-own");
    }

    @Test
    void waitsWhileTheLogsGrow() throws Exception {
        eachSecond("""
                if [ "$now" = 100 ]; then echo "the quorum has formed" >> broker-1.out; fi
                if [ "$now" = 200 ]; then %s; fi
                """.formatted(READY));

        assertThat(run("--prepare").bothOrFail()).isEmpty();
        assertThat(directory.resolve("seconds")).hasContent("200");
    }

    /** Root makes the caches of the image and of the package, and a broker writes one of them. */
    @Test
    void otherUsersMayReadThem() throws Exception {
        shell.run(Duration.ofMinutes(3), "bash", "-c", "umask 022; bin/lograft --prepare")
                .orFail();

        for (String cache : List.of("broker-25.0.3.aot", "command-25.0.3.aot")) {
            assertThat(Files.getPosixFilePermissions(dist.resolve(cache)))
                    .as(cache)
                    .contains(PosixFilePermission.OTHERS_READ);
        }
    }

    @Test
    void givesUpAfterTwoSilentMinutes() throws Exception {
        eachSecond("");

        assertThat(run("--prepare").bothOrFail()).contains("warning: the start-up caches could not be created");
        assertThat(directory.resolve("seconds")).hasContent("120");
        assertBrokersHaveEnded();
    }

    private void assertBrokersHaveEnded() throws IOException {
        assertThat(Files.readAllLines(directory.resolve("brokers")))
                .hasSize(3)
                .allMatch(pid -> ProcessHandle.of(Long.parseLong(pid)).isEmpty());
        assertThat(dist).isDirectoryNotContaining("glob:**/training.*");
    }

    /** The time begins when all three brokers run. */
    private void eachSecond(String script) throws IOException {
        ScriptedJava.program(directory.resolve("sleep"), """
                until [ "$(grep -c '' "$SCENE/brokers")" -ge 3 ] && grep -qs SCENE= "$SCENE/variables"; do :; done
                read -r now < "$SCENE/seconds"; now=$((now + 1)); echo $now > "$SCENE/seconds"
                """ + script);
    }

    private Shell.Result run(String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of(clone.resolve("bin/lograft").toString()));
        command.addAll(List.of(arguments));
        return shell.run(Duration.ofMinutes(3), command.toArray(String[]::new));
    }
}
