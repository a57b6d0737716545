package io.lograft.client;

import java.time.Instant;
import java.util.Optional;

/**
 * Describes whether a broker is fenced or draining (giving up its leaderships and leaving the ISRs), and why.
 *
 * <pre>{@code
 * admin.describeFencing().stream().filter(BrokerFencing::isFenced).forEach(b -> System.out.println(b.reason()));
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param isFenced it leads nothing and is in no in-sync set that has a live member
 * @param isDraining it leads nothing that another could lead, and joins no in-sync set
 * @param reason a human-readable reason; empty for an active broker
 * @param since when the responding broker saw this state begin, by its clock; empty if it began before that broker
 *     started
 * @param leaderCount partitions that it leads
 * @param inSyncCount partitions that have it in their in-sync set
 */
public record BrokerFencing(
        int brokerId,
        String address,
        long brokerEpoch,
        boolean isFenced,
        boolean isDraining,
        String reason,
        Optional<Instant> since,
        int leaderCount,
        int inSyncCount) {}
