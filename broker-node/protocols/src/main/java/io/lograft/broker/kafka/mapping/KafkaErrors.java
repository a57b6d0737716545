package io.lograft.broker.kafka.mapping;

import static org.apache.kafka.common.protocol.ApiKeys.ADD_OFFSETS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.ADD_PARTITIONS_TO_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.CONSUMER_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_QUORUM;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_TRANSACTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.END_TXN;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.FIND_COORDINATOR;
import static org.apache.kafka.common.protocol.ApiKeys.HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.INIT_PRODUCER_ID;
import static org.apache.kafka.common.protocol.ApiKeys.JOIN_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.LEAVE_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_GROUPS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_TRANSACTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_DELETE;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FOR_LEADER_EPOCH;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_ACKNOWLEDGE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_DESCRIBE;
import static org.apache.kafka.common.protocol.ApiKeys.SHARE_GROUP_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.SYNC_GROUP;
import static org.apache.kafka.common.protocol.ApiKeys.TXN_OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.WRITE_TXN_MARKERS;

import io.lograft.broker.group.GroupErrorReason;
import io.lograft.broker.group.GroupReply;
import io.lograft.model.ErrorCode;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Maps Lograft's error codes to Kafka's.
 *
 * <p>A client decides from the request type and the code whether to retry or fail. So each code is chosen for how
 * clients react to it in that request, not for its name. {@link #RULES} has the cases that depend on the request. All
 * others map to the code with the same meaning.
 */
public final class KafkaErrors {
    /** Transient failures that can affect any request. */
    static final Set<ErrorCode> TRANSIENT = EnumSet.of(
            ErrorCode.BUSY,
            ErrorCode.REQUEST_TIMED_OUT,
            ErrorCode.UNAVAILABLE,
            ErrorCode.OUTCOME_UNKNOWN,
            ErrorCode.CONTROLLER_UNAVAILABLE,
            ErrorCode.REMOTE_STORAGE_UNAVAILABLE,
            ErrorCode.NOT_CONTROLLER,
            ErrorCode.BROKER_FENCED);

    private static final Set<ApiKeys> OFFSET_LOOKUPS = EnumSet.of(LIST_OFFSETS, OFFSET_FOR_LEADER_EPOCH);

    /** Requests that go to the coordinator of a group or of a transactional id. */
    private static final Set<ApiKeys> TO_COORDINATOR = EnumSet.of(
            JOIN_GROUP,
            SYNC_GROUP,
            HEARTBEAT,
            LEAVE_GROUP,
            CONSUMER_GROUP_HEARTBEAT,
            OFFSET_COMMIT,
            OFFSET_FETCH,
            OFFSET_DELETE,
            DESCRIBE_GROUPS,
            CONSUMER_GROUP_DESCRIBE,
            DELETE_GROUPS,
            SHARE_GROUP_HEARTBEAT,
            SHARE_GROUP_DESCRIBE,
            DESCRIBE_SHARE_GROUP_OFFSETS,
            ALTER_SHARE_GROUP_OFFSETS,
            DELETE_SHARE_GROUP_OFFSETS,
            ADD_PARTITIONS_TO_TXN,
            ADD_OFFSETS_TO_TXN,
            TXN_OFFSET_COMMIT,
            END_TXN,
            DESCRIBE_TRANSACTIONS);

    /** The first versions whose clients know PRODUCER_FENCED. Others get INVALID_PRODUCER_EPOCH, as from Kafka. */
    private static final Map<ApiKeys, Integer> FIRST_VERSIONS_WITH_FENCED =
            Map.of(INIT_PRODUCER_ID, 4, ADD_PARTITIONS_TO_TXN, 2, ADD_OFFSETS_TO_TXN, 2, END_TXN, 2);

    /** The first versions whose clients can be told to abort, where INVALID_TXN_STATE would end the producer. */
    private static final Map<ApiKeys, Integer> FIRST_VERSIONS_WITH_ABORTABLE =
            Map.of(PRODUCE, 11, TXN_OFFSET_COMMIT, 4);

    /** The first matching rule applies. */
    private static final List<Rule> RULES = List.of(
            // This code makes producers retry, knowing that nothing was appended. An unknown producer is then accepted;
            // with its exact code, many would give up.
            rule(PRODUCE, Errors.NOT_ENOUGH_REPLICAS, ErrorCode.BUSY, ErrorCode.UNKNOWN_PRODUCER),
            // The leader could not ask the transaction's coordinator. Producers do not expect a code about that here.
            rule(PRODUCE, Errors.NOT_ENOUGH_REPLICAS, ErrorCode.COORDINATOR_NOT_AVAILABLE),
            rule(PRODUCE, Errors.INVALID_RECORD, ErrorCode.INVALID_REQUEST),
            // Consumers throw any unexpected fetch error to the application.
            new Rule(
                    Set.of(FETCH),
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    transientOr(
                            ErrorCode.LEADER_NOT_AVAILABLE,
                            ErrorCode.OFFSET_NOT_AVAILABLE,
                            ErrorCode.STORAGE_ERROR,
                            ErrorCode.DISK_FULL)),
            // So do share consumers. The coordinator in these causes is the store of the queue's state.
            new Rule(
                    Set.of(SHARE_FETCH, SHARE_ACKNOWLEDGE),
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    transientOr(
                            ErrorCode.LEADER_NOT_AVAILABLE,
                            ErrorCode.OFFSET_NOT_AVAILABLE,
                            ErrorCode.STORAGE_ERROR,
                            ErrorCode.DISK_FULL,
                            ErrorCode.NOT_COORDINATOR,
                            ErrorCode.COORDINATOR_NOT_AVAILABLE)),
            // The queue was deleted while its member was away. The member fetches again until its heartbeat tells it.
            new Rule(
                    Set.of(SHARE_FETCH, SHARE_ACKNOWLEDGE),
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    Set.of(ErrorCode.UNKNOWN_GROUP, ErrorCode.INCONSISTENT_GROUP_PROTOCOL)),
            // Clients that are older than OFFSET_NOT_AVAILABLE know this code too.
            new Rule(
                    OFFSET_LOOKUPS,
                    Errors.LEADER_NOT_AVAILABLE,
                    transientOr(ErrorCode.OFFSET_NOT_AVAILABLE, ErrorCode.STORAGE_ERROR, ErrorCode.DISK_FULL)),
            // The other coordinator errors make the Java producer look for a transaction coordinator.
            new Rule(
                    Set.of(INIT_PRODUCER_ID, LIST_GROUPS, LIST_TRANSACTIONS),
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    transientOr(ErrorCode.COORDINATOR_NOT_AVAILABLE)),
            new Rule(Set.of(FIND_COORDINATOR), Errors.COORDINATOR_NOT_AVAILABLE, transientOr()),
            // Java's consumer fails if SyncGroup, Heartbeat or LeaveGroup tell it that the coordinator is loading.
            new Rule(
                    Set.of(
                            JOIN_GROUP,
                            CONSUMER_GROUP_HEARTBEAT,
                            SHARE_GROUP_HEARTBEAT,
                            OFFSET_COMMIT,
                            OFFSET_FETCH,
                            ADD_PARTITIONS_TO_TXN,
                            ADD_OFFSETS_TO_TXN,
                            TXN_OFFSET_COMMIT,
                            END_TXN),
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    Set.of(ErrorCode.BUSY)),
            // COORDINATOR_NOT_AVAILABLE is fatal in OffsetFetch for Java before 3.9, and in JoinGroup for Sarama.
            new Rule(TO_COORDINATOR, Errors.NOT_COORDINATOR, transientOr(ErrorCode.COORDINATOR_NOT_AVAILABLE)),
            // A leader has changed during the deletion of a queue's state. Admin clients repeat the call after this
            // code.
            new Rule(
                    Set.of(DELETE_GROUPS, DELETE_SHARE_GROUP_OFFSETS),
                    Errors.COORDINATOR_LOAD_IN_PROGRESS,
                    Set.of(ErrorCode.NOT_LEADER, ErrorCode.LEADER_NOT_AVAILABLE)),
            // Kafka does not find a group of another kind.
            new Rule(
                    Set.of(
                            OFFSET_COMMIT,
                            OFFSET_DELETE,
                            SHARE_GROUP_HEARTBEAT,
                            SHARE_GROUP_DESCRIBE,
                            DESCRIBE_SHARE_GROUP_OFFSETS,
                            ALTER_SHARE_GROUP_OFFSETS,
                            DELETE_SHARE_GROUP_OFFSETS),
                    Errors.GROUP_ID_NOT_FOUND,
                    Set.of(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)),
            rule(SHARE_GROUP_HEARTBEAT, Errors.FENCED_MEMBER_EPOCH, ErrorCode.ILLEGAL_GENERATION),
            rule(
                    SHARE_GROUP_HEARTBEAT,
                    Errors.INVALID_REQUEST,
                    ErrorCode.INVALID_GROUP_ID,
                    ErrorCode.INVALID_TOPIC_NAME),
            // To Kafka's clients, a commit from outside a group with members is that of an unknown member.
            rule(OFFSET_COMMIT, Errors.UNKNOWN_MEMBER_ID, ErrorCode.GROUP_NOT_EMPTY),
            // Producers abort the transaction after this code, but fail fatally after the exact equivalent.
            rule(
                    TXN_OFFSET_COMMIT,
                    Errors.ILLEGAL_GENERATION,
                    ErrorCode.UNKNOWN_GROUP,
                    ErrorCode.REBALANCE_IN_PROGRESS),
            rule(DESCRIBE_TRANSACTIONS, Errors.TRANSACTIONAL_ID_NOT_FOUND, ErrorCode.UNKNOWN_TRANSACTIONAL_ID),
            // Java's admin client retries an abort only after codes about the partition's leader.
            new Rule(
                    Set.of(WRITE_TXN_MARKERS),
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    transientOr(ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_NOT_AVAILABLE)),
            // After these two a member joins again.
            rule(CONSUMER_GROUP_HEARTBEAT, Errors.FENCED_MEMBER_EPOCH, ErrorCode.ILLEGAL_GENERATION),
            rule(CONSUMER_GROUP_HEARTBEAT, Errors.UNKNOWN_MEMBER_ID, ErrorCode.UNKNOWN_GROUP),
            // Retrying cannot help, and librdkafka retries every code in silence that it does not know as fatal.
            rule(CONSUMER_GROUP_HEARTBEAT, Errors.GROUP_ID_NOT_FOUND, ErrorCode.INCONSISTENT_GROUP_PROTOCOL),
            rule(
                    CONSUMER_GROUP_HEARTBEAT,
                    Errors.INVALID_REQUEST,
                    ErrorCode.INVALID_SESSION_TIMEOUT,
                    ErrorCode.INVALID_GROUP_ID,
                    ErrorCode.INVALID_TOPIC_NAME),
            rule(ApiKeys.UNREGISTER_BROKER, Errors.BROKER_ID_NOT_REGISTERED, ErrorCode.UNKNOWN_BROKER),
            // Java asks another broker then.
            new Rule(Set.of(DESCRIBE_QUORUM), Errors.NOT_CONTROLLER, transientOr()),
            // Every broker forwards to the controller, so a client has no other broker to look for.
            new Rule(EnumSet.allOf(ApiKeys.class), Errors.REQUEST_TIMED_OUT, transientOr()));

    /** In these requests, these causes are answered with this code. */
    private record Rule(Set<ApiKeys> requests, Errors sent, Set<ErrorCode> causes) {}

    private KafkaErrors() {}

    private static Rule rule(ApiKeys request, Errors sent, ErrorCode... causes) {
        return new Rule(Set.of(request), sent, Set.of(causes));
    }

    private static Set<ErrorCode> transientOr(ErrorCode... others) {
        Set<ErrorCode> causes = EnumSet.copyOf(TRANSIENT);
        causes.addAll(List.of(others));
        return causes;
    }

    public static Errors of(ApiKeys request, ErrorCode cause) {
        if (cause == ErrorCode.NONE) {
            return Errors.NONE;
        }
        for (Rule rule : RULES) {
            if (rule.requests().contains(request) && rule.causes().contains(cause)) {
                return rule.sent();
            }
        }
        return ofSameMeaning(cause);
    }

    public static short code(ApiKeys request, ErrorCode cause) {
        return of(request, cause).code();
    }

    /**
     * Returns the error for a topic id that does not exist. Java's consumer commits before it gives up a deleted topic.
     * After UNKNOWN_TOPIC_ID it would repeat that commit until its rebalance times out, and read nothing meanwhile.
     */
    public static Errors ofUnknownTopicId(ApiMessage request) {
        return request instanceof OffsetCommitRequestData commit && commit.generationIdOrMemberEpoch() > 0
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : Errors.UNKNOWN_TOPIC_ID;
    }

    /** Returns Kafka's code, which is UNKNOWN_TOPIC_ID for an unknown topic that was requested by id. */
    public static short code(ApiKeys request, ErrorCode cause, boolean isById) {
        return isById && cause == ErrorCode.UNKNOWN_TOPIC ? Errors.UNKNOWN_TOPIC_ID.code() : code(request, cause);
    }

    /** The code of a coordinator's refusal; none for every other reply. */
    public static short code(ApiKeys request, GroupReply reply) {
        return reply instanceof GroupReply.Refused refused
                ? code(request, refused.code(), refused.reason())
                : Errors.NONE.code();
    }

    /** The code for the offset at this index of a commit. */
    public static short ofCommit(ApiKeys request, GroupReply reply, int index) {
        return reply instanceof GroupReply.Committed committed
                ? code(request, committed.results().get(index))
                : code(request, reply);
    }

    /** Replaces a code about a transaction with the more exact one that clients of this version know. */
    public static short inVersion(ApiKeys request, short version, short code) {
        if (code == Errors.INVALID_PRODUCER_EPOCH.code() && isKnown(FIRST_VERSIONS_WITH_FENCED, request, version)) {
            return Errors.PRODUCER_FENCED.code();
        }
        return code == Errors.INVALID_TXN_STATE.code() && isKnown(FIRST_VERSIONS_WITH_ABORTABLE, request, version)
                ? Errors.TRANSACTION_ABORTABLE.code()
                : code;
    }

    private static boolean isKnown(Map<ApiKeys, Integer> firstVersions, ApiKeys request, short version) {
        return version >= firstVersions.getOrDefault(request, Integer.MAX_VALUE);
    }

    public static short code(ApiKeys request, GroupReply.CommitResult result) {
        return code(request, result.code(), result.reason());
    }

    private static short code(ApiKeys request, ErrorCode cause, Optional<GroupErrorReason> reason) {
        return reason.map(KafkaErrors::of).orElseGet(() -> of(request, cause)).code();
    }

    public static Errors of(GroupErrorReason reason) {
        return switch (reason) {
            case GROUP_FULL -> Errors.GROUP_MAX_SIZE_REACHED;
            case INSTANCE_ID_IN_USE -> Errors.UNRELEASED_INSTANCE_ID;
            case UNKNOWN_ASSIGNOR -> Errors.UNSUPPORTED_ASSIGNOR;
            case INVALID_PATTERN -> Errors.INVALID_REGULAR_EXPRESSION;
            case METADATA_TOO_LARGE -> Errors.OFFSET_METADATA_TOO_LARGE;
            case STALE_MEMBER_EPOCH -> Errors.STALE_MEMBER_EPOCH;
            case TOPIC_SUBSCRIBED -> Errors.GROUP_SUBSCRIBED_TO_TOPIC;
            case TRANSACTION_ENDED -> Errors.INVALID_TXN_STATE;
        };
    }

    private static Errors ofSameMeaning(ErrorCode code) {
        return switch (code) {
            case NONE -> Errors.NONE;
            case UNAUTHENTICATED -> Errors.SASL_AUTHENTICATION_FAILED;
            case TOPIC_AUTHORIZATION_FAILED -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case GROUP_AUTHORIZATION_FAILED -> Errors.GROUP_AUTHORIZATION_FAILED;
            case CLUSTER_AUTHORIZATION_FAILED, SUBJECT_AUTHORIZATION_FAILED -> Errors.CLUSTER_AUTHORIZATION_FAILED;
            case TRANSACTIONAL_ID_AUTHORIZATION_FAILED -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            case SECURITY_DISABLED -> Errors.SECURITY_DISABLED;

            case INTERNAL, DUPLICATE_BROKER_ID, CLUSTER_ID_MISMATCH -> Errors.UNKNOWN_SERVER_ERROR;
            case INVALID_REQUEST,
                    ALREADY_A_VOTER,
                    UNKNOWN_VOTER,
                    MAJORITY_WOULD_BE_LOST,
                    VOTER_NOT_CAUGHT_UP,
                    VOTER_CHANGE_IN_PROGRESS -> Errors.INVALID_REQUEST;
            case UNSUPPORTED_VERSION -> Errors.UNSUPPORTED_VERSION;

            case BUSY, REQUEST_TIMED_OUT, UNAVAILABLE, OUTCOME_UNKNOWN, CONTROLLER_UNAVAILABLE ->
                Errors.REQUEST_TIMED_OUT;
            case UNKNOWN_TOPIC, UNKNOWN_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case TOPIC_ALREADY_EXISTS -> Errors.TOPIC_ALREADY_EXISTS;
            case TOPIC_DELETION_DISABLED -> Errors.TOPIC_DELETION_DISABLED;
            case INVALID_TOPIC_NAME -> Errors.INVALID_TOPIC_EXCEPTION;
            case INVALID_PARTITION_COUNT -> Errors.INVALID_PARTITIONS;
            case INVALID_REPLICATION_FACTOR -> Errors.INVALID_REPLICATION_FACTOR;
            case INVALID_CONFIG -> Errors.INVALID_CONFIG;
            case POLICY_VIOLATION, UNSAFE_CHANGE, TOPIC_READ_ONLY -> Errors.POLICY_VIOLATION;
            case UNKNOWN_MIRROR, MIRROR_ALREADY_EXISTS, MIRROR_SOURCE_FAILED, RESTORE_FAILED -> Errors.INVALID_REQUEST;
            case UNKNOWN_SCHEMA, INVALID_SCHEMA, INCOMPATIBLE_SCHEMA -> Errors.INVALID_REQUEST;
            case RECORD_TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
            case CORRUPT_BATCH -> Errors.CORRUPT_MESSAGE;
            // Consumers log this code with the offset, and keep reading their other partitions. They would retry a
            // storage error in silence, and CORRUPT_MESSAGE would end most applications.
            case RECORDS_DAMAGED -> Errors.UNKNOWN_SERVER_ERROR;
            case UNSUPPORTED_COMPRESSION -> Errors.UNSUPPORTED_COMPRESSION_TYPE;
            case UNSUPPORTED_FORMAT -> Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT;
            case UNKNOWN_PRODUCER -> Errors.UNKNOWN_PRODUCER_ID;
            case PRODUCER_FENCED, TRANSACTION_ABORTED -> Errors.INVALID_PRODUCER_EPOCH;
            case OUT_OF_ORDER_SEQUENCE -> Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
            case DUPLICATE_SEQUENCE -> Errors.DUPLICATE_SEQUENCE_NUMBER;
            case NOT_ENOUGH_REPLICAS -> Errors.NOT_ENOUGH_REPLICAS;
            case NOT_ENOUGH_REPLICAS_AFTER_APPEND -> Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
            case DISK_FULL, STORAGE_ERROR -> Errors.KAFKA_STORAGE_ERROR;
            case INVALID_TIMESTAMP -> Errors.INVALID_TIMESTAMP;
            case OFFSET_OUT_OF_RANGE, LOG_TRUNCATED -> Errors.OFFSET_OUT_OF_RANGE;
            case OFFSET_NOT_AVAILABLE -> Errors.OFFSET_NOT_AVAILABLE;
            case NOT_LEADER -> Errors.NOT_LEADER_OR_FOLLOWER;
            case FENCED_LEADER_EPOCH -> Errors.FENCED_LEADER_EPOCH;
            case UNKNOWN_LEADER_EPOCH -> Errors.UNKNOWN_LEADER_EPOCH;
            case LEADER_NOT_AVAILABLE -> Errors.LEADER_NOT_AVAILABLE;
            case NOT_CONTROLLER -> Errors.NOT_CONTROLLER;
            case STALE_BROKER_EPOCH, STALE_PARTITION_EPOCH -> Errors.STALE_BROKER_EPOCH;
            case UNKNOWN_BROKER, BROKER_FENCED -> Errors.BROKER_NOT_AVAILABLE;
            case INELIGIBLE_REPLICA -> Errors.INELIGIBLE_REPLICA;
            case ELECTION_NOT_NEEDED -> Errors.ELECTION_NOT_NEEDED;
            case NO_ELIGIBLE_LEADER -> Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE;
            case NO_REASSIGNMENT -> Errors.NO_REASSIGNMENT_IN_PROGRESS;
            case NOT_COORDINATOR -> Errors.NOT_COORDINATOR;
            case COORDINATOR_NOT_AVAILABLE -> Errors.COORDINATOR_NOT_AVAILABLE;
            case ILLEGAL_GENERATION -> Errors.ILLEGAL_GENERATION;
            case UNKNOWN_MEMBER -> Errors.UNKNOWN_MEMBER_ID;
            case REBALANCE_IN_PROGRESS -> Errors.REBALANCE_IN_PROGRESS;
            case INCONSISTENT_GROUP_PROTOCOL -> Errors.INCONSISTENT_GROUP_PROTOCOL;
            case INVALID_SESSION_TIMEOUT -> Errors.INVALID_SESSION_TIMEOUT;
            case FENCED_INSTANCE_ID -> Errors.FENCED_INSTANCE_ID;
            case GROUP_NOT_EMPTY -> Errors.NON_EMPTY_GROUP;
            case UNKNOWN_GROUP -> Errors.GROUP_ID_NOT_FOUND;
            case REMOTE_STORAGE_UNAVAILABLE -> Errors.KAFKA_STORAGE_ERROR;
            case INVALID_GROUP_ID -> Errors.INVALID_GROUP_ID;
            case INVALID_TRANSACTION_STATE -> Errors.INVALID_TXN_STATE;
            case UNKNOWN_TRANSACTIONAL_ID -> Errors.INVALID_PRODUCER_ID_MAPPING;
            case INVALID_TRANSACTION_TIMEOUT -> Errors.INVALID_TRANSACTION_TIMEOUT;
            case LEASE_LOST -> Errors.INVALID_RECORD_STATE;
        };
    }
}
