package io.lograft.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.metadata.codec.MetadataCommandCodec;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.control.MetadataWorld;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetadataBackupTest {
    private final MetadataWorld world = MetadataWorld.withBrokers(3);
    private final PartitionId partition = world.topic("orders", 2, 3, Map.of("retention.ms", "5"));

    @TempDir
    Path directory;

    private MetadataBackup read(byte[] bytes) throws IOException {
        return MetadataBackup.read(Files.write(directory.resolve("backup"), bytes));
    }

    @Test
    void isReadAsItWasWritten() throws IOException {
        world.submit(new MetadataCommand.AddPartitions("orders", 4, 1, 77));
        MetadataBackup backup = new MetadataBackup(world.image(), 99);

        assertThat(read(backup.toBytes())).isEqualTo(backup);
        assertThat(world.topic("orders").orElseThrow().growth().partitionsAddedMs())
                .isEqualTo(Map.of(2, 77L));
    }

    @Test
    void itsVersionIsReadAloneAndIsUnknownForAnyOtherFile() throws IOException {
        Path file = directory.resolve("backup");
        assertThat(MetadataBackup.versionOf(file)).isEmpty();
        assertThat(MetadataBackup.versionOf(Files.writeString(file, "text"))).isEmpty();

        Files.write(file, new MetadataBackup(world.image(), 99).toBytes());

        assertThat(MetadataBackup.versionOf(file)).hasValue(world.image().metadataVersion());
    }

    @Test
    void aFileThatIsCutOrChangedIsRefused() {
        byte[] whole = new MetadataBackup(world.image(), 99).toBytes();
        int gzipHeaderBytes = 10;
        for (int at = gzipHeaderBytes; at < whole.length; at++) {
            byte[] cut = Arrays.copyOf(whole, at);
            byte[] changed = whole.clone();
            changed[at] = (byte) ~changed[at];
            assertThatThrownBy(() -> read(cut)).hasMessageContaining("is damaged");
            assertThatThrownBy(() -> read(changed)).hasMessageContaining("is damaged");
        }
    }

    @Test
    void aLaterRestoreOfAnOlderBackupUsesNoNumberAgain() {
        long wallMs = 1_800_000_000_000L;
        ClusterImage first =
                MetadataBackupRestorer.of(MetadataBackupRestorer.of(world.image(), wallMs - 60_000), wallMs);
        ClusterImage second = MetadataBackupRestorer.of(world.image(), wallMs + 60_000);

        assertThat(first.offlineCount()).isEqualTo(2);
        assertThat(second.index()).isGreaterThan(first.index());
        assertThat(second.nextProducerId()).isGreaterThan(first.nextProducerId());
        assertThat(second.partition(partition).orElseThrow().leaderEpoch())
                .isGreaterThan(first.partition(partition).orElseThrow().leaderEpoch());
    }

    @Test
    void aRestorePausesTheSchemaIdsWhetherOrNotItKnowsTheRegistry() {
        assertThat(dueJumpsAfterRestore()).contains(1);

        world.submit(new MetadataCommand.CreateTopic(
                new TopicId(7, 7),
                InternalTopic.SCHEMAS.topicName(),
                1,
                3,
                new TreeMap<>(),
                TopicDefaults.STANDARD,
                0,
                true,
                false,
                false));
        assertThat(world.topic(InternalTopic.SCHEMAS.topicName())).isPresent();
        assertThat(dueJumpsAfterRestore()).contains(1);

        world.submit(new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(Map.of("schema.ids.paused", "3")), new TreeSet<>(), false));
        assertThat(dueJumpsAfterRestore()).contains(3);
    }

    private Optional<Integer> dueJumpsAfterRestore() {
        return MetadataBackupRestorer.of(world.image(), 1_800_000_000_000L).dueSchemaIdJumps();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatHasMovedSinceTheBackupLeadsInThePlaceOfTheFormer(boolean isSealed) {
        PartitionId single = world.topic("single", 1, 1, Map.of("remote.storage.enable", "true"));
        if (isSealed) {
            world.submit(new MetadataCommand.DeleteTopic("single", Optional.empty()));
        }
        ClusterImage image = MetadataBackupRestorer.of(world.image(), 1_800_000_000_000L);
        BrokerId former =
                image.hostedPartition(single).orElseThrow().replicaIds().getFirst();
        BrokerImage present = image.broker(new BrokerId(former.value() % 3 + 1)).orElseThrow();
        MetadataCommand found = new MetadataCommand.RestoreFromStorage(new RestoreStep.AdoptReplicas(
                present.id(),
                present.directories().usable().getFirst(),
                List.of(LostReplica.withoutMissingLog(single, LostReplica.Cause.DISK, 2, 90))));

        image = after(image, MetadataCommandCodec.fromBytes(MetadataCommandCodec.toBytes(found)));
        image = after(image, new MetadataCommand.UnfenceBroker(present.ref(), List.of()));
        image = after(
                image,
                new MetadataCommand.UnfenceBroker(
                        image.broker(former).orElseThrow().ref(),
                        List.of(LostReplica.withoutMissingLog(single, LostReplica.Cause.DISK, -1, 0))));
        assertThat(image.hostedPartition(single).orElseThrow().hasLeader()).isFalse();
        image = after(image, new MetadataCommand.ElectLeaders(List.of(single), PartitionElectionKind.UNCLEAN));

        assertThat(image.hostedPartition(single).orElseThrow().replicaIds()).containsExactly(present.id());
        assertThat(image.hostedPartition(single).orElseThrow().isLedBy(present.id()))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 9, MetadataVersion.LATEST})
    void aBackupOfAnyVersionIsRestoredAtAServedOneWithAPauseOfDeletions(int version) {
        world.useVersion(version);
        ClusterImage restored = MetadataBackupRestorer.of(world.image(), 1_800_000_000_000L);
        MetadataCommand resume = new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(), new TreeSet<>(List.of("deletions.paused")), false);

        assertThat(world.image().areDeletionsPaused()).isFalse();
        assertThat(restored.areDeletionsPaused()).isTrue();
        assertThat(restored.metadataVersion()).isEqualTo(Math.max(version, MetadataVersion.OLDEST_SERVED));
        assertThat(restored.defaultFlushMode()).isEqualTo(world.image().defaultFlushMode());
        assertThat(restored.healsByDefault()).isEqualTo(world.image().healsByDefault());
        assertThat(after(restored, resume).areDeletionsPaused()).isFalse();
    }

    @Test
    void aVotersDirectoryIsClosedToOtherUsers(@TempDir Path metadata) throws IOException {
        Files.setPosixFilePermissions(metadata, PosixFilePermissions.fromString("rwxr-xr-x"));

        QuorumDirectory.open(metadata, new BrokerId(1));

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(metadata)))
                .isEqualTo("rwx------");
    }

    @Test
    void restoredMetadataAwaitAResumeUntilEachPartitionHasHadALeader() {
        assertThat(MetadataBackupRestorer.awaitsResume(world.image())).isFalse();
        ClusterImage image = MetadataBackupRestorer.of(world.image(), 1_800_000_000_000L);
        BrokerId broker = new BrokerId(1);
        List<PartitionId> both = List.of(partition, new PartitionId(partition.topic(), 1));
        MetadataCommand letIn = new MetadataCommand.UnfenceBroker(
                image.broker(broker).orElseThrow().ref(),
                both.stream()
                        .map(id -> LostReplica.withoutMissingLog(id, LostReplica.Cause.DISK, 0, 9))
                        .toList());
        image = after(image, letIn);
        assertThat(MetadataBackupRestorer.awaitsResume(image)).isTrue();

        image = after(image, new MetadataCommand.ElectLeaders(both, PartitionElectionKind.UNCLEAN));
        assertThat(image.offlineCount()).isZero();
        image = after(
                image,
                new MetadataCommand.FenceBrokers(
                        List.of(image.broker(broker).orElseThrow().ref())));
        assertThat(image.offlineCount()).isEqualTo(2);
        assertThat(MetadataBackupRestorer.awaitsResume(image))
                .as("offline for another reason")
                .isFalse();
    }

    private static ClusterImage after(ClusterImage image, MetadataCommand command) {
        long index = image.index() + 1;
        return image.apply(index, LogEntryDecider.decide(image, index, command).records());
    }
}
