package io.lograft.broker.group;

import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;

/**
 * Validates the size of the ids and topic names in a group member's heartbeat, before they are written to
 * {@code __consumer_offsets}.
 */
public final class GroupHeartbeatSizeValidator {
    public static final int TOPICS_MAX = 10_000;
    public static final int TOPIC_CHARACTERS_MAX = 200_000;
    public static final int MEMBER_ID_LENGTH_MAX = 64;

    private static final int NAME_LENGTH_MAX = 249;

    private GroupHeartbeatSizeValidator() {}

    public static Optional<Refused> ofIdentity(GroupMemberIdentity identity) {
        int length = identity.memberId().length();
        if (length == 0 || length > MEMBER_ID_LENGTH_MAX) {
            return invalid("a member id has 1 to " + MEMBER_ID_LENGTH_MAX + " characters, this one has " + length);
        }
        return tooLong("instance id", identity.instanceId()).or(() -> tooLong("client id", identity.clientId()));
    }

    private static Optional<Refused> tooLong(String what, String text) {
        return text.length() <= NAME_LENGTH_MAX
                ? Optional.empty()
                : invalid("the " + what + " has " + text.length() + " characters, at most " + NAME_LENGTH_MAX
                        + " are allowed");
    }

    public static Optional<Refused> ofTopics(List<String> topics) {
        if (topics.size() > TOPICS_MAX) {
            return invalid(topics.size() + " topics, at most " + TOPICS_MAX + " are allowed");
        }
        int characters = 0;
        for (String topic : topics) {
            characters += topic.length();
            if (topic.isEmpty() || topic.length() > NAME_LENGTH_MAX) {
                return Optional.of(new Refused(
                        ErrorCode.INVALID_TOPIC_NAME,
                        "a topic name has 1 to " + NAME_LENGTH_MAX + " characters, one of the subscription has "
                                + topic.length()));
            }
        }
        if (characters > TOPIC_CHARACTERS_MAX) {
            return invalid("the names of all topics have " + characters + " characters together, at most "
                    + TOPIC_CHARACTERS_MAX + " are allowed");
        }
        return Optional.empty();
    }

    private static Optional<Refused> invalid(String message) {
        return Optional.of(new Refused(ErrorCode.INVALID_REQUEST, message));
    }
}
