package io.lograft.broker.schema.registry;

import io.lograft.model.ErrorCode;

/** The errors of the schema registry, each with its code in Confluent's REST API and in the gRPC API. */
public enum SchemaRegistryErrorCode {
    BAD_REQUEST(400, ErrorCode.INVALID_REQUEST),
    NO_SUBJECT(40401, ErrorCode.UNKNOWN_SCHEMA),
    NO_VERSION(40402, ErrorCode.UNKNOWN_SCHEMA),
    NO_SCHEMA(40403, ErrorCode.UNKNOWN_SCHEMA),
    SUBJECT_DELETED(40404, ErrorCode.UNKNOWN_SCHEMA),
    SUBJECT_NOT_DELETED(40405, ErrorCode.UNSAFE_CHANGE),
    VERSION_DELETED(40406, ErrorCode.UNKNOWN_SCHEMA),
    VERSION_NOT_DELETED(40407, ErrorCode.UNSAFE_CHANGE),
    NO_LEVEL(40408, ErrorCode.UNKNOWN_SCHEMA),
    NO_MODE(40409, ErrorCode.UNKNOWN_SCHEMA),
    INCOMPATIBLE(40901, ErrorCode.INCOMPATIBLE_SCHEMA),
    INVALID_SCHEMA(42201, ErrorCode.INVALID_SCHEMA),
    INVALID_VERSION(42202, ErrorCode.INVALID_REQUEST),
    INVALID_LEVEL(42203, ErrorCode.INVALID_CONFIG),
    INVALID_MODE(42204, ErrorCode.INVALID_CONFIG),
    NOT_PERMITTED(42205, ErrorCode.POLICY_VIOLATION),
    REFERENCED(42206, ErrorCode.UNSAFE_CHANGE),
    INVALID_SUBJECT(42208, ErrorCode.INVALID_REQUEST),
    TOO_LARGE(42209, ErrorCode.INVALID_SCHEMA),
    STORE(50001, ErrorCode.UNAVAILABLE),
    TIMEOUT(50002, ErrorCode.BUSY);

    private final int restCode;
    private final ErrorCode code;

    SchemaRegistryErrorCode(int restCode, ErrorCode code) {
        this.restCode = restCode;
        this.code = code;
    }

    /** Returns Confluent's error code, whose first three digits are the HTTP status. */
    public int restCode() {
        return restCode;
    }

    public ErrorCode code() {
        return code;
    }

    public SchemaRegistryException because(String message) {
        return new SchemaRegistryException(this, message);
    }
}
