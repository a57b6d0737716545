package io.lograft.client.transport.queue;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.LeasedRecords;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class LeasedRecordDecoderTest {
    private final AtomicLong bytesMax = new AtomicLong();
    private final ClientQueueWorkerSettings.Memory memory =
            new ClientQueueWorkerSettings.Memory(bytes -> true, bytes -> {}, bytesMax::get);

    private Failure decodeRecordOf(int valueBytes) {
        BatchBuilder batch = new BatchBuilder(2 * valueBytes);
        batch.append(0, null, new byte[valueBytes]);
        LeasedRecords.Builder leased = LeasedRecords.newBuilder()
                .addBatches(ByteString.copyFrom(batch.build(BatchOptions.plain(Compression.NONE))))
                .addSpans(LeasedRecords.Span.newBuilder().setAttempt(1));
        leased.getPartitionBuilder().setTopicId(ByteString.copyFrom(new TopicId(1, 1).toBytes()));
        return new LeasedRecordDecoder(leased.build(), new TopicPartition("orders", 0), memory)
                .decode(new ArrayList<>(), new ArrayList<>());
    }

    @Test
    void eachBatchIsJudgedByThePresentLimit() {
        bytesMax.set(500);
        assertThat(decodeRecordOf(1_000).code()).isEqualTo(ErrorCode.RECORD_TOO_LARGE);

        bytesMax.set(5_000);
        assertThat(decodeRecordOf(1_000)).isNull();
    }
}
