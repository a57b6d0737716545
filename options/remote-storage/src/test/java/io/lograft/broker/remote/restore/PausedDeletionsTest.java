package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.TieredBroker.range;
import static io.lograft.broker.remote.restore.RestoreRig.keys;
import static io.lograft.broker.remote.restore.RestoreRig.upload;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.backup.RotatingBackupWriter;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.TopicLink;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** While deletions are paused, a leader and its bucket lose only what a user deletes. Afterwards they catch up. */
final class PausedDeletionsTest {
    /** Longer than the retention, the delays of deletions, and the time between two sweeps. */
    private static final long LONG_MS = 130_000;

    private static final TopicLink LINK = new TopicLink(
            TieredBroker.ORDERS.topic(),
            "east",
            new TopicLink.Origin(TopicLink.Origin.NO_ID, List.of("east")),
            TopicLink.State.MIRRORING,
            List.of(),
            TopicLink.Findings.NONE,
            new TreeMap<>());

    private final TieredBroker broker = RestoreRig.tiered();

    @ParameterizedTest
    @CsvSource({"true, 20000, -1", "true, -1, 1", "false, 20000, -1", "false, -1, 1"})
    void retentionWaits(boolean isTiered, long ms, long bytes) {
        broker.alter("remote.storage.enable=" + isTiered);
        broker.pauseDeletions();
        broker.cleanUpBy(
                CleanupConfig.withoutHolds(true, false, new RetentionConfig(ms, bytes), CompactionConfig.DEFAULTS));
        upload(broker, 50);
        broker.pass(LONG_MS);

        assertThat(broker.log().logStartOffset()).isZero();
        assertThat(broker.pointer().extent().endOffset()).isEqualTo(isTiered ? 50 : 0);
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 50));

        broker.resumeDeletions();
        broker.pass(10_000);
        assertThat(broker.log().firstOffset()).isGreaterThan(30);
    }

    @Test
    void compactionWaits() throws IOException {
        broker.cleanUpBy(TieredBroker.COMPACTED);
        broker.pauseDeletions();
        upload(broker, 50);
        assertThat(broker.log().compactionPlan(50, broker.wallMs())).isEmpty();

        broker.resumeDeletions();
        broker.compact();
        assertThat(broker.log().compactionCheckpoint().cleanedTo()).isPositive();
    }

    @Test
    void objectsOfATopicThatDiscardsThemStayReadable() {
        upload(broker, 50);
        broker.pauseDeletions();
        broker.alter("remote.storage.enable=false", "remote.log.delete.on.disable=true");
        broker.pass(LONG_MS);
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 50));

        broker.resumeDeletions();
        broker.pass(LONG_MS);
        assertThat(objects()).isEmpty();
    }

    @Test
    void aUserDeletesRecordsAtOnceAndTheirObjectsWaitLikeThoseThatNoManifestNames() {
        upload(broker, 50);
        broker.pauseDeletions();
        String unknown = objects()
                .getFirst()
                .replaceFirst(".\\.log$", objects().getFirst().endsWith("0.log") ? "1.log" : "0.log");
        assertThat(RemoteObjectKeys.parse(unknown)).isPresent();
        broker.store.objects.put(unknown, new byte[1]);
        List<String> before = keys(broker, "cluster/", "");

        assertThat(broker.deleteRecords(40).code()).isEqualTo(ErrorCode.NONE);
        broker.pass(LONG_MS);

        assertThat(broker.log().firstOffset()).isEqualTo(40);
        assertThat(keys(broker, "cluster/", "")).containsAll(before);
        broker.resumeDeletions();
        broker.assertSwept();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMirrorFollowsTheStartOfItsSourceAfterwardsUnlessItIsPromoted(boolean isPromoted) {
        upload(broker, 50);
        broker.apply(List.of(new MetadataRecord.LinkRecord(LINK)));
        broker.pauseDeletions();
        broker.replica().advanceStart(25);
        broker.pass(10_000);
        assertThat(broker.log().firstOffset()).isZero();

        if (isPromoted) {
            broker.apply(List.of(new MetadataRecord.RemoveLinkRecord(TieredBroker.ORDERS.topic())));
        }
        broker.resumeDeletions();
        broker.pass(10_000);
        assertThat(broker.log().firstOffset()).isEqualTo(isPromoted ? 0 : 25);
    }

    @Test
    void aDeletedTopicIsPurgedOnlyAfterwards() {
        upload(broker, 50);
        broker.pauseDeletions();
        broker.deleteTopic();
        broker.pass(LONG_MS);
        assertThat(broker.image().remote().isRestorable(TieredBroker.ORDERS.topic()))
                .isTrue();

        broker.resumeDeletions();
        broker.pass(10_000);
        assertThat(objects()).isEmpty();
    }

    @Test
    void aUserPurgesADeletedTopicAtOnce() {
        upload(broker, 50);
        broker.pauseDeletions();
        broker.deleteTopic();
        broker.pass(3_000);

        RestoreRig.outcome(
                broker,
                new TopicRestore(RestoreRig.context(broker), new RecordedOffsets())
                        .purge(
                                "orders",
                                Optional.empty(),
                                command -> CompletableFuture.completedFuture(broker.submit(command))));
        broker.pass(10_000);

        assertThat(objects()).isEmpty();
    }

    @Test
    void newBackupsPushOutNoOldOnes() {
        RotatingBackupWriter backups =
                new RotatingBackupWriter(RestoreRig.backupContext(broker), "cluster/backup/metadata/", 1);
        broker.pauseDeletions();
        for (int order = 1; order <= 3; order++) {
            broker.await(backups.offer(List.of(order), order, timeMs -> new byte[1]));
        }
        assertThat(keys(broker, "cluster/backup/", "")).hasSize(3);

        broker.resumeDeletions();
        broker.await(backups.offer(List.of(4), 4, timeMs -> new byte[1]));
        assertThat(keys(broker, "cluster/backup/", "")).hasSize(1);
    }

    private List<String> objects() {
        return keys(broker, "cluster/", ".log");
    }
}
