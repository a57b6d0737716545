package io.lograft.broker.gateway;

import io.lograft.broker.budget.LimitRejectionCounter;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.client.LograftException;
import io.lograft.client.ProducerRecord;
import io.lograft.model.Failure;
import java.util.function.Supplier;

/**
 * Limits, for each tenant, the number of partitions for which the broker holds the state of named producers (producers
 * with a client-chosen name, which avoid duplicates across restarts). It applies to the simple API, in which the broker
 * runs the producer on a client's behalf. Thread-safe.
 */
final class NamedProducerPartitionLimiter {
    private static final int PARTITIONS_PER_STREAM = 32;
    private static final int PARTITIONS_MIN = 50_000;

    private final TenantFairSharePool partitions;
    private final LimitRejectionCounter refusals;

    NamedProducerPartitionLimiter(int streamsOfTenant, LimitRejectionCounter refusals) {
        this.partitions = TenantFairSharePool.withShare(share(streamsOfTenant));
        this.refusals = refusals;
    }

    /** Makes room for more streams. The pool never shrinks, because that would fail publishers that are open. */
    void growTo(int streamsOfTenant) {
        partitions.resizeToShare(Math.max(partitions.shareMax(), share(streamsOfTenant)));
    }

    private static long share(int streamsOfTenant) {
        return Math.max(PARTITIONS_MIN, (long) PARTITIONS_PER_STREAM * streamsOfTenant);
    }

    /** Throws BUSY if the tenant has used up its share. The writer throws it too, if it overfills the whole pool. */
    PublishStreamWriter admit(Tenant tenant, Supplier<PublishStreamWriter> writers) {
        try (TenantFairSharePool.Lease probe = partitions.lease(tenant)) {
            if (!probe.hasRoom(1)) {
                throw new LograftException(refuse(tenant));
            }
        }
        PublishStreamWriter writer = writers.get();
        TenantFairSharePool.Lease lease = partitions.lease(tenant);
        return new PublishStreamWriter() {
            private int counted;

            @Override
            public void write(ProducerRecord record, long sequence, ResultCallback onResult)
                    throws InterruptedException {
                writer.write(record, sequence, onResult);
                int more = writer.partitionCount() - counted;
                if (more > 0) {
                    counted += more;
                    lease.take(more);
                    if (partitions.held() > partitions.size()) {
                        // Without the suffix and the detail, clients would take the whole stream for unwritten.
                        throw new LograftException(refuse(tenant)
                                .withSuffix("; records without an answer may have been written")
                                .withDetail(Failure.MAY_BE_WRITTEN, true));
                    }
                }
            }

            @Override
            public void close() {
                try (lease) {
                    writer.close();
                }
            }
        };
    }

    private Failure refuse(Tenant tenant) {
        return refusals.refuse(
                OverloadLimitName.PUBLISH_STREAMS,
                tenant + " has its share of the " + partitions.held()
                        + " partitions that the publishers at this broker write to");
    }
}
