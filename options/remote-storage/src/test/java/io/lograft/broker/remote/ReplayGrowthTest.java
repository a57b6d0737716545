package io.lograft.broker.remote;

import static io.lograft.broker.remote.OldTieredHistory.PAGE_ENTRIES;
import static io.lograft.broker.remote.TieredBroker.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.service.offset.OffsetLookupQuery.Position;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchCursorState;
import io.lograft.broker.service.read.FetchReadResult;
import io.lograft.broker.service.read.PartitionFetchCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What it costs to read a long history of small objects again. */
final class ReplayGrowthTest {
    /** A year has 35,040 objects, and a minute has 3,000 requests of 20 ms in a row. */
    private static final double OBJECTS_PER_ROUND_MIN = 35_040 / 3_000.0;

    /** Answers the requests that are under way at the same time. */
    private static void answerOneRound(TieredBroker broker) {
        for (int count = broker.stalled.size(); count > 0; count--) {
            broker.stalled.remove().run();
        }
        broker.settle();
    }

    private static FetchReadResult.Batches fetch(PartitionFetchCursor cursor) {
        return cursor.read(
                        1 << 20, Integer.MAX_VALUE, FetchBufferPool.unpooled().loan())
                .batchesOrNone();
    }

    @ParameterizedTest
    @ValueSource(ints = {600, 6_000})
    void aReaderGetsManyObjectsForEachRequestInARow(int objectCount) {
        TieredBroker broker = OldTieredHistory.brokerWith(objectCount, objectCount);
        long storedBytes = broker.pointer().extent().sizeBytes();
        broker.store.downloadedBytes = 0;
        broker.isStalling = true;
        PartitionFetchCursor cursor = broker.open(0);

        long readBytes = 0;
        for (int round = 0; round < objectCount / OBJECTS_PER_ROUND_MIN; round++) {
            // The first fetch gets what has arrived, and the second one waits.
            for (int fetches = 0; fetches < 2 && cursor.poll(); fetches++) {
                readBytes += fetch(cursor).sizeBytes();
            }
            answerOneRound(broker);
        }

        assertThat(readBytes).isEqualTo(storedBytes);
        assertThat(broker.store.downloadedBytes).isLessThan(storedBytes * 3 / 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 30})
    void readersThatTakeTurnsDownloadLittleMoreThanTheyRead(int readerCount) {
        // The shared cache has room for the pages of 16 readers.
        int objectsEach = 2 * PAGE_ENTRIES;
        TieredBroker broker = OldTieredHistory.brokerWith((readerCount + 1) * objectsEach, 1);
        long objectBytes = broker.manifest().entries().getFirst().sizeBytes();
        broker.store.downloadedBytes = 0;
        List<PartitionFetchCursor> cursors = IntStream.range(0, readerCount)
                .mapToObj(reader -> broker.open((long) reader * objectsEach))
                .toList();

        long readBytes = 0;
        for (int turn = 0; turn < PAGE_ENTRIES * 3 / 2; turn++) {
            for (PartitionFetchCursor cursor : cursors) {
                if (cursor.poll()) {
                    readBytes += cursor.read(
                                    1,
                                    Integer.MAX_VALUE,
                                    FetchBufferPool.unpooled().loan())
                            .batchesOrNone()
                            .sizeBytes();
                }
                broker.settle();
            }
        }

        assertThat(readBytes).isGreaterThan(objectBytes * PAGE_ENTRIES * readerCount);
        assertThat(broker.store.downloadedBytes).isLessThan(2 * readBytes);
    }

    @Test
    void aLostObjectThatWasReadAheadFailsOnlyTheReadThatReachesIt() {
        TieredBroker broker = OldTieredHistory.brokerWith(400, 1);
        broker.store.objects.remove(OldTieredHistory.objectKey(200));
        PartitionFetchCursor cursor = broker.open(0);

        assertThat(broker.drain(cursor)).isEqualTo(range(0, 200));
        assertThat(cursor.state())
                .isInstanceOfSatisfying(
                        FetchCursorState.Refused.class,
                        refused -> assertThat(refused.isAtLostObject()).isTrue());
        assertThat(broker.readFrom(201)).isEqualTo(range(201, 400));
    }

    @Test
    void aReaderDoesNotUseTheEntriesOfAFormerManifest() {
        TieredBroker broker = OldTieredHistory.brokerWith(400, 1);
        OldTieredHistory history = new OldTieredHistory(broker);
        PartitionFetchCursor cursor = broker.open(0);
        cursor.poll();
        fetch(cursor);
        broker.settle();

        broker.apply(List.of(history.storeManifest(2, broker.objects())));
        broker.store.objects.keySet().removeIf(key -> key.endsWith(".page"));
        broker.settle();

        assertThat(broker.drain(cursor)).isEqualTo(range(0, 400));
    }

    @Test
    void pagesThatListPagesAreReadAndSearched() {
        TieredBroker broker = OldTieredHistory.emptyBroker();
        OldTieredHistory history = new OldTieredHistory(broker);
        List<RemoteObject> entries = new ArrayList<>(history.paged(history.storeObjects(0, 520)));
        List<RemoteObject> pages = entries.subList(PAGE_ENTRIES, PAGE_ENTRIES + 3);
        RemoteObject upper = history.storePage(List.copyOf(pages));
        pages.clear();
        pages.add(upper);
        history.commit(1, entries);

        assertThat(broker.readFrom(100)).isEqualTo(range(100, 520));
        assertThat(broker.offset(new Position.AtOrAfter(TieredBroker.BEGIN_MS + 300)))
                .isEqualTo(300);
    }
}
