package io.lograft.broker.service.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.Isolation;
import io.lograft.model.OffsetGaps;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restore has lost the records from 100 on, and the partition continues at 2,000. */
final class FetchStartPositionTest {
    private static final OffsetGaps GAPS = new OffsetGaps(List.of(100L, 2_000L));

    @ParameterizedTest
    @CsvSource({"100, -1", "100, 3", "150, -1"})
    void aReaderThatHasMissedNoRecordContinuesAtTheLogStart(long offset, int lastReadEpoch) {
        assertThat(at(offset, lastReadEpoch).pastExpiredGap(GAPS, 2_000)).isEqualTo(at(2_000, -1));
    }

    @ParameterizedTest
    @CsvSource({"99, -1, 2000", "100, -1, 2001", "150, 3, 2000", "100, 3, 100", "2005, 4, 2000"})
    void anyOtherReaderKeepsItsOffset(long offset, int lastReadEpoch, long logStartOffset) {
        FetchStartPosition start = at(offset, lastReadEpoch);

        assertThat(start.pastExpiredGap(GAPS, logStartOffset)).isEqualTo(start);
    }

    private static FetchStartPosition at(long offset, int lastReadEpoch) {
        return new FetchStartPosition(
                offset, 4, lastReadEpoch, FetchStartPosition.Style.STREAM, Isolation.UNCOMMITTED, "");
    }
}
