package io.lograft.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.record.TransactionMarker.Outcome;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Markers against Kafka's own classes. */
final class TransactionMarkerTest {

    @ParameterizedTest
    @EnumSource(Outcome.class)
    void hasTheBytesThatKafkaWrites(Outcome outcome) {
        TransactionMarker marker = new TransactionMarker(7, (short) 3, outcome, 41);
        ByteBuffer kafkas = MemoryRecords.withEndTransactionMarker(
                        0,
                        1000,
                        -1,
                        7,
                        (short) 3,
                        new EndTransactionMarker(ControlRecordType.valueOf(outcome.name()), 41))
                .buffer();
        assertThat(marker.toBatch(1000)).isEqualTo(kafkas);
        assertThat(TransactionMarker.read(kafkas, 0)).contains(marker);
    }

    @Test
    void aUsersRecordWithTheSameBytesIsNone() {
        BatchBuilder builder = new BatchBuilder(100);
        builder.append(1000, new byte[4], new byte[6]);
        byte[] batch = builder.build(BatchOptions.idempotent(Compression.NONE, 7, (short) 3, 0)
                .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE));
        assertThat(TransactionMarker.read(ByteBuffer.wrap(batch), 0)).isEmpty();
    }
}
