package io.lograft.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

final class TestSeedsTest {
    @Test
    void seedsBeginAtTheCommittedOneWhateverTheirCount() {
        long committed = TestSeeds.committed();

        assertThat(Path.of("../.ci/gate.properties")).content().contains("\nfirst.seed=" + committed + "\n");
        assertThat(threeSeeds(Map.of())).containsExactly(committed, committed + 1, committed + 2);
        assertThat(threeSeeds(Map.of("tests.seeds", "2"))).containsExactly(committed, committed + 1);
    }

    @Test
    void anotherFirstSeedKeepsTheCount() {
        assertThat(threeSeeds(Map.of("tests.first.seed", "70"))).containsExactly(70, 71, 72);
    }

    @Test
    void theQuickRunHasOneSeedUnlessItAsksForMore() {
        assertThat(threeSeeds(Map.of("tests.quick", "true"))).containsExactly(TestSeeds.committed());
        assertThat(threeSeeds(Map.of("tests.quick", "true", "tests.seeds", "2")))
                .hasSize(2);
        assertThat(threeSeeds(Map.of("tests.quick", "false"))).hasSize(3);
    }

    @Test
    void aReplayRunsOnlyItsSeed() {
        assertThat(threeSeeds(Map.of("tests.seed", "42", "tests.first.seed", "70", "tests.seeds", "9")))
                .containsExactly(42);
    }

    @Test
    void aTestThatNeedsManySeedsGetsThemInEveryRun() {
        Properties quick = new Properties();
        quick.putAll(Map.of("tests.quick", "true", "tests.first.seed", "70"));
        assertThat(TestSeeds.atLeast(3, quick).toArray()).containsExactly(70, 71, 72);

        quick.put("tests.seeds", "4");
        assertThat(TestSeeds.atLeast(3, quick).toArray()).containsExactly(70, 71, 72, 73);
    }

    @Test
    void aMistypedSeedIsRefused() {
        assertThatThrownBy(() -> threeSeeds(Map.of("tests.seed", "4z"))).hasMessageContaining("4z");
    }

    private static long[] threeSeeds(Map<String, String> options) {
        Properties properties = new Properties();
        properties.putAll(options);
        return TestSeeds.of(3, properties).toArray();
    }
}
