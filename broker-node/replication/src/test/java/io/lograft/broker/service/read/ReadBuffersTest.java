package io.lograft.broker.service.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ReadBuffersTest {
    private static final int LARGE = 100_000;
    private static final byte MARK = 7;

    @Test
    void aBufferIsLentAgainOnlyAfterItsLoanHasEnded() {
        ReadBuffers buffers = ReadBuffers.onHeap();
        ReadBuffers.Loan first = buffers.loan();
        ByteBuffer lent = first.apply(LARGE);
        assertThat(lent.remaining()).isEqualTo(LARGE);
        lent.put(0, MARK);
        assertThat(buffers.loan().apply(LARGE).get(0)).isZero();

        first.close();
        first.close();

        assertThat(buffers.loan().apply(LARGE).get(0)).isEqualTo(MARK);
        assertThat(buffers.loan().apply(LARGE).get(0)).isZero();
    }

    @Test
    void memoryOutsideTheHeapIsBounded() {
        try (ReadBuffers.Loan loan = ReadBuffers.offHeap().loan()) {
            assertThat(loan.apply(100).isDirect()).isFalse();
            assertThat(loan.apply(ReadBuffers.BUFFER_BYTES + 1).isDirect()).isFalse();
            for (int i = 0; i < ReadBuffers.BUFFERS_MAX; i++) {
                assertThat(loan.apply(LARGE).isDirect()).isTrue();
            }
            assertThat(loan.apply(LARGE).isDirect()).isFalse();
        }
    }
}
