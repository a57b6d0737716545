package io.lograft.cli.broker;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FormerDataDirectoryGuardTest {
    private static final String SHIPPED = "${LOGRAFT_HOME}/data/server";

    @TempDir
    Path home;

    @TempDir
    Path elsewhere;

    @Test
    void dataInTheInstallationAreUsedFromEachDirectory() throws IOException {
        addData(home);
        Path link = Files.createSymbolicLink(elsewhere.resolve("link"), home);

        for (Path workingDirectory : List.of(home, link, elsewhere)) {
            assertThatCode(() -> startIn(workingDirectory)).doesNotThrowAnyException();
        }
    }

    @Test
    void dataInTheWorkingDirectoryStopTheStartAlsoIfTheInstallationHasSome() throws IOException {
        Path former = addData(elsewhere);
        assertThatThrownBy(() -> startIn(elsewhere)).hasMessageStartingWith(former + " has a broker's data");

        addData(home);
        assertThatThrownBy(() -> startIn(elsewhere)).hasMessageStartingWith(former + " has a broker's data");
    }

    @Test
    void dataInBinStopOnlyANewCluster() throws IOException {
        Path former = addData(home.resolve("bin"));
        assertThatThrownBy(() -> startIn(home)).hasMessageStartingWith(former + " has a broker's data");

        addData(home);
        assertThatCode(() -> startIn(home)).doesNotThrowAnyException();
    }

    @Test
    void aDirectoryThatTheUserHasChosenIsUsed() throws IOException {
        addData(elsewhere);
        FormerDataDirectoryGuard guard = new FormerDataDirectoryGuard(home, elsewhere);
        Path present = home.resolve("data/server");

        assertThatCode(() -> guard.check(present.toString(), List.of(present))).doesNotThrowAnyException();
        assertThatCode(() -> guard.check(SHIPPED, List.of(home.resolve("of-a-variable"))))
                .doesNotThrowAnyException();
    }

    private void startIn(Path workingDirectory) throws ConfigException {
        new FormerDataDirectoryGuard(home, workingDirectory).check(SHIPPED, List.of(home.resolve("data/server")));
    }

    private static Path addData(Path parent) throws IOException {
        Path data = Files.createDirectories(parent.resolve("data/server"));
        Files.createFile(data.resolve("meta.properties"));
        return data;
    }
}
