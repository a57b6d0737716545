package io.lograft.broker.kafka.mapping;

import io.lograft.model.Isolation;
import org.apache.kafka.common.IsolationLevel;

/** What the fields of Kafka's messages mean, as far as several kinds of handler have to know. */
public final class KafkaFields {
    /** The resource type of a topic's settings. */
    public static final byte TOPIC_CONFIG = 2;

    public static final byte BROKER_CONFIG = 4;
    public static final byte GROUP_CONFIG = 32;

    /** The key type with which FindCoordinator asks for a group. */
    public static final byte GROUP_KEY = 0;

    /** The first version of FindCoordinator that asks for several keys at once. */
    public static final int SEVERAL_COORDINATORS = 4;

    /** The first version of OffsetFetch that asks for several groups at once. */
    public static final int SEVERAL_GROUPS = 8;

    private KafkaFields() {}

    /** For a field that may be null. */
    public static String orEmpty(String text) {
        return text == null ? "" : text;
    }

    /** An unknown level counts as the stricter one. */
    public static Isolation isolation(byte level) {
        return level == IsolationLevel.READ_UNCOMMITTED.id() ? Isolation.UNCOMMITTED : Isolation.COMMITTED;
    }
}
