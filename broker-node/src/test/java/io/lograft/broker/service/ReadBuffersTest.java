package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ReadBuffersTest {
    private static final int LARGE = 100_000;

    @Test
    void aBufferIsLentAgainOnlyAfterItsLoanHasEnded() {
        ReadBuffers buffers = ReadBuffers.onHeap();
        ReadBuffers.Loan first = buffers.loan();
        ByteBuffer lent = first.buffer(LARGE);
        assertThat(lent.remaining()).isEqualTo(LARGE);
        assertThat(buffers.loan().buffer(LARGE).array() == lent.array()).isFalse();

        first.close();
        first.close();

        assertThat(buffers.loan().buffer(LARGE).array() == lent.array()).isTrue();
        assertThat(buffers.loan().buffer(LARGE).array() == lent.array()).isFalse();
    }

    @Test
    void memoryOutsideTheHeapIsBounded() {
        try (ReadBuffers.Loan loan = ReadBuffers.offHeap().loan()) {
            assertThat(loan.buffer(100).isDirect()).isFalse();
            assertThat(loan.buffer(ReadBuffers.BUFFER_BYTES + 1).isDirect()).isFalse();
            for (int i = 0; i < ReadBuffers.BUFFERS_MAX; i++) {
                assertThat(loan.buffer(LARGE).isDirect()).isTrue();
            }
            assertThat(loan.buffer(LARGE).isDirect()).isFalse();
        }
    }
}
