package io.lograft.broker.replica.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.MirrorHoldConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MirrorRetentionHoldTest {
    private static final long DELAY_MS = 1_600;

    private long nowMs;
    private final MirrorRetentionHold hold = new MirrorRetentionHold(() -> nowMs);

    @Test
    void noRecordIsHeldForLongerThanTheDelayOrMuchShorter() {
        hold.configure(new MirrorHoldConfig(0, DELAY_MS));
        for (nowMs = 1; nowMs < 10 * DELAY_MS; nowMs++) {
            // One record expires in each millisecond.
            hold.expiredBelow(nowMs);
            assertThat(hold.heldFrom()).isBetween(nowMs - DELAY_MS, Math.max(0, nowMs - DELAY_MS * 15 / 16));
        }
    }

    @Test
    void queuesHearOnlyOfTheRecordsThatNoGroupNeeds() {
        List<Long> heard = new ArrayList<>();
        hold.precede(new RetentionHold() {
            @Override
            public long heldFrom() {
                return 3;
            }

            @Override
            public void expiredBelow(long offset) {
                heard.add(offset);
            }
        });
        hold.configure(new MirrorHoldConfig(5, DELAY_MS));
        hold.expiredBelow(9);
        hold.configure(MirrorHoldConfig.NONE);
        hold.expiredBelow(9);

        assertThat(heard).containsExactly(5L, 9L);
        assertThat(hold.heldFrom()).isEqualTo(3);
    }
}
