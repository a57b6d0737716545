package io.lograft.broker.group;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** {@link GoldenScripts} of groups that change their protocol; {@link MigrationPlayer} has the commands. */
class MigrationScenarioTest {
    static List<Path> scenarios() throws IOException {
        return GoldenScripts.in("group-migration");
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void followsTheScript(Path file) throws IOException {
        GoldenScripts.check(file, MigrationPlayer::new);
    }
}
