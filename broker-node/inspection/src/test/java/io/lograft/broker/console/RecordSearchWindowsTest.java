package io.lograft.broker.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.console.RecordSearchWindows.Direction;
import io.lograft.broker.console.RecordSearchWindows.Range;
import io.lograft.model.OffsetGaps;
import io.lograft.testing.TestSeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RecordSearchWindowsTest {
    /** The logs have gaps, the partitions answer in any order, and each step runs out of time after a few records. */
    @ParameterizedTest
    @EnumSource(Direction.class)
    @Tag("seeded")
    void stepsFindEachHitOnce(Direction direction) {
        for (long seed : TestSeeds.of(200).toArray()) {
            Random random = new Random(seed);
            Map<Integer, NavigableSet<Long>> logs = new TreeMap<>();
            Map<Integer, Range> ranges = new TreeMap<>();
            List<String> expected = new ArrayList<>();
            int every = 1 + random.nextInt(20);
            for (int partition = random.nextInt(12); partition >= 0; partition--) {
                long start = random.nextInt(50);
                long end = start + random.nextInt(200);
                // Records are written after the step has learnt the end.
                logs.put(
                        partition,
                        new TreeSet<>(random.longs(100, start, end + 9).boxed().toList()));
                ranges.put(
                        partition, new Range(start, direction == Direction.OLDER ? end : start, end, OffsetGaps.NONE));
                for (long offset : logs.get(partition).headSet(end)) {
                    if (offset % every == 0) {
                        expected.add(partition + "@" + offset);
                    }
                }
            }
            List<String> found = new ArrayList<>();
            long span = 0;
            for (int steps = 0; ranges.values().stream().anyMatch(range -> range.size(direction) > 0); steps++) {
                assertThat(steps).as("seed " + seed).isLessThan(10_000);
                RecordSearchWindows<String> windows =
                        new RecordSearchWindows<>(direction, ranges, 1 + random.nextInt(30), span);
                for (int left = 1 + random.nextInt(80); left > 0 && !windows.isDone(); left--) {
                    readOne(windows, logs, every, random);
                }
                found.addAll(windows.hits());
                ranges = windows.after();
                span = windows.nextSpan(random.nextDouble());
            }
            assertThat(found.stream().sorted().toList())
                    .as("seed " + seed)
                    .isEqualTo(expected.stream().sorted().toList());
        }
    }

    private static void readOne(
            RecordSearchWindows<String> windows, Map<Integer, NavigableSet<Long>> logs, int every, Random random) {
        List<Integer> open = List.copyOf(windows.unread().keySet());
        int partition = open.get(random.nextInt(open.size()));
        Long offset = logs.get(partition).ceiling(windows.unread().get(partition));
        if (offset != null && windows.includes(partition, offset) && offset % every == 0) {
            windows.add(partition, offset, partition + "@" + offset);
        }
        windows.move(partition, offset == null ? Long.MAX_VALUE : offset + 1);
    }

    @Test
    void aWideWindowKeepsItsNewestHitsAndLeavesTheOthersForTheNextStep() {
        RecordSearchWindows<Long> windows =
                new RecordSearchWindows<>(Direction.OLDER, Map.of(0, new Range(0, 50, 60, OffsetGaps.NONE)), 2, 10);
        assertThat(windows.unread()).containsExactly(Map.entry(0, 40L));
        List.of(41L, 44L, 47L).forEach(offset -> windows.add(0, offset, offset));
        assertThat(windows.hits()).as("before the window's end").isEmpty();

        windows.move(0, 50);

        assertThat(windows.hits()).containsExactly(44L, 47L);
        assertThat(windows.after().get(0).cursor()).isEqualTo(44);
    }

    @Test
    void windowsGrowWhileTheyAreCheapAndShrinkIfTheyAreNotFinished() {
        RecordSearchWindows<Long> windows = new RecordSearchWindows<>(
                Direction.OLDER, Map.of(0, new Range(0, 9_000, 9_000, OffsetGaps.NONE)), 100, 400);
        assertThat(windows.nextSpan(1)).isEqualTo(100);

        windows.move(0, 9_000);

        assertThat(List.of(windows.nextSpan(0), windows.nextSpan(0.25), windows.nextSpan(0.9)))
                .containsExactly(6_400L, 800L, 400L);
    }
}
