package io.lograft.broker.report.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.report.Finding;
import io.lograft.client.ClusterDescription;
import io.lograft.client.ClusterHealth;
import io.lograft.client.StorageStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RemoteStorageFindingsTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_000);
    private static final ClusterDescription CLUSTER = new ClusterDescription(
            "c",
            1,
            1,
            List.of(),
            11,
            9,
            List.of(1),
            0,
            0,
            0,
            0,
            0,
            new ClusterDescription.Examples(List.of(), List.of(), List.of()),
            new ClusterDescription.Gaps(1, List.of(), List.of(), false, false));
    private static final Optional<StorageStatus.Incident> FAILURE =
            Optional.of(new StorageStatus.Incident(NOW, "wrong key"));

    private static StorageStatus.Broker broker(int id, String url, boolean isFailing, int behindMinutes) {
        return new StorageStatus.Broker(
                id,
                url,
                FAILURE,
                isFailing ? Optional.of(NOW.minusSeconds(30L * id)) : Optional.empty(),
                Duration.ofMinutes(behindMinutes),
                new StorageStatus.BackupTimes(Optional.empty(), Optional.empty(), Duration.ZERO, Optional.empty()));
    }

    private static StorageStatus status(boolean isUsed, StorageStatus.Broker... brokers) {
        return new StorageStatus(isUsed, List.of(brokers), List.of(), List.of(), List.of());
    }

    private static List<String> sentences(StorageStatus status, Instant now) {
        ClusterHealth health = new ClusterHealth(CLUSTER, Optional.empty(), status, List.of(), List.of(), Map.of());
        return new RemoteStorageFindingRules()
                .ofCluster(health, now).stream()
                        .map(finding -> finding.sentence(now))
                        .toList();
    }

    @Test
    void aPastFailureAShortWaitAndAnUnneededStoreAreNoTrouble() {
        assertThat(sentences(status(false, broker(1, "s3://b", false, 4), broker(2, "", false, 0)), NOW))
                .isEmpty();
    }

    @Test
    void backupsThatCannotBeWrittenAreATrouble() {
        var backups = new StorageStatus.BackupTimes(
                Optional.empty(), Optional.empty(), Duration.ofMinutes(7), Optional.empty());
        var broker = new StorageStatus.Broker(1, "s3://b", FAILURE, Optional.empty(), Duration.ZERO, backups);

        assertThat(sentences(status(true, broker), NOW))
                .containsExactly("the backups of metadata or offsets are 7 min behind");
    }

    @Test
    void aLateRestorePointNamesWhatItWaitsFor() {
        var backups = new StorageStatus.BackupTimes(
                Optional.empty(),
                Optional.empty(),
                Duration.ofMinutes(7),
                Optional.of("a transaction is open in orders-0"));
        var writer = new StorageStatus.Broker(2, "s3://b", FAILURE, Optional.empty(), Duration.ZERO, backups);

        assertThat(sentences(status(true, broker(1, "s3://b", false, 0), writer), NOW))
                .singleElement()
                .asString()
                .endsWith("7 min behind, because a transaction is open in orders-0");
    }

    @Test
    void eachTroubleNamesItsBrokersOnce() {
        StorageStatus status =
                status(true, broker(1, "s3://b", true, 7), broker(2, "s3://b", true, 0), broker(3, "", true, 9));

        assertThat(sentences(status, NOW))
                .containsExactly(
                        "topics use remote storage, but remote.storage.url is not set on broker 3",
                        "remote storage has been failing at brokers 1 and 2 for 60 s (wrong key)",
                        "the uploads of brokers 1 and 3 are 9 min behind");
    }

    @Test
    void aPartitionIsExplainedByItsLeader() {
        StorageStatus.Partition partition = new StorageStatus.Partition(
                0,
                2,
                new StorageStatus.Uploaded(0, 80, 8_000, false, Optional.empty()),
                Optional.of(new StorageStatus.Leader(0, 60, 100, 4_000, Duration.ofMinutes(6), Optional.empty(), 0)));

        assertThat(RemoteStorageFindings.ofPartitions(new StorageStatus(
                        true,
                        List.of(broker(1, "", false, 0), broker(2, "s3://b", true, 6)),
                        List.of(),
                        List.of(new StorageStatus.Topic("orders", true, List.of(partition))),
                        List.of())))
                .extracting(Finding::what)
                .containsExactly(
                        "is led by broker 2, whose remote storage is failing (wrong key)",
                        "is 6 min behind with its uploads, and keeps 20 records on the disks until then");
    }
}
