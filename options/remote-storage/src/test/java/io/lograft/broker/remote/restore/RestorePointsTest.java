package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.TieredBroker.ORDERS;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.ClusterBackupRuntime;
import io.lograft.broker.remote.backup.GroupOffsetsForBackup;
import io.lograft.broker.remote.backup.RestorePointQueryHandler;
import io.lograft.broker.remote.backup.RestorePointWriter;
import io.lograft.broker.remote.backup.RestorePointWriter.PointOutcome;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.RestorePoint;
import io.lograft.broker.remote.inspect.BucketVerifier;
import io.lograft.broker.remote.inspect.BucketVerifierMetadataView;
import io.lograft.broker.remote.point.RestorePointBlockedReason;
import io.lograft.broker.remote.point.RestorePointBuilder;
import io.lograft.broker.remote.point.RestorePointBuilder.PendingTransaction;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.broker.remote.store.SpillBuffer;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.VerifyStorageRequest;
import io.lograft.proto.v1.VerifyStorageResponse;
import io.lograft.testing.Growth;
import io.lograft.testing.ReachableObjects;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real writer, leader and uploader, with the default intervals. The test stands in for the coordinators. */
final class RestorePointsTest {
    private static final long MINUTE_MS = 60_000;
    private static final String POINTS = BackupObjectKeys.POINTS.prefix("cluster");

    private final TieredBroker broker = new TieredBroker(Long.MAX_VALUE, 1 << 20, "remote.storage.enable=true");
    private final Map<String, Long> committed = new TreeMap<>();
    private Supplier<List<BackedUpGroupOffset>> queue = List::of;
    private CompletableFuture<Void> schemas = completedFuture(null);
    private Set<PendingTransaction> pending = Set.of();
    private int coordinatorEpoch;
    private RestorePointWriter points;
    private String metadata = "";
    private final List<Path> directories = new ArrayList<>();
    private Runnable beforeSpill = () -> {};

    @BeforeEach
    void start() {
        for (InternalTopic topic : List.of(InternalTopic.OFFSETS, InternalTopic.QUEUES, InternalTopic.SCHEMAS)) {
            broker.submit(new MetadataCommand.CreateTopic(
                    new TopicId(8, broker.image().index()),
                    topic.topicName(),
                    1,
                    1,
                    new TreeMap<>(),
                    new TopicDefaults(1, 1, 1, FlushMode.COMMIT),
                    0,
                    true,
                    false,
                    false));
        }
        BackupContext context = RestoreRig.backupContext(broker);
        RestorePointQueryHandler parts = new RestorePointQueryHandler(
                broker::image,
                RestoreRig.coordinators(this::shards),
                broker.offsets(),
                broker.registry(),
                broker.uploads());
        ClusterBackupRuntime backups = new ClusterBackupRuntime(
                context,
                new RestorePointWriter.PointSources(
                        () -> completedFuture(null),
                        (leader, asked) -> parts.handle(asked),
                        RestoreRig.schemas(context, () -> schemas),
                        () -> new SpillBuffer(() -> {
                            beforeSpill.run();
                            return directories;
                        })),
                MINUTE_MS);
        backups.start();
        points = backups.points();
        work(2);
        broker.pass(5_000);
    }

    private CompletableFuture<List<GroupOffsetsForBackup>> shards() {
        List<BackedUpGroupOffset> groups = committed.entrySet().stream()
                .map(group -> BackedUpGroupOffset.atOffset(group.getKey(), ORDERS, group.getValue(), metadata))
                .toList();
        return completedFuture(List.of(
                new GroupOffsetsForBackup(BackupObjectKeys.GROUPS, 0, coordinatorEpoch, groups, pending),
                new GroupOffsetsForBackup(BackupObjectKeys.QUEUES, 0, 0, queue.get(), Set.of())));
    }

    private void work(int count) {
        broker.write(count);
        committed.put("stage", broker.log().logEndOffset());
    }

    private LoadedClusterBackup backup() {
        return RestoreRig.backupOf(broker, "cluster");
    }

    private RestorePoint newest() {
        return backup().point().content().orElseThrow();
    }

    private long savedOffset() {
        return newest().groups().getLast().offset();
    }

    private PointOutcome takeNow() {
        return broker.await(points.takeNow(18_000));
    }

    private void assertWaitsFor(RestorePointBlockedReason.Cause cause, String text) {
        assertThat(takeNow()).isEqualTo(new PointOutcome.Late(new RestorePointBlockedReason(cause, text)));
        assertThat(points.status().delayMsBy(cause)).isGreaterThan(15_000);
    }

    @Test
    void aPointIsNeverAheadOfTheUploadsOrOlderThanTheirIntervalAndCostsFewOfThem() {
        for (int minute = 0; minute < 45; minute++) {
            work(1);
            broker.pass(MINUTE_MS);
            assertThat(savedOffset())
                    .isLessThanOrEqualTo(broker.pointer().extent().endOffset());
            assertThat(broker.wallMs() - backup().offsetsMs()).isLessThanOrEqualTo(15 * MINUTE_MS);
        }

        assertThat(broker.objects()).hasSize(4);
        assertThat(RestoreRig.keys(broker, POINTS, "")).hasSize(3);
        assertThat(RestoreRig.keys(broker, BackupObjectKeys.GROUPS.prefix("cluster"), ""))
                .isEmpty();
    }

    @Test
    void earlierPointsAndBackupsOfTheMetadataCostTheNextOneNothing() {
        Runnable change = () -> {
            broker.alter("retention.bytes=" + (1_000_000 + broker.image().index()));
            work(1);
            assertThat(takeNow()).isInstanceOf(PointOutcome.Saved.class);
        };

        Growth.assertNone(12, step -> change.run(), () -> RestoreRig.backupCosts(broker, change));
    }

    @Test
    void manyOffsetsGoThroughATemporaryFile(@TempDir Path root) throws IOException {
        Path directory = root.resolve("logs");
        directories.addAll(List.of(root.resolve("failed"), directory));
        metadata = "m".repeat(2_000);
        IntStream.range(0, 1_000).forEach(group -> committed.put("group-" + group, group % 4L));
        assertThat(takeNow()).isEqualTo(new PointOutcome.Late(RestorePointBlockedReason.DISK));

        Files.createDirectory(directory);

        assertThat(((PointOutcome.Saved) takeNow()).groupCount()).isEqualTo(1_001);
        // The partition ends at 2.
        assertThat(newest().groups())
                .isEqualTo(shards().join().getFirst().offsets().stream()
                        .map(offset -> offset.upTo(2))
                        .toList());
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void noPointIsSavedWithoutAPageThatHasFailedWithAnError(@TempDir Path directory) {
        directories.add(directory);
        metadata = "m".repeat(2_000);
        IntStream.range(0, 1_000).forEach(group -> committed.put("group-" + group, 1L));
        beforeSpill = () -> {
            beforeSpill = () -> {};
            throw new InternalError("the first attempt fails");
        };

        assertThat(takeNow()).isEqualTo(new PointOutcome.Late(RestorePointBlockedReason.DISK));
        assertThat(takeNow()).isInstanceOf(PointOutcome.Saved.class);
        assertThat(newest().groups()).hasSize(1_001);
    }

    @Test
    void aDraftKeepsNothingOfEachGroup() {
        ClusterImage image = broker.image();
        var shard = new PartitionId(
                image.topic(InternalTopic.OFFSETS.topicName()).orElseThrow().id(), 0);
        RestorePointBuilder draft = new RestorePointBuilder();
        draft.advance(image);

        Growth.assertNone(
                10,
                step -> {
                    var offset = BackedUpGroupOffset.atOffset("group-" + (1_000 + step), ORDERS, step, "");
                    draft.onResponse(new RestorePointBuilder.PartitionResponse(
                            shard, List.of(offset), Set.of(), 0, 0, 0, Optional.of("group-" + (1_001 + step))));
                    assertThat(draft.takeGroupOffsets()).containsExactly(offset);
                },
                () -> Map.of("objects", ReachableObjects.count(draft, image)));
    }

    @Test
    void aChangeOfAnOffsetOrOfItsMetadataAloneIsSaved() {
        committed.put("stage", 1L);
        broker.pass(MINUTE_MS);
        assertThat(savedOffset()).isEqualTo(1);

        metadata = "changed";
        broker.pass(MINUTE_MS);
        assertThat(newest().groups().getFirst().metadata()).isEqualTo("changed");
    }

    @Test
    void anIdleClusterWritesNothingAndItsPointDoesNotAge() {
        broker.store.calls.clear();
        broker.pass(5 * MINUTE_MS);

        assertThat(broker.store.calls).noneMatch(call -> call.contains(POINTS));
        assertThat(broker.wallMs() - points.status().timeMs()).isLessThan(MINUTE_MS);
    }

    @Test
    void aClusterWithOnlyARegistryWritesNoFirstPoint() {
        committed.clear();
        broker.deleteTopic();
        broker.pass(MINUTE_MS);
        broker.store.objects.keySet().removeIf(key -> key.startsWith(POINTS));

        assertThat(takeNow()).isInstanceOf(PointOutcome.Saved.class);
        assertThat(RestoreRig.keys(broker, POINTS, "")).isEmpty();
    }

    @Test
    void aNewGroupDoesNotWaitForTheUploadInterval() {
        work(1);
        committed.put("audit", 1L);
        broker.pass(MINUTE_MS);

        assertThat(newest().groups()).extracting(BackedUpGroupOffset::offset).containsExactly(1L, 3L);
    }

    @Test
    void anOperatorsPointHasAllThatCameBeforeTheCallEvenIfAnotherWasUnderWay() {
        broker.store.refuses = call -> call.startsWith("put");
        work(1);
        assertWaitsFor(RestorePointBlockedReason.Cause.UPLOAD, "records are not uploaded yet in orders-0");
        assertThat(savedOffset()).isEqualTo(2);

        work(1);
        broker.alter("retention.bytes=77777");
        broker.store.refuses = call -> false;

        assertThat(takeNow()).isInstanceOf(PointOutcome.Saved.class);
        assertThat(savedOffset()).isEqualTo(4);
        assertThat(broker.pointer().extent().endOffset()).isEqualTo(4);
        assertThat(backup().image().topic("orders").orElseThrow().configs()).containsEntry("retention.bytes", "77777");
        assertThat(points.status().blockedReason()).isEmpty();
    }

    @Test
    void thePointComesAfterItsSchemasAndItsMetadata() {
        work(1);
        schemas = CompletableFuture.failedFuture(new IllegalStateException("the registry has no leader"));
        assertThat(takeNow()).isEqualTo(new PointOutcome.Late(RestorePointBlockedReason.SCHEMAS));

        schemas = completedFuture(null);
        broker.alter("retention.bytes=77777");
        broker.store.refuses = call -> call.startsWith("put") && call.contains("/metadata/");

        assertThat(takeNow()).isEqualTo(new PointOutcome.Late(RestorePointBlockedReason.STORE));
        assertThat(savedOffset()).isEqualTo(2);
    }

    @Test
    void aDeposedCoordinatorIsNotBelieved() {
        coordinatorEpoch = -1;

        assertWaitsFor(RestorePointBlockedReason.Cause.COORDINATOR, "no coordinator answers for __consumer_offsets-0");
    }

    @Test
    void theOffsetsOfATransactionWhoseMarkerIsLateAreWaitedFor() {
        broker.write(1);
        pending = Set.of(new PendingTransaction(7, 1));

        assertWaitsFor(RestorePointBlockedReason.Cause.TRANSACTION, "a transaction is open in __consumer_offsets-0");

        committed.put("stage", 3L);
        pending = Set.of();
        broker.pass(5_000);
        assertThat(savedOffset()).isEqualTo(3);
    }

    @Test
    void aGroupThatIsAlwaysInATransactionHoldsNoPointUp() {
        pending = Set.of(new PendingTransaction(7, 1));
        CompletableFuture<PointOutcome> point = points.takeNow(18_000);
        broker.pass(1_000);
        assertThat(point).isNotDone();

        pending = Set.of(new PendingTransaction(7, 2));

        assertThat(broker.await(point)).isInstanceOf(PointOutcome.Saved.class);
    }

    @Test
    void aPartitionWithoutALeaderIsNamed() {
        broker.dropDisk();

        assertWaitsFor(RestorePointBlockedReason.Cause.LEADER, "no leader answers for orders-0");
    }

    @Test
    void theTailOfADeletedTopicIsWaitedFor() {
        broker.store.refuses = call -> call.startsWith("put") && call.contains(".log");
        work(1);
        broker.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));

        assertWaitsFor(
                RestorePointBlockedReason.Cause.UPLOAD,
                "records are not uploaded yet in " + broker.image().nameOf(ORDERS));
    }

    @Test
    void aTopicWithoutUploadsHoldsNoPointUp() {
        broker.alter("remote.log.copy.disable=true");
        work(1);

        assertThat(takeNow()).isInstanceOf(PointOutcome.Saved.class);
        assertThat(newest().ends()).isEmpty();
    }

    @Test
    void aQueuesStartIsReadAfterThePositionOfItsRedrives() {
        AtomicLong readCount = new AtomicLong();
        queue = () -> List.of(
                BackedUpGroupOffset.ofQueue("jobs", ORDERS, readCount.incrementAndGet(), OptionalInt.of(0)),
                BackedUpGroupOffset.ofQueue("jobs", ORDERS, readCount.get(), OptionalInt.empty()));

        takeNow();

        assertThat(newest().queues()).extracting(BackedUpGroupOffset::isStart).containsExactly(false, true);
        assertThat(newest().queues()).extracting(BackedUpGroupOffset::offset).containsExactly(1L, 2L);
    }

    @Test
    void anOpenTransactionIsNamedAndRecordsThatAreLostMeanwhileAreNotWaitedFor() {
        RestorePointBuilder draft = new RestorePointBuilder();
        for (int turn = 0; turn < 4; turn++) {
            draft.advance(broker.image());
            draft.queries()
                    .get(RestoreRig.SELF)
                    .forEach(asked -> draft.onResponse(new RestorePointBuilder.PartitionResponse(
                            asked.partition(), List.of(), Set.of(), 0, 2, 9, Optional.empty())));
        }
        assertThat(draft.blockedReason())
                .contains(new RestorePointBlockedReason(
                        RestorePointBlockedReason.Cause.TRANSACTION, "a transaction is open in orders-0"));

        draft.onResponse(
                new RestorePointBuilder.PartitionResponse(ORDERS, List.of(), Set.of(), 0, 2, 2, Optional.empty()));

        assertThat(draft.advance(broker.image())).isEqualTo(RestorePointBuilder.Step.COMPLETE);
    }

    @Test
    void aRestoreRaisesExpiredOffsetsAndReadsNewPartitionsWhole() {
        OffsetRestorePlan plan = planWith(5, 9);

        assertThat(plan.groups().get("stage"))
                .extracting(BackedUpGroupOffset::offset)
                .containsExactly(5L, 5L);
        assertThat(plan.atRisk()).isEmpty();
    }

    @Test
    void aRestoreNamesTheGroupsIfTheBucketHasLostRecordsOfThePoint() {
        assertThat(planWith(0, 1).atRisk()).singleElement().asString().contains("stage", "orders");
    }

    private OffsetRestorePlan planWith(long startOffset, long endOffset) {
        RemoteExtent extent = new RemoteExtent(false, startOffset, endOffset, 1, 1, 1, List.of());
        return new OffsetRestorePlan(
                backup(),
                new ClusterRestorePlan(backup().image(), List.of(), broker.wallMs(), Map.of()).topics(),
                new TreeMap<>(Map.of(ORDERS, extent, new PartitionId(ORDERS.topic(), 1), extent)));
    }

    @Test
    void verifyingFindsADamagedPointAndAnOperatorsPointReplacesIt() throws ObjectStoreException {
        assertThat(verify().getBackupCount()).isEqualTo(2);
        String key = RestoreRig.keys(broker, POINTS, "").getLast();
        broker.store.objects.get(key)[12]++;
        assertThat(verify().getProblemsList()).singleElement().asString().contains(key, "damaged");

        takeNow();

        assertThat(verify().getProblemsList()).isEmpty();
    }

    @Test
    void verifyingMissesTheMetadataAndAnOperatorsPointSavesThemAgain() throws ObjectStoreException {
        broker.store.objects.keySet().removeIf(key -> key.contains("/metadata/"));
        assertThat(verify().getProblemsList()).singleElement().asString().contains("no backup of the metadata");

        takeNow();

        assertThat(verify().getProblemsList()).isEmpty();
    }

    private VerifyStorageResponse verify() throws ObjectStoreException {
        return new BucketVerifier(
                        RestoreRig.bucket(broker).store(),
                        new BucketVerifierMetadataView(broker::image, () -> completedFuture(null)),
                        broker::nowMs)
                .verify(Optional.empty(), VerifyStorageRequest.getDefaultInstance());
    }
}
