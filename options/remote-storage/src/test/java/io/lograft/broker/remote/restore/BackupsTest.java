package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.restore.RestoreRig.keys;
import static io.lograft.broker.remote.restore.RestoreRig.upload;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.backup.ClusterBackupRuntime;
import io.lograft.broker.remote.backup.SchemaBackupWriter;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.testing.Growth;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** How the metadata are backed up, and what backups cost. */
final class BackupsTest {
    private static final String METADATA = BackupObjectKeys.METADATA.prefix("cluster");

    private final TieredBroker broker = RestoreRig.tiered();
    private final ClusterBackupRuntime backups = RestoreRig.startBackups(broker);

    private void change(int retentionBytes) {
        broker.alter("retention.bytes=" + retentionBytes);
        broker.pass(5_000);
    }

    private String savedRetention() {
        return newest().metadata()
                .image()
                .topic("orders")
                .orElseThrow()
                .configs()
                .get("retention.bytes");
    }

    private LoadedClusterBackup newest() {
        return RestoreRig.backupOf(broker, "cluster");
    }

    @Test
    void uploadsAndElectionsCostNoRequest() {
        broker.pass(5_000);
        broker.store.calls.clear();

        upload(broker, 30);
        broker.reelect();
        broker.pass(120_000);

        assertThat(broker.store.calls).isNotEmpty().noneMatch(call -> call.contains(METADATA));
    }

    @Test
    void eachChangeIsSavedAndOldBackupsArePruned() {
        for (int bytes = 1; bytes <= 15; bytes++) {
            change(bytes);
        }

        assertThat(savedRetention()).isEqualTo("15");
        assertThat(keys(broker, METADATA, "")).hasSize(10);
        assertThat(backups.recency().offsetsSavedMs()).isPositive().isEqualTo(newest().offsetsMs());
    }

    @Test
    void earlierBackupsOfSchemasCostTheNextOneNothing() {
        AtomicInteger changeCount = new AtomicInteger();
        new SchemaBackupWriter<>(
                        RestoreRig.backupContext(broker),
                        () -> Optional.of(new SchemaRegistryBackupFile(changeCount.get(), ByteBuffer.allocate(100))),
                        () -> CompletableFuture.completedFuture(null),
                        state -> state)
                .start();
        Runnable change = () -> {
            changeCount.incrementAndGet();
            broker.pass(5_000);
        };

        Growth.assertNone(5, step -> change.run(), () -> RestoreRig.backupCosts(broker, change));
        assertThat(keys(broker, BackupObjectKeys.SCHEMAS.prefix("cluster"), "")).hasSize(3);
    }

    @Test
    void aFailedBackupIsReportedAndRetried() {
        broker.pass(5_000);
        broker.store.refuses = call -> true;
        change(5);
        broker.pass(20_000);
        assertThat(backups.recency().overdueMs()).isGreaterThan(20_000);

        broker.store.refuses = call -> false;
        broker.pass(60_000);

        assertThat(backups.recency().overdueMs()).isZero();
        assertThat(savedRetention()).isEqualTo("5");
    }

    @Test
    void aDeniedDeletionDoesNotRepeatTheBackup() {
        broker.pass(5_000);
        int before = keys(broker, METADATA, "").size();
        broker.store.refuses = call -> call.startsWith("delete");
        for (int bytes = 1; bytes <= 12; bytes++) {
            change(bytes);
        }

        assertThat(keys(broker, METADATA, "")).hasSize(before + 12);
    }

    @Test
    void aDamagedBackupIsReplacedByTheOneBefore() {
        change(5);
        change(7);
        broker.store.objects.get(keys(broker, METADATA, "").getLast())[40]++;

        assertThat(savedRetention()).isEqualTo("5");
        assertThat(newest().notes()).singleElement().asString().contains("is damaged");
    }
}
