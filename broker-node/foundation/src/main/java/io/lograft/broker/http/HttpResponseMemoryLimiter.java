package io.lograft.broker.http;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;

/** Bounds the memory of the HTTP responses that one tenant has not read yet. Thread-safe. */
record HttpResponseMemoryLimiter(BrokerResourcePools budgets, HttpApi api, Tenant tenant) {

    /** Throws {@link RequestFailedException} if the tenant is beyond its share. */
    void checkRoom() {
        try (TenantFairSharePool.Lease probe = lease()) {
            if (!probe.hasRoom(0)) {
                throw refusal();
            }
        }
    }

    /**
     * Counts the response until it is sent. Only a read of records is still refused, because it has changed nothing and
     * can be repeated, while the metrics of a large cluster may never fit the share.
     */
    WebResponse count(WebRequest request, WebResponse response) {
        TenantFairSharePool.Lease lease = lease();
        lease.take(response.content().size());
        if (api.carriesRecords() && request.isRead() && !lease.hasRoom(0)) {
            lease.close();
            throw refusal();
        }
        return response.endingWith(lease::close);
    }

    private TenantFairSharePool.Lease lease() {
        return (api.carriesRecords() ? budgets.responses() : budgets.httpResponses()).lease(tenant);
    }

    private RequestFailedException refusal() {
        OverloadLimitName limit =
                api.carriesRecords() ? OverloadLimitName.RESPONSE_MEMORY : OverloadLimitName.HTTP_RESPONSES;
        return new RequestFailedException(
                budgets.refusals().refuse(limit, tenant + " leaves too many responses unread"));
    }
}
