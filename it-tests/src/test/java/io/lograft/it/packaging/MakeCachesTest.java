package io.lograft.it.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How long {@code bin/make-caches} waits for brokers. They are scripts here, and each of its sleeps only counts a second. */
@Tag("packaging")
class MakeCachesTest {
    @TempDir
    Path directory;

    @Test
    void waitsWhileTheLogsGrow() throws Exception {
        Shell.Result result = makeCaches("""
                if [ "$now" = 100 ]; then echo "the quorum has formed" >> broker-1.out; fi
                if [ "$now" = 200 ]; then for id in 1 2 3; do echo "broker $id is ready" >> broker-$id.out; done; fi
                """);
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(directory.resolve("seconds")).hasContent("200");
    }

    @Test
    void givesUpAfterTwoSilentMinutes() throws Exception {
        assertThat(makeCaches("").status()).isOne();
        assertThat(directory.resolve("seconds")).hasContent("120");
    }

    private Shell.Result makeCaches(String eachSecond) throws Exception {
        Files.writeString(directory.resolve("seconds"), "0\n");
        program("sleep", "read -r now < seconds; now=$((now + 1)); echo $now > seconds\n" + eachSecond);
        program("java", "case $* in *BrokerMain*) exec tail -f /dev/null ;; esac");
        String script = Shell.ROOT.resolve("bin/make-caches").toString();
        return Shell.inRoot()
                .in(directory)
                .with("PATH", directory + ":" + System.getenv("PATH"))
                .run(Duration.ofMinutes(3), script, "java", "none", directory.toString(), "1");
    }

    private void program(String name, String script) throws Exception {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + script + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
