package io.lograft.broker.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.broker.remote.format.RemoteTransactionOutcomeFinder;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.BatchRewriter;
import io.lograft.record.Compression;
import io.lograft.record.RecordBatch;
import io.lograft.record.TransactionMarker;
import io.lograft.record.TransactionMarker.Outcome;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Producer 9 has an open transaction since offset 5, and its last marker has the number 3. */
final class UploadedOutcomesTest {
    private final RemoteTransactionOutcomeFinder outcomes =
            new RemoteTransactionOutcomeFinder(List.of(new PartitionProducerStatus(9, (short) 2, 0, 0, 3, 5, 0)));

    @Test
    void anEarlierTransactionOfTheProducerSaysNothing() {
        RemoteObjectIndex index = aborting(new AbortedTransaction(9, 2, 4, 5));
        outcomes.read(index, batchAt(1));
        outcomes.read(index, batchAt(2));
        assertThat(outcomes.markers()).isEmpty();

        outcomes.read(index, batchAt(5));

        assertThat(outcomes.markers()).containsExactly(new TransactionMarker(9, (short) 2, Outcome.COMMIT, 3));
        assertThat(outcomes.needsBelow(Long.MAX_VALUE)).isFalse();
    }

    @Test
    void aBatchThatCompactionHasEmptiedProvesNoCommit() {
        outcomes.read(aborting(), BatchRewriter.empty(BatchHeader.read(batchAt(5), 0)));
        assertThat(outcomes.markers()).isEmpty();

        // Another leader, which had not compacted yet, uploaded the next object.
        outcomes.read(aborting(new AbortedTransaction(9, 5, 20, 21)), batchAt(6));

        assertThat(outcomes.markers()).containsExactly(new TransactionMarker(9, (short) 2, Outcome.ABORT, 3));
    }

    private static RemoteObjectIndex aborting(AbortedTransaction... aborted) {
        return new RemoteObjectIndex(List.of(), List.of(aborted));
    }

    private static ByteBuffer batchAt(long offset) {
        BatchOptions options = BatchOptions.idempotent(Compression.NONE, 9, (short) 2, 0)
                .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE);
        ByteBuffer batch = TieredBroker.batch(options, TieredBroker.BEGIN_MS, "key");
        RecordBatch.at(batch, 0).assign(offset, 0);
        return batch;
    }
}
