package io.lograft.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Retention within a remote object that has a record for each of the last hundred days. */
final class OverdueObjectTest {
    private static final long DAY_MS = 86_400_000;

    private final TieredBroker broker = new TieredBroker(Long.MAX_VALUE, 1 << 20);

    private void uploadBacklog(boolean compacts) {
        broker.cleanUpBy(CleanupConfig.withoutHolds(
                true, compacts, new RetentionConfig(200 * DAY_MS, -1), CompactionConfig.DEFAULTS));
        for (int day = 0; day < 100; day++) {
            write(day + 1L, TieredBroker.BEGIN_MS - (100 - day) * DAY_MS, "<day " + day + ">");
        }
        broker.alter("remote.storage.enable=true", "remote.upload.interval.ms=1000");
        broker.pass(4_000);
        assertThat(broker.objects()).hasSize(1);
    }

    private void write(long producerId, long timestampMs, String key) {
        broker.write(TieredBroker.batch(
                BatchOptions.idempotent(Compression.NONE, producerId, (short) 0, 0), timestampMs, key));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void expiredRecordsLeaveTheBucket(boolean compacts) {
        uploadBacklog(compacts);
        var producers =
                broker.downloads().producers(broker.objects().getFirst()).join();
        broker.clockAheadMs = 150 * DAY_MS;
        broker.assertSwept();

        assertThat(bucket()).doesNotContain("<day 0>", "<day 50>").contains("<day 51>");
        assertThat(broker.downloads().producers(broker.objects().getFirst()).join())
                .isEqualTo(producers);
        broker.loseDisk();
        broker.pass(8_000);
        assertThat(broker.log().firstOffset()).isEqualTo(51);
        assertThat(broker.readFrom(51)).isEqualTo(TieredBroker.range(51, 100));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anObjectIsTrimmedOnceTheHoldForARestorePointEnds(boolean compacts) {
        uploadBacklog(compacts);
        broker.alter("remote.restore.hold.ms=3600000");
        broker.clockAheadMs = 150 * DAY_MS;
        broker.assertSwept();
        assertThat(broker.pointer().extent().startOffset()).isEqualTo(51);
        assertThat(bucket()).contains("<day 0>");

        broker.clockAheadMs += 3_600_000;
        broker.assertSwept();
        assertThat(bucket()).doesNotContain("<day 0>", "<day 50>").contains("<day 51>");
    }

    @Test
    void anUnreadableObjectStopsNoUploadsAndIsTriedAgain() {
        uploadBacklog(false);
        broker.write(1);
        broker.pass(4_000);
        String first = broker.objects().getFirst().key();
        broker.store.refuses = call -> call.contains(first);
        broker.clockAheadMs = 150 * DAY_MS;
        broker.pass(4_000);
        broker.write(1);
        broker.pass(4_000);
        assertThat(broker.pointer().extent().endOffset()).isEqualTo(102);

        broker.store.refuses = call -> false;
        broker.pass(320_000);
        assertThat(bucket()).doesNotContain("<day 50>");
    }

    @Test
    void localRetentionAppliesWithinASegment() {
        uploadBacklog(false);
        broker.clockAheadMs = 10 * DAY_MS;
        broker.alter("local.retention.ms=" + 30 * DAY_MS);
        broker.pass(4_000);
        assertThat(broker.log().logStartOffset()).isEqualTo(81);
        assertThat(broker.readFrom(0)).isEqualTo(TieredBroker.range(0, 100));
    }

    @Test
    void aRefillFromABackupBringsNoExpiredProducersBack() {
        uploadBacklog(true);
        broker.clockAheadMs = 3 * DAY_MS;
        write(500, broker.wallMs(), "recent");
        broker.pass(4_000);
        broker.loseDisk();
        broker.pass(8_000);
        assertThat(broker.log().producers())
                .extracting(PartitionProducerStatus::producerId)
                .containsExactly(500L);
    }

    private String bucket() {
        return broker.store.objects.values().stream()
                .map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1))
                .collect(Collectors.joining());
    }
}
