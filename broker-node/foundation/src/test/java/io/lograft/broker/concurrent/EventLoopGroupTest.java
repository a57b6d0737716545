package io.lograft.broker.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class EventLoopGroupTest {
    @Test
    void thePartitionsThatOneBrokerLeadsUseAllLoops() {
        for (int loopCount : new int[] {2, 3, 4, 15, 16, 63}) {
            EventLoopGroup loops = new EventLoopGroup(
                    "test", loopCount, name -> EventLoop.withoutThread(name, Clock.SYSTEM, () -> {}));
            for (int brokerCount = 1; brokerCount <= 12; brokerCount++) {
                int stride = brokerCount;
                Map<EventLoop, Long> shares = IntStream.range(0, 100 * loopCount)
                        .mapToObj(i -> loops.loopForKey(i * stride))
                        .collect(Collectors.groupingBy(loop -> loop, Collectors.counting()));

                assertThat(shares.values())
                        .as("%d brokers with %d loops", brokerCount, loopCount)
                        .hasSize(loopCount)
                        .allMatch(share -> share > 50 && share < 150);
            }
        }
    }
}
