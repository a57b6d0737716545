package io.lograft.broker.service.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedBroker;
import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.service.read.FetchStartPosition.Style;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A compacted log in which each batch is a segment. */
final class EmptyBatchSkipperTest {
    private static final int LAST_OFFSET_DELTA_POSITION = 23;

    private final List<ByteBuffer> log = List.of(
            twoRecords(0, 4),
            BatchRewriter.filler(5, 9, 0),
            BatchRewriter.filler(10, 19, 0),
            twoRecords(20, 21),
            BatchRewriter.filler(22, 29, 0));

    @Test
    void anAnswerWithARecordIsLeftAsItIs() throws IOException {
        assertThat(baseOffsets(Style.REQUEST, 0)).containsExactly(0L);
        assertThat(baseOffsets(Style.REQUEST, 21)).containsExactly(20L);
    }

    @Test
    void emptyBatchesArePassedOver() throws IOException {
        assertThat(baseOffsets(Style.REQUEST, 5)).containsExactly(20L);
    }

    @Test
    void aBatchThatMayHaveNothingLeftComesWithTheNextRecords() throws IOException {
        assertThat(baseOffsets(Style.REQUEST, 2)).containsExactly(0L, 20L);
    }

    @Test
    void anEmptyEndIsSentInTheFormThatTheClientAccepts() throws IOException {
        assertThat(baseOffsets(Style.REQUEST_WITH_END_MARKER, 22)).containsExactly(29L);
        assertThat(baseOffsets(Style.REQUEST, 22)).containsExactly(22L);
        assertThat(baseOffsets(Style.REQUEST_WITHOUT_EMPTY_END, 22)).isEmpty();
    }

    private static ByteBuffer twoRecords(long baseOffset, long lastOffset) {
        return ByteBuffer.wrap(FuzzedBroker.batch()).putLong(0, baseOffset).putInt(LAST_OFFSET_DELTA_POSITION, (int)
                (lastOffset - baseOffset));
    }

    private List<Long> baseOffsets(Style style, long offset) throws IOException {
        LogReadResult read = new EmptyBatchSkipper(style).read(this::segmentOf, offset, 30);
        return ((LogReadResult.Batches) read)
                .slices().stream()
                        .map(batch -> BatchHeader.read(batch, 0).baseOffset())
                        .toList();
    }

    private LogReadResult segmentOf(long offset) {
        ByteBuffer batch = log.stream()
                .filter(each -> BatchHeader.read(each, 0).lastOffset() >= offset)
                .findFirst()
                .orElseThrow();
        return new LogReadResult.Batches(
                List.of(batch), BatchHeader.read(batch, 0).nextOffset(), batch.remaining());
    }
}
