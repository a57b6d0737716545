package io.lograft.broker.remote;

import static io.lograft.broker.remote.TieredBroker.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectDownloader;
import io.lograft.broker.remote.store.ThreadedAsyncObjectStore;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.service.offset.OffsetLookupQuery.Position;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.broker.service.read.FetchCursorState;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Reads and searches of records that only the store has. */
final class RemoteReadTest {
    private final TieredBroker broker = new TieredBroker(UploadTest.TIERED);

    private void upload(int count) {
        broker.write(count);
        broker.pass(4_000);
    }

    @Test
    void aDamagedOrMissingObjectIsNamedAndResetsNoReader() {
        upload(60);
        String damaged = broker.objects().get(0).key();
        RemoteObject missing = broker.objects().get(1);
        // The checksum of a batch does not cover its leader epoch.
        broker.store.objects.get(damaged)[BatchHeader.LEADER_EPOCH_POSITION + 3] ^= 1;
        broker.store.objects.remove(missing.key());

        Map.of(0L, damaged, missing.baseOffset(), missing.key()).forEach((offset, key) -> {
            PartitionFetchCursor cursor = broker.open(offset);
            assertThat(broker.drain(cursor)).isEmpty();
            assertThat(cursor.state().refusal().orElseThrow().code()).isEqualTo(ErrorCode.REMOTE_STORAGE_UNAVAILABLE);
            assertThat(cursor.state())
                    .isInstanceOfSatisfying(
                            FetchCursorState.Refused.class,
                            refused -> assertThat(refused.isAtLostObject()).isTrue());
            assertThat(cursor.state().refusal().orElseThrow().message()).contains(key);
        });
        assertThat(broker.readFrom(missing.nextOffset())).isEqualTo(range(missing.nextOffset(), 60));
        assertThat(broker.replica().isStopped()).as("the local disk is blamed").isFalse();
    }

    @Test
    void theIntactChunksOfADamagedSmallObjectAreRead() {
        upload(60);
        RemoteObject object = broker.objects().getFirst();
        long second = broker.downloads().index(object).join().chunks().get(1).baseOffset();
        broker.store.objects.get(object.key())[BatchHeader.LEADER_EPOCH_POSITION + 3] ^= 1;

        assertThat(broker.readFrom(0)).isEmpty();
        assertThat(broker.readFrom(second)).isEqualTo(range(second, 60));
    }

    @Test
    void everyDamagedByteOfTheBatchesAndTheIndexIsNoticed() {
        upload(30);
        RemoteObject object = broker.objects().getFirst();
        byte[] bytes = broker.store.objects.get(object.key());
        RemoteObjectDownloader downloader = new RemoteObjectDownloader(
                new ThreadedAsyncObjectStore(broker.store, Runnable::run, new ThreadedAsyncObjectStore.Counts()));

        for (int at = 0; at < object.sizeBytes() + object.indexBytes(); at++) {
            bytes[at] ^= 0x10;
            assertThatThrownBy(() -> downloader
                            .index(object)
                            .join()
                            .chunks()
                            .forEach(chunk -> downloader.chunk(object, chunk).join()))
                    .hasMessageContaining(object.key() + " in remote storage is damaged");
            bytes[at] ^= 0x10;
        }
    }

    @Test
    void aMissingManifestIsNamedAndReadingContinuesWhenItIsBack() {
        upload(60);
        String key = broker.pointer().manifestKey();
        byte[] manifest = broker.store.objects.remove(key);

        PartitionFetchCursor cursor = broker.open(0);
        assertThat(broker.drain(cursor)).isEmpty();
        assertThat(cursor.state().refusal().orElseThrow().message()).contains(key);

        broker.store.objects.put(key, manifest);
        broker.pass(2_000);
        assertThat(broker.readFrom(0)).isEqualTo(range(0, 60));
    }

    @Test
    void aReaderOfExpiredRecordsIsOutOfRangeThoughTheyAreCachedAndCannotBeDeleted() {
        upload(60);
        assertThat(broker.readFrom(0)).hasSize(60);
        PartitionFetchCursor cursor = broker.open(5);
        broker.store.refuses = call -> call.startsWith("delete");

        broker.deleteRecords(40);

        assertThat(broker.drain(cursor)).isEmpty();
        assertThat(cursor.state().refusal().orElseThrow().code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(cursor.state().refusal().orElseThrow().logStartOffset()).isEqualTo(40);
        assertThat(broker.readFrom(40)).isEqualTo(range(40, 60));
    }

    @Test
    void aStalledSearchHoldsNoThreadAndItsRetriesSendNoRequests() {
        upload(60);
        broker.isStalling = true;
        OffsetLookupQuery question = new OffsetLookupQuery(
                TieredBroker.ORDERS, -1, new Position.AtOrAfter(TieredBroker.BEGIN_MS + 23), Isolation.UNCOMMITTED);
        var attempts = List.of(broker.offsets().find(question), broker.offsets().find(question));
        broker.settle();

        // This broker has only one thread.
        assertThat(broker.offset(new Position.Latest())).isEqualTo(60);
        assertThat(attempts).noneMatch(CompletableFuture::isDone);
        assertThat(broker.stalled).hasSize(1);

        broker.isStalling = false;
        broker.stalled.remove().run();
        assertThat(attempts).allMatch(attempt -> ((OffsetLookupResult.Found) broker.await(attempt)).offset() == 23);
        long before = broker.gets();
        assertThat(broker.offset(question.position())).isEqualTo(23);
        assertThat(broker.gets()).isEqualTo(before);
    }

    @Test
    void aReaderWhoseObjectExpiresDuringItsDownloadIsOutOfRange() {
        upload(60);
        broker.isStalling = true;
        PartitionFetchCursor cursor = broker.open(0);
        broker.drain(cursor);
        broker.isStalling = false;
        broker.deleteRecords(40);
        broker.assertSwept();

        broker.stalled.forEach(Runnable::run);
        broker.settle();

        assertThat(broker.drain(cursor)).isEmpty();
        assertThat(cursor.state().refusal().orElseThrow().code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void aSearchByTimeTakesAtMostThreeRequestsBesidesTheManifest() {
        upload(300);
        long before = broker.gets();

        assertThat(broker.offset(new Position.AtOrAfter(TieredBroker.BEGIN_MS + 123)))
                .isEqualTo(123);
        assertThat(broker.gets() - before).isLessThanOrEqualTo(4);
    }

    @Test
    void aSearchForARecentTimeNeedsNoStore() {
        upload(60);
        broker.store.refuses = call -> true;
        broker.write(5);

        assertThat(broker.offset(new Position.AtOrAfter(TieredBroker.BEGIN_MS + 62)))
                .isEqualTo(62);
        assertThat(broker.offset(new Position.GreatestTime())).isEqualTo(64);
        assertThat(((OffsetLookupResult.Refused) broker.ask(new Position.AtOrAfter(0))).code())
                .isEqualTo(ErrorCode.REMOTE_STORAGE_UNAVAILABLE);

        broker.store.refuses = call -> false;
        assertThat(broker.offset(new Position.AtOrAfter(0))).isZero();
    }

    @Test
    void theGreatestTimeIsNotThatOfADeletedRecord() {
        for (long aheadMs : new long[] {9_000, 1, 8_000}) {
            broker.write(
                    TieredBroker.batch(BatchOptions.plain(Compression.NONE), TieredBroker.BEGIN_MS + aheadMs, "k"));
        }
        upload(60);
        assertThat(broker.offset(new Position.GreatestTime())).isZero();

        broker.deleteRecords(1);

        assertThat(broker.offset(new Position.GreatestTime())).isEqualTo(2);
        assertThat(broker.offset(new Position.AtOrAfter(0))).isEqualTo(1);
    }

    @Test
    void tellsWhereTheLocalAndTheRemotePartsEnd() {
        assertThat(broker.offset(new Position.LastUploaded())).isEqualTo(-1);
        upload(60);

        assertThat(broker.offset(new Position.Earliest())).isZero();
        assertThat(broker.offset(new Position.EarliestLocal()))
                .isEqualTo(broker.log().logStartOffset())
                .isPositive();
        assertThat(broker.offset(new Position.LastUploaded())).isEqualTo(59);
        assertThat(broker.offset(new Position.FirstNotUploaded())).isEqualTo(60);
    }

    @Test
    void theLagOfAGroupThatIsFarBehindCostsNoRequestForEachScrape() {
        // Records come more and more slowly, so an estimate over a whole page would be far off.
        for (long offset = 0; offset < 300; offset++) {
            broker.write(TieredBroker.batch(
                    BatchOptions.plain(Compression.NONE), TieredBroker.BEGIN_MS + offset * offset, "k"));
        }
        broker.pass(4_000);
        RemoteObject page = broker.manifest().entries().stream()
                .filter(RemoteObject::isPage)
                .findFirst()
                .orElseThrow();
        long offset = (page.baseOffset() + page.nextOffset()) / 2;
        // The first scrape loads the manifest, and the second one the page.
        broker.ask(new Position.AgeOf(offset));
        broker.ask(new Position.AgeOf(offset));
        long before = broker.gets();

        OffsetLookupResult.Found found = (OffsetLookupResult.Found) broker.ask(new Position.AgeOf(offset));

        assertThat(found.timestampMs() - TieredBroker.BEGIN_MS)
                .isBetween((offset - 1) * (offset - 1), (offset + 1) * (offset + 1));
        assertThat(broker.gets()).isEqualTo(before);
    }

    @Test
    void readersKeepTheirPlacesInEpochsThatHaveLeftTheDisk() {
        for (int epoch = 0; epoch < RemoteExtent.EPOCHS_MAX + 5; epoch++) {
            broker.write(4);
            broker.reelect();
        }
        broker.pass(4_000);

        for (FetchStartPosition.Style style : FetchStartPosition.Style.values()) {
            for (int epoch : new int[] {0, 10}) {
                long offset = 4L * epoch + 2;
                assertThat(broker.drain(broker.open(
                                new FetchStartPosition(offset, -1, epoch, style, Isolation.UNCOMMITTED, ""))))
                        .startsWith(offset);
            }
        }
        assertThat(broker.offset(new Position.EndOfEpoch(10))).isEqualTo(44);
        assertThat(broker.offset(new Position.EndOfEpoch(0))).isGreaterThanOrEqualTo(4);
    }

    @Test
    void anAbortedRecordIsSkippedWithoutALookAtTheObjectOfItsMarker() {
        BatchOptions transactional = BatchOptions.idempotent(Compression.NONE, 9, (short) 0, 0)
                .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE);
        append(TieredBroker.batch(transactional, TieredBroker.BEGIN_MS, "k"));
        upload(50);
        assertThat(broker.pointer().extent().endOffset())
                .as("an open transaction is not uploaded")
                .isZero();
        append(new TransactionMarker(9, (short) 0, TransactionMarker.Outcome.ABORT, 1).toBatch(TieredBroker.BEGIN_MS));
        upload(20);
        RemoteObject first = broker.objects().getFirst();
        broker.store.refuses = call -> call.endsWith(".log") && !call.endsWith(first.key());

        assertThat(broker.readFrom(0)).isEqualTo(range(1, first.nextOffset()));
    }

    /** Past the leader's question to the coordinator. */
    private void append(ByteBuffer batch) {
        broker.await(broker.replica()
                .storage()
                .withLog((log, highWatermark) -> log.appendAsLeader(batch, 0, broker.wallMs())));
    }
}
