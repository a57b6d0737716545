package io.lograft.metadata.legacy;

import static io.lograft.metadata.control.MetadataWorld.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.control.MetadataWorld;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.LogEntryDecider;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The old rules that a {@link RandomLog} is unlikely to reach. In each case, a partition moves from the brokers 1 and 2 to 2 alone. */
final class LegacyLogReaderTest {
    private final MetadataWorld world = MetadataWorld.withBrokers(2);

    @ParameterizedTest
    @CsvSource({"7, 2", "8, 1"})
    void theSuccessorOfASickLeaderEndsAMoveFromVersion8On(int version, int replicaCount) {
        PartitionId id = beginMove(version);

        ClusterImage image = after(
                world.image(),
                new MetadataCommand.JudgeBroker(
                        world.ref(1),
                        List.of(new HealthVerdict(
                                MetadataWorld.directory(1),
                                HealthVerdict.Kind.HUNG_DISK,
                                "it ails",
                                HealthVerdict.Stage.EXCLUDED,
                                1,
                                2))));

        assertThat(image.partition(id).orElseThrow().leader()).isEqualTo(2);
        assertThat(image.partition(id).orElseThrow().replicas()).hasSize(replicaCount);
    }

    @ParameterizedTest
    @CsvSource({"6, 2", "7, 1"})
    void theElectionAfterARestoreKeepsTheBestReplicaFromVersion7On(int version, int replicaCount) {
        PartitionId id = beginMove(version);
        ClusterImage image = MetadataBackupRestorer.of(world.image(), 1_800_000_000_000L);
        image = image.apply(
                image.index() + 1, List.of(new MetadataRecord.ClusterRecord("test-cluster", version, false, false)));
        image = after(image, MetadataWorld.registration(1, "test-cluster", MetadataWorld.directory(1), true));
        BrokerRef first = image.brokers().get(new BrokerId(1)).ref();
        image = after(
                image,
                new MetadataCommand.UnfenceBroker(
                        first, List.of(LostReplica.withoutMissingLog(id, LostReplica.Cause.DISK, 0, 5))));

        image = after(image, new MetadataCommand.ElectLeaders(List.of(id), PartitionElectionKind.UNCLEAN));

        assertThat(image.partition(id).orElseThrow().leader()).isEqualTo(1);
        assertThat(image.partition(id).orElseThrow().replicas()).hasSize(replicaCount);
    }

    /** The move waits, because broker 2 is only eligible. */
    private PartitionId beginMove(int version) {
        world.useVersion(version);
        PartitionId id = world.topic("orders", 1, 2, Map.of("min.insync.replicas", "2"));
        world.fence(2);
        world.start(2);
        world.submit(new MetadataCommand.ReassignPartitions(List.of(new PartitionTarget(id, ids(2))), 0, false));
        return id;
    }

    private static ClusterImage after(ClusterImage image, MetadataCommand command) {
        long index = image.index() + 1;
        return image.apply(index, LogEntryDecider.decide(image, index, command).records());
    }
}
