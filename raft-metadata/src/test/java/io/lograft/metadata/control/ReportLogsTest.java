package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import io.lograft.testing.TestSeeds;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A broker reports some of its logs before it asks to be unfenced. */
final class ReportLogsTest {
    static LongStream seeds() {
        return TestSeeds.of(3).stream();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("seeded")
    void reportsAheadOfTheUnfencingElectTheSameLeaders(long seed) {
        Random random = new Random(seed);
        ClusterImage image = MetadataWorld.withBrokers(3).image();
        int comparedCount = 0;
        for (int step = 0; step < 1_500 || comparedCount == 0; step++) {
            MetadataCommand command = RandomCommands.command(random, image, MetadataVersion.LATEST);
            ClusterImage atOnce = after(image, command);
            if (command instanceof MetadataCommand.UnfenceBroker(BrokerRef broker, List<LostReplica> lost)
                    && !lost.isEmpty()
                    && image.brokers().get(broker.id()).lastUnfencedEpoch() < broker.epoch()) {
                int split = 1 + random.nextInt(lost.size());
                MetadataCommand part = new MetadataCommand.ReportLogs(broker, lost.subList(0, split));
                ClusterImage reported = after(after(image, part), part);
                ClusterImage inParts =
                        after(reported, new MetadataCommand.UnfenceBroker(broker, lost.subList(split, lost.size())));

                assertThat(reported.brokers()).isEqualTo(image.brokers());
                assertThat(elections(inParts)).as("%s", command).isEqualTo(elections(atOnce));
                comparedCount++;
            }
            image = atOnce;
        }
    }

    private static ClusterImage after(ClusterImage image, MetadataCommand command) {
        long index = image.index() + 1;
        return image.apply(
                index, MetadataCommandDispatcher.decide(image, index, command).records());
    }

    private static List<List<Object>> elections(ClusterImage image) {
        return image.hostedTopics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .map(partition -> List.<Object>of(
                        partition.replicas(),
                        partition.isr(),
                        partition.eligible(),
                        partition.reports(),
                        partition.leader(),
                        partition.leaderEpoch(),
                        partition.lastUncleanEpoch()))
                .toList();
    }

    @Test
    void aReportChangesOnlyItsPartitionAndNothingOnceTheBrokerHasBeenUnfenced() {
        MetadataWorld world = MetadataWorld.withBrokers(1);
        PartitionId id = world.topic("orders", 5, 1, Map.of());
        BrokerRef broker = world.register(1);
        MetadataCommand report = new MetadataCommand.ReportLogs(
                broker, List.of(LostReplica.withoutMissingLog(id, LostReplica.Cause.RESTART, 0, 10)));

        assertThat(world.submit(report).isOk()).isTrue();
        assertThat(world.history().getLast()).hasSize(1);
        assertThat(world.partition(id).hasLeader()).isFalse();

        world.submit(new MetadataCommand.UnfenceBroker(broker, List.of()));
        assertThat(world.partition(id).hasLeader()).isTrue();
        world.fence(1);
        assertThat(world.submit(report).isOk()).isFalse();
        assertThat(world.partition(id).reports()).isEmpty();
    }
}
