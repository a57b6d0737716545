package io.lograft.client.core;

import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;

/**
 * Why something did not succeed, as a value.
 *
 * @param message one sentence for a person, with the values that matter
 */
public record Failure(ErrorCode code, String message) {
    @Override
    public String toString() {
        return code + ": " + message;
    }

    /** Puts the topic's name back into a denial in which the broker has withheld it. */
    public Failure naming(TopicId id, String topic) {
        return code.isDenial() ? new Failure(code, message.replace(id.inDenial(), "topic:" + topic)) : this;
    }
}
