package io.lograft.broker.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TenantByteBudgetTest {
    private static final int SIZE = 1_600;

    private final TenantByteBudget budget = new TenantByteBudget(SIZE);
    private final List<String> granted = new ArrayList<>();

    private boolean take(TenantByteBudget.Claim claim, String user, long bytes) {
        return claim.take(new Tenant(user), bytes, () -> granted.add(user));
    }

    private TenantByteBudget.Claim holding(String user, long bytes) {
        TenantByteBudget.Claim claim = budget.claim();
        assertThat(take(claim, user, bytes)).isTrue();
        return claim;
    }

    private TenantByteBudget.Claim waiting(String user, long bytes) {
        TenantByteBudget.Claim claim = budget.claim();
        assertThat(take(claim, user, bytes)).isFalse();
        return claim;
    }

    @Test
    void aTenantWaitsForItsShareAndHoldsUpNoOther() {
        TenantByteBudget.Claim first = holding("greedy", 600);
        holding("greedy", 600);
        waiting("greedy", 1);
        waiting("greedy", 600);

        holding("other", 400).release(400);
        assertThat(granted).isEmpty();
        first.release(600);
        assertThat(granted).containsExactly("greedy");
    }

    @Test
    void aRequestAsLargeAsTheRoomPassesAndLeavesAQuarter() {
        holding("greedy", SIZE);
        waiting("greedy", SIZE);
        holding("other", SIZE / 4);
        waiting("third", 1);
    }

    @Test
    void tenantsTakeTurns() {
        TenantByteBudget.Claim first = holding("greedy", SIZE);
        TenantByteBudget.Claim second = waiting("greedy", SIZE);
        waiting("greedy", SIZE);
        TenantByteBudget.Claim other = waiting("other", SIZE);

        first.release(SIZE);
        second.release(SIZE);
        other.release(SIZE);
        assertThat(granted).containsExactly("greedy", "other", "greedy");
    }

    @Test
    void smallRequestsDoNotStarveALargeOne() {
        TenantByteBudget.Claim busy = holding("busy", 600);
        holding("large", 10);
        waiting("large", SIZE);
        waiting("busy", 1);

        busy.release(600);
        assertThat(granted).containsExactly("large", "busy");
    }

    @Test
    void aClaimsBytesMoveWithItToItsNewTenant() {
        TenantByteBudget.Claim signingIn = holding("address", 1_199);
        waiting("address", 50);

        assertThat(take(signingIn, "user", 1)).isFalse();
        assertThat(granted).containsExactly("address");
        signingIn.release(1_199);
        assertThat(granted).containsExactly("address", "user");
    }

    @Test
    void aTenantIsForgottenOnceItsClaimsAreClosedAndReleased() {
        TenantByteBudget.Claim first = holding("address", 1);
        assertThat(take(first, "user", 1_000)).isTrue();
        TenantByteBudget.Claim second = waiting("user", 1_000);
        first.close();
        second.close();
        first.release(1);
        first.release(1_000);
        assertThat(budget.tenantCount()).isOne();

        second.release(1_000);
        assertThat(budget.tenantCount()).isZero();
        holding("next", SIZE);
        holding("last", SIZE / 4);
    }

    @Test
    void anInterruptedWaitReservesNothing() throws InterruptedException {
        Tenant user = Tenant.at("here");
        try (TenantByteBudget.Claim claim = budget.claim()) {
            claim.await(user, SIZE);
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> claim.await(user, SIZE)).isInstanceOf(InterruptedException.class);
            claim.release(SIZE);
        }

        assertThat(budget.tenantCount()).isZero();
    }
}
