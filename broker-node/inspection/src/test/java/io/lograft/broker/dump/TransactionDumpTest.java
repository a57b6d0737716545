package io.lograft.broker.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.record.TransactionMarker;
import io.lograft.record.TransactionMarker.Outcome;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log with a committed, an aborted and an open transaction. */
final class TransactionDumpTest {
    private static final int LEADER_EPOCH = 5;
    private static final int FIRST_OFFSET_POSITION = 10;
    private static final int MARKER_OFFSET_POSITION = 18;

    @TempDir
    File root;

    private long first;
    private File partition;
    private File index;

    @BeforeEach
    void write() throws IOException {
        SampleDirectory sample = SampleDirectory.open(root);
        first = sample.orders.logEndOffset();
        for (int number = 0; number < 3; number++) {
            BatchBuilder builder = new BatchBuilder(100);
            builder.append(SampleDirectory.START_MS, null, new byte[1]);
            BatchOptions options = BatchOptions.idempotent(Compression.NONE, 9, (short) 0, number)
                    .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE);
            sample.orders.appendAsLeader(ByteBuffer.wrap(builder.build(options)), LEADER_EPOCH, 1000);
            if (number < 2) {
                var marker = new TransactionMarker(9, (short) 0, number == 0 ? Outcome.COMMIT : Outcome.ABORT, number);
                sample.orders.appendAsLeader(marker.toBatch(SampleDirectory.START_MS), LEADER_EPOCH, 1000);
            }
        }
        sample.orders.tick(1000 + SampleDirectory.CONFIG.rollAgeMs());
        sample.closeCleanly();
        partition = new File(root, "orders-0");
        index = partition.listFiles((directory, name) -> name.endsWith(".txnindex"))[0];
    }

    private void overwrite(int position, long offset) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(index, "rw")) {
            file.seek(position);
            file.writeLong(offset);
        }
    }

    @Test
    void markersAbortsAndOpenTransactionsAreShownAndSound() throws IOException {
        assertThat(String.join(
                        "\n",
                        Dumps.run(partition, options -> options.withRecords().asJson())
                                .lines()))
                .contains("\"control\":\"abort\",\"coordinatorEpoch\":1")
                .contains("\"producerId\":9,\"firstOffset\":" + (first + 2) + ",\"lastOffset\":" + (first + 3))
                .contains("\"coordinatorEpoch\":1,\"transactionFirstOffset\":" + (first + 4))
                .contains("\"transactionIndexEntries\":1");
        Dumps.Result verified = Dumps.verify(partition);
        assertThat(verified.kind("problem")).isEmpty();
        assertThat(verified.kind("notice")).isEmpty();
    }

    @Test
    void anEntryThatMissesABatchIsAProblem() throws IOException {
        overwrite(FIRST_OFFSET_POSITION, first + 3);
        assertThat(Dumps.verify(partition).kind("problem"))
                .singleElement()
                .asString()
                .contains("it began at offset");
    }

    @Test
    void anEntryWithoutItsMarkerIsAProblem() throws IOException {
        overwrite(MARKER_OFFSET_POSITION, first + 2);
        assertThat(Dumps.verify(partition).kind("problem"))
                .singleElement()
                .asString()
                .contains("no abort marker");
    }

    @Test
    void aLostIndexIsANotice() throws IOException {
        assertThat(index.delete()).isTrue();
        Dumps.Result verified = Dumps.verify(partition);
        assertThat(verified.problems()).isZero();
        assertThat(verified.kind("notice")).singleElement().asString().contains("the index lacks this abort");
    }
}
