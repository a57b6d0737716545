package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RacksTest {
    private static MetadataWorld inRacks(String racks) {
        MetadataWorld world = MetadataWorld.withBrokers(racks.length());
        for (int i = 0; i < racks.length(); i++) {
            world.submit(new MetadataCommand.AlterSettings(
                    SettingsOwner.broker(new BrokerId(i + 1)),
                    new TreeMap<>(Map.of(SettingTable.RACK.key(), racks.substring(i, i + 1))),
                    new TreeSet<>(),
                    false));
        }
        return world;
    }

    @ParameterizedTest
    @CsvSource({"aabbcc,3", "aaaabc,3", "aaab,2", "abcde,3"})
    void eachPartitionIsInAsManyRacksAsItCan(String racks, int expected) {
        ClusterImage image = inRacks(racks).image();
        for (long seed = 0; seed < 10; seed++) {
            assertThat(TopicPlacement.place(image, 20, 3, seed << 32 | seed)).allSatisfy(replicas -> {
                assertThat(replicas).hasSize(3).doesNotHaveDuplicates();
                assertThat(replicas.stream()
                                .map(replica -> image.rack(replica.broker()))
                                .distinct())
                        .hasSize(expected);
            });
        }
    }

    @Test
    void brokersOfEqualRacksGetEqualShares() {
        Map<BrokerId, Long> counts = TopicPlacement.place(inRacks("aabbcc").image(), 24, 3, 7).stream()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(ReplicaAssignment::broker, Collectors.counting()));

        assertThat(counts.values()).hasSize(6).containsOnly(12L);
    }
}
