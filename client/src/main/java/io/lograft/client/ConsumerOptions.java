package io.lograft.client;

import io.lograft.client.assign.Assignor;
import io.lograft.client.assign.CooperativeStickyAssignor;
import io.lograft.client.assign.RangeAssignor;
import io.lograft.model.Isolation;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The configuration of a {@link Consumer}.
 *
 * <pre>{@code
 * ConsumerOptions options = ConsumerOptions.builder()
 *         .offsetReset(OffsetReset.LATEST)
 *         .prefetchBytes(64 << 20)
 *         .build();
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param offsetReset where to start without a position, or after retention has deleted it. Default: EARLIEST
 * @param prefetchBytes the maximum size of the batches that are in flight or wait to be polled. Default: 32 MiB
 * @param partitionBytesMax the maximum size of one partition's data in one response. Default: 1 MiB
 * @param pollRecordsMax the maximum number of records that one poll returns. Default: 2,000
 * @param verifiesChecksums whether to check the CRC of every batch. Default: true
 * @param autoCommit in a group, the interval at which a poll commits the records of earlier polls. They are also
 *     committed before partitions are revoked. Zero disables auto-commit. Default: 5 s
 * @param maxPollInterval a consumer that does not poll for this long leaves its group. It joins again
 *     with its next poll, and then takes fewer records at a time. Default: 5 min
 * @param sessionTimeout a group member that sends no heartbeat for this long counts as dead. Default: zero, for the
 *     broker's setting
 * @param rebalanceTimeout how long a group member may take to give up partitions. Default: zero, for
 *     {@code maxPollInterval}
 * @param groupInstanceId makes the consumer a static member, which keeps its partitions if it restarts within the
 *     session timeout. Default: empty, for a dynamic member
 * @param groupProtocol whether the coordinator or a member assigns partitions. Default: CONSUMER, the coordinator
 * @param assignors the assignors for the classic protocol, in order of preference. If all are cooperative, partitions
 *     that do not move are read during a rebalance. Default: range, then cooperative-sticky
 * @param assignor the coordinator's assignor, "uniform" or "range". Default: empty, for the broker's setting
 * @param clientId the name that descriptions of the group show. Default: "java"
 * @param isolation whether records of open and aborted transactions are read. Default: COMMITTED, which does not read
 *     them
 * @param rack the consumer's rack or zone: it reads from an in-sync replica with this {@code broker.rack}, if there is
 *     one. Empty, the default: it reads from leaders
 */
public record ConsumerOptions(
        OffsetReset offsetReset,
        long prefetchBytes,
        int partitionBytesMax,
        int pollRecordsMax,
        boolean verifiesChecksums,
        Duration autoCommit,
        Duration maxPollInterval,
        Duration sessionTimeout,
        Duration rebalanceTimeout,
        String groupInstanceId,
        GroupProtocol groupProtocol,
        List<Assignor> assignors,
        String assignor,
        String clientId,
        Isolation isolation,
        String rack) {
    private static final Duration TIME_MAX = Duration.ofDays(20);

    /** Throws IllegalArgumentException for sizes that are not positive and times that are negative. */
    public ConsumerOptions {
        Objects.requireNonNull(offsetReset, "offsetReset");
        if (prefetchBytes <= 0 || partitionBytesMax <= 0 || pollRecordsMax <= 0) {
            throw new IllegalArgumentException("prefetchBytes " + prefetchBytes + ", partitionBytesMax "
                    + partitionBytesMax + " and pollRecordsMax " + pollRecordsMax + " must be positive");
        }
        check("autoCommit", autoCommit, 0);
        check("maxPollInterval", maxPollInterval, 1);
        check("sessionTimeout", sessionTimeout, 0);
        check("rebalanceTimeout", rebalanceTimeout, 0);
        Objects.requireNonNull(groupInstanceId, "groupInstanceId");
        Objects.requireNonNull(groupProtocol, "groupProtocol");
        assignors = List.copyOf(assignors);
        if (assignors.isEmpty()) {
            throw new IllegalArgumentException("assignors must not be empty");
        }
        Objects.requireNonNull(assignor, "assignor");
        Objects.requireNonNull(clientId, "clientId");
        Objects.requireNonNull(isolation, "isolation");
        Objects.requireNonNull(rack, "rack");
    }

    private static void check(String name, Duration time, long millisMin) {
        if (time.compareTo(Duration.ofMillis(millisMin)) < 0 || time.compareTo(TIME_MAX) > 0) {
            throw new IllegalArgumentException(
                    name + " must be from " + millisMin + " ms to " + TIME_MAX + ", not " + time);
        }
    }

    /** Returns the defaults: start at the earliest record, prefetch 32 MiB, and verify checksums. */
    public static ConsumerOptions defaults() {
        return builder().build();
    }

    /** Returns a builder that starts from the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Builds {@link ConsumerOptions}, which documents each option. Not thread-safe.
     *
     * <pre>{@code
     * ConsumerOptions options = ConsumerOptions.builder().pollRecordsMax(100).build();
     * }</pre>
     */
    public static final class Builder {
        private OffsetReset offsetReset = OffsetReset.EARLIEST;
        private long prefetchBytes = 32L << 20;
        private int partitionBytesMax = 1 << 20;
        private int pollRecordsMax = 2_000;
        private boolean verifiesChecksums = true;
        private Duration autoCommit = Duration.ofSeconds(5);
        private Duration maxPollInterval = Duration.ofMinutes(5);
        private Duration sessionTimeout = Duration.ZERO;
        private Duration rebalanceTimeout = Duration.ZERO;
        private String groupInstanceId = "";
        private GroupProtocol groupProtocol = GroupProtocol.CONSUMER;
        private List<Assignor> assignors = List.of(new RangeAssignor(), new CooperativeStickyAssignor());
        private String assignor = "";
        private String clientId = "java";
        private Isolation isolation = Isolation.COMMITTED;
        private String rack = "";

        private Builder() {}

        public Builder offsetReset(OffsetReset value) {
            offsetReset = value;
            return this;
        }

        public Builder prefetchBytes(long value) {
            prefetchBytes = value;
            return this;
        }

        public Builder partitionBytesMax(int value) {
            partitionBytesMax = value;
            return this;
        }

        public Builder pollRecordsMax(int value) {
            pollRecordsMax = value;
            return this;
        }

        public Builder verifiesChecksums(boolean value) {
            verifiesChecksums = value;
            return this;
        }

        public Builder autoCommit(Duration value) {
            autoCommit = value;
            return this;
        }

        public Builder maxPollInterval(Duration value) {
            maxPollInterval = value;
            return this;
        }

        public Builder sessionTimeout(Duration value) {
            sessionTimeout = value;
            return this;
        }

        public Builder rebalanceTimeout(Duration value) {
            rebalanceTimeout = value;
            return this;
        }

        public Builder groupInstanceId(String value) {
            groupInstanceId = value;
            return this;
        }

        public Builder groupProtocol(GroupProtocol value) {
            groupProtocol = value;
            return this;
        }

        public Builder assignors(List<Assignor> value) {
            assignors = value;
            return this;
        }

        public Builder assignor(String value) {
            assignor = value;
            return this;
        }

        /** Sets the consumer's name in its group. Quotas use {@link Credentials#withClientId} instead. */
        public Builder clientId(String value) {
            clientId = value;
            return this;
        }

        public Builder isolation(Isolation value) {
            isolation = value;
            return this;
        }

        public Builder rack(String value) {
            rack = value;
            return this;
        }

        public ConsumerOptions build() {
            return new ConsumerOptions(
                    offsetReset,
                    prefetchBytes,
                    partitionBytesMax,
                    pollRecordsMax,
                    verifiesChecksums,
                    autoCommit,
                    maxPollInterval,
                    sessionTimeout,
                    rebalanceTimeout,
                    groupInstanceId,
                    groupProtocol,
                    assignors,
                    assignor,
                    clientId,
                    isolation,
                    rack);
        }
    }
}
