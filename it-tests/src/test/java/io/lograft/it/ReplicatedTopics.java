package io.lograft.it;

import io.lograft.client.Admin;
import io.lograft.client.LograftException;
import io.lograft.client.NewTopic;
import io.lograft.model.ErrorCode;
import java.time.Duration;

/** Creates topics that need several brokers. On a busy machine a broker may be fenced for a moment, as in any cluster. */
public final class ReplicatedTopics {
    private static final Duration RETURN_MAX = Duration.ofMinutes(1);

    private ReplicatedTopics() {}

    /** Waits while too few brokers are live; any other refusal fails at once. */
    public static void create(Admin admin, NewTopic topic) {
        Eventually.holds(RETURN_MAX, "enough brokers are live for " + topic, () -> {
            try {
                admin.createTopic(topic);
                return true;
            } catch (LograftException e) {
                if (e.code() == ErrorCode.INVALID_REPLICATION_FACTOR) {
                    throw e;
                }
                throw new AssertionError("not created: " + topic, e);
            }
        });
    }
}
