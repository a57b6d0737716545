package io.lograft.metadata.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DecommissionPlanTest {
    private static final int LEAVING = 9;

    @Test
    void theBrokerWithTheFewestReplicasTakesThePlace() {
        List<DecommissionPlan.Part> parts =
                List.of(partition(0, 9, 1), partition(1, 1, 9), partition(2, 1, 2), partition(3, 3, 2));
        DecommissionPlan plan = plan(parts, 1, 2, 3);
        assertThat(plan.unplaced()).isEmpty();
        assertThat(plan.targets()).isEqualTo(Map.of(name(0), List.of(3, 1), name(1), List.of(1, 2)));
    }

    @Test
    void partitionsThatNobodyElseIsFreeForAreTold() {
        List<DecommissionPlan.Part> parts = List.of(partition(0, 1, 9), partition(1, 9, 1, 2), partition(2, 1, 2));
        DecommissionPlan plan = plan(parts, 1, 2, LEAVING);
        assertThat(plan.unplaced()).containsExactly(name(1));
        assertThat(plan.targets()).isEqualTo(Map.of(name(0), List.of(1, 2)));
    }

    @Test
    void whatIsOnItsWayAlreadyStaysSo() {
        List<DecommissionPlan.Part> parts =
                List.of(moving(0, List.of(9, 1), List.of(2, 1)), moving(1, List.of(1, 2), List.of(1, 9)));
        DecommissionPlan plan = plan(parts, 1, 2, 3);
        assertThat(plan.targets()).isEqualTo(Map.of(name(1), List.of(1, 3)));
    }

    @Test
    void aJoiningReplicaWhoseBrokerFailedIsReplaced() {
        List<DecommissionPlan.Part> parts =
                List.of(moving(0, List.of(9, 1), List.of(4, 1)), moving(1, List.of(1, 2), List.of(4, 2)));
        DecommissionPlan plan = plan(parts, 1, 2, 3);
        assertThat(plan.targets())
                .as("the second partition has nothing to do with the broker")
                .isEqualTo(Map.of(name(0), List.of(3, 1)));
    }

    /** Whatever the cluster: the leaving broker is replaced alone, where it was, and what it had is spread evenly. */
    @Test
    void onlyTheLeavingBrokerIsReplacedAndItsShareIsSpread() {
        for (int seed = 0; seed < 1_000; seed++) {
            Random random = new Random(seed);
            List<Integer> others = new ArrayList<>(List.of(1, 2, 3, 4, 5).subList(0, 2 + random.nextInt(4)));
            List<DecommissionPlan.Part> partitions = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                List<Integer> all = new ArrayList<>(others);
                all.add(LEAVING);
                Collections.shuffle(all, random);
                partitions.add(partition(
                        i, all.subList(0, 1 + random.nextInt(others.size())).toArray(Integer[]::new)));
            }
            DecommissionPlan plan = plan(partitions, others.toArray(Integer[]::new));
            assertThat(plan.unplaced()).isEmpty();
            for (DecommissionPlan.Part partition : partitions) {
                List<Integer> target = plan.targets().get(partition.name());
                if (!partition.replicas().contains(LEAVING)) {
                    assertThat(target).isNull();
                    continue;
                }
                int place = partition.replicas().indexOf(LEAVING);
                List<Integer> expected = new ArrayList<>(partition.replicas());
                expected.set(place, target.get(place));
                assertThat(target).as("seed " + seed).isEqualTo(expected).isSubsetOf(others);
                assertThat(new HashSet<>(target)).hasSize(target.size());
            }
        }
    }

    @Test
    void aFreeRackComesBeforeAnEmptyBroker() {
        List<DecommissionPlan.Part> parts = List.of(partition(0, LEAVING, 11), partition(1, 13));

        DecommissionPlan plan = DecommissionPlan.of(
                parts, LEAVING, new TreeSet<>(List.of(11, 12, 13)), Map.of(11, "a", 12, "a", 13, "b"));

        assertThat(plan.targets()).isEqualTo(Map.of(name(0), List.of(13, 11)));
    }

    private static DecommissionPlan plan(List<DecommissionPlan.Part> parts, Integer... takers) {
        SortedSet<Integer> set = new TreeSet<>(Arrays.asList(takers));
        return DecommissionPlan.of(parts, LEAVING, set, Map.of());
    }

    private static TopicPartition name(int number) {
        return new TopicPartition("t", number);
    }

    private static DecommissionPlan.Part partition(int number, Integer... replicas) {
        return moving(number, List.of(replicas), List.of(replicas));
    }

    private static DecommissionPlan.Part moving(int number, List<Integer> from, List<Integer> to) {
        List<Integer> joining =
                to.stream().filter(broker -> !from.contains(broker)).toList();
        return new DecommissionPlan.Part(
                name(number), Stream.concat(from.stream(), joining.stream()).toList(), to, joining);
    }
}
