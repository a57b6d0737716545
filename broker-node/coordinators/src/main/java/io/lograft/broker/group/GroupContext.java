package io.lograft.broker.group;

import io.lograft.model.ErrorCode;
import java.util.List;

/** The services of its shard that a group uses while it decides. */
public interface GroupContext {
    /** Monotonic, for deadlines. */
    long nowMs();

    /** Wall clock, for records and people. */
    long wallMs();

    GroupSettings settings();

    TopicCatalog topics();

    /** Replays the records, now, and has them appended as one batch. */
    void append(List<GroupRecord> records);

    /** Answers a request, once all records appended so far are committed. */
    void reply(long requestId, GroupReply reply);

    /** Refuses it. */
    default void refuse(long requestId, ErrorCode code, String message) {
        reply(requestId, new GroupReply.Refused(code, message));
    }

    /** A random id for a member; the only chance here. */
    String newMemberId(String clientId);
}
