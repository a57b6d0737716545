package io.lograft.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.log.retention.RestorePointNeeds;
import io.lograft.broker.log.retention.SegmentRetentionInfo;
import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A leader that continues what another leader has uploaded from a different log. */
final class RemoteLogCoreTest {
    private static final RemoteManifest.Topic TOPIC = new RemoteManifest.Topic("orders", 1, 3, new TreeMap<>());
    private static final long LOG_END = 200;

    private RemoteLogRecord pointer = RemoteLogRecord.none(TieredBroker.ORDERS);
    private RemoteLogCore leader;
    private RemoteManifest manifest;
    private long highWatermark = LOG_END;
    private long stableOffset = LOG_END;

    private void elect(int epoch) {
        leader = new RemoteLogCore(
                pointer, new RemoteObjectKeys("p/", epoch), RemoteLogLimits.of(100, 4), new Random(1)::nextLong, 0);
    }

    private void answer(RemoteLogEvent event) {
        leader.on(event, 0, new ArrayList<>());
    }

    private RemoteLogEffect look(CompactionCheckpoint compaction) {
        return effectsOfLook(compaction).getFirst();
    }

    private List<RemoteLogEffect> effectsOfLook(CompactionCheckpoint compaction) {
        LogSnapshotForUpload log = new LogSnapshotForUpload(
                0,
                stableOffset,
                highWatermark,
                List.of(new SegmentRetentionInfo(0, LOG_END, 10_000, 1, 1)),
                compaction,
                compaction.cleanedTo(),
                0,
                CleanupConfig.withoutHolds(false, true, RetentionConfig.DEFAULTS, CompactionConfig.DEFAULTS),
                TopicTieredStorageConfig.of(Map.of("remote.storage.enable", "true")),
                true,
                Long.MAX_VALUE,
                AppendTimes.NONE,
                LogConfig.DEFAULTS.rollAgeMs(),
                0,
                RestorePointNeeds.ALL.withoutUnread());
        List<RemoteLogEffect> effects = new ArrayList<>();
        leader.on(new RemoteLogEvent.Tick(log, pointer, TOPIC, 1, false), 0, effects);
        return effects;
    }

    @Test
    void aTierKeepsExpiredRecordsWhileTheyAreHeldAndTellsOfThem() {
        for (long heldFrom : List.of(0L, LOG_END)) {
            elect(0);
            LogSnapshotForUpload log = new LogSnapshotForUpload(
                    0,
                    LOG_END,
                    LOG_END,
                    List.of(new SegmentRetentionInfo(0, LOG_END, 10_000, 1, 1)),
                    CompactionCheckpoint.NOTHING,
                    0,
                    0,
                    CleanupConfig.withoutHolds(true, false, new RetentionConfig(10, -1), CompactionConfig.DEFAULTS),
                    TopicTieredStorageConfig.of(Map.of("remote.storage.enable", "true")),
                    true,
                    heldFrom,
                    AppendTimes.NONE,
                    LogConfig.DEFAULTS.rollAgeMs(),
                    0,
                    RestorePointNeeds.ALL.withoutUnread());
            List<RemoteLogEffect> effects = new ArrayList<>();
            leader.on(new RemoteLogEvent.Tick(log, pointer, TOPIC, 1_000, false), 0, effects);

            assertThat(leader.expiredBelow()).hasValue(LOG_END);
            assertThat(effects.getFirst())
                    .isInstanceOf(heldFrom == 0 ? RemoteLogEffect.Upload.class : RemoteLogEffect.StoreManifest.class);
        }
    }

    private void uploadUpTo(long end, CompactionCheckpoint compaction) {
        stableOffset = end;
        RemoteLogEffect.Upload upload = (RemoteLogEffect.Upload) look(compaction);
        answer(new RemoteLogEvent.Uploaded(
                new RemoteObject(upload.key(), upload.fromOffset(), end, 100, 1, 1, 1, 1), List.of()));
        manifest = ((RemoteLogEffect.StoreManifest) look(compaction)).manifest();
        answer(new RemoteLogEvent.Succeeded());
        pointer = ((RemoteLogEffect.Commit) look(compaction)).pointer();
        answer(new RemoteLogEvent.Succeeded());
        stableOffset = LOG_END;
    }

    @Test
    void aBackupNeedsTheTombstonesThatOnlyAnEarlierLeaderHadApplied() {
        elect(0);
        uploadUpTo(10, new CompactionCheckpoint(100, 0));
        elect(1);
        assertThat(look(CompactionCheckpoint.NOTHING)).isInstanceOf(RemoteLogEffect.LoadManifest.class);
        answer(new RemoteLogEvent.ManifestLoaded(manifest));
        uploadUpTo(20, CompactionCheckpoint.NOTHING);

        // The value at offset 15 is in the backup, and its tombstone at 50 has expired before its upload.
        RemoteLogEffect.Upload next = (RemoteLogEffect.Upload) look(new CompactionCheckpoint(100, 60));

        assertThat(next.fromOffset()).isZero();
    }

    @Test
    void aNewLeaderBacksNothingUpUntilItsWholeLogIsCommitted() {
        elect(0);
        stableOffset = 45;
        highWatermark = 45;
        assertThat(effectsOfLook(CompactionCheckpoint.NOTHING)).isEmpty();

        highWatermark = LOG_END;

        assertThat(look(CompactionCheckpoint.NOTHING)).isInstanceOf(RemoteLogEffect.Upload.class);
    }
}
