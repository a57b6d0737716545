package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.broker.replica.runtime.ProduceBatchRequestFixture;
import io.lograft.model.FlushMode;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How many fsyncs a broker needs for small batches to many partitions. */
final class FsyncCountTest {
    private static final int PARTITIONS = 100;

    private final HostFixture broker = new HostFixture();
    private final FaultyFileStore disk = broker.first.files;
    private final List<DesiredReplicaState> specs = new ArrayList<>();
    private final List<ProduceOutcome> outcomes = new ArrayList<>();

    @Test
    void allPartitionsShareOneFsyncAndNoneIsAcknowledgedBeforeIt() throws IOException {
        start(FlushMode.COMMIT);
        long before = disk.forces();

        broker.held.add("flush");
        writeToAll();
        assertThat(outcomes).isEmpty();
        broker.releaseThreads();

        assertAllAcknowledged(PARTITIONS);
        assertThat(disk.forces() - before).isOne();
    }

    @Test
    void eachSegmentIsForcedOnceForEachHalfOfTheJournal() throws IOException {
        start(FlushMode.COMMIT);
        long before = disk.forces();
        // A block with its recap takes 16 KiB, so this fills two halves of 512 KiB, and begins a third.
        int rounds = 75;
        // All logs together grow by 512 KiB, for which one of them is written back.
        int writeBacks = 1;

        for (int i = 0; i < rounds; i++) {
            writeToAll();
        }

        assertAllAcknowledged(rounds * PARTITIONS);
        assertThat(disk.forces() - before).isEqualTo(rounds + 2 * PARTITIONS + writeBacks);
    }

    @Test
    void theFirstWritesOfNewLeadersShareOneFsyncAndTheirEpochsAreRecordedWithinTenSeconds() throws IOException {
        start(FlushMode.COMMIT);
        specs.replaceAll(DiskTroubleTest::inNextEpoch);
        specs.forEach(broker::configure);
        long before = disk.forces();

        writeToAll();

        assertAllAcknowledged(PARTITIONS);
        assertThat(disk.forces() - before).isOne();
        assertThat(recoveryPoints()).containsOnly(1L);
        broker.pass(1_000);
        assertThat(recoveryPoints()).filteredOn(point -> point == 2).hasSize(PARTITIONS / 10);
        broker.pass(9_000);
        assertThat(recoveryPoints()).containsOnly(2L);
    }

    @Test
    void aFailedFsyncOfTheJournalAcknowledgesNothingAndFailsTheDirectory() throws IOException {
        start(FlushMode.COMMIT);
        broker.held.add("flush");
        writeToAll();

        disk.failAt(2, FaultyFileStore.Fault.IO_ERROR);
        broker.releaseThreads();

        assertThat(outcomes).hasSize(PARTITIONS).allMatch(ProduceOutcome.Refused.class::isInstance);
        assertThat(broker.hosts.failed()).containsExactly(broker.first.id);
    }

    @Test
    void withFlushModeOsEachLogIsForcedOnceInTenSeconds() throws IOException {
        start(FlushMode.OS);
        broker.pass(10_000);
        long before = disk.forces();

        for (int i = 0; i < 100; i++) {
            writeToAll();
            broker.pass(100);
        }

        assertAllAcknowledged(100 * PARTITIONS);
        assertThat(disk.forces() - before).isEqualTo(PARTITIONS);
        broker.pass(10_000);
        assertThat(specs).allMatch(spec -> broker.running(spec).log().flushedOffset() == 101);
    }

    @Test
    void logsThatAreDeletedTogetherShareOneWriteOfTheInventory() throws IOException {
        start(FlushMode.COMMIT);
        long before = disk.forces();

        specs.forEach(spec -> broker.replicas.remove(spec.id(), spec.name()));
        broker.pass(0);

        assertThat(disk.list(""))
                .noneMatch(name -> name.startsWith(specs.getFirst().name().topic()));
        assertThat(disk.forces() - before).isEqualTo(2);
    }

    /** Each log gets its first batch, which costs fsyncs of its own. */
    private void start(FlushMode mode) throws IOException {
        broker.start();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            specs.add(DiskTroubleTest.spec(partition, mode));
            broker.configure(specs.getLast());
        }
        writeToAll();
        outcomes.clear();
    }

    private void writeToAll() {
        for (DesiredReplicaState spec : specs) {
            BatchBuilder builder = new BatchBuilder(1 << 10);
            builder.append(1_000, null, new byte[1]);
            ByteBuffer batch = ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE)));
            broker.running(spec)
                    .produce(ProduceBatchRequestFixture.request(
                            batch,
                            BatchHeader.read(batch, 0),
                            RequiredAcks.ALL,
                            0,
                            20_000,
                            -1,
                            (outcome, appendTimeMs) -> outcomes.add(outcome),
                            () -> {}));
        }
        broker.pass(0);
    }

    private List<Long> recoveryPoints() {
        return specs.stream()
                .map(spec -> broker.running(spec).log().recoveryPoint().offset())
                .toList();
    }

    private void assertAllAcknowledged(int count) {
        assertThat(outcomes).hasSize(count).allMatch(ProduceOutcome.Acknowledged.class::isInstance);
    }
}
