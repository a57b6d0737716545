package io.lograft.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What remote storage answers to the repair of a local log. */
final class RemoteRepairReadTest {
    private final TieredBroker broker = new TieredBroker(UploadTest.TIERED);

    private void upload(int count) {
        broker.write(count);
        broker.pass(4_000);
    }

    private RepairBatches read(long offset) {
        return broker.readForRepair(offset).resultNow();
    }

    @Test
    void everyCommittedOffsetIsServed() {
        upload(200);
        broker.deleteRecords(5);
        broker.pass(4_000);

        for (long offset = 5; offset < 200; offset++) {
            assertThat(BatchHeader.read(read(offset).batches(), 0).baseOffset()).isEqualTo(offset);
        }
        assertThat(read(0)).isEqualTo(RepairBatches.noneBefore(5));
        assertThat(read(200)).isEqualTo(RepairBatches.noneBefore(Long.MAX_VALUE));
    }

    @Test
    void lostObjectsAreSkippedButAStoreThatIsDownFailsTheRead() {
        upload(60);
        List<RemoteObject> objects = broker.objects();
        broker.store.objects.get(objects.get(0).key())[30] ^= 1;
        broker.store.objects.remove(objects.get(1).key());

        assertThat(read(0).isEmpty()).isTrue();
        assertThat(read(0).nextOffset()).isBetween(1L, objects.get(0).nextOffset());
        assertThat(read(objects.get(1).baseOffset()))
                .isEqualTo(RepairBatches.noneBefore(objects.get(1).nextOffset()));
        broker.store.refuses = call -> true;
        assertThat(broker.readForRepair(59)).isCompletedExceptionally();
    }

    @Test
    void aFillerForRecordsThatTheLeaderHadLostIsNotServed() throws IOException {
        upload(10);
        broker.write(10);
        broker.log().advanceLogStart(15);
        broker.pass(4_000);

        assertThat(read(10)).isEqualTo(RepairBatches.noneBefore(15));
    }

    @Test
    void aBackupClaimsOnlyTheCompactionThatItWasUploadedWith() throws IOException {
        broker.cleanUpBy(TieredBroker.COMPACTED);
        upload(200);
        broker.compact();
        assertThat(read(0).compaction()).contains(CompactionCheckpoint.NOTHING);

        broker.assertSwept();

        assertThat(read(0).compaction().orElseThrow().cleanedTo())
                .isPositive()
                .isEqualTo(broker.log().compactionCheckpoint().cleanedTo());
    }
}
