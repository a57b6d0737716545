package io.lograft.broker.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.ManualLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CoreLoadTest {
    private final ManualLoop time = new ManualLoop();
    private Path counts;
    private CoreLoad load;

    @BeforeEach
    void begin(@TempDir Path directory) {
        counts = directory.resolve("stat");
        load = new CoreLoad(counts, time);
    }

    private void count(String ticks) throws IOException {
        Files.writeString(counts, "cpu  " + ticks + " 0 0\ncpu0 1 1 1 1 1 1 1 1 0 0\n");
    }

    @ParameterizedTest
    @CsvSource({
        "all at work, 1070 0 1030 5000 0 0 0 0, true",
        "half stolen, 1020 0 1005 5025 0 0 0 50, true",
        "a third idle, 1067 0 1000 5033 0 0 0 0, false",
        "waiting for the disk, 1060 0 1000 5000 40 0 0 0, false",
        "counts that stand still, 1000 0 1000 5000 0 0 0 0, false",
        "another format, 1100, false",
    })
    void theTimeSinceTheLastLookDecides(String what, String ticks, boolean isBusy) throws IOException {
        count("1000 0 1000 5000 0 0 0 0");
        assertThat(load.areBusy()).isFalse();
        count(ticks);
        time.pass(CoreLoad.LOOK_MS - 1);
        assertThat(load.areBusy()).as("before the next look").isFalse();
        time.pass(1);
        assertThat(load.areBusy()).as(what).isEqualTo(isBusy);
    }

    @Test
    void aSystemWithoutCountsIsNeverBusy() {
        assertThat(load.areBusy()).isFalse();
    }
}
