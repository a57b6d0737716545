package io.lograft.broker.kafka.mapping;

import static org.apache.kafka.common.protocol.Errors.COORDINATOR_LOAD_IN_PROGRESS;
import static org.apache.kafka.common.protocol.Errors.COORDINATOR_NOT_AVAILABLE;
import static org.apache.kafka.common.protocol.Errors.FENCED_LEADER_EPOCH;
import static org.apache.kafka.common.protocol.Errors.KAFKA_STORAGE_ERROR;
import static org.apache.kafka.common.protocol.Errors.LEADER_NOT_AVAILABLE;
import static org.apache.kafka.common.protocol.Errors.NOT_COORDINATOR;
import static org.apache.kafka.common.protocol.Errors.NOT_ENOUGH_REPLICAS;
import static org.apache.kafka.common.protocol.Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
import static org.apache.kafka.common.protocol.Errors.NOT_LEADER_OR_FOLLOWER;
import static org.apache.kafka.common.protocol.Errors.OFFSET_NOT_AVAILABLE;
import static org.apache.kafka.common.protocol.Errors.REQUEST_TIMED_OUT;
import static org.apache.kafka.common.protocol.Errors.UNKNOWN_LEADER_EPOCH;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Which codes for passing trouble each client library gets over by itself, by request. Every other such code ends the
 * client or reaches its application. The entries describe the libraries' response handlers; no library is run here.
 */
final class ClientReactions {
    enum Library {
        /** Before 3.9. */
        OLD_JAVA,
        JAVA,
        LIBRDKAFKA,
        SARAMA,
        FRANZ_GO,
        KAFKAJS,
        KAFKA_PYTHON
    }

    /** The codes that the protocol calls retriable; some handlers go by that alone. */
    static final Set<Errors> RETRIABLE = Arrays.stream(Errors.values())
            .filter(error -> error.exception() instanceof RetriableException)
            .collect(Collectors.toUnmodifiableSet());

    private static final Set<Errors> COORDINATOR_MOVED = Set.of(NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE);
    private static final Set<Errors> MOVED_OR_LOADING = Set.of(NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS);
    private static final Set<Errors> ABOUT_COORDINATOR =
            Set.of(NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS);

    private final Map<Library, Set<Errors>> survived = new EnumMap<>(Library.class);

    private ClientReactions(Set<Errors> byDefault) {
        EnumSet.allOf(Library.class).forEach(library -> survived.put(library, byDefault));
    }

    /** Empty for a request whose errors clients hand to the application as they are. */
    static Map<Library, Set<Errors>> survivedIn(ApiKeys request) {
        return switch (request) {
            case PRODUCE ->
                all(RETRIABLE)
                        .but(
                                Set.of(
                                        NOT_LEADER_OR_FOLLOWER,
                                        LEADER_NOT_AVAILABLE,
                                        REQUEST_TIMED_OUT,
                                        NOT_ENOUGH_REPLICAS,
                                        NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                                        KAFKA_STORAGE_ERROR),
                                Library.LIBRDKAFKA,
                                Library.SARAMA)
                        .survived;
            case FETCH ->
                all(Set.of(NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH))
                        .but(
                                Set.of(
                                        NOT_LEADER_OR_FOLLOWER,
                                        FENCED_LEADER_EPOCH,
                                        UNKNOWN_LEADER_EPOCH,
                                        KAFKA_STORAGE_ERROR,
                                        OFFSET_NOT_AVAILABLE),
                                Library.OLD_JAVA,
                                Library.JAVA,
                                Library.LIBRDKAFKA)
                        .but(RETRIABLE, Library.FRANZ_GO)
                        .survived;
            case LIST_OFFSETS, OFFSET_FOR_LEADER_EPOCH ->
                all(RETRIABLE)
                        .but(
                                Set.of(
                                        NOT_LEADER_OR_FOLLOWER,
                                        LEADER_NOT_AVAILABLE,
                                        FENCED_LEADER_EPOCH,
                                        UNKNOWN_LEADER_EPOCH),
                                Library.LIBRDKAFKA,
                                Library.KAFKA_PYTHON)
                        .survived;
            // After another code about a coordinator, an idempotent Java producer looks for one with a null key.
            case INIT_PRODUCER_ID ->
                all(RETRIABLE)
                        .but(Set.of(COORDINATOR_LOAD_IN_PROGRESS), Library.OLD_JAVA, Library.JAVA)
                        .but(ABOUT_COORDINATOR, Library.SARAMA)
                        .survived;
            case FIND_COORDINATOR ->
                all(RETRIABLE)
                        .but(Set.of(COORDINATOR_NOT_AVAILABLE), Library.SARAMA, Library.KAFKAJS, Library.KAFKA_PYTHON)
                        .survived;
            case JOIN_GROUP -> all(ABOUT_COORDINATOR).but(MOVED_OR_LOADING, Library.SARAMA).survived;
            case SYNC_GROUP ->
                all(ABOUT_COORDINATOR)
                        .but(COORDINATOR_MOVED, Library.OLD_JAVA, Library.JAVA, Library.KAFKA_PYTHON)
                        .but(MOVED_OR_LOADING, Library.SARAMA)
                        .survived;
            // Sarama ends its session after any error of these two, and the application's loop starts the next.
            case HEARTBEAT, LEAVE_GROUP ->
                all(ABOUT_COORDINATOR)
                        .but(COORDINATOR_MOVED, Library.OLD_JAVA, Library.JAVA, Library.KAFKA_PYTHON)
                        .survived;
            case OFFSET_FETCH ->
                all(ABOUT_COORDINATOR)
                        .but(MOVED_OR_LOADING, Library.OLD_JAVA, Library.SARAMA, Library.KAFKA_PYTHON)
                        .survived;
            case OFFSET_COMMIT,
                    CONSUMER_GROUP_HEARTBEAT,
                    OFFSET_DELETE,
                    DESCRIBE_GROUPS,
                    CONSUMER_GROUP_DESCRIBE,
                    DELETE_GROUPS -> all(ABOUT_COORDINATOR).survived;
            // KafkaJS repeats neither AddOffsetsToTxn nor EndTxn, whatever the code. librdkafka gives an EndTxn up
            // after
            // REQUEST_TIMED_OUT.
            case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, TXN_OFFSET_COMMIT, END_TXN, DESCRIBE_TRANSACTIONS ->
                all(ABOUT_COORDINATOR).survived;
            case SHARE_FETCH, SHARE_ACKNOWLEDGE -> all(Set.of(NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH)).survived;
            case SHARE_GROUP_HEARTBEAT -> all(ABOUT_COORDINATOR).survived;
            case LIST_TRANSACTIONS -> all(Set.of(COORDINATOR_LOAD_IN_PROGRESS)).survived;
            case WRITE_TXN_MARKERS -> all(Set.of(NOT_LEADER_OR_FOLLOWER)).survived;
            case LIST_GROUPS -> all(Set.of(COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE)).survived;
            default -> Map.of();
        };
    }

    private static ClientReactions all(Set<Errors> codes) {
        return new ClientReactions(codes);
    }

    private ClientReactions but(Set<Errors> codes, Library... libraries) {
        List.of(libraries).forEach(library -> survived.put(library, codes));
        return this;
    }
}
