package io.lograft.broker.remote;

import static io.lograft.broker.remote.TieredBroker.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectKeys;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.metadata.command.MetadataRecord.RemoteLogRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader that finds the manifest or one of its pages missing or damaged. */
final class LostManifestTest {
    private final TieredBroker broker = new TieredBroker(UploadTest.TIERED);

    private void upload(int count) {
        broker.write(count);
        broker.pass(4_000);
    }

    private void assertUploadsGoOn(long start) {
        broker.reelect();
        upload(20);
        broker.assertSwept();
        long end = broker.log().logEndOffset();
        assertThat(broker.pointer().extent().endOffset()).isEqualTo(end);
        assertThat(broker.readFrom(start)).isEqualTo(range(start, end));
    }

    @Test
    void aMissingManifestIsRebuiltFromTheObjectsAndPages() {
        upload(200);
        broker.deleteRecords(15);
        List<RemoteObject> pages = broker.manifest().entries().stream()
                .filter(RemoteObject::isPage)
                .toList();
        assertThat(pages).isNotEmpty();
        broker.store.objects.remove(broker.pointer().manifestKey());

        assertUploadsGoOn(15);
        assertThat(broker.pointer().extent().startOffset()).isEqualTo(15);
        assertThat(broker.manifest().entries()).containsAll(pages);
    }

    @Test
    void aDamagedManifestIsRebuiltWithoutTheObjectsOfFailedUploads() {
        upload(30);
        broker.store.losesAnswer = call -> call.startsWith("put") && call.endsWith(".log");
        broker.write(2);
        broker.pass(2_500);
        broker.store.losesAnswer = call -> false;
        broker.store.refuses = call -> call.startsWith("delete");
        upload(30);
        broker.store.objects.get(broker.pointer().manifestKey())[20] ^= 1;
        broker.store.refuses = call -> false;

        assertUploadsGoOn(0);
    }

    @Test
    void missingPagesAreReplacedByTheirObjects() {
        upload(200);
        broker.store.objects.keySet().removeIf(key -> key.endsWith(RemoteObjectKeys.PAGE));

        assertUploadsGoOn(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMissingPageOfPagesOrOneOfItsPagesIsReplaced(boolean isPageOfPages) {
        upload(600);
        RemoteObject upper = broker.downloads()
                .nestedPages(broker.pointer().manifestKey())
                .join()
                .getLast();
        RemoteObject lost =
                isPageOfPages ? upper : broker.downloads().page(upper).join().getLast();
        broker.store.objects.remove(lost.key());

        assertUploadsGoOn(0);
    }

    @Test
    void withoutAllObjectsNothingIsDeletedUntilTheManifestIsBack() {
        upload(60);
        broker.assertSwept();
        Map<String, byte[]> copy = new TreeMap<>(broker.store.objects);
        RemoteLogRecord pointer = broker.pointer();
        broker.store.objects.remove(broker.objects().get(2).key());
        broker.store.objects.remove(pointer.manifestKey());
        broker.reelect();
        upload(20);
        broker.pass(90_000);

        assertThat(broker.pointer()).isEqualTo(pointer);
        assertThat(broker.store.objects).hasSize(copy.size() - 2);
        broker.store.objects.putAll(copy);
        broker.assertSwept();
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 80));
    }

    @Test
    void aBackupIsUploadedAgain() {
        broker.cleanUpBy(CleanupConfig.withoutHolds(false, true, RetentionConfig.DEFAULTS, CompactionConfig.DEFAULTS));
        upload(50);
        broker.store.objects.clear();

        assertUploadsGoOn(0);
        assertThat(broker.objects().getFirst().baseOffset()).isZero();
    }

    @Test
    void aLostPageOfPagesFailsOnlyItsOwnReadsAndIsReplacedAtOnce() {
        MemoryStore store = new MemoryStore();
        TieredBroker seldomSwept = withoutWholeSweeps(store);
        seldomSwept.write(600);
        seldomSwept.pass(30_000);
        RemoteLogRecord before = seldomSwept.pointer();
        RemoteObject lost =
                seldomSwept.downloads().nestedPages(before.manifestKey()).join().getLast();
        store.objects.remove(lost.key());

        assertThat(seldomSwept.readFrom(0))
                .containsAll(range(0, lost.baseOffset()))
                .doesNotContain(lost.baseOffset());
        seldomSwept.pass(3_000);

        assertThat(seldomSwept.pointer()).isNotEqualTo(before);
        assertThat(seldomSwept.readFrom(0)).isEqualTo(range(0, 600));
    }

    private static TieredBroker withoutWholeSweeps(MemoryStore store) {
        return new TieredBroker(store, store, new RemoteLogLimits(1024, 3, 5_000, 86_400_000, 4), UploadTest.TIERED);
    }

    @Test
    void aNewLeaderDeletesWhatAReplacedBackupHasLeftWithinItsPages() {
        MemoryStore store = new MemoryStore();
        TieredBroker seldomSwept = withoutWholeSweeps(store);
        seldomSwept.cleanUpBy(
                CleanupConfig.withoutHolds(false, true, RetentionConfig.DEFAULTS, CompactionConfig.DEFAULTS));
        seldomSwept.write(2_000);
        seldomSwept.pass(30_000);
        RemoteObject page =
                RemoteObject.holding(seldomSwept.manifest().entries(), 1_900).orElseThrow();
        assertThat(page.isPage()).isTrue();
        RemoteObjectKeys keys = new RemoteObjectKeys(RemoteObjectKeys.ofPartition("cluster", TieredBroker.ORDERS), 0);
        String leftover = keys.key(RemoteObjectKeys.OBJECT, 1_900, 1);
        store.objects.put(leftover, new byte[1]);

        seldomSwept.reelect();
        seldomSwept.pass(15_000);

        assertThat(store.objects).doesNotContainKey(leftover);
    }
}
