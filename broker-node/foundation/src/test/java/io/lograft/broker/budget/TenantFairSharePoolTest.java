package io.lograft.broker.budget;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TenantFairSharePoolTest {
    private static final Tenant ALICE = new Tenant("alice");
    private static final Tenant BOB = new Tenant("bob");

    private final TenantFairSharePool pool = new TenantFairSharePool(1_024);

    private static long takeAll(TenantFairSharePool.Lease lease) {
        long taken = 0;
        while (lease.tryTake(1)) {
            taken++;
        }
        return taken;
    }

    @Test
    void eachGreedyTenantLeavesAQuarterOfWhatItFound() {
        assertThat(takeAll(pool.lease(ALICE))).isEqualTo(768).isEqualTo(pool.shareMax());
        assertThat(takeAll(pool.lease(BOB))).isEqualTo(192);
        assertThat(takeAll(pool.lease(Tenant.at("10.0.0.1")))).isEqualTo(48);
    }

    @Test
    void moreLeasesGiveATenantNoMore() {
        takeAll(pool.lease(ALICE));
        assertThat(pool.lease(ALICE).tryTake(1)).isFalse();
        assertThat(pool.held()).isEqualTo(768);
    }

    @Test
    void aPoolCanBeSizedByTheShareOfOne() {
        assertThat(takeAll(TenantFairSharePool.withShare(256).lease(ALICE))).isEqualTo(256);
    }

    @Test
    void closingReleasesAllAndForgetsTheTenant() {
        TenantFairSharePool.Lease lease = pool.lease(ALICE);
        lease.take(2_000);
        lease.close();
        lease.release(2_000);
        assertThat(lease.tryTake(5_000)).isTrue();
        assertThat(pool.held()).isZero();
        assertThat(pool.tenantCount()).isZero();
    }

    @Test
    void aLeaseTakesWhatItHoldsToItsNewTenant() {
        TenantFairSharePool.Lease lease = pool.lease(ALICE);
        lease.take(768);
        lease.moveTo(BOB);
        assertThat(pool.lease(BOB).hasRoom(1)).isFalse();
        assertThat(pool.lease(ALICE).hasRoom(192)).isTrue();
        assertThat(pool.held()).isEqualTo(768);
    }
}
