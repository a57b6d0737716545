package io.lograft.broker.group.consumer;

import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupErrorReason;
import io.lograft.broker.group.GroupHeartbeatSizeValidator;
import io.lograft.broker.group.GroupMemberSubscription;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest.ConsumerHeartbeat;
import io.lograft.broker.group.TopicPattern;
import io.lograft.broker.group.assign.CoordinatorAssignor;
import io.lograft.model.ErrorCode;
import java.util.Optional;

/** Validates the parts of a KIP-848 consumer heartbeat that do not depend on the member's state. */
final class ConsumerHeartbeatValidator {
    private static final int NAME_LENGTH_MAX = 249;

    private ConsumerHeartbeatValidator() {}

    static Optional<Refused> refusal(ConsumerHeartbeat request, GroupCoordinatorSettings settings) {
        int epoch = request.memberEpoch();
        if (epoch < ConsumerHeartbeat.LEAVING_TEMPORARILY) {
            return invalid("member epoch " + epoch + " is below " + ConsumerHeartbeat.LEAVING_TEMPORARILY);
        }
        Optional<Refused> identity = GroupHeartbeatSizeValidator.ofIdentity(request.identity());
        if (identity.isPresent()) {
            return identity;
        }
        if (epoch == ConsumerHeartbeat.LEAVING_TEMPORARILY
                && !request.identity().isStatic()) {
            return invalid("only a member with an instance id can leave temporarily; '"
                    + request.identity().memberId() + "' has none");
        }
        if (epoch < 0) {
            return Optional.empty();
        }
        return timeoutRefusal(request.timeouts(), settings).or(() -> subscriptionRefusal(request.subscription()));
    }

    private static Optional<Refused> timeoutRefusal(GroupMemberTimeouts timeouts, GroupCoordinatorSettings settings) {
        int sessionMs = timeouts.sessionMs();
        if (sessionMs != 0 && (sessionMs < settings.sessionMsMin() || sessionMs > settings.sessionMsMax())) {
            return Optional.of(new Refused(
                    ErrorCode.INVALID_SESSION_TIMEOUT,
                    "session timeout " + sessionMs + " ms is not within " + settings.sessionMsMin() + " to "
                            + settings.sessionMsMax() + " ms"));
        }
        return timeouts.rebalanceMs() < 0
                ? invalid("rebalance timeout " + timeouts.rebalanceMs() + " ms is negative")
                : Optional.empty();
    }

    private static Optional<Refused> subscriptionRefusal(GroupMemberSubscription subscription) {
        Optional<Refused> topics = GroupHeartbeatSizeValidator.ofTopics(subscription.topics());
        if (topics.isPresent()) {
            return topics;
        }
        if (CoordinatorAssignor.named(subscription.assignor()).isEmpty()) {
            return Optional.of(new Refused(
                            ErrorCode.INVALID_REQUEST,
                            "no assignor '" + shortened(subscription.assignor()) + "'; there are "
                                    + CoordinatorAssignor.ALL.stream()
                                            .map(CoordinatorAssignor::name)
                                            .toList())
                    .because(GroupErrorReason.UNKNOWN_ASSIGNOR));
        }
        return TopicPattern.validationError(subscription.pattern())
                .map(error -> new Refused(ErrorCode.INVALID_REQUEST, error).because(GroupErrorReason.INVALID_PATTERN));
    }

    private static String shortened(String text) {
        return text.length() <= NAME_LENGTH_MAX ? text : text.substring(0, NAME_LENGTH_MAX) + "…";
    }

    private static Optional<Refused> invalid(String message) {
        return Optional.of(new Refused(ErrorCode.INVALID_REQUEST, message));
    }
}
