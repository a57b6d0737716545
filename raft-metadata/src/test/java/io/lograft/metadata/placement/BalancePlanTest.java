package io.lograft.metadata.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BalancePlanTest {
    private final List<BalancePlan.Part> parts = new ArrayList<>();

    private Set<Integer> full = Set.of();

    private void add(long megabytes, double megabytesPerSecond, Integer... replicas) {
        parts.add(new BalancePlan.Part(
                new TopicPartition("t", parts.size()),
                List.of(replicas),
                megabytes * 1_000_000,
                megabytesPerSecond * 1e6,
                0));
    }

    /** Carries the plan out for brokers 1, 2, … with a letter for the rack of each; returns how many partitions changed. */
    private int balance(String letters) {
        SortedMap<Integer, String> racks = new TreeMap<>();
        letters.chars().forEach(letter -> racks.put(racks.size() + 1, Character.toString(letter)));
        Map<TopicPartition, List<Integer>> plan = BalancePlan.of(parts, racks, full);
        parts.replaceAll(part -> new BalancePlan.Part(
                part.name(),
                plan.getOrDefault(part.name(), part.replicas()),
                part.sizeBytes(),
                part.producedRate(),
                0));
        return plan.size();
    }

    @Test
    void aNewBrokerGetsItsShareOfReplicasAndLeaders() {
        IntStream.range(0, 12).forEach(i -> add(100, 1, 1 + i % 3, 1 + (i + 1) % 3, 1 + (i + 2) % 3));
        assertThat(balance("aaa")).isZero();
        full = Set.of(4);
        assertThat(balance("aaaa")).as("while its disk is full").isZero();
        full = Set.of();

        balance("aaaa");

        for (int broker : List.of(1, 2, 3, 4)) {
            assertThat(parts)
                    .filteredOn(part -> part.replicas().contains(broker))
                    .hasSize(9);
            assertThat(parts)
                    .filteredOn(part -> part.replicas().get(0) == broker)
                    .hasSize(3);
        }
    }

    @ParameterizedTest
    @CsvSource({"1000,0", "0,10"})
    void twoLargeOrBusyPartitionsPartThoughTheCountsAreEven(long megabytes, double rate) {
        IntStream.range(0, 2).forEach(i -> add(megabytes, rate, 1));
        IntStream.range(0, 2).forEach(i -> add(0, 0, 2));

        balance("aa");

        assertThat(parts.get(0).replicas()).isNotEqualTo(parts.get(1).replicas());
    }

    @Test
    void anyClusterEndsUpInAllRacksAndAtRest() {
        String racks = "aaabbc";
        for (int seed = 0; seed < 100; seed++) {
            Random random = new Random(seed);
            List<Integer> brokers = new ArrayList<>(List.of(1, 2, 3, 4, 5));
            parts.clear();
            for (int left = 1 + random.nextInt(40); left > 0; left--) {
                Collections.shuffle(brokers, random);
                add(
                        random.nextInt(1_000),
                        random.nextInt(10),
                        brokers.subList(0, 1 + random.nextInt(3)).toArray(Integer[]::new));
            }
            List<Long> counts =
                    parts.stream().map(part -> (long) part.replicas().size()).toList();

            balance(racks);

            assertThat(parts.stream()
                            .map(part -> part.replicas().stream()
                                    .map(id -> racks.charAt(id - 1))
                                    .distinct()
                                    .count()))
                    .as("seed " + seed)
                    .isEqualTo(counts);
            assertThat(balance(racks)).as("seed " + seed).isZero();
        }
    }
}
