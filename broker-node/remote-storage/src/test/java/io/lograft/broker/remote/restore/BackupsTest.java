package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.TieredBroker.ORDERS;
import static io.lograft.broker.remote.restore.RestoreRig.keys;
import static io.lograft.broker.remote.restore.RestoreRig.upload;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.backup.ClusterBackupRuntime;
import io.lograft.broker.remote.backup.GroupOffsetsForBackup;
import io.lograft.broker.remote.backup.SchemaBackupWriter;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.testing.Growth;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What is backed up while a cluster runs below metadata version 7, and what that costs. */
final class BackupsTest {
    private static final String METADATA = BackupObjectKeys.METADATA.prefix("cluster");
    private static final String GROUPS = BackupObjectKeys.GROUPS.prefix("cluster");

    private final TieredBroker broker = RestoreRig.tiered();
    private final List<GroupOffsetsForBackup> shards = new ArrayList<>();
    private final ClusterBackupRuntime backups = RestoreRig.backUpAtVersion6(
            broker, () -> shards, partitions -> CompletableFuture.completedFuture(Map.of()));

    private void coordinate(int leaderEpoch, long... offsets) {
        List<BackedUpGroupOffset> saved = new ArrayList<>();
        for (long offset : offsets) {
            saved.add(new BackedUpGroupOffset("größe", ORDERS, offset, "text"));
        }
        shards.clear();
        shards.add(new GroupOffsetsForBackup(BackupObjectKeys.GROUPS, 7, leaderEpoch, saved));
        broker.pass(5_000);
    }

    private LoadedClusterBackup newest() {
        return RestoreRig.backupOf(broker, "cluster");
    }

    @Test
    void uploadsElectionsAndUnchangedOffsetsCostNoRequest() {
        coordinate(0, 5);
        broker.store.calls.clear();

        upload(broker, 30);
        broker.reelect();
        broker.pass(120_000);

        assertThat(broker.store.calls).isNotEmpty().noneMatch(call -> call.contains("/backup/"));
    }

    @Test
    void eachChangeIsSavedAndOldBackupsArePruned() {
        for (int change = 1; change <= 15; change++) {
            broker.alter("retention.bytes=" + change);
            coordinate(0, change);
        }

        assertThat(newest().metadata().image().topic("orders").orElseThrow().configs())
                .containsEntry("retention.bytes", "15");
        assertThat(newest().groups().offsets()).containsExactly(new BackedUpGroupOffset("größe", ORDERS, 15, "text"));
        assertThat(keys(broker, METADATA, "")).hasSize(10);
        assertThat(keys(broker, GROUPS, "")).hasSize(2);
        assertThat(backups.recency().offsetsSavedMs()).isEqualTo(newest().offsetsMs());
    }

    @Test
    void earlierBackupsOfOffsetsAndSchemasCostTheNextOneNothing() {
        new SchemaBackupWriter<>(
                        RestoreRig.backupContext(broker),
                        () -> Optional.of(new SchemaRegistryBackupFile(shards.hashCode(), ByteBuffer.allocate(100))),
                        () -> CompletableFuture.completedFuture(null),
                        state -> state)
                .start();
        Runnable change = () -> coordinate((int) broker.nowMs(), broker.nowMs());

        Growth.assertNone(5, step -> change.run(), () -> RestoreRig.backupCosts(broker, change));
        assertThat(keys(broker, BackupObjectKeys.SCHEMAS.prefix("cluster"), "")).hasSize(3);
    }

    @Test
    void anEmptyShardIsSavedOnlyToReplaceFormerOffsets() {
        coordinate(0);
        assertThat(keys(broker, GROUPS, "")).isEmpty();

        coordinate(0, 5);
        coordinate(1);

        assertThat(newest().groups().offsets()).isEmpty();
    }

    @Test
    void aDeposedCoordinatorsLateBackupIsNotTheNewest() {
        coordinate(2, 9);
        coordinate(1, 5);

        assertThat(newest().groups().offsets())
                .extracting(BackedUpGroupOffset::offset)
                .containsExactly(9L);
    }

    /** If the topic is restored, records of later epochs take the offsets beyond its uploads. */
    @Test
    void anOffsetInADeletedTopicStandsOnlyForTheUploadedEpochs() {
        upload(broker, 3);
        int uploadedEpoch = broker.pointer().extent().epochs().getLast().epoch();
        broker.deleteTopic();
        coordinate(0, 5);

        assertThat(newest().groups().leaderEpochs().values()).containsExactly(uploadedEpoch);
    }

    @Test
    void aFailedBackupIsReportedAndRetried() {
        broker.store.refuses = call -> true;
        coordinate(0, 5);
        broker.pass(20_000);
        assertThat(backups.recency().overdueMs()).isGreaterThan(20_000);

        broker.store.refuses = call -> false;
        broker.pass(5_000);

        assertThat(backups.recency().overdueMs()).isZero();
        assertThat(newest().groups().offsets()).hasSize(1);
    }

    @Test
    void aDeniedDeletionDoesNotRepeatTheBackup() {
        broker.store.refuses = call -> call.startsWith("delete");
        for (int offset = 1; offset <= 4; offset++) {
            coordinate(0, offset);
        }

        assertThat(keys(broker, GROUPS, "")).hasSize(4);
    }

    @Test
    void aDamagedBackupIsReplacedByTheOneBefore() {
        coordinate(0, 5);
        broker.alter("retention.bytes=7");
        coordinate(0, 6);
        broker.store.objects.get(keys(broker, GROUPS, "").getLast())[15]++;
        broker.store.objects.get(keys(broker, METADATA, "").getLast())[40]++;

        assertThat(newest().groups().offsets())
                .extracting(BackedUpGroupOffset::offset)
                .containsExactly(5L);
        assertThat(newest().metadata().image().topic("orders").orElseThrow().configs())
                .doesNotContainKey("retention.bytes");
        assertThat(newest().notes()).hasSize(2).allMatch(note -> note.contains("is damaged"));
    }
}
