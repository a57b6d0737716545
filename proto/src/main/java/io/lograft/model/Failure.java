package io.lograft.model;

/**
 * Why something was refused or did not succeed, as a value. The SDK and the brokers share it.
 *
 * @param message one sentence for a person, with the values that matter
 */
public record Failure(ErrorCode code, String message) {
    public static Failure unauthenticated(String message) {
        return new Failure(ErrorCode.UNAUTHENTICATED, message);
    }

    @Override
    public String toString() {
        return code + ": " + message;
    }

    /**
     * Returns the failure to report after this attempt. The last attempt of a call gets only the time that is left, so
     * its time-out says less than the failure before it.
     *
     * @param earlier the failure of the attempt before, or null if this was the first
     */
    public Failure after(Failure earlier) {
        return code == ErrorCode.REQUEST_TIMED_OUT && earlier != null ? earlier : this;
    }

    /** Puts the topic's name back into a denial in which the broker has withheld it. */
    public Failure naming(TopicId id, String topic) {
        return code.isDenial() ? new Failure(code, message.replace(id.inDenial(), "topic:" + topic)) : this;
    }
}
