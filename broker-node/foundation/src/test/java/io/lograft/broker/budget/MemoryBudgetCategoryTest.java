package io.lograft.broker.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code -Xmx256m} and the serial collector, the JVM reports 247 MiB. */
final class MemoryBudgetCategoryTest {
    @ParameterizedTest
    @ValueSource(longs = {247, 256, 300, 512, 1_024, 8_192, 1 << 20})
    void allPoolsTogetherLeaveRoomForTheBrokerItself(long mib) {
        long heap = mib << 20;
        assertThat(total(MemoryBudgetCategory.Area.HEAP, heap)).isLessThanOrEqualTo(heap / 8 * 7);
        assertThat(total(MemoryBudgetCategory.Area.BUFFERS, heap)).isLessThanOrEqualTo(heap / 16 * 15);
    }

    @ParameterizedTest
    @ValueSource(longs = {247, 256, 512, 8_192})
    void oneUserHasRoomForTheLargestRequestAndBatch(long mib) {
        BrokerResourcePools budgets = BrokerResourcePools.ofHeap(mib << 20);
        assertThat(budgets.largeRequests().shareMax()).isGreaterThan(16 << 20);
        assertThat(budgets.queuedRequests().shareMax()).isGreaterThan(26 << 20);
        assertThat(budgets.reading().shareMax()).isGreaterThan(66 << 20);
        assertThat(budgets.responses().shareMax()).isGreaterThan(64 << 20);
    }

    private static long total(MemoryBudgetCategory.Area area, long heap) {
        return Stream.of(MemoryBudgetCategory.values())
                .filter(use -> use.area() == area)
                .mapToLong(use -> use.bytesOf(heap))
                .sum();
    }
}
