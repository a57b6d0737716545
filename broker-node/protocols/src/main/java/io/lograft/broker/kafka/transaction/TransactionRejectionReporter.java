package io.lograft.broker.kafka.transaction;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the rejection of a transactional Kafka producer, and chooses an error that stops the producer from retrying. A
 * producer is rejected when a limit is reached, or while a user's topic has the name of the topic for transactions.
 * Thread-safe.
 */
public final class TransactionRejectionReporter {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionRejectionReporter.class);
    /** Further clients are not logged, so that changing client ids fill neither the memory nor the log. */
    private static final int CLIENTS_MAX = 1_000;

    private static final int NAME_CHARS_MAX = 100;

    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    /**
     * Returns the error with which FindCoordinator rejects a transactional id.
     *
     * <p>librdkafka retries forever after any error but these two. The Java producer, which has used version 4 or later
     * since Kafka 3.0, hides the message of TRANSACTIONAL_ID_AUTHORIZATION_FAILED. Other clients show only the error's
     * name, and that one at least mentions transactions.
     */
    public static Errors findCoordinatorError(short version) {
        return version < KafkaProtocolConstants.BATCHED_FIND_COORDINATOR_VERSION
                ? Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
                : Errors.CLUSTER_AUTHORIZATION_FAILED;
    }

    /** Logs the call's client and user, once for each pair. */
    public void refused(KafkaRequestContext call, String why) {
        String who = "client '" + sanitize(call.clientId()) + "' of "
                + sanitize(call.caller().identity().principal());
        if (logged.size() < CLIENTS_MAX && logged.add(who)) {
            LOG.warn("{} from {} was refused: {}", who, call.connection().clientHost(), why);
        }
    }

    private static String sanitize(String name) {
        return name.substring(0, Math.min(name.length(), NAME_CHARS_MAX)).replaceAll("[\\p{Cc}\\p{Cf}]", "?");
    }
}
