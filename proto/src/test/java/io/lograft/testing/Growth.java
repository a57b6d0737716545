package io.lograft.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Compares costs after one and after ten times a history. Each step of the history must leave the live state as it was. */
public final class Growth {
    private Growth() {}

    /**
     * Fails if a cost rises by one unit for every second step, or faster. So one retained entry for each step is found, even
     * beside a large live state.
     *
     * @param step gets a number that no earlier step has had
     * @param costs counts, by their names
     */
    public static void assertNone(int stepCount, IntConsumer step, Supplier<Map<String, Long>> costs) {
        IntStream.range(0, stepCount).forEach(step);
        Map<String, Long> young = costs.get();
        IntStream.range(stepCount, 10 * stepCount).forEach(step);
        Map<String, Long> old = costs.get();

        assertThat(young.values()).as("%s", young).allMatch(cost -> cost > 0);
        assertThat(old.keySet())
                .as("the costs that grow from %s to %s", young, old)
                .noneMatch(name -> old.get(name) - young.get(name) >= 9L * stepCount / 2);
    }
}
