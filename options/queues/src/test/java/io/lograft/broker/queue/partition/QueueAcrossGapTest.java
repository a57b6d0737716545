package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.QueueLeasedRange;
import io.lograft.broker.queue.QueueReports;
import io.lograft.model.OffsetGaps;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two records are followed by the gaps of two restores, and then by three more. */
final class QueueAcrossGapTest {
    private static final long FLOOR = 4 * OffsetGaps.STEP;

    private final DrivenQueue queue = DrivenQueue.unordered();

    @BeforeEach
    void fill() {
        queue.log.append("a", "b");
        queue.log.appendGap();
        queue.log.appendGap();
        queue.log.append("c", "d", "e");
    }

    @Test
    void theGapIsNeitherLagNorLeased() {
        assertThat(QueueReports.lag(queue.core.status("", queue.time()))).isEqualTo(5);
        assertThat(queue.lease(DrivenQueue.kafka("worker"), 10))
                .containsExactly(new QueueLeasedRange(0, 1, 1), new QueueLeasedRange(FLOOR, FLOOR + 2, 1));
    }

    @Test
    void theGapDoesNotExpire() {
        queue.log.startOffset = FLOOR + 1;

        assertThat(queue.core.status("", queue.time()).getExpired()).isEqualTo(3);
    }
}
