package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.Tenant;
import org.junit.jupiter.api.Test;

final class EmbeddedConsumerMemoryBudgetTest {
    @Test
    void thePrefetchFollowsTheClientsCreditWhileItsUserHasRoom() {
        try (EmbeddedConsumerMemoryBudget.ConsumerMemory memory =
                new EmbeddedConsumerMemoryBudget(BrokerResourcePools.ofThisProcess()).open(Tenant.at("far"))) {
            memory.reportCredit(500_000);
            memory.reportCredit(0);
            assertThat(memory.prefetchBytes(100_000)).isEqualTo(500_000);

            memory.reportCredit(Long.MAX_VALUE);
            assertThat(memory.prefetchBytes(100_000)).isEqualTo(memory.prefetchBytesMax());

            assertThat(memory.tryTake(memory.bytesMax() * 3 / 4)).isTrue();
            assertThat(memory.prefetchBytes(100_000)).isEqualTo(100_000);
        }
    }
}
