package io.lograft.broker.group;

import io.lograft.model.ErrorCode;
import java.util.List;

/**
 * The services of the group coordinator that a group uses while it handles an event: clocks, settings, topic metadata,
 * appending records and sending responses.
 */
public interface GroupContext {
    /** Returns the monotonic time, for deadlines. */
    long nowMs();

    /** Returns the wall-clock time, for records and messages. */
    long wallMs();

    GroupCoordinatorSettings settings();

    GroupCoordinatorTopicView topics();

    /** Replays the records, now, and has them appended as one batch. */
    void append(List<GroupRecord> records);

    /** Answers a request, once all records appended so far are committed. */
    void reply(long requestId, GroupReply reply);

    /** Replies to a request with an error. */
    default void refuse(long requestId, ErrorCode code, String message) {
        reply(requestId, new GroupReply.Refused(code, message));
    }

    /** Generates a member id. This is the groups' only source of randomness. */
    String newMemberId(String clientId);
}
