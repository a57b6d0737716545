package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

class DeliveryDelayCheckerTest {
    private static final long NOW_MS = 1_700_000_000_000L;
    private static final long HOUR_MS = 3_600_000;

    private static ProducerRecord dueIn(long ms) {
        return ProducerRecord.of("jobs", "a").deliverAt(Instant.ofEpochMilli(NOW_MS + ms));
    }

    @Test
    void aRefusalNamesTheDelayOrTheOldTimestamp() {
        long oldMs = 1_600_000_000_000L;

        assertThat(DeliveryDelayChecker.check(dueIn(600_000), NOW_MS, HOUR_MS, NOW_MS))
                .isNull();
        assertThat(DeliveryDelayChecker.check(dueIn(2 * HOUR_MS), NOW_MS, HOUR_MS, NOW_MS)
                        .message())
                .startsWith("a delay of 7200000 ms");
        assertThat(DeliveryDelayChecker.check(dueIn(600_000).withTimestamp(oldMs), oldMs, HOUR_MS, NOW_MS)
                        .message())
                .startsWith("the record's timestamp is 2020-09-13T12:26:40Z");
        assertThat(DeliveryDelayChecker.check(dueIn(-1).withTimestamp(oldMs), oldMs, HOUR_MS, NOW_MS))
                .isNull();
    }
}
