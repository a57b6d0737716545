package io.lograft.broker.gateway;

import io.lograft.proto.v1.OffsetReset;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.TopicPartition;
import java.util.List;

/** Validates the requests on a consumer's Subscribe stream in the simple API. Pure. */
final class SubscribeRequestValidator {
    private static final int POLL_INTERVAL_MS_MAX = 86_400_000;
    private static final int RELEASE_TIMEOUT_MS_MAX = 60_000;
    /** The SDK takes no more; the brokers of most clusters allow far less. */
    private static final int SESSION_TIMEOUT_MS_MAX = 20 * 86_400_000;

    private static final int NAMES_MAX = 10_000;

    private SubscribeRequestValidator() {}

    /** Returns why the first message is invalid, or null if it is valid. */
    static String faultOfFirst(SubscribeRequest first) {
        if (!first.hasStart()) {
            return "the first message has to be start, not " + nameOf(first);
        }
        SubscribeRequest.Start start = first.getStart();
        if (start.getCreditBytes() < 1) {
            return "credit_bytes " + start.getCreditBytes() + " is below 1";
        }
        if (start.getTopicsCount() > NAMES_MAX || start.getPositionsCount() > NAMES_MAX) {
            return start.getTopicsCount() + " topics or " + start.getPositionsCount() + " positions are more than "
                    + NAMES_MAX;
        }
        if (start.getTopicsList().contains("")) {
            return "a topic is empty";
        }
        if (start.getStartTimeMs() < 0) {
            return "start_time_ms " + start.getStartTimeMs() + " is negative";
        }
        return start.getGroup().isEmpty() ? faultWithoutGroup(start) : faultWithGroup(start);
    }

    private static String faultWithoutGroup(SubscribeRequest.Start start) {
        if (!start.getTopicPattern().isEmpty()
                || start.getSessionTimeoutMs() != 0
                || start.getReleaseTimeoutMs() != 0
                || start.getMaxPollIntervalMs() != 0) {
            return "topic_pattern, session_timeout_ms, release_timeout_ms and max_poll_interval_ms need a group";
        }
        if (start.getTransactional()) {
            return "transactional needs a group";
        }
        if (start.getTopicsCount() == 0 && start.getPositionsCount() == 0) {
            return "neither topics nor positions nor a group";
        }
        for (SubscribeRequest.Position position : start.getPositionsList()) {
            String fault = fault(position);
            if (fault != null) {
                return fault;
            }
        }
        return null;
    }

    private static String faultWithGroup(SubscribeRequest.Start start) {
        if (start.getPositionsCount() > 0) {
            return "positions with group '" + start.getGroup() + "', whose committed offsets tell where to begin";
        }
        if (start.getTopicsCount() == 0 && start.getTopicPattern().isEmpty()) {
            return "neither topics nor a topic_pattern";
        }
        if (start.getUntilEnd() && !start.getTopicPattern().isEmpty()) {
            return "until_end with a topic_pattern, whose topics are not known at the start";
        }
        if (start.getMaxPollIntervalMs() < 0 || start.getMaxPollIntervalMs() > POLL_INTERVAL_MS_MAX) {
            return "max_poll_interval_ms " + start.getMaxPollIntervalMs() + " is not in 0.." + POLL_INTERVAL_MS_MAX;
        }
        if (start.getSessionTimeoutMs() < 0 || start.getSessionTimeoutMs() > SESSION_TIMEOUT_MS_MAX) {
            return "session_timeout_ms " + start.getSessionTimeoutMs() + " is not in 0.." + SESSION_TIMEOUT_MS_MAX;
        }
        return start.getReleaseTimeoutMs() < 0 || start.getReleaseTimeoutMs() > RELEASE_TIMEOUT_MS_MAX
                ? "release_timeout_ms " + start.getReleaseTimeoutMs() + " is not in 0.." + RELEASE_TIMEOUT_MS_MAX
                : null;
    }

    /** Returns why a later message is invalid, or null if it is valid. */
    static String faultOfNext(SubscribeRequest request, boolean hasGroup) {
        return switch (request.getMessageCase()) {
            case CREDIT_BYTES ->
                request.getCreditBytes() < 0 ? "credit_bytes " + request.getCreditBytes() + " is negative" : null;
            case COMMIT -> hasGroup ? null : "commit on a stream without a group";
            case RELEASE ->
                hasGroup ? fault(request.getRelease().getPartitionsList()) : "release on a stream without a group";
            case SEEK -> fault(request.getSeek());
            case PAUSE -> fault(request.getPause().getPartitionsList());
            case RESUME -> fault(request.getResume().getPartitionsList());
            case START -> "start a second time";
            case MESSAGE_NOT_SET ->
                request.getSerializedSize() == 0 ? null : "a message that this broker does not know";
        };
    }

    private static String fault(List<TopicPartition> partitions) {
        for (TopicPartition partition : partitions) {
            if (partition.getPartition() < 0) {
                return "partition " + partition.getPartition() + " is negative";
            }
        }
        return null;
    }

    private static String fault(SubscribeRequest.Seek seek) {
        if (seek.getTargetsCount() > NAMES_MAX) {
            return seek.getTargetsCount() + " targets of a seek are more than " + NAMES_MAX;
        }
        for (SubscribeRequest.SeekTarget target : seek.getTargetsList()) {
            if (target.getPartition() < 0 || target.getOffset() < 0 || target.getTimestampMs() < 0) {
                return "the partition, offset or time of a seek in topic '" + target.getTopic() + "' is negative";
            }
            boolean isEnd = target.getEnd() == OffsetReset.OFFSET_RESET_EARLIEST
                    || target.getEnd() == OffsetReset.OFFSET_RESET_LATEST;
            if (!target.hasOffset() && !target.hasTimestampMs() && !isEnd) {
                return "a seek in topic '" + target.getTopic() + "' has no offset, time, or earliest or latest end";
            }
        }
        return null;
    }

    /** Returns why a position is invalid, or null if it is valid. */
    static String fault(SubscribeRequest.Position position) {
        if (position.getTopic().isEmpty()) {
            return "the topic of a position is missing";
        }
        return position.getPartition() < 0 || position.getOffset() < 0
                ? "partition " + position.getPartition() + " or offset " + position.getOffset() + " is negative"
                : null;
    }

    private static String nameOf(SubscribeRequest request) {
        return request.getMessageCase().name().toLowerCase(java.util.Locale.ROOT);
    }
}
