package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.NumericSettingRange.ints;
import static io.lograft.metadata.setting.NumericSettingRange.intsFrom;
import static io.lograft.metadata.setting.NumericSettingRange.millis;
import static io.lograft.metadata.setting.SettingSectionBuilder.DAY_MS;

import java.time.Duration;

/** The settings of transactions. */
public final class TransactionSettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.TRANSACTIONS);

    public static final Setting<Integer> TRANSACTION_TIMEOUT_MAX = ROWS.broker(
                    "transaction.max.timeout.ms", intsFrom(1))
            .byDefault(3_600_000)
            .described("The longest timeout that a producer may ask for. Kafka's default is 15 minutes, which is too"
                    + " short for Flink's default of one hour.");

    public static final Setting<Duration> TRANSACTIONAL_ID_EXPIRATION = ROWS.broker(
                    "transactional.id.expiration.ms", millis(1, Long.MAX_VALUE).orNoLimit())
            .byDefault(7 * DAY_MS)
            .described("The coordinator forgets a transactional id that has not been used for this long.");

    public static final Setting<Integer> TRANSACTION_STATE_PARTITIONS = ROWS.broker(
                    "transaction.state.log.num.partitions", ints(1, 10_000))
            .byDefault(16)
            .described("The number of partitions of __transaction_state, the topic that stores transactional ids."
                    + " It is created for the first transactional producer.");

    public static final Setting<Integer> TRANSACTION_STATE_REPLICATION = ROWS.broker(
                    "transaction.state.log.replication.factor", ints(1, 15))
            .byDefault(3)
            .described(
                    "The number of replicas of __transaction_state. It gets fewer if the cluster has fewer brokers.");

    public static final Setting<Integer> TRANSACTION_STATE_SEGMENT_BYTES = ROWS.broker(
                    "transaction.state.log.segment.bytes", intsFrom(1).adjustedTo(4096, Integer.MAX_VALUE))
            .byDefault(100 << 20)
            .described(
                    "The greatest size of the segments of __transaction_state. They are closed earlier while the log is small.");

    private TransactionSettingTable() {}
}
