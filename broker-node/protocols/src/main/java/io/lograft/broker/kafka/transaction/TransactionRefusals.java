package io.lograft.broker.kafka.transaction;

import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.mapping.KafkaFields;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops transactional producers while the cluster cannot store transactions, as before {@code lograft metadata upgrade},
 * and tells the operator which clients were refused, for that or at a limit. Safe for use by several threads.
 */
public final class TransactionRefusals {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionRefusals.class);
    /** Further clients are not logged, so that changing client ids fill neither the memory nor the log. */
    private static final int CLIENTS_MAX = 1_000;

    private static final int NAME_CHARS_MAX = 100;

    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    /**
     * The error for a search for the coordinator of a transaction. librdkafka asks again for ever after any error but
     * these two. Java's producer shows the message with any error but the first, and has asked in version 4 or later
     * since Kafka 3.0. Other clients show the error's name alone, and the first one at least names transactions.
     */
    public static Errors ofCoordinatorSearch(short version) {
        return version < KafkaFields.SEVERAL_COORDINATORS
                ? Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED
                : Errors.CLUSTER_AUTHORIZATION_FAILED;
    }

    /** Logs the call's client and user, once for each pair. */
    public void refused(Call call, String why) {
        String who = "client '" + plain(call.clientId()) + "' of "
                + plain(call.caller().identity().principal());
        if (logged.size() < CLIENTS_MAX && logged.add(who)) {
            LOG.warn("{} from {} was refused: {}", who, call.connection().clientHost(), why);
        }
    }

    private static String plain(String name) {
        return name.substring(0, Math.min(name.length(), NAME_CHARS_MAX)).replaceAll("[\\p{Cc}\\p{Cf}]", "?");
    }
}
