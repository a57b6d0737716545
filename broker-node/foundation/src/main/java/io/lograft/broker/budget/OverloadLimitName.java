package io.lograft.broker.budget;

import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;

/**
 * Names the limits that protect a broker from overload, such as those on connections, open calls and request memory.
 * When a limit is reached, the broker may reject or close a connection or a call.
 */
public enum OverloadLimitName {
    CONNECTIONS(NetworkSettingTable.CONNECTIONS_MAX.key()),
    CONNECTIONS_OF_ADDRESS(NetworkSettingTable.CONNECTIONS_PER_IP.key()),
    CONNECTION_RATE(NetworkSettingTable.CONNECTION_RATE_MAX.key()),
    OPEN_FILES("open-files"),
    NEW_CONNECTIONS("new-connections"),
    HTTP_CONNECTIONS("http-connections"),
    HTTP_RESPONSES("http-responses"),
    HTTP_BODY_SIZE("http-body-size"),
    HTTP_BODY_MEMORY("http-body-memory"),
    HTTP_BODY_RATE("http-body-rate"),
    SIGN_IN_TIME("sign-in-time"),
    OPEN_CALLS("open-calls"),
    REQUEST_TIME("request-time"),
    REQUEST_MEMORY("request-memory"),
    QUEUED_REQUESTS("queued-requests"),
    RESPONSE_MEMORY("response-memory"),
    RELAYED_RESPONSES("relayed-responses"),
    UNVERIFIED_BROKERS("unverified-brokers"),
    METADATA_WATCHES("metadata-watches"),
    PUBLISH_CALLS("publish-calls"),
    PUBLISH_STREAMS("publish-streams"),
    FETCH_CALLS("fetch-calls"),
    SUBSCRIBE_STREAMS("subscribe-streams"),
    FETCH_MEMORY("fetch-memory"),
    UNREAD_FETCHES("unread-fetches"),
    READ_MEMORY("read-memory"),
    REGISTRY_CONNECTIONS("registry-connections"),
    REST_CONNECTIONS("rest-connections"),
    GROUP_STATE(GroupSettingTable.STATE_BYTES_MAX.key()),
    PRODUCER_STATES(ProducedRecordSettingTable.PRODUCER_STATES_MAX.key()),
    PRODUCER_OVERFLOW("producer-overflow"),
    HEAP("heap");

    private final String label;

    OverloadLimitName(String label) {
        this.label = label;
    }

    /** The name in messages, in metrics and in the manual: that of the setting, if there is one. */
    public String label() {
        return label;
    }

    /** Returns the failure for a refusal by this limit. The manual shows the end of its message. */
    public Failure failure(String why) {
        return new Failure(ErrorCode.BUSY, why + " (limit " + label + ")").withLimit(label);
    }
}
