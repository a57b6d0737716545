package io.lograft.broker.transaction.runtime;

import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.transaction.TransactionStateRecord;
import io.lograft.broker.transaction.TransactionalIdImage;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Opens the codec to the simulator, which could not run the transactions that use up a producer id's epochs. */
public final class StoredIds {
    private StoredIds() {}

    /** A batch for {@code __transaction_state} by which an idle transactional id has this producer id and epoch. */
    public static ByteBuffer idle(String transactionalId, TransactionalProducerIdAndEpoch producer, long wallMs) {
        TransactionalIdImage image =
                new TransactionalIdImage(producer, Optional.empty(), 1_000, 0, Optional.empty(), List.of(), wallMs);
        TransactionStateRecord record = new TransactionStateRecord(transactionalId, Optional.of(image));
        BatchBuilder builder = new BatchBuilder(1 << 12);
        builder.append(
                wallMs,
                TransactionRecordCodec.key(record).toByteArray(),
                TransactionRecordCodec.value(record).orElseThrow().toByteArray());
        return ByteBuffer.wrap(builder.build(BatchOptions.plain(Compression.NONE)));
    }
}
