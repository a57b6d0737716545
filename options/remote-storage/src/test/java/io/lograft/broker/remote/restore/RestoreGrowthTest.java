package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.OldTieredHistory.objectKey;
import static io.lograft.broker.remote.TieredBroker.ORDERS;
import static io.lograft.broker.remote.TieredBroker.range;
import static io.lograft.broker.remote.restore.RestoreRig.keys;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.Founding;
import io.lograft.broker.concurrent.TaskQueue;
import io.lograft.broker.remote.OldTieredHistory;
import io.lograft.broker.remote.TieredBroker;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.store.ThreadedAsyncObjectStore;
import io.lograft.broker.remote.task.ClusterTaskRunner;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import io.lograft.proto.v1.RestoreClusterRequest;
import io.lograft.proto.v1.RestoreClusterResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores of a partition with more keys than one listing has. */
@Tag("slow")
final class RestoreGrowthTest {
    private static final String URL = "s3://bucket/shop";
    private static final int YOUNG = 2_100;
    private static final int OLD = 10 * YOUNG;

    /** The manifest's key sorts among those of the objects, far from both ends. */
    private static final long GENERATION = 500;

    private final TieredBroker second = OldTieredHistory.emptyBroker();

    /** Replaces {@link #second} with an empty cluster that has the bucket of this one. */
    private void lose(TieredBroker original) {
        RestoreRig.backUp(original, List.of());
        original.pass(3_000);
        second.store.objects.clear();
        second.store.objects.putAll(original.store.objects);
        startEmpty("second");
    }

    private void startEmpty(String clusterId) {
        if (second.registry().find(ORDERS).isPresent()) {
            second.dropDisk();
        }
        second.continueWith(List.of(
                Founding.record(clusterId),
                second.image().broker(RestoreRig.SELF).orElseThrow().toRecord()));
        second.store.calls.clear();
    }

    private static RestoreClusterRequest.Builder from(String clusterId) {
        return RestoreClusterRequest.newBuilder().setUrl(URL + "/" + clusterId).setExecute(true);
    }

    private RestoreClusterResponse restore(RestoreClusterRequest.Builder request) {
        GroupOffsetRestorer noGroups = new GroupOffsetRestorer() {
            @Override
            public void commit(String group, List<BackedUpGroupOffset> saved) {
                throw new AssertionError("the backup has no group");
            }

            @Override
            public void start(String queue, List<BackedUpGroupOffset> saved) {
                throw new AssertionError("the backup has no queue");
            }
        };
        ClusterRestore restore = new ClusterRestore(
                RestoreRig.context(second),
                Optional.of(URL),
                TieredBroker.KEEPING_ALL,
                noGroups,
                (saved, jumpCount) -> CompletableFuture.completedFuture(null));
        return RestoreRig.outcome(
                second,
                restore.run(request.build(), put -> CompletableFuture.completedFuture(MetadataCommandReply.OK)));
    }

    private int requestsUntilServing(int objectCount) {
        lose(OldTieredHistory.brokerWith(objectCount, GENERATION));
        restore(from("cluster"));
        int requestCount = second.store.calls.size();
        second.pass(3_000);
        assertThat(second.readFrom(objectCount - 300)).isEqualTo(range(objectCount - 300, objectCount));
        return requestCount;
    }

    @Test
    void aRestoreOfTenTimesTheHistoryTakesNoMoreRequests() {
        int young = requestsUntilServing(YOUNG);

        assertThat(requestsUntilServing(OLD)).isLessThanOrEqualTo(young);

        RestoreRig.backUp(second, List.of());
        second.pass(1_000);
        startEmpty("third");
        assertThat(restore(from("second")).getNotesList()).anyMatch(note -> note.contains("verified after"));
        // A restored partition has few keys of its own, so its eight copied pages are checked in the plan and the copy.
        assertThat(second.store.calls).as("the restore of a restored cluster").hasSizeLessThan(young + 2 * 8 + 10);
    }

    /** The manifest's key sorts before, among or after the objects, depending on how many records an upload has. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2_500, 5_003})
    void aPartitionTakesFiveRequestsInARow(long generation) {
        TieredBroker original = OldTieredHistory.brokerWith(5_000, generation);
        Queue<Runnable> requests = new ArrayDeque<>();
        RestoreBucketLister bucket = new RestoreBucketLister(
                new ThreadedAsyncObjectStore(original.store, requests::add, new ThreadedAsyncObjectStore.Counts()));

        var found = new TaskQueue(original.loop(), 1)
                .supply(() -> new RestorableRemoteLogFinder(bucket, original.image(), original.wallMs()).all());
        original.settle();
        // One more listing shows that the cluster has no other partition.
        for (int round = 0; round < 5 + 1; round++) {
            for (int count = requests.size(); count > 0; count--) {
                requests.remove().run();
            }
            original.settle();
        }

        assertThat(found).isDone();
        assertThat(found.join().getFirst().log().orElseThrow().pointer()).isEqualTo(original.pointer());
    }

    private static ManifestPointerRecovery recover(TieredBroker original) {
        return ManifestPointerRecovery.of(original.image(), RestoreRig.bucket(original));
    }

    private static RemoteLogRecord recovered(TieredBroker original) {
        return recover(original).image().remote().log(ORDERS);
    }

    /** Stores further objects and an uncommitted manifest with them. */
    private static RemoteLogRecord uploadMore(TieredBroker original, int objectCount) {
        OldTieredHistory history = new OldTieredHistory(original);
        List<RemoteObject> entries = new ArrayList<>(original.manifest().entries());
        entries.addAll(history.storeObjects(YOUNG, YOUNG + objectCount));
        return history.storeManifest(original.pointer().generation() + objectCount, entries);
    }

    @Test
    void aMetadataRestoreTakesAnUncommittedManifestOnlyWhileItIsWhole() {
        TieredBroker original = OldTieredHistory.brokerWith(YOUNG, GENERATION);
        RemoteLogRecord uncommitted = uploadMore(original, 1);
        original.store.calls.clear();

        ManifestPointerRecovery recovery = recover(original);

        assertThat(recovery.image().remote().log(ORDERS)).isEqualTo(uncommitted);
        assertThat(recovery.notes()).singleElement().asString().contains("1 partition are not verified");
        assertThat(original.store.calls).hasSizeLessThanOrEqualTo(10);
        original.store.objects.remove(objectKey(YOUNG));
        assertThat(recovered(original)).isEqualTo(original.pointer());
    }

    @Test
    void aLeftoverManifestDoesNotHideOneAfterManyMoreUploads() {
        TieredBroker original = OldTieredHistory.brokerWith(YOUNG, GENERATION);

        RemoteLogRecord newest = uploadMore(original, 1_200);

        assertThat(recovered(original)).isEqualTo(newest);
    }

    @Test
    void aLeftoverManifestDoesNotHideOneAfterManyExpiries() {
        TieredBroker original = OldTieredHistory.brokerWith(YOUNG, 1);
        List<RemoteObject> entries = original.manifest().entries();

        RemoteLogRecord newest =
                new OldTieredHistory(original).storeManifest(1_500, entries.subList(1, entries.size()));
        original.store.objects.remove(objectKey(0));

        assertThat(recovered(original)).isEqualTo(newest);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 40})
    void objectsAfterTheLastManifestComeBack(int laterCount) {
        lose(OldTieredHistory.brokerWith(YOUNG, GENERATION));
        new OldTieredHistory(second).storeObjects(YOUNG, YOUNG + laterCount);

        restore(from("cluster"));
        second.pass(3_000);

        assertThat(second.readFrom(YOUNG - 5)).isEqualTo(range(YOUNG - 5, YOUNG + laterCount));
    }

    @Test
    void aLostManifestIsRebuilt() {
        lose(OldTieredHistory.brokerWith(YOUNG, GENERATION));
        second.store.objects.keySet().removeIf(key -> key.endsWith(".manifest"));

        assertThat(restore(from("cluster")).getNotesList()).anyMatch(note -> note.contains("offsets 0 to 2099"));
    }

    @Test
    void theOldObjectsAreVerifiedAfterwardsInLimitedSteps() {
        int objectCount = InheritedObjectScope.OBJECTS_MAX + YOUNG;
        lose(OldTieredHistory.brokerWith(objectCount, GENERATION));
        second.store.objects.remove(objectKey(300));
        second.store.objects.put(objectKey(11_000), new byte[5]);
        second.store.objects.remove(keys(second, "cluster/", ".page").get(20));
        assertThat(restore(from("cluster")).getNotesList()).anyMatch(note -> note.contains("verified after"));
        second.pass(3_000);

        RestoreVerificationTask first = new RestoreVerificationTask(RestoreRig.context(second));
        second.store.calls.clear();
        RestoreRig.outcome(second, first.run(second.image()));

        assertThat(second.store.calls).hasSizeLessThan(100);
        assertThat(restore(from("cluster")).getNotesList())
                .containsExactly("the old objects of 0 of 1 partition are verified, and none is missing");

        RestoreVerificationTask successor = new RestoreVerificationTask(RestoreRig.context(second));
        for (int run = 0; run < 3; run++) {
            RestoreRig.outcome(second, successor.run(second.image()));
        }

        assertThat(restore(from("cluster")).getNotesList())
                .singleElement()
                .asString()
                .contains("all partitions are verified, and 3 objects are missing");
        second.store.calls.clear();
        RestoreRig.outcome(second, new RestoreVerificationTask(RestoreRig.context(second)).run(second.image()));
        assertThat(second.store.calls).as("after a restart").hasSizeLessThanOrEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {YOUNG, OLD})
    void aCleanupAfterATakeOverPausesAfterEachListingAndReadsOnlyItsPages(int objectCount) {
        lose(OldTieredHistory.brokerWith(objectCount, GENERATION));
        restore(from("cluster").setTakeOver(true));
        RestoreRig.backUp(second, List.of());
        second.pass(5_000);
        var cleanup = new FormerClusterObjectCleaner(RestoreRig.context(second), 0).run(second.image());
        second.settle();

        for (int pauses = 0; !cleanup.isDone(); pauses++) {
            assertThat(pauses).isLessThan(objectCount / 900 + 5);
            second.store.calls.clear();
            second.pass(100);
            assertThat(second.store.calls).hasSizeLessThan(20);
        }
        assertThat(keys(second, "cluster/", ".manifest")).isEmpty();
    }

    @Test
    void aTakeOverKeepsThePagesThatWereNotCopied() {
        lose(OldTieredHistory.brokerWith(YOUNG, GENERATION));
        int pageCount = keys(second, "cluster/", ".page").size();
        restore(from("cluster").setTakeOver(true));
        RestoreRig.backUp(second, List.of());
        second.pass(5_000);

        ClusterTaskRunner tasks = second.newTaskRunner();
        FormerClusterObjectCleaner cleanup = new FormerClusterObjectCleaner(RestoreRig.context(second), 0);
        tasks.start(cleanup);
        tasks.tickNow(cleanup);
        second.pass(5_000);

        assertThat(keys(second, "cluster/", ".manifest")).isEmpty();
        assertThat(keys(second, "cluster/", ".page")).isNotEmpty().hasSize(pageCount - 8);
        assertThat(second.readFrom(0)).isEqualTo(range(0, YOUNG));
    }
}
