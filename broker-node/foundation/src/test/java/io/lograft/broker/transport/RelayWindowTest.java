package io.lograft.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.StatusRuntimeException;
import io.lograft.broker.budget.Limit;
import io.lograft.broker.budget.LimitCounts;
import io.lograft.broker.budget.Pool;
import io.lograft.broker.budget.Tenant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two streams of a tenant who has room for one window. */
final class RelayWindowTest {
    private final Pool pool = new Pool(2 << 20);
    private final LimitCounts counts = new LimitCounts();
    private final Queue<Runnable> afterGrace = new ArrayDeque<>();
    private final List<StatusRuntimeException> refusals = new ArrayList<>();
    private final RelayWindow first = window();
    private final RelayWindow second = window();

    private RelayWindow window() {
        Tenant tenant = Tenant.at("10.0.0.1");
        return new RelayWindow(pool.lease(tenant), tenant, counts, afterGrace::add);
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
        assertThat(counts.of(Limit.RELAYED_RESPONSES)).isEqualTo(1);
    }

    @Test
    void aStreamTakesRoomThatBecameFreeDuringTheGrace() {
        first.release();
        afterGrace.remove().run();

        assertThat(refusals).isEmpty();
        assertThat(pool.held()).isEqualTo(1 << 20);
    }
}
