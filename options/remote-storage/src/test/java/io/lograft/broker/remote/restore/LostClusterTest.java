package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.TestTasks.inTask;
import static io.lograft.broker.remote.TieredBroker.ORDERS;
import static io.lograft.broker.remote.TieredBroker.range;
import static io.lograft.broker.remote.restore.RestoreRig.keys;
import static io.lograft.broker.remote.restore.RestoreRig.upload;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.BlockedUser;
import io.lograft.broker.Founding;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.backup.ClusterBackupRuntime;
import io.lograft.broker.remote.backup.GroupOffsetsForBackup;
import io.lograft.broker.remote.backup.SchemaBackupWriter;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.BucketLeaseKey;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.format.SchemaRegistryBackupFile;
import io.lograft.broker.remote.task.ClusterTaskRunner;
import io.lograft.broker.service.offset.OffsetLookupQuery.Position;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.RestoreStep;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.metadata.setting.EarliestResetPeriod;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.model.EpochStart;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.InternalTopic;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.proto.v1.RestoreClusterResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster "second" is restored from the backup of "cluster". */
final class LostClusterTest {
    private static final String URL = "s3://bucket/shop";
    private static final SchemaRegistryBackupFile SCHEMAS =
            new SchemaRegistryBackupFile(2, ByteBuffer.wrap(new byte[] {1, 2, 3}));
    private static final long FLOOR = 2 * OffsetGaps.STEP;
    private static final SettingsOwner BILLING = SettingsOwner.group("billing");

    private final TieredBroker original = RestoreRig.tiered();
    private final TieredBroker second = RestoreRig.tiered();
    private final Map<String, Long> offsets = new TreeMap<>();

    private final List<SchemaRegistryBackupFile> schemas = new ArrayList<>();
    private final Map<String, ErrorCode> refusals = new TreeMap<>();
    private CleanupConfig cleanup = TieredBroker.KEEPING_ALL;

    @BeforeEach
    void backUpAndStartAnEmptyCluster() {
        RestoreRig.backUp(
                original,
                List.of(
                        new GroupOffsetsForBackup(
                                BackupObjectKeys.GROUPS,
                                0,
                                0,
                                List.of(
                                        BackedUpGroupOffset.atOffset("billing", ORDERS, 70, ""),
                                        BackedUpGroupOffset.atOffset("ahead", ORDERS, 900, "")),
                                Set.of()),
                        new GroupOffsetsForBackup(
                                BackupObjectKeys.QUEUES,
                                0,
                                0,
                                List.of(BackedUpGroupOffset.atOffset("jobs", ORDERS, 80, "")),
                                Set.of())));
        backUpSchemas(original);
        original.submit(new MetadataCommand.AlterAccess(List.of(new BlockedUser("mallory")), List.of()));
        original.submit(new MetadataCommand.AlterSettings(
                BILLING, new TreeMap<>(Map.of("share.auto.offset.reset", "earliest")), new TreeSet<>(), false));
        upload(original, 150);
        original.deleteRecords(30);
        original.reelect();
        original.pass(3_000);

        second.dropDisk();
        second.continueWith(List.of(
                Founding.record("second"),
                second.image().broker(RestoreRig.SELF).orElseThrow().toRecord()));
        second.store.objects.putAll(original.store.objects);
    }

    private static void backUpSchemas(TieredBroker broker) {
        new SchemaBackupWriter<>(
                        RestoreRig.backupContext(broker),
                        () -> Optional.of(SCHEMAS),
                        () -> CompletableFuture.completedFuture(null),
                        state -> state)
                .start();
    }

    private ClusterRestore restore() {
        GroupOffsetRestorer coordinators = new GroupOffsetRestorer() {
            @Override
            public void commit(String group, List<BackedUpGroupOffset> saved) {
                if (refusals.containsKey(group)) {
                    throw new RequestFailedException(refusals.get(group), "it is refused");
                }
                offsets.put(group, saved.isEmpty() ? -1 : saved.getFirst().offset());
            }

            @Override
            public void start(String queue, List<BackedUpGroupOffset> saved) {
                commit("queue " + queue, saved);
            }
        };
        return new ClusterRestore(
                RestoreRig.context(second), Optional.of(URL), cleanup, coordinators, (saved, jumpCount) -> {
                    if (refusals.containsKey("schemas")) {
                        return CompletableFuture.failedFuture(
                                new RequestFailedException(refusals.get("schemas"), "an id is taken"));
                    }
                    schemas.add(saved);
                    return CompletableFuture.completedFuture(null);
                });
    }

    private RestoreClusterResponse run(RestoreClusterRequest.Builder request) {
        RestoreClusterResponse answer = RestoreRig.outcome(
                second,
                restore()
                        .run(
                                request.build(),
                                put -> CompletableFuture.completedFuture(
                                        second.submit(new MetadataCommand.AlterAccess(put, List.of())))));
        second.pass(3_000);
        return answer;
    }

    private static RestoreClusterRequest.Builder from(String url) {
        return RestoreClusterRequest.newBuilder().setUrl(url).setExecute(true);
    }

    private void assertRestored() {
        assertThat(second.offset(new Position.Earliest())).isEqualTo(30);
        assertThat(second.readFrom(30)).isEqualTo(range(30, 150));
        assertThat(offsets).hasSize(3).containsEntry("billing", 70L).containsEntry("queue jobs", 80L);
        // Once the gap is uploaded, an offset in it is as good as the one before it.
        assertThat(offsets.get("ahead")).isIn(150L, 900L);
        assertThat(second.image().access().values()).containsExactly(new BlockedUser("mallory"));
        assertThat(second.image().settings(BILLING)).hasSize(1);
        assertThat(second.image().remote().isBeingRestored()).isFalse();
    }

    private MetadataCommand allocation() {
        return new MetadataCommand.AllocateProducerIds(new BrokerRef(RestoreRig.SELF, 1), 1_000);
    }

    @Test
    void theQueueOfADeletedTopicComesBackAndItsOffsetsReturnWithTheTopic() {
        original.submit(new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        original.pass(5_000);
        second.store.objects.putAll(original.store.objects);

        RestoreClusterResponse answer = run(from(URL));

        assertThat(answer.getQueueCount()).isOne();
        assertThat(offsets).isEqualTo(Map.of("queue jobs", -1L));
        assertThat(answer.getNotesList())
                .anyMatch(note ->
                        note.contains("with the offsets of ahead, billing, jobs, run: lograft topic restore orders"));

        RecordedOffsets coordinators = new RecordedOffsets();
        TopicRestore topics = new TopicRestore(RestoreRig.context(second), coordinators);
        var restored = RestoreRig.outcome(second, topics.restore("orders", Optional.empty(), ""));

        assertThat(coordinators.groups.get("billing"))
                .extracting(BackedUpGroupOffset::offset)
                .containsExactly(70L);
        assertThat(coordinators.queues.get("jobs"))
                .extracting(BackedUpGroupOffset::offset)
                .containsExactly(80L);
        assertThat(restored.getNotesList()).anyMatch(note -> note.endsWith("ahead, billing, jobs"));
    }

    @Test
    void theValuesOfTheLostBrokersFilesAreNeitherRestoredNorMissed() {
        MetadataCommand announcement = new MetadataCommand.AlterSettings(
                SettingsOwner.broker(RestoreRig.SELF),
                new TreeMap<>(Map.of("file.flush.mode", "os", "file.min.insync.replicas", "1")),
                new TreeSet<>(),
                false);
        assertThat(original.submit(announcement).message()).isEmpty();
        original.pass(3_000);
        second.store.objects.putAll(original.store.objects);

        RestoreClusterResponse answer = run(from(URL));

        assertRestored();
        assertThat(answer.getNotesList()).noneMatch(note -> note.contains("single brokers"));
        assertThat(second.image().settings(SettingsOwner.ALL_BROKERS)).doesNotContainKey("file.flush.mode");
    }

    @Test
    void groupsThatAreNewerThanThePointStartAtTheFirstRecord() {
        RestoreClusterResponse answer = run(from(URL));

        EarliestResetPeriod period = second.image()
                .earliestReset(RestoreRig.context(second).clock().wallMs())
                .orElseThrow();
        assertThat(period.topics()).isEmpty();
        assertThat(answer.getNotesList()).contains(period.note());
    }

    private void changeAllBrokers(Map<String, String> settings) {
        var change = new MetadataCommand.AlterSettings(
                SettingsOwner.ALL_BROKERS, new TreeMap<>(settings), new TreeSet<>(), false);
        assertThat(original.submit(change).message()).isEmpty();
        original.pass(3_000);
        second.store.objects.putAll(original.store.objects);
    }

    @Test
    void connectionLimitsAreNamedButNotRestored() {
        changeAllBrokers(Map.of(
                "max.connections", "5",
                "max.connections.per.ip", "0",
                "max.connections.per.ip.overrides", "192.0.2.1:9",
                "max.connection.creation.rate", "1",
                "log.retention.ms", "-1"));

        RestoreClusterResponse answer = run(from(URL));

        assertRestored();
        assertThat(second.image().settings(SettingsOwner.ALL_BROKERS))
                .containsOnlyKeys("log.retention.ms", GroupSettingTable.EARLIEST_RESET.key());
        assertThat(answer.getNotesList())
                .anyMatch(note -> note.contains("connection limits") && note.contains("overrides=192.0.2.1:9"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void flushModeQuorumComesBackEvenOnOneBroker(boolean isDefault) {
        if (!isDefault) {
            original.alter("flush.mode=quorum");
        }
        changeAllBrokers(Map.of("flush.mode", isDefault ? "quorum" : "os"));

        run(from(URL));
        second.write(3);

        TopicImage topic = second.image().topic("orders").orElseThrow();
        assertThat(topic.flushMode()).isEqualTo(FlushMode.QUORUM);
        assertThat(topic.partitions().getFirst().commitMode()).isEqualTo(FlushMode.COMMIT);
        assertThat(second.readFrom(FLOOR)).isEqualTo(range(FLOOR, FLOOR + 3));
    }

    @Test
    void thePlanChangesNothing() {
        List<MetadataRecord> before = second.image().toRecords();

        RestoreClusterResponse plan = run(from(URL).setExecute(false));

        assertThat(plan.getTopics(0).getNewestEndMs())
                .isEqualTo(original.pointer().extent().uploadedMs());
        assertThat(plan.getGroupCount()).isEqualTo(2);
        assertThat(second.image().toRecords()).isEqualTo(before);
        assertThat(second.store.calls).noneMatch(call -> call.startsWith("put") || call.startsWith("delete"));
    }

    @Test
    void everythingComesBackAndNoProducerIdIsUsedTwice() {
        original.submit(allocation());

        run(from(URL));

        assertRestored();
        assertThat(second.image().nextProducerId())
                .isGreaterThan(original.image().nextProducerId());
    }

    @Test
    void aReaderThatKeptALostOffsetGetsAllNewRecords() {
        run(from(URL));
        second.write(80);

        assertThat(second.readFrom(200)).isEqualTo(range(FLOOR, FLOOR + 80));

        second.pass(10_000);
        second.loseDisk();
        second.pass(3_000);
        assertThat(second.readFrom(200)).as("from the bucket").isEqualTo(range(FLOOR, FLOOR + 80));
    }

    @Test
    void aSecondRestoreOfTheSameBackupPassesTheOffsetsOfTheFirst() {
        run(from(URL));
        second.write(5);
        second.dropDisk();
        second.continueWith(List.of(
                Founding.record("third"),
                second.image().broker(RestoreRig.SELF).orElseThrow().toRecord()));

        run(from(URL + "/cluster"));
        second.write(3);

        assertThat(second.readFrom(FLOOR + 5)).isEqualTo(range(2 * FLOOR, 2 * FLOOR + 3));
    }

    @Test
    void aRestorePassesTheOffsetsOfARestoreOfFilesThatNoBackupHas() {
        ClusterImage copy = original.image()
                .apply(
                        original.image().index() + 1,
                        List.of(new MetadataRecord.CopyRestoreRecord(1, 42, 9, 1, 1, 1, 0)));
        startLease(original.image());
        original.pass(3_000);
        startLease(copy);
        original.pass(3_000);
        second.store.objects.putAll(original.store.objects);

        run(from(URL));

        assertThat(second.image().gapsOf(ORDERS).floor()).isEqualTo(2 * FLOOR);
    }

    private void startLease(ClusterImage image) {
        BrokerRef self = image.broker(RestoreRig.SELF).orElseThrow().ref();
        BucketLease lease = new BucketLease(() -> self, () -> image, original.loop(), Duration.ofMinutes(1), 0);
        new ClusterTaskRunner(self.id(), () -> image, original.loop(), BrokerMetrics.NONE)
                .start(lease.renewal(RestoreRig.bucket(original).store()));
    }

    @Test
    void aClusterThatHasOnlySchemasIsRestored() {
        backUpAClusterWithOnlySchemas();

        assertThat(RestoreRig.findings(run(from(URL)).getNotesList())).isEmpty();

        assertThat(schemas).containsExactly(SCHEMAS);
        assertThat(second.image().remote().origin().orElseThrow().isComplete()).isTrue();
    }

    @Test
    void aBrokerWithAnOldCopyOfTheRegistrySavesNothingUntilItHasCaughtUp() {
        AtomicReference<SchemaRegistryBackupFile> copy =
                new AtomicReference<>(new SchemaRegistryBackupFile(1, ByteBuffer.allocate(1)));
        List<String> saved = keys(original, BackupObjectKeys.SCHEMAS.prefix("cluster"), "");
        SchemaBackupWriter<SchemaRegistryBackupFile> successor = new SchemaBackupWriter<>(
                RestoreRig.backupContext(original),
                () -> Optional.of(copy.get()),
                () -> copy.get().equals(SCHEMAS)
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(new IllegalStateException("the leader does not answer")),
                state -> state);
        successor.start();
        original.pass(10_000);
        assertThat(keys(original, BackupObjectKeys.SCHEMAS.prefix("cluster"), ""))
                .isEqualTo(saved);
        assertThat(successor.overdueMs()).isGreaterThan(5_000);

        copy.set(SCHEMAS);
        original.pass(5_000);

        assertThat(keys(original, BackupObjectKeys.SCHEMAS.prefix("cluster"), ""))
                .hasSize(saved.size() + 1);
        assertThat(successor.overdueMs()).isZero();
    }

    @Test
    void thePlanSaysSoIfARegistryHasNoBackup() {
        backUpAClusterWithOnlySchemas();
        lose(key -> key.startsWith(BackupObjectKeys.SCHEMAS.prefix("cluster")));

        assertThat(run(from(URL).setExecute(false)).getNotesList())
                .singleElement()
                .asString()
                .contains("no backup of the schemas");
    }

    @Test
    void topicsThatValidateRecordsAreNamedIfNoSchemaIsRestored() {
        original.alter("value.schema.validation=id");
        original.pass(3_000);
        second.store.objects.putAll(original.store.objects);
        lose(key -> key.startsWith(BackupObjectKeys.SCHEMAS.prefix("cluster")));

        assertThat(run(from(URL)).getNotesList())
                .anyMatch(note -> note.contains("validate") && note.endsWith(": orders"));
    }

    private void backUpAClusterWithOnlySchemas() {
        TieredBroker registry = RestoreRig.tiered();
        registry.dropDisk();
        registry.continueWith(List.of(
                Founding.record("cluster"),
                registry.image().broker(RestoreRig.SELF).orElseThrow().toRecord()));
        registry.submit(new MetadataCommand.CreateTopic(
                new TopicId(8, 1),
                InternalTopic.SCHEMAS.topicName(),
                1,
                1,
                new TreeMap<>(),
                new TopicDefaults(1, 1, 1, FlushMode.COMMIT),
                0,
                true,
                false,
                false));
        RestoreRig.backUp(registry, List.of());
        backUpSchemas(registry);
        registry.pass(3_000);
        second.store.objects.clear();
        second.store.objects.putAll(registry.store.objects);
    }

    @Test
    void schemasThatCannotBeRestoredLeaveTheClusterEmpty() {
        List<MetadataRecord> before = second.image().toRecords();
        refusals.put("schemas", ErrorCode.RESTORE_FAILED);

        assertThatThrownBy(() -> run(from(URL))).hasMessage("an id is taken");

        assertThat(second.image().toRecords()).isEqualTo(before);
    }

    @Test
    void anInterruptedRestoreContinues() {
        for (var step : List.of(RestoreStep.Adopt.class, RestoreStep.Create.class, RestoreStep.Finish.class)) {
            second.dropsCommand = command ->
                    command instanceof MetadataCommand.RestoreFromStorage restore && step.isInstance(restore.step());
            assertThatThrownBy(() -> run(from(URL))).hasMessageContaining("has died");
            second.pass(1_000);
        }
        second.dropsCommand = command -> false;
        assertThat(schemas).containsExactly(SCHEMAS);

        run(from(URL));

        assertRestored();
    }

    @Test
    void aRestoredClusterHasItsSourcesPointAndSchemasUntilItHasSavedItsOwn() {
        run(from(URL));

        LoadedClusterBackup backup = RestoreRig.backupOf(second, "second");

        assertThat(backup.point().content().orElseThrow().queues())
                .extracting(BackedUpGroupOffset::offset)
                .containsExactly(80L);
        assertThat(backup.schemas()).contains(SCHEMAS);
        assertThat(backup.lastKnownRestore()).contains("cluster");
    }

    @Test
    void aRestoreSucceedsOnlyOnceTheBucketHasItsResult() {
        second.store.refuses = call -> call.startsWith("put " + BackupObjectKeys.ofCluster("second"));
        assertThatThrownBy(() -> run(from(URL))).hasMessageStartingWith("the cluster is restored, but has no backup");
        second.store.refuses = call -> false;

        assertThat(run(from(URL)).getWasComplete()).isTrue();

        ClusterImage saved = RestoreRig.backupOf(second, "second").image();
        assertThat(saved.topic("orders")).isPresent();
    }

    @Test
    void aCompleteRestoreIsNotRepeated() {
        run(from(URL));
        second.deleteTopic();
        second.pass(40_000);

        assertThat(run(from(URL)).getWasComplete()).isTrue();
        assertThat(second.image().topics()).isEmpty();
    }

    @Test
    void besideTheOriginalNeitherDeletesTheOthersObjects() {
        List<String> originals = keys(second, "cluster/", "");
        run(from(URL));
        upload(second, 50);
        List<String> seconds = keys(second, "second/", "");
        seconds.forEach(key -> original.store.objects.put(key, second.store.objects.get(key)));

        second.deleteRecords(FLOOR + 40);
        second.pass(90_000);
        second.deleteTopic();
        second.pass(60_000);
        original.deleteTopic();
        original.pass(60_000);

        assertThat(keys(second, "cluster/", "")).isEqualTo(originals);
        assertThat(keys(second, "second/" + ORDERS.topic(), "")).isEmpty();
        assertThat(keys(original, "second/", "")).isNotEmpty().isEqualTo(seconds);
    }

    @Test
    void aRestoredClusterWithFewPagesNeedsNoManifestOrPageOfTheOriginal() {
        assertThat(keys(second, "cluster/", ".page")).isNotEmpty();
        run(from(URL));

        second.store.objects.keySet().removeIf(key -> key.startsWith("cluster/") && !key.endsWith(".log"));
        second.reelect();

        assertRestored();
    }

    /** Returns the pages that the restored cluster has not copied. */
    private List<RemoteObject> restoreWithManyPages() {
        upload(original, 650);
        original.pass(10_000);
        second.store.objects.clear();
        second.store.objects.putAll(original.store.objects);
        run(from(URL));
        return second.manifest().entries().stream()
                .filter(entry -> entry.isPage() && entry.key().startsWith("cluster/"))
                .toList();
    }

    @Test
    void uploadsContinueAfterTheOriginalHasDeletedAPageAndItsObjects() {
        RemoteObject page = restoreWithManyPages().getFirst();
        lose(key -> key.startsWith("cluster/")
                && RemoteObjectKeys.parse(key)
                        .filter(name -> name.number() < page.nextOffset())
                        .isPresent());
        second.deleteRecords(page.baseOffset());
        second.pass(10_000);
        second.store.calls.clear();

        upload(second, 20);
        second.pass(20_000);

        assertThat(second.manifest().entries().getFirst()).isEqualTo(page);
        assertThat(second.pointer().extent().endOffset()).isEqualTo(second.log().logEndOffset());
        assertThat(second.store.calls).as("further searches").noneMatch(call -> call.startsWith("list cluster/"));
    }

    @Test
    void aRebuildThatTheStoreDidNotAnswerDoesNotUseUpTheDailyOne() {
        RemoteObject page = restoreWithManyPages().getFirst();
        lose(page.key()::equals);
        second.store.refuses = call -> call.startsWith("list cluster/");
        assertThat(second.readFrom(page.baseOffset())).isEmpty();
        second.pass(10_000);
        assertThat(second.store.calls).anyMatch(second.store.refuses);

        second.store.refuses = call -> false;
        second.pass(10_000);
        second.readFrom(page.baseOffset());
        second.pass(5_000);

        assertThat(second.readFrom(30)).isEqualTo(range(30, 800));
    }

    @Test
    void aLostPageOfTheOriginalIsReplacedByItsObjects() {
        RemoteObject page = restoreWithManyPages().getFirst();
        lose(page.key()::equals);

        second.readFrom(page.baseOffset());
        second.pass(5_000);

        assertThat(second.readFrom(30)).isEqualTo(range(30, 800));
    }

    @Test
    void aLostPageOfPagesStopsNeitherKindOfRestore() {
        upload(original, 650);
        original.pass(10_000);
        RemoteObject lost = original.downloads()
                .nestedPages(original.pointer().manifestKey())
                .join()
                .getLast();
        original.store.objects.remove(lost.key());
        second.store.objects.clear();
        second.store.objects.putAll(original.store.objects);

        ManifestPointerRecovery recovery = ManifestPointerRecovery.of(original.image(), RestoreRig.bucket(original));
        run(from(URL));
        second.readFrom(lost.baseOffset());
        second.pass(5_000);

        assertThat(recovery.image().remote().log(ORDERS)).isEqualTo(original.pointer());
        assertThat(second.readFrom(30)).isEqualTo(range(30, 800));
    }

    @Test
    void aRebuildTakesTheOriginalsPagesWithoutOpeningTheirObjects() {
        List<RemoteObject> inherited = restoreWithManyPages();
        lose(key -> key.startsWith("second/") && key.endsWith(".manifest"));
        second.store.calls.clear();

        second.reelect();
        second.pass(10_000);

        long opened = second.store.calls.stream()
                .filter(call -> call.startsWith("get cluster/") && call.endsWith(".log"))
                .distinct()
                .count();
        assertThat(inherited).isNotEmpty();
        assertThat(opened).isLessThan(10);
        assertThat(second.manifest().entries()).containsAll(inherited);
        assertThat(second.readFrom(30)).isEqualTo(range(30, 800));
    }

    @Test
    void aLostPageKeepsOnlyItsOwnKeysFromTheCleanupAfterATakeOver() {
        RemoteObject page = restoreWithManyPages().getFirst();
        String unnamed = new RemoteObjectKeys(RemoteObjectKeys.ofPartition("cluster", ORDERS), 0)
                .key(RemoteObjectKeys.PAGE, page.baseOffset(), 1);
        second.store.objects.put(unnamed, second.store.objects.remove(page.key()));
        run(from(URL).setTakeOver(true));

        sweepAfterTheTakeOver();

        assertThat(keys(second, "cluster/", ".manifest")).isEmpty();
        assertThat(second.store.objects).containsKey(unnamed);
    }

    @Test
    void aSecondRestoreDoesNotCountInheritedObjectsAsVerified() {
        run(from(URL));
        RestoreBucketLister bucket = RestoreRig.bucket(second);

        RestoreManifestSelection selection = inTask(() -> RestoreManifestSelection.select(
                bucket, bucket.listAll(RemoteObjectKeys.ofPartition("second", ORDERS))));

        assertThat(selection.chosen().orElseThrow().isVerified()).isFalse();
    }

    @Test
    void afterATakeOverTheOriginalsObjectsGoAsTheyExpire() {
        run(from(URL));
        assertThat(run(from(URL).setTakeOver(true)).getIsTakenOver()).isTrue();
        lose(key -> key.startsWith(BackupObjectKeys.ofCluster("second")));
        second.deleteRecords(100);
        startTakeOverCleanup(10_000);
        List<String> before = keys(second, "cluster/", "");
        second.pass(10_000);
        assertThat(keys(second, "cluster/", ""))
                .as("while this cluster has no backup")
                .isEqualTo(before);

        RestoreRig.backUp(second, List.of());
        second.pass(70_000);

        assertThat(keys(second, "cluster/", ""))
                .isEqualTo(keys(original, "cluster/", ".log").stream()
                        .filter(key -> RemoteObjectKeys.parse(key).orElseThrow().number() >= 100)
                        .toList());
        assertThat(second.readFrom(100)).isEqualTo(range(100, 150));
        second.deleteTopic();
        second.pass(60_000);
        assertThat(keys(second, "cluster/", "")).isEmpty();
    }

    @Test
    void aTakeOverKeepsTheLeasesThatLeadToAnEarlierCluster() {
        run(from(URL).setTakeOver(true));
        String link = new BucketLeaseKey("cluster", 1, RestoreRig.SELF, 1, "process", "earlier").key();
        String other = new BucketLeaseKey("cluster", 2, RestoreRig.SELF, 1, "process", "").key();
        second.store.objects.putAll(Map.of(link, new byte[1], other, new byte[1]));

        sweepAfterTheTakeOver();

        assertThat(keys(second, BucketLeaseKey.prefix("cluster"), "")).containsExactly(link);
    }

    @Test
    void theCleanupAfterATakeOverWaitsWhileDeletionsArePaused() {
        run(from(URL).setTakeOver(true));
        List<String> before = keys(second, "cluster/", "");
        second.pauseDeletions();
        sweepAfterTheTakeOver();
        assertThat(keys(second, "cluster/", "")).isEqualTo(before);

        second.resumeDeletions();
        second.pass(10_000);
        assertThat(keys(second, BackupObjectKeys.ofCluster("cluster"), "")).isEmpty();
    }

    @Test
    void aJumpOfAllClocksDoesNotShortenTheDelayOfATakeOver() {
        run(from(URL).setTakeOver(true));
        RestoreRig.backUp(second, List.of());
        startTakeOverCleanup(60_000);
        List<String> before = keys(second, "cluster/", "");

        second.clockAheadMs = 86_400_000;
        second.pass(50_000);

        assertThat(keys(second, "cluster/", "")).isEqualTo(before);
        second.pass(10_000);
        assertThat(keys(second, BackupObjectKeys.ofCluster("cluster"), "")).isEmpty();
    }

    @Test
    void aBackupFromBeforeTheRestoreDoesNotReplaceTheOriginals() {
        RestoreRig.backUp(second, List.of());
        second.submit(new MetadataCommand.AlterAccess(List.of(new BlockedUser("early")), List.of()));
        second.pass(3_000);
        assertThat(keys(second, BackupObjectKeys.ofCluster("second"), "")).isNotEmpty();
        second.store.refuses = call -> call.startsWith("put " + BackupObjectKeys.ofCluster("second"));
        assertThatThrownBy(() -> run(from(URL).setTakeOver(true))).hasMessageContaining("has no backup of its own");
        List<String> before = keys(second, "cluster/", "");

        startTakeOverCleanup(0);
        second.pass(5_000);

        assertThat(keys(second, "cluster/", "")).isEqualTo(before);
    }

    @Test
    void theBackupsOfAnUnfinishedRestoreAreBehind() {
        ClusterBackupRuntime backups = RestoreRig.startBackups(second);
        second.submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Begin("cluster", 5)));
        second.pass(20_000);
        assertThat(backups.recency().overdueMs()).isGreaterThan(10_000);

        run(from(URL));
        second.pass(3_000);

        assertThat(backups.recency().overdueMs()).isZero();
    }

    private void lose(Predicate<String> key) {
        assertThat(second.store.objects.keySet().removeIf(key)).isTrue();
    }

    private void startTakeOverCleanup(long delayMs) {
        ClusterTaskRunner tasks = second.newTaskRunner();
        FormerClusterObjectCleaner cleanup = new FormerClusterObjectCleaner(RestoreRig.context(second), delayMs);
        tasks.start(cleanup);
        tasks.tickNow(cleanup);
    }

    private void sweepAfterTheTakeOver() {
        RestoreRig.backUp(second, List.of());
        second.pass(5_000);
        startTakeOverCleanup(0);
        second.pass(5_000);
    }

    @Test
    void aLostManifestIsRebuiltFromTheObjectsAndTheyOutliveATakeOver() {
        lose(key -> key.endsWith(".manifest") || key.endsWith(".page"));

        RestoreClusterResponse report = run(from(URL).setTakeOver(true));
        sweepAfterTheTakeOver();
        upload(second, 10);

        assertThat(RestoreRig.findings(report.getNotesList()))
                .singleElement()
                .asString()
                .contains("orders-0 has no manifest", "to 149");
        assertThat(keys(second, BackupObjectKeys.ofCluster("cluster"), "")).isEmpty();
        assertThat(second.readFrom(30)).hasSize(130).containsAll(range(30, 150));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5, RemoteExtent.EPOCHS_MAX + 3})
    void aRebuiltManifestKnowsWhereEachLeaderEpochBegins(int electionCount) {
        for (int i = 0; i < electionCount; i++) {
            original.reelect();
            upload(original, i % 2 == 0 ? 45 : 1);
        }
        List<EpochStart> epochs = original.pointer().extent().epochs();
        second.store.objects.clear();
        second.store.objects.putAll(original.store.objects);
        lose(key -> key.endsWith(".manifest") || key.endsWith(".page"));

        // The upload of the gap would add an epoch.
        second.dropsCommand = MetadataCommand.CommitRemoteLog.class::isInstance;
        run(from(URL));

        assertThat(second.pointer().extent().epochs()).hasSameSizeAs(epochs).endsWith(epochs.getLast());
        for (EpochStart epoch : epochs) {
            assertThat(second.pointer().extent().endOfEpoch(epoch.epoch()))
                    .isEqualTo(original.pointer().extent().endOfEpoch(epoch.epoch()));
        }
    }

    @Test
    void aRestoreStaysAheadOfAnEarlierOneWhoseClockWasFast() {
        second.clockAheadMs = 3_600_000;
        run(from(URL));
        second.clockAheadMs = 0;
        RestoreRig.backUp(second, List.of());
        second.pass(3_000);
        for (int i = 0; i < 5; i++) {
            second.reelect();
            second.submit(allocation());
        }
        ClusterImage lost = second.image();
        second.dropDisk();
        second.continueWith(List.of(
                Founding.record("third"),
                lost.broker(RestoreRig.SELF).orElseThrow().toRecord()));

        run(from(URL + "/second"));

        assertThat(second.image().topic(ORDERS.topic()).orElseThrow().restoredEpoch())
                .isGreaterThan(lost.partition(ORDERS).orElseThrow().leaderEpoch());
        assertThat(second.image().nextProducerId()).isGreaterThanOrEqualTo(lost.nextProducerId());
    }

    @Test
    void theRestoredClusterRebuildsItsOwnManifestWhileTheOriginalRunsOn() {
        run(from(URL));
        upload(second, 10);
        upload(original, 800);
        second.store.objects.putAll(original.store.objects);
        lose(key -> key.startsWith("second/") && (key.endsWith(".manifest") || key.endsWith(".page")));

        second.reelect();
        second.pass(30_000);

        assertThat(second.objects()).isNotEmpty();
        assertThat(second.readFrom(30)).hasSize(130).containsAll(range(30, 150));
    }

    @Test
    void aTopicKeepsTheFormerDefaultsWhereTheNewOnesWouldDeleteRecords() {
        cleanup = TieredBroker.COMPACTED;

        assertThat(RestoreRig.findings(run(from(URL)).getNotesList()))
                .singleElement()
                .asString()
                .contains("retention.ms=-1");

        assertThat(second.image().topic("orders").orElseThrow().configs())
                .containsEntry("retention.ms", "-1")
                .containsEntry("cleanup.policy", "delete")
                .doesNotContainKey("retention.bytes");
    }

    @Test
    void aDamagedManifestIsRebuiltToo() {
        keys(second, "cluster/", ".manifest")
                .forEach(key -> second.store.objects.get(key)[20]++);

        assertThat(RestoreRig.findings(run(from(URL)).getNotesList()))
                .singleElement()
                .asString()
                .contains("is damaged", "rebuilt");
        assertThat(second.readFrom(30)).isEqualTo(range(30, 150));
    }

    @Test
    void uploadsAfterTheLastManifestThatIsLeftComeBack() {
        Set<String> before = Set.copyOf(second.store.objects.keySet());
        upload(original, 40);
        keys(original, "cluster/", ".log")
                .forEach(key -> second.store.objects.put(key, original.store.objects.get(key)));
        assertThat(second.store.objects.keySet()).hasSizeGreaterThan(before.size() + 1);

        run(from(URL));

        assertThat(second.readFrom(30)).isEqualTo(range(30, 190));
    }

    @Test
    void aSuccessorsUploadsComeBackIfTheOnlyManifestIsOneThatWasNeverCommitted() {
        original.dropsCommand = command -> true;
        upload(original, 5);
        second.store.objects.putAll(original.store.objects);
        original.write(3);
        original.reelect();
        original.dropsCommand = command -> false;
        upload(original, 12);
        keys(original, "cluster/", ".log")
                .forEach(key -> second.store.objects.put(key, original.store.objects.get(key)));

        run(from(URL));

        assertThat(second.readFrom(30)).isEqualTo(range(30, 170));
    }

    @Test
    void anOffsetDoesNotPassRecordsThatWereWrittenAfterItsBackup() {
        lose(key -> key.startsWith(BackupObjectKeys.POINTS.prefix("cluster")));
        RestoreRig.putLegacyBackups(second, "ahead");
        upload(original, 20);
        keys(original, "cluster/" + ORDERS.topic(), "")
                .forEach(key -> second.store.objects.put(key, original.store.objects.get(key)));

        run(from(URL));

        assertThat(offsets).containsEntry("ahead", 150L);
    }

    @Test
    void objectsThatCannotBeUsedAreNotTakenOver() {
        lose(key -> key.endsWith(".manifest") || key.contains("/00000000000000000100-"));
        List<String> before = keys(second, "cluster/", "");

        RestoreClusterResponse report = run(from(URL).setTakeOver(true));
        RestoreClusterResponse again = run(from(URL).setTakeOver(true));
        sweepAfterTheTakeOver();

        assertThat(report.getNotesList()).anyMatch(note -> note.contains("the older objects are not used"));
        assertThat(List.of(report, again)).noneMatch(RestoreClusterResponse::getIsTakenOver);
        assertThat(again.getNotesList()).singleElement().asString().contains("not taken over");
        assertThat(second.readFrom(120)).isEqualTo(range(120, 150));
        assertThat(keys(second, "cluster/", "")).isEqualTo(before);
    }

    @Test
    void anOriginalThatComesBackDoesNotDeleteTheUploadThatItNeverCommitted() {
        original.dropsCommand = command -> true;
        upload(original, 5);
        second.store.objects.putAll(original.store.objects);
        run(from(URL));

        original.alter("remote.log.copy.disable=true");
        original.reelect();
        original.dropsCommand = command -> false;
        original.pass(90_000);
        lose(key -> key.startsWith("cluster/") && !original.store.objects.containsKey(key));

        assertThat(original.pointer().extent().endOffset()).isEqualTo(150);
        assertThat(second.readFrom(30)).isEqualTo(range(30, 155));
    }

    @Test
    void aStoreThatRefusesEveryThirdCallOnlyDelaysIt() {
        AtomicInteger calls = new AtomicInteger();
        second.store.refuses = call -> calls.incrementAndGet() % 3 == 0;
        run(from(URL));
        second.store.refuses = call -> false;
        second.pass(30_000);

        assertRestored();
    }

    @Test
    void aStoreThatStaysDownEndsIt() {
        second.store.refuses = call -> true;

        assertThatThrownBy(() -> run(from(URL)))
                .isInstanceOf(RequestFailedException.class)
                .hasMessageContaining("no answer");
        assertThat(second.store.calls).hasSize(RetryingStore.ATTEMPTS);
    }

    @Test
    void aNameThatCannotBeRestoredIsOnlyANoteButARunningGroupIsNot() {
        refusals.put("billing", ErrorCode.GROUP_NOT_EMPTY);
        assertThatThrownBy(() -> run(from(URL))).hasMessageContaining("the offsets of group billing are not restored");

        refusals.clear();
        refusals.put("queue jobs", ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(RestoreRig.findings(run(from(URL)).getNotesList()))
                .singleElement()
                .asString()
                .contains("queue jobs are not restored");
        assertThat(offsets).containsEntry("billing", 70L);
        assertThat(second.image().remote().isBeingRestored()).isFalse();
    }

    @Test
    void onlyACallerRestoresUsersAndAcls() {
        second.submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Begin("cluster", 5)));
        second.newTaskRunner().start(restore().continuation());
        second.pass(45_000);

        assertThat(second.image().access()).isEmpty();
        assertThat(second.image().remote().isBeingRestored()).isTrue();
        run(from(URL));
        assertRestored();
    }

    @Test
    void theLastUploadOfACompactedTopicIsNotTakenOverWithoutItsManifest() {
        TieredBroker compacted = new TieredBroker("remote.storage.enable=true", "remote.upload.interval.ms=1000");
        compacted.cleanUpBy(TieredBroker.COMPACTED);
        RestoreRig.backUp(compacted, List.of());
        compacted.store.refuses = call -> call.startsWith("delete");
        upload(compacted, 5);
        upload(compacted, 5);
        second.store.objects.clear();
        second.store.objects.putAll(compacted.store.objects);
        lose(compacted.pointer().manifestKey()::equals);

        RestoreClusterResponse report = run(from(URL).setTakeOver(true));

        assertThat(report.getNotesList()).anyMatch(note -> note.contains("a later upload has no manifest"));
        assertThat(report.getIsTakenOver()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void anotherBrokerFinishesWhereverTheFirstHasDied(int stepCount) {
        AtomicInteger steps = new AtomicInteger();
        second.dropsCommand = command -> steps.incrementAndGet() > stepCount;
        assertThatThrownBy(() -> run(from(URL).setTakeOver(true))).hasMessageContaining("has died");
        assertThat(second.image().remote().isBeingRestored()).isTrue();
        second.dropsCommand = command -> false;

        second.newTaskRunner().start(restore().continuation());
        second.pass(45_000);

        assertRestored();
        assertThat(second.image().remote().takenOver()).isEmpty();
    }

    @Test
    void aTopicThatIsNewerThanTheBackupComesFromItsManifest() {
        List<MetadataRecord> records = new ArrayList<>(original.image().toRecords());
        records.removeIf(
                record -> record.key().startsWith("topic/") || record.key().startsWith("remote/"));
        replaceBackup(ClusterImage.empty().apply(1, records));

        assertThat(RestoreRig.findings(run(from(URL)).getNotesList()))
                .singleElement()
                .asString()
                .contains("the backup lacks topic orders");
        assertRestored();
    }

    @Test
    void aNewerTopicWhoseNameIsTakenInTheBackupComesBackUnderAnotherName() {
        TopicId former = new TopicId(9, 9);
        List<MetadataRecord> records = new ArrayList<>(original.image().toRecords());
        records.removeIf(
                record -> record.key().startsWith("topic/") || record.key().startsWith("remote/"));
        replaceBackup(decided(
                ClusterImage.empty().apply(1, records),
                new MetadataCommand.CreateTopic(
                        former, "orders", 1, 1, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false, false)));
        String otherName = "orders-" + ORDERS.topic();

        RestoreClusterResponse report = run(from(URL));

        assertThat(second.image().topic("orders").orElseThrow().id()).isEqualTo(former);
        assertThat(second.image().topic(otherName).map(TopicImage::id)).contains(ORDERS.topic());
        assertThat(second.readFrom(30)).isEqualTo(range(30, 150));
        assertThat(report.getNotesList()).anyMatch(note -> note.contains("comes back as " + otherName));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTopicThatIsDeletedInTheBackupIsNotedIfItHasLaterUploads(boolean hasLaterUploads) {
        ClusterImage deleted = decided(original.image(), new MetadataCommand.DeleteTopic("orders", Optional.empty()));
        if (hasLaterUploads) {
            upload(original, 20);
            second.store.objects.putAll(original.store.objects);
        }
        replaceBackup(deleted);

        RestoreClusterResponse report = run(from(URL));

        assertThat(second.image().remote().isRestorable(ORDERS.topic())).isTrue();
        assertThat(second.image().remote().log(ORDERS).extent().endOffset()).isEqualTo(hasLaterUploads ? 170 : 150);
        assertThat(report.getNotesList())
                .filteredOn(note -> note.contains("later uploads")
                        && note.endsWith("lograft topic restore orders --id " + ORDERS.topic()))
                .hasSize(hasLaterUploads ? 1 : 0);
    }

    private static ClusterImage decided(ClusterImage image, MetadataCommand command) {
        long index = image.index() + 1;
        return image.apply(
                index, MetadataCommandDispatcher.decide(image, index, command).records());
    }

    private void replaceBackup(ClusterImage image) {
        second.store.objects.put(
                keys(second, BackupObjectKeys.METADATA.prefix("cluster"), "").getLast(),
                new MetadataBackup(image, 0).toBytes());
    }

    @Test
    void aClusterThatWasUsedIsRefused() {
        second.submit(allocation());
        assertThatThrownBy(() -> run(from(URL))).hasMessageContaining("has handed out producer ids");

        second.submit(new MetadataCommand.CreateTopic(
                new TopicId(9, 9), "early", 1, 1, new TreeMap<>(), TopicDefaults.STANDARD, 0, false, false, false));
        assertThatThrownBy(() -> run(from(URL))).hasMessageContaining("this one has topics: early");
        assertThat(second.submit(new MetadataCommand.RestoreFromStorage(new RestoreStep.Begin("cluster", 5)))
                        .error())
                .isEqualTo(ErrorCode.RESTORE_FAILED);
    }

    @Test
    void aCallersUrlIsNeitherOpenedNorRepeated() {
        for (String url : List.of("file:///etc", "s3://key:secret@bucket/shop", URL + "-secret", "")) {
            assertThatThrownBy(() -> run(from(url)))
                    .hasMessageContaining("must be this cluster's")
                    .hasMessageNotContaining("secret");
        }
        assertThat(second.store.calls).isEmpty();

        for (String rest : List.of("/../secret", "/cluster/../cluster", "/second")) {
            assertThatThrownBy(() -> run(from(URL + rest))).hasMessageContaining("has no backup");
        }
        assertThat(second.store.calls).allMatch("list "::equals);
    }

    @Test
    void oneOfSeveralClustersIsChosenByItsId() {
        keys(second, BackupObjectKeys.ofCluster("cluster"), "")
                .forEach(key -> second.store.objects.put(
                        "third" + key.substring("cluster".length()), second.store.objects.get(key)));
        assertThatThrownBy(() -> run(from(URL)))
                .hasMessageContainingAll("the backups of 2 clusters", "cluster, saved", "third, saved");

        run(from(URL + "/cluster/"));

        assertRestored();
        assertThatThrownBy(() -> run(from(URL + "/third"))).hasMessageContaining("is restored from cluster cluster");
    }
}
