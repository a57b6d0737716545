package io.lograft.broker.app.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreadPoolSizingTest {
    @ParameterizedTest
    @CsvSource({
        "1, 8192, , 2",
        "16, 8192, , 16",
        "16, 989, , 16",
        "64, 494, , 8",
        "64, 32, , 2",
        "64, 8192, 4, 4",
        "2, 247, 16, 16"
    })
    void threadsFollowTheCoresAndTheHeapUnlessTheyAreSet(int cores, long heapMib, Integer set, int expected) {
        assertThat(new ThreadPoolSizing(cores, heapMib << 20, Optional.ofNullable(set)).loops())
                .isEqualTo(expected);
    }
}
