package io.lograft.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FetchSendBufferLimiterTest {
    private static final long HEAP_BYTES = 1 << 30;
    private static final int WANTED_BYTES = 1 << 20;

    private final FetchSendBufferLimiter backlog = new FetchSendBufferLimiter(HEAP_BYTES);

    @Test
    void aThousandFrozenConsumersHoldLessThanHalfTheHeapsSize() {
        long heldBytes = 0;
        for (int consumer = 0; consumer < 1_000; consumer++) {
            FetchSendBufferLimiter.StreamLimit share = backlog.open();
            heldBytes += share.unsentBytesMax() + share.pieceBytesMax(WANTED_BYTES);
            share.backedUp(true);
        }
        assertThat(heldBytes).isLessThan(HEAP_BYTES / 2);
    }

    @Test
    void consumersThatKeepUpCostOthersNothing() {
        FetchSendBufferLimiter.StreamLimit first = backlog.open();
        for (FetchSendBufferLimiter.StreamLimit share : open(1_000)) {
            share.backedUp(true);
            share.backedUp(true);
            share.backedUp(false);
        }
        assertThat(first.pieceBytesMax(WANTED_BYTES)).isEqualTo(WANTED_BYTES);
    }

    @Test
    void closedStreamsNoLongerCount() {
        for (FetchSendBufferLimiter.StreamLimit share : open(1_000)) {
            share.backedUp(true);
            share.close();
        }
        FetchSendBufferLimiter.StreamLimit next = backlog.open();
        assertThat(next.unsentBytesMax()).isEqualTo(FetchSendBufferLimiter.UNSENT_BYTES);
        assertThat(next.pieceBytesMax(WANTED_BYTES)).isEqualTo(WANTED_BYTES);
    }

    private List<FetchSendBufferLimiter.StreamLimit> open(int count) {
        return Stream.generate(backlog::open).limit(count).toList();
    }
}
