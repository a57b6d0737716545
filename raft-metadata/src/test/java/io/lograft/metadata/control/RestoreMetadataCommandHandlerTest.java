package io.lograft.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.model.PartitionId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What the quorum decides when a deleted topic is restored. */
final class RestoreMetadataCommandHandlerTest {
    private final MetadataWorld world = MetadataWorld.withBrokers(3);

    @Test
    void noReplicaHasItsFormerDirectorySoABrokerThatMissedTheDeletionDropsItsLog() {
        world.submit(new MetadataCommand.RaiseMetadataVersion(Feature.RESTORE_EPOCHS.version()));
        PartitionId id = world.topic("orders", 1, 3, Map.of("remote.storage.enable", "true"));
        assertThat(world.partition(id).replicas())
                .allMatch(replica -> replica.directory().isAssigned());

        world.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        world.submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(id.topic(), 0)));

        assertThat(world.partition(id).replicas())
                .hasSize(3)
                .noneMatch(replica -> replica.directory().isAssigned());
        assertThat(world.partition(id).hasLeader()).isTrue();
    }

    @Test
    void theTopicKeepsTheTimeOfItsRestoreWhenItsSettingsChange() {
        world.submit(new MetadataCommand.RaiseMetadataVersion(Feature.RESTORE_EPOCHS.version()));
        PartitionId id = world.topic("orders", 1, 3, Map.of("remote.storage.enable", "true"));
        world.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));

        world.submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Undelete(id.topic(), 0, "", 7_000)));
        world.submit(new MetadataCommand.AlterTopic(
                "orders", new TreeMap<>(Map.of("retention.ms", "5000")), new TreeSet<>(), false));

        assertThat(world.image().topic("orders").orElseThrow().restoredMs()).isEqualTo(7_000);
    }
}
