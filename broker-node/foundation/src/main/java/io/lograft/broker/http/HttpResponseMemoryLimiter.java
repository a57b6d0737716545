package io.lograft.broker.http;

import io.lograft.broker.budget.BrokerOverloadLimit;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.model.ErrorCode;
import java.util.function.Supplier;

/** Bounds the memory of HTTP responses that their clients have not read yet. Safe for use by several threads. */
public final class HttpResponseMemoryLimiter {
    private final BrokerResourcePools budgets;

    public HttpResponseMemoryLimiter(BrokerResourcePools budgets) {
        this.budgets = budgets;
    }

    /**
     * Does the work, and counts its response until it is sent. A tenant beyond its share is refused before the work, so
     * that no change is made without a response.
     */
    public WebResponse counted(Tenant tenant, Supplier<WebResponse> work) {
        try (TenantFairSharePool.Lease probe = budgets.httpResponses().lease(tenant)) {
            if (!probe.hasRoom(0)) {
                String why = tenant + " leaves too many responses unread";
                return WebResponse.refusal(
                        ErrorCode.BUSY,
                        budgets.refusals()
                                .refuse(BrokerOverloadLimit.HTTP_RESPONSES, why)
                                .toString());
            }
        }
        WebResponse response = work.get();
        TenantFairSharePool.Lease lease = budgets.httpResponses().lease(tenant);
        lease.take(response.body().length());
        return new WebResponse(response.status(), response.headers(), response.body(), lease::close);
    }
}
