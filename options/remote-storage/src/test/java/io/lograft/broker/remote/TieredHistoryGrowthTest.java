package io.lograft.broker.remote;

import static io.lograft.broker.remote.ComputedHistory.YEAR;
import static io.lograft.broker.remote.TieredBroker.ORDERS;
import static io.lograft.broker.remote.TieredBroker.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.ComputedHistoryStore.Counts;
import io.lograft.broker.remote.format.RemoteManifest;
import io.lograft.broker.remote.format.RemoteManifestCodec;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.service.offset.OffsetLookupQuery.Position;
import io.lograft.metadata.command.MetadataRecord;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a leader's recurring tasks cost with a history in remote storage, and with ten times that history. */
@Tag("slow")
final class TieredHistoryGrowthTest {
    private static final RemoteLogLimits USUAL = RemoteLogLimits.of(1024, 4);
    private static final RemoteObjectKeys OLD_KEYS =
            new RemoteObjectKeys(RemoteObjectKeys.ofPartition("cluster", ORDERS), 0);

    /** Long enough for a sweep of the ends and for all deletions. */
    private static final long SETTLE_MS = 150_000;

    /** A broker that has begun to lead a partition which version 0.5.0 has uploaded. */
    private static final class OldPartition {
        final ComputedHistory history;
        final ComputedHistoryStore store;
        final TieredBroker broker;
        final long end;

        OldPartition(int objectCount, RemoteLogLimits limits) {
            MemoryStore written = new MemoryStore();
            end = objectCount;
            history = new ComputedHistory(OLD_KEYS, 0, objectCount, limits.pageEntries(), TieredBroker.BEGIN_MS);
            store = new ComputedHistoryStore(written, history);
            broker = new TieredBroker(written, store, limits, UploadTest.TIERED);
            RemoteManifest manifest = history.manifest(
                    ORDERS, objectCount / 2, new RemoteManifest.Topic("orders", 1, 1, new TreeMap<>()));
            String key = OLD_KEYS.key(RemoteObjectKeys.MANIFEST, manifest.generation(), 0);
            written.objects.put(key, RemoteManifestCodec.encode(manifest));
            broker.apply(List.<MetadataRecord>of(manifest.pointer(key)));
            broker.loseDisk();
            broker.pass(3_000);
        }

        String leaveBehind(String kind, long number) {
            String key = OLD_KEYS.key(kind, number, 7);
            broker.store.objects.put(key, new byte[1]);
            return key;
        }

        void upload() {
            broker.write(1);
            broker.pass(2_000);
            assertThat(broker.pointer().extent().endOffset())
                    .isEqualTo(broker.log().logEndOffset());
        }

        List<Long> deletedHistory() {
            return store.deleted.stream()
                    .filter(key -> key.endsWith(RemoteObjectKeys.OBJECT)
                            && history.get(key).isPresent())
                    .map(key -> RemoteObjectKeys.parse(key).orElseThrow().number())
                    .sorted()
                    .toList();
        }
    }

    private static void assertDoesNotGrow(Function<OldPartition, Counts> task) {
        List<Counts> costs = List.of(YEAR, 10 * YEAR).stream()
                .map(objectCount -> {
                    OldPartition partition = new OldPartition(objectCount, USUAL);
                    partition.upload();
                    partition.broker.pass(SETTLE_MS);
                    partition.store.takeCounts();
                    return task.apply(partition);
                })
                .toList();
        Counts young = costs.getFirst();
        Counts old = costs.getLast();
        assertThat(young.requests()).isPositive();
        assertThat(old.requests()).as("%s", costs).isLessThan(2 * young.requests());
        assertThat(old.downloadedBytes()).as("%s", costs).isLessThanOrEqualTo(2 * young.downloadedBytes());
        assertThat(old.uploadedBytes()).as("%s", costs).isLessThanOrEqualTo(2 * young.uploadedBytes());
    }

    @Test
    void aNewLeaderSweepsOnlyWhereItsPredecessorLeavesKeys() {
        assertDoesNotGrow(partition -> {
            long generation = partition.broker.pointer().generation();
            List<String> leftovers = List.of(
                    partition.leaveBehind(RemoteObjectKeys.OBJECT, 0),
                    partition.leaveBehind(RemoteObjectKeys.MANIFEST, generation - 3),
                    partition.leaveBehind(RemoteObjectKeys.MANIFEST, generation + 1),
                    partition.leaveBehind(RemoteObjectKeys.OBJECT, partition.end));
            partition.broker.reelect();
            partition.broker.pass(SETTLE_MS);

            assertThat(partition.store.deleted).containsAll(leftovers);
            assertThat(partition.deletedHistory()).isEmpty();
            Counts counts = partition.store.takeCounts();
            assertThat(counts.listings()).isEqualTo(3);
            return counts;
        });
    }

    /** A leader keeps in memory only the manifest that it has written. */
    @Test
    void anUploadWritesAManifestOfTheSameSize() {
        assertDoesNotGrow(partition -> {
            partition.upload();
            return partition.store.takeCounts();
        });
    }

    @Test
    void expiryObjectByObjectListsNothing() {
        assertDoesNotGrow(partition -> {
            for (int start = 100; start <= 300; start += 100) {
                partition.broker.deleteRecords(start);
                partition.broker.pass(2_000);
            }
            partition.broker.pass(SETTLE_MS);

            assertThat(partition.deletedHistory()).isEqualTo(range(0, 300));
            Counts counts = partition.store.takeCounts();
            assertThat(counts.listings()).isZero();
            return counts;
        });
    }

    @Test
    void expiryOfWholePagesListsOnlyTheirKeysAndWaitsForReaders() {
        assertDoesNotGrow(partition -> {
            partition.broker.deleteRecords(1_500);
            partition.broker.pass(USUAL.deleteDelayMs() - 5_000);
            assertThat(partition.deletedHistory()).isEmpty();
            partition.broker.pass(SETTLE_MS);

            assertThat(partition.deletedHistory()).isEqualTo(range(0, 1_500));
            return partition.store.takeCounts();
        });
    }

    @Test
    void recordsBehindPagesOfPagesAreFoundByOffsetAndByTime() {
        OldPartition partition = new OldPartition(200, new RemoteLogLimits(1024, 3, 5_000, 60_000, 4));
        TieredBroker broker = partition.broker;

        assertThat(broker.downloads()
                        .storedManifest(broker.pointer().manifestKey())
                        .join()
                        .entries())
                .anyMatch(entry -> entry.level() > 2);
        assertThat(broker.manifest().entries()).noneMatch(RemoteObject::isPageOfPages);
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 200));
        assertThat(broker.offset(new Position.AtOrAfter(TieredBroker.BEGIN_MS - 100 * 900_000L)))
                .isEqualTo(100);
    }

    @Test
    void aWholeSweepTakesTheSameRequestsForEachListing() {
        for (int objectCount : List.of(3_000, 30_000)) {
            OldPartition partition = new OldPartition(objectCount, new RemoteLogLimits(1024, 32, 5_000, 200_000, 4));
            String leftover = partition.leaveBehind(RemoteObjectKeys.OBJECT, objectCount * 3L / 4);
            partition.broker.pass(210_000);

            assertThat(partition.store.deleted).contains(leftover);
            assertThat(partition.deletedHistory()).isEmpty();
            Counts counts = partition.store.takeCounts();
            assertThat(counts.listings()).isLessThan(objectCount / 900 + 6);
            assertThat(counts.requests()).isLessThan(counts.listings() * (ObjectStore.KEYS_MAX / 32 + 6));
        }
    }

    @Test
    void aPurgeTakesTwoRequestsForEachListingAndLeavesNothingInTheMetadata() {
        for (int objectCount : List.of(2_000, 20_000)) {
            TieredBroker broker = new OldPartition(objectCount, USUAL).broker;
            broker.store.calls.clear();
            broker.deleteTopic();
            broker.pass(SETTLE_MS);

            assertThat(broker.image().remote().logs()).isEmpty();
            assertThat(broker.image().remote().deletedTopics()).isEmpty();
            assertThat(broker.store.calls).hasSizeBetween(objectCount / 1_000, 2 * (objectCount / 900 + 3));
        }
    }

    @Test
    void uploadsContinueWhileAListingHangsAndItsKeysAreJudgedWhenItArrives() {
        OldPartition partition = new OldPartition(20, new RemoteLogLimits(1024, 3, 5_000, 60_000, 4));
        TieredBroker broker = partition.broker;
        broker.pass(10_000);
        broker.isStalling = true;
        broker.pass(60_000);
        broker.isStalling = false;
        assertThat(broker.stalled).hasSize(1);

        for (int count = 0; count < 10; count++) {
            partition.upload();
        }
        broker.dropsCommand = command -> true;
        broker.write(1);
        broker.pass(2_000);
        partition.store.takeCounts();
        broker.stalled.remove().run();
        assertThat(partition.store.takeCounts().listings()).isOne();
        broker.pass(1_000);
        broker.dropsCommand = command -> false;
        broker.pass(20_000);

        assertThat(broker.pointer().extent().endOffset()).isEqualTo(31);
        broker.loseDisk();
        broker.pass(3_000);
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 31));
    }
}
