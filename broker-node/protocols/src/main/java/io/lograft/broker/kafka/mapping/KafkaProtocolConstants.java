package io.lograft.broker.kafka.mapping;

import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.model.Isolation;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.protocol.ApiKeys;

/** Field values and version thresholds of the Kafka protocol that several handlers need, with a few conversions. */
public final class KafkaProtocolConstants {
    /** The resource type of a topic's settings. */
    public static final byte TOPIC_CONFIG = 2;

    public static final byte BROKER_CONFIG = 4;
    public static final byte GROUP_CONFIG = 32;

    /** The key type with which FindCoordinator asks for a group. */
    public static final byte GROUP_KEY = 0;

    public static final byte TRANSACTION_KEY = 1;

    /** The first version of FindCoordinator that asks for several keys at once. */
    public static final int BATCHED_FIND_COORDINATOR_VERSION = 4;

    /** The first version of OffsetFetch that asks for several groups at once. */
    public static final int BATCHED_OFFSET_FETCH_VERSION = 8;

    /** The first versions with which producers use flow V2 of transactions (KIP-890). */
    private static final Map<ApiKeys, Integer> FLOW_V2 =
            Map.of(ApiKeys.PRODUCE, 12, ApiKeys.TXN_OFFSET_COMMIT, 5, ApiKeys.END_TXN, 5);

    private KafkaProtocolConstants() {}

    /** Converts a null string field to an empty string. */
    public static String orEmpty(String text) {
        return text == null ? "" : text;
    }

    /**
     * Returns the transaction flow for a version of Produce, TxnOffsetCommit or EndTxn. One transactional id may use
     * both flows, even in one transaction.
     */
    public static TransactionProtocolVersion flow(ApiKeys request, short version) {
        return version >= FLOW_V2.get(request) ? TransactionProtocolVersion.V2 : TransactionProtocolVersion.CLASSIC;
    }

    /** An unknown level counts as the stricter one. */
    public static Isolation isolation(byte level) {
        return level == IsolationLevel.READ_UNCOMMITTED.id() ? Isolation.UNCOMMITTED : Isolation.COMMITTED;
    }
}
