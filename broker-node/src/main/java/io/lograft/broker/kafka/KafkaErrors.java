package io.lograft.broker.kafka;

import io.lograft.model.ErrorCode;
import org.apache.kafka.common.protocol.Errors;

/** Our error codes in Kafka's words, chosen by what its clients do about them. */
final class KafkaErrors {
    private KafkaErrors() {}

    static short code(ErrorCode code) {
        return of(code).code();
    }

    /** For a request whose newer versions name topics by their ids. */
    static short code(ErrorCode code, boolean isById) {
        return isById && code == ErrorCode.UNKNOWN_TOPIC ? Errors.UNKNOWN_TOPIC_ID.code() : code(code);
    }

    /** For a batch that was refused. */
    static short ofProduce(ErrorCode code, boolean isById) {
        return switch (code) {
            // By this code producers know that nothing was appended, and send again. An unknown producer is
            // taken then; by its own code many of them give up.
            case BUSY, UNKNOWN_PRODUCER -> Errors.NOT_ENOUGH_REPLICAS.code();
            case INVALID_REQUEST -> Errors.INVALID_RECORD.code();
            default -> code(code, isById);
        };
    }

    /** For a partition that cannot be read. Consumers throw at the application what they do not expect of a fetch. */
    static short ofFetch(ErrorCode code, boolean isById) {
        return switch (code) {
            case BUSY, LEADER_NOT_AVAILABLE, OFFSET_NOT_AVAILABLE -> Errors.NOT_LEADER_OR_FOLLOWER.code();
            default -> code(code, isById);
        };
    }

    /** For what a coordinator refused. Members try again only by the codes that speak of a coordinator. */
    static Errors ofGroup(ErrorCode code) {
        return of(code) == Errors.REQUEST_TIMED_OUT ? Errors.COORDINATOR_NOT_AVAILABLE : of(code);
    }

    static Errors of(ErrorCode code) {
        return switch (code) {
            case NONE -> Errors.NONE;
            case UNAUTHENTICATED -> Errors.SASL_AUTHENTICATION_FAILED;
            case TOPIC_AUTHORIZATION_FAILED -> Errors.TOPIC_AUTHORIZATION_FAILED;
            case GROUP_AUTHORIZATION_FAILED -> Errors.GROUP_AUTHORIZATION_FAILED;
            case CLUSTER_AUTHORIZATION_FAILED -> Errors.CLUSTER_AUTHORIZATION_FAILED;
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
            // Clients try both again; nothing was done.
            case BUSY, REQUEST_TIMED_OUT, UNAVAILABLE, OUTCOME_UNKNOWN, CONTROLLER_UNAVAILABLE ->
                Errors.REQUEST_TIMED_OUT;
            case UNKNOWN_TOPIC, UNKNOWN_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case TOPIC_ALREADY_EXISTS -> Errors.TOPIC_ALREADY_EXISTS;
            case INVALID_TOPIC_NAME -> Errors.INVALID_TOPIC_EXCEPTION;
            case INVALID_PARTITION_COUNT -> Errors.INVALID_PARTITIONS;
            case INVALID_REPLICATION_FACTOR -> Errors.INVALID_REPLICATION_FACTOR;
            case INVALID_CONFIG -> Errors.INVALID_CONFIG;
            case POLICY_VIOLATION, UNSAFE_CHANGE -> Errors.POLICY_VIOLATION;
            case RECORD_TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
            case CORRUPT_BATCH -> Errors.CORRUPT_MESSAGE;
            case UNSUPPORTED_COMPRESSION -> Errors.UNSUPPORTED_COMPRESSION_TYPE;
            case UNSUPPORTED_FORMAT -> Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT;
            case UNKNOWN_PRODUCER -> Errors.UNKNOWN_PRODUCER_ID;
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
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
            case INVALID_GROUP_ID -> Errors.INVALID_GROUP_ID;
        };
    }
}
