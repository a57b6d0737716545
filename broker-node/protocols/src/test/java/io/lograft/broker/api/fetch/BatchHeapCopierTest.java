package io.lograft.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BatchHeapCopierTest {
    private static final int REUSED_BYTES_MIN = 100;

    @ParameterizedTest
    @ValueSource(ints = {1, REUSED_BYTES_MIN, (1 << 20) - 1, 1 << 20})
    void theRecordsOutliveTheMemoryOfTheCache(int directBytes) {
        ByteBuffer lent = ByteBuffer.allocateDirect(directBytes).put(0, (byte) 2);

        ByteString records = BatchHeapCopier.of(List.of(ByteBuffer.wrap(new byte[] {1}), lent), REUSED_BYTES_MIN);
        lent.put(0, (byte) 3);

        assertThat(records.size()).isEqualTo(1 + directBytes);
        assertThat(records.substring(0, 2).toByteArray()).containsExactly(1, 2);
        assertThat(lent.remaining()).isEqualTo(directBytes);
    }

    @Test
    void aSmallPieceOutlivesTheNextOne() {
        ByteString small = BatchHeapCopier.of(
                List.of(ByteBuffer.allocateDirect(REUSED_BYTES_MIN - 1).put(0, (byte) 1)), REUSED_BYTES_MIN);

        BatchHeapCopier.of(List.of(ByteBuffer.allocateDirect(REUSED_BYTES_MIN)), REUSED_BYTES_MIN);

        assertThat(small.byteAt(0)).isEqualTo((byte) 1);
    }
}
