package io.lograft.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two streams of a tenant who has room for one window. */
final class RelayedStreamMemoryLimiterTest {
    private final TenantFairSharePool pool = new TenantFairSharePool(2 << 20);
    private final LimitRejectionCounter counts = new LimitRejectionCounter();
    private final Queue<Runnable> afterGrace = new ArrayDeque<>();
    private final List<StatusRuntimeException> refusals = new ArrayList<>();
    private final RelayedStreamMemoryLimiter first = window();
    private final RelayedStreamMemoryLimiter second = window();

    private RelayedStreamMemoryLimiter window() {
        Tenant tenant = Tenant.at("10.0.0.1");
        return new RelayedStreamMemoryLimiter(pool.lease(tenant), tenant, counts, afterGrace::add);
    }

    @BeforeEach
    void bothWait() {
        first.hold(refusals::add);
        second.hold(refusals::add);
    }

    @Test
    void onlyAWaitThatOutlastsItsOwnGraceIsRefused() {
        second.release();
        second.hold(refusals::add);
        afterGrace.remove().run();
        assertThat(refusals).isEmpty();

        afterGrace.remove().run();
        assertThat(refusals).hasSize(1);
        assertThat(counts.of(OverloadLimitName.RELAYED_RESPONSES)).isEqualTo(1);
    }

    @Test
    void aStreamTakesRoomThatBecameFreeDuringTheGrace() {
        first.release();
        afterGrace.remove().run();

        assertThat(refusals).isEmpty();
        assertThat(pool.held()).isEqualTo(1 << 20);
    }
}
