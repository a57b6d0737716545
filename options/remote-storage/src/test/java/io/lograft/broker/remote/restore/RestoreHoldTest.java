package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.TieredBroker.ORDERS;
import static io.lograft.broker.remote.TieredBroker.range;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.ClusterBackupRuntime;
import io.lograft.broker.remote.backup.GroupOffsetsForBackup;
import io.lograft.broker.remote.backup.RestorePointQueryHandler;
import io.lograft.broker.remote.backup.RestorePointWriter;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.HeldObjects;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteManifestCodec;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.format.RestorePoint;
import io.lograft.broker.remote.store.SpillBuffer;
import io.lograft.broker.service.offset.OffsetLookupQuery.Position;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Deletions after a restore point, with the real writer, leader, uploader and restore. The test stands in for the
 * coordinators.
 */
@Tag("slow")
final class RestoreHoldTest {
    private static final String URL = "s3://bucket";
    private static final long HOLD_MS = 120_000;
    private static final long DAY_MS = 86_400_000;

    private Cluster cluster = new Cluster();
    private boolean takesOver;

    /** A broker whose only restore points are the first one and those that the test takes. */
    private static final class Cluster {
        final TieredBroker broker = new TieredBroker("remote.storage.enable=true", "remote.restore.hold.ms=" + HOLD_MS);
        final List<BackedUpGroupOffset> groups = new ArrayList<>();
        RestorePointWriter points;

        void startBackups() {
            broker.submit(new MetadataCommand.CreateTopic(
                    new TopicId(8, 8),
                    InternalTopic.OFFSETS.topicName(),
                    1,
                    1,
                    new TreeMap<>(),
                    new TopicDefaults(1, 1, 1, FlushMode.COMMIT),
                    0,
                    true,
                    false,
                    false));
            BackupContext context = RestoreRig.backupContext(broker);
            Supplier<CompletableFuture<List<GroupOffsetsForBackup>>> shards = () -> completedFuture(
                    List.of(new GroupOffsetsForBackup(BackupObjectKeys.GROUPS, 0, 0, List.copyOf(groups), Set.of())));
            RestorePointQueryHandler parts = new RestorePointQueryHandler(
                    broker::image,
                    RestoreRig.coordinators(shards),
                    broker.offsets(),
                    broker.registry(),
                    broker.uploads());
            ClusterBackupRuntime backups = new ClusterBackupRuntime(
                    context,
                    new RestorePointWriter.PointSources(
                            () -> completedFuture(null),
                            (leader, asked) -> parts.handle(asked),
                            RestoreRig.schemas(context, () -> completedFuture(null)),
                            () -> new SpillBuffer(List::of)),
                    DAY_MS);
            backups.start();
            points = backups.points();
            broker.pass(3_000);
        }
    }

    private TieredBroker broker() {
        return cluster.broker;
    }

    private void takePointAt(long offset) {
        cluster.groups.clear();
        cluster.groups.add(BackedUpGroupOffset.atOffset("stage", ORDERS, offset, ""));
        if (cluster.points == null) {
            cluster.startBackups();
        }
        assertThat(broker().await(cluster.points.takeNow(30_000)))
                .isInstanceOf(RestorePointWriter.PointOutcome.Saved.class);
        broker().pass(3_000);
    }

    private void purge(long beforeOffset) {
        assertThat(broker().deleteRecords(beforeOffset).code()).isEqualTo(ErrorCode.NONE);
        assertThat(start()).isEqualTo(beforeOffset);
    }

    private long start() {
        return broker().offset(new Position.Earliest());
    }

    /** Lets deletions and a sweep pass, and returns the first offset of the oldest object in the bucket. */
    private long firstStoredOffset() {
        broker().pass(75_000);
        return RestoreRig.keys(
                        broker(),
                        RemoteObjectKeys.ofPartition(broker().image().clusterId(), ORDERS),
                        RemoteObjectKeys.OBJECT)
                .stream()
                .mapToLong(key -> RemoteObjectKeys.parse(key).orElseThrow().number())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Loses the cluster, goes on with its restored successor, and returns the notes of the plan and of the result
     * alike.
     */
    private List<String> restore(CleanupConfig cleanup) {
        Cluster lost = cluster;
        cluster = new Cluster();
        TieredBroker fresh = broker();
        fresh.clockAheadMs = lost.broker.wallMs() - fresh.wallMs();
        fresh.dropDisk();
        fresh.continueWith(List.of(
                Founding.record(lost.broker.image().clusterId() + "2"),
                fresh.image().broker(RestoreRig.SELF).orElseThrow().toRecord()));
        fresh.cleanUpBy(cleanup);
        fresh.store.objects.putAll(lost.broker.store.objects);
        GroupOffsetRestorer coordinators = new GroupOffsetRestorer() {
            @Override
            public void commit(String group, List<BackedUpGroupOffset> saved) {
                cluster.groups.addAll(saved);
            }

            @Override
            public void start(String queue, List<BackedUpGroupOffset> saved) {
                commit(queue, saved);
            }
        };
        ClusterRestore restore = new ClusterRestore(
                RestoreRig.context(fresh),
                Optional.of(URL),
                cleanup,
                coordinators,
                (saved, jumps) -> completedFuture(null));
        RestoreClusterRequest.Builder request = RestoreClusterRequest.newBuilder()
                .setUrl(URL + "/" + lost.broker.image().clusterId())
                .setTakeOver(takesOver);
        ClusterRestore.Access access = entries -> completedFuture(MetadataCommandReply.OK);
        List<String> planned =
                RestoreRig.outcome(fresh, restore.run(request.build(), access)).getNotesList();
        assertThat(RestoreRig.findings(RestoreRig.outcome(
                                fresh, restore.run(request.setExecute(true).build(), access))
                        .getNotesList()))
                .isEqualTo(planned);
        fresh.pass(8_000);
        return planned;
    }

    private List<String> restore() {
        return restore(TieredBroker.KEEPING_ALL);
    }

    private List<Long> readByStage() {
        return broker().readFrom(cluster.groups.getFirst().offset());
    }

    private static CleanupConfig expiring(boolean compacts, long ms, long bytes) {
        return CleanupConfig.withoutHolds(
                true, compacts, new RetentionConfig(ms, bytes), TieredBroker.COMPACTED.compaction());
    }

    @Test
    void inputThatIsPurgedAfterThePointComesBackAlsoIfItWasNotUploadedYet() {
        broker().write(20);
        purge(5);
        takePointAt(7);
        for (int end = 40; end <= 100; end += 20) {
            broker().write(20);
            purge(end);
            broker().reelect();
        }
        broker().write(200);
        purge(300);
        assertThat(broker().manifest().held().entries()).anyMatch(RemoteObject::isPage);
        broker().assertSwept();

        assertThat(restore()).containsExactly("records that were deleted after the restore point come back in orders");

        assertThat(start()).isEqualTo(5);
        assertThat(readByStage()).isEqualTo(range(7, 300));
    }

    @Test
    void theNextPointMakesADeletionFinal() {
        broker().write(100);
        takePointAt(0);
        purge(100);
        takePointAt(100);

        assertThat(firstStoredOffset()).isEqualTo(Long.MAX_VALUE);
        assertThat(restore()).isEmpty();
        assertThat(start()).isEqualTo(100);
    }

    @Test
    void withoutANewPointEachRecordLeavesAtItsBoundAndTheRestoreCountsThem() {
        broker().write(30);
        takePointAt(4);
        purge(30);
        broker().pass(HOLD_MS - 10_000);
        broker().write(30);
        purge(60);

        assertThat(firstStoredOffset()).isEqualTo(30);
        assertThat(restore())
                .contains(
                        "group stage skips 26 records of topic orders, which remote storage no longer has",
                        "topic orders lacks the first 30 records that it had at the restore point");
        assertThat(readByStage()).isEqualTo(range(30, 60));
    }

    @ParameterizedTest
    @CsvSource({"0", "120000"})
    void whileDeletionsArePausedOnlyANewPointReleasesRecords(long holdMs) {
        broker().write(30);
        takePointAt(0);
        purge(30);
        broker().pauseDeletions();
        broker().alter("remote.restore.hold.ms=" + holdMs);
        broker().pass(HOLD_MS + 10_000);
        assertThat(broker().manifest().held().firstOffset(30)).isZero();

        broker().alter("remote.restore.hold.ms=" + HOLD_MS);
        takePointAt(30);
        assertThat(broker().manifest().held().isEmpty()).isTrue();
    }

    @Test
    void aRestoreStartsAfterAHeldObjectThatIsMissing() {
        broker().write(30);
        takePointAt(0);
        purge(30);
        RemoteObject first = broker().manifest().held().entries().getFirst();
        broker().store.objects.remove(first.key());

        assertThat(restore()).anyMatch(note -> note.startsWith("group stage skips " + first.nextOffset() + " records"));
        assertThat(readByStage()).isEqualTo(range(first.nextOffset(), 30));
    }

    @ParameterizedTest
    @CsvSource({"false, 5000, -1", "false, -1, 1", "true, 5000, -1"})
    void expiredInputOutlastsTwoRestoresUntilTheStageHasReadIt(boolean compacts, long ms, long bytes) {
        CleanupConfig cleanup = expiring(compacts, ms, bytes);
        broker().cleanUpBy(compacts ? TieredBroker.COMPACTED : TieredBroker.KEEPING_ALL);
        broker().write(5);
        takePointAt(2);
        broker().write(3);
        broker().cleanUpBy(cleanup);
        broker().write(27);
        // A changed setting makes a compacted log check its retention at once.
        broker().pass(10_000);
        broker().cleanUpBy(expiring(compacts, ms < 0 ? ms : ms + 1, bytes));
        broker().pass(10_000);
        assertThat(start()).isGreaterThan(8);
        long end = broker().pointer().extent().endOffset();

        restore(cleanup);
        restore(cleanup);
        takePointAt(2);
        broker().pass(30_000);
        assertThat(readByStage()).isEqualTo(range(2, end));

        takePointAt(end);
        broker().pass(330_000);
        assertThat(start()).isGreaterThan(8);
    }

    /** The later offsets are in pages that the restore has not copied. */
    @ParameterizedTest
    @ValueSource(longs = {60, 560, 600})
    void theReadersOfARehearsalSkipTheObjectsThatTheOriginalDeletes(long offset) {
        long first = deleteBelow(restoreWithUnreadRecords(800), offset);

        readRepeatedly();

        assertThat(start()).isEqualTo(first);
        assertThat(broker().readFrom(first)).isEqualTo(range(first, 800));
    }

    @Test
    void recordsThatTheOriginalDeletedAreSkippedAfterATakeOverToo() {
        takesOver = true;
        long first = deleteBelow(restoreWithUnreadRecords(100), 25);
        assertThat(broker().image().remote().takenOver()).isNotEmpty();

        readRepeatedly();

        assertThat(start()).isEqualTo(first);
    }

    @Test
    void noRecordIsSkippedForALaterObjectThatIsLostOrForAStoreThatIsEmpty() {
        String original = restoreWithUnreadRecords(100);
        Map<String, byte[]> all = Map.copyOf(broker().store.objects);

        broker().store.objects.clear();
        readRepeatedly();
        broker().store.objects.putAll(all);
        broker().store
                .objects
                .remove(RestoreRig.keys(broker(), original, RemoteObjectKeys.OBJECT)
                        .get(1));
        readRepeatedly();

        assertThat(start()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", RemoteObjectKeys.OBJECT})
    void noRecordIsSkippedWhileTheKeysOfADeadOriginalAreMissing(String suffix) {
        String original = restoreWithUnreadRecords(100);
        Map<String, byte[]> all = Map.copyOf(broker().store.objects);

        broker().store.objects.keySet().removeIf(key -> key.startsWith(original) && key.endsWith(suffix));
        readRepeatedly();
        all.forEach(broker().store.objects::putIfAbsent);

        assertThat(start()).isZero();
        assertThat(broker().readFrom(0)).isEqualTo(range(0, 100));
    }

    @Test
    void theStartGoesNoFurtherThanThatOfTheOriginal() {
        String original = restoreWithUnreadRecords(100);
        long first = deleteBelow(original, 25);
        broker().store
                .objects
                .keySet()
                .removeIf(key -> key.startsWith(original) && key.endsWith(RemoteObjectKeys.OBJECT));

        readRepeatedly();

        assertThat(start()).isEqualTo(first);
    }

    @Test
    void missingObjectsOfTheOriginalAreSkippedOnlyOnceDeletionsRun() {
        String original = restoreWithUnreadRecords(100);
        broker().pauseDeletions();
        long first = deleteBelow(original, 25);
        readRepeatedly();
        assertThat(start()).isZero();

        broker().resumeDeletions();
        readRepeatedly();
        assertThat(start()).isEqualTo(first);
    }

    /** Returns the original's prefix. The records have expired in the copy, which keeps them for their group. */
    private String restoreWithUnreadRecords(int count) {
        broker().write(count);
        takePointAt(0);
        String original = RemoteObjectKeys.ofPartition(broker().image().clusterId(), ORDERS);
        restore(expiring(false, 1_000, -1));
        takePointAt(0);
        return original;
    }

    /** Deletes as the original does the objects and pages that begin below an offset, and returns its new start. */
    private long deleteBelow(String prefix, long offset) {
        broker().store.objects.keySet().removeIf(key -> key.startsWith(prefix) && numberOf(key) < offset);
        long first = numberOf(
                RestoreRig.keys(broker(), prefix, RemoteObjectKeys.OBJECT).getFirst());
        var topic = new RemoteManifest.Topic("orders", 1, 1, new TreeMap<>());
        var newer =
                new RemoteManifest(ORDERS, 10_000, topic, RemoteExtent.emptyAt(first), 0, List.of(), HeldObjects.NONE);
        String key = new RemoteObjectKeys(prefix, 0).key(RemoteObjectKeys.MANIFEST, newer.generation(), 1);
        broker().store.objects.put(key, RemoteManifestCodec.encode(newer));
        return first;
    }

    private static long numberOf(String key) {
        return RemoteObjectKeys.parse(key).orElseThrow().number();
    }

    /** Reads from the start as a consumer does that retries after each failure. */
    private void readRepeatedly() {
        for (int attempt = 0; attempt < 20; attempt++) {
            broker().readFrom(start());
            broker().pass(2_000);
        }
    }

    @Test
    void anUndeletedTopicKeepsItsUnreadRecordsForADay() {
        broker().write(30);
        takePointAt(0);
        broker().sealTopic();
        broker().pass(5_000);
        broker().dropDisk();
        RestoreRig.outcome(
                broker(),
                new TopicRestore(RestoreRig.context(broker()), new RecordedOffsets())
                        .restore("orders", Optional.empty(), ""));
        broker().cleanUpBy(expiring(false, 1_000, -1));
        broker().pass(10_000);
        takePointAt(0);
        assertThat(broker().readFrom(0)).isEqualTo(range(0, 30));

        broker().clockAheadMs = DAY_MS;
        broker().pass(5_000);
        assertThat(start()).isEqualTo(30);
    }

    @Test
    void aTopicThatIsDeletedAfterThePointNamesItsReaders() {
        broker().write(30);
        takePointAt(10);
        broker().sealTopic();
        broker().pass(5_000);

        assertThat(restore())
                .hasSize(2)
                .anyMatch(note -> note.contains("with the offsets of stage, run: lograft topic restore orders"))
                .first()
                .asString()
                .contains("group stage skips 20 records of topic orders, which was deleted");
    }

    @Test
    void whileTheStoreFailsExpiryWaitsUntilTheBound() {
        broker().write(30);
        takePointAt(0);
        broker().store.refuses = call -> true;
        broker().cleanUpBy(expiring(false, 1_000, -1));

        broker().pass(HOLD_MS - 10_000);
        assertThat(start()).isZero();
        broker().pass(45_000);
        assertThat(start()).isEqualTo(30);
    }

    @ParameterizedTest
    @CsvSource({"false, 1000, -1", "false, -1, 1", "true, 1000, -1", "true, -1, 1"})
    void withoutTheHoldALowerRetentionMakesRoomAtOnceWhileTheStoreFails(boolean compacts, long ms, long bytes) {
        writeWhileTheStoreFails(compacts);
        broker().alter("remote.restore.hold.ms=0");
        broker().cleanUpBy(expiring(compacts, ms, bytes));
        broker().pass(20_000);

        assertThat(broker().log().logStartOffset()).isGreaterThan(60);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void retentionBySizeWaitsOnlyAMinuteForAStoreThatFails(boolean compacts, boolean isRestored) {
        if (isRestored) {
            broker().write(30);
            takePointAt(0);
            restore();
        }
        long uploadedEnd = writeWhileTheStoreFails(compacts);
        broker().cleanUpBy(expiring(compacts, -1, 1));
        broker().pass(40_000);
        assertThat(start()).isLessThanOrEqualTo(uploadedEnd);

        broker().pass(40_000);
        assertThat(broker().log().logStartOffset()).isGreaterThan(uploadedEnd + 30);
    }

    @Test
    void inALongOutageRetentionBySizeDoesNotWaitAgain() {
        writeWhileTheStoreFails(false);
        broker().pass(70_000);
        broker().cleanUpBy(expiring(false, -1, 1));
        for (int round = 0; round < 2; round++) {
            broker().write(60);
            broker().pass(20_000);
            assertThat(broker().log().logStartOffset())
                    .isGreaterThan(broker().log().logEndOffset() - 30);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDeletionBehindAStuckUploadSucceedsWhenItIsRepeatedAfterTheHold(boolean compacts) {
        writeWhileTheStoreFails(compacts);
        broker().store.refuses = call -> call.startsWith("put ") && call.endsWith(RemoteObjectKeys.OBJECT);
        assertThat(broker().deleteRecords(80).code()).isEqualTo(ErrorCode.REMOTE_STORAGE_UNAVAILABLE);

        broker().pass(HOLD_MS);
        // The first request may end before the pause between two uploads does.
        broker().deleteRecords(80);
        purge(80);
    }

    /** Returns the end of the uploads. */
    private long writeWhileTheStoreFails(boolean compacts) {
        broker().cleanUpBy(expiring(compacts, -1, -1));
        broker().write(30);
        takePointAt(0);
        broker().store.refuses = call -> true;
        broker().write(60);
        return broker().pointer().extent().endOffset();
    }

    @Test
    void unreadRecordsDoNotLetATierGrowWhoseUploadsArePaused() {
        broker().write(30);
        takePointAt(0);
        restore(expiring(false, -1, 2_000));
        broker().alter("remote.log.copy.disable=true");
        broker().pass(5_000);
        assertThat(start()).isZero();

        broker().write(60);
        broker().pass(5_000);
        assertThat(start()).isGreaterThan(broker().log().logEndOffset() - 50);
    }

    @Test
    void aRestoredTopicKeepsTheRecordsOfAGroupThatIsRewoundToZero() {
        broker().write(30);
        takePointAt(30);
        restore();
        takePointAt(broker().log().logEndOffset());
        takePointAt(0);
        broker().cleanUpBy(expiring(false, 1_000, -1));
        broker().pass(10_000);

        assertThat(start()).isZero();
    }

    @Test
    void aPointWithoutThePartitionsStartReportsNoLostRecords() {
        broker().write(30);
        purge(20);
        takePointAt(30);
        takePointAt(30);
        RestoreRig.save(
                broker(), new RestorePoint(List.of(), List.of(), new TreeMap<>(Map.of(ORDERS, 30L)), new TreeMap<>()));

        assertThat(restore()).isEmpty();
    }

    @Test
    void aCompactedTopicConfirmsADeletionOnlyOnceTheNextPointWouldMakeItFinal() {
        broker().cleanUpBy(expiring(true, -1, -1));
        broker().write(30);
        takePointAt(0);
        purge(20);

        assertThat(broker().pointer().extent().startOffset()).isEqualTo(20);
    }

    @Test
    void theNextPointReleasesHeldPages() {
        takePointAt(0);
        broker().write(200);
        purge(200);
        assertThat(broker().manifest().held().entries()).anyMatch(RemoteObject::isPage);
        takePointAt(200);

        assertThat(broker().manifest().referencedEntries()).isEmpty();
        broker().assertSwept();
    }

    @Test
    void aTombstoneAfterThePointIsReadAgain() throws IOException {
        broker().cleanUpBy(TieredBroker.COMPACTED);
        broker().write(TieredBroker.batch(BatchOptions.plain(Compression.NONE), TieredBroker.BEGIN_MS, "gone"));
        takePointAt(1);
        BatchBuilder tombstone = new BatchBuilder(1024);
        tombstone.append(TieredBroker.BEGIN_MS, "gone".getBytes(StandardCharsets.UTF_8), null);
        broker().write(ByteBuffer.wrap(tombstone.build(BatchOptions.plain(Compression.NONE))));
        compactThrice();
        broker().alter("remote.upload.interval.ms=1000");
        broker().pass(5_000);
        broker().clockAheadMs = 2 * HOLD_MS;

        restore(TieredBroker.COMPACTED);
        compactThrice();
        assertThat(readByStage()).startsWith(1L);

        broker().clockAheadMs += DAY_MS;
        compactThrice();
        assertThat(readByStage()).doesNotContain(1L);
    }

    private void compactThrice() throws IOException {
        for (int round = 0; round < 3; round++) {
            broker().write(20);
            broker().compact();
        }
    }
}
