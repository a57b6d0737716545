package io.lograft.broker.group;

import io.lograft.broker.group.GroupReply.Refused;
import io.lograft.broker.group.GroupRequest.Join;
import io.lograft.broker.group.GroupRequest.Protocol;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;

/** Validates the parts of a classic JoinGroup request that do not depend on the group's state or kind. */
public final class JoinGroupValidator {
    private static final int NAME_LENGTH_MAX = 249;
    /** Limited because the members' protocols are compared pairwise. */
    public static final int PROTOCOLS_MAX = 100;

    private JoinGroupValidator() {}

    public static Optional<Refused> refusal(Join request, GroupCoordinatorSettings settings) {
        return malformed(request).or(() -> outOfBounds(request.timeouts(), settings));
    }

    private static Optional<Refused> malformed(Join request) {
        if (request.protocolType().isEmpty() || request.protocols().isEmpty()) {
            return Optional.of(new Refused(
                    ErrorCode.INVALID_REQUEST,
                    "a member of group '" + request.groupId() + "' names a protocol type and at least one protocol"));
        }
        if (request.protocols().size() > PROTOCOLS_MAX) {
            return Optional.of(new Refused(
                    ErrorCode.INVALID_REQUEST,
                    request.protocols().size() + " protocols, at most " + PROTOCOLS_MAX + " are allowed"));
        }
        int longest = longestName(request);
        if (longest > NAME_LENGTH_MAX) {
            return Optional.of(new Refused(
                    ErrorCode.INVALID_REQUEST,
                    "an instance id, client id, protocol type or name of a protocol has " + longest
                            + " characters, at most " + NAME_LENGTH_MAX + " are allowed"));
        }
        List<String> names = request.protocols().stream().map(Protocol::name).toList();
        if (names.stream().distinct().count() < names.size() || names.contains("")) {
            return Optional.of(new Refused(
                    ErrorCode.INVALID_REQUEST,
                    "protocols have different names, none of them empty; these are " + names));
        }
        return Optional.empty();
    }

    private static int longestName(Join request) {
        GroupMemberIdentity identity = request.identity();
        int longest = request.protocols().stream()
                .mapToInt(protocol -> protocol.name().length())
                .max()
                .orElse(0);
        longest = Math.max(longest, identity.instanceId().length());
        longest = Math.max(longest, identity.clientId().length());
        return Math.max(longest, request.protocolType().length());
    }

    private static Optional<Refused> outOfBounds(GroupMemberTimeouts requested, GroupCoordinatorSettings settings) {
        int sessionMs = resolved(requested, settings).sessionMs();
        if (sessionMs < settings.sessionMsMin() || sessionMs > settings.sessionMsMax()) {
            return Optional.of(new Refused(
                    ErrorCode.INVALID_SESSION_TIMEOUT,
                    "session timeout " + sessionMs + " ms is not within " + settings.sessionMsMin() + " to "
                            + settings.sessionMsMax() + " ms"));
        }
        if (requested.rebalanceMs() < 0) {
            return Optional.of(new Refused(
                    ErrorCode.INVALID_REQUEST, "rebalance timeout " + requested.rebalanceMs() + " ms is negative"));
        }
        return Optional.empty();
    }

    /** Replaces each timeout of zero with the broker's default. */
    public static GroupMemberTimeouts resolved(GroupMemberTimeouts requested, GroupCoordinatorSettings settings) {
        return new GroupMemberTimeouts(
                requested.sessionMs() == 0 ? settings.sessionMsDefault() : requested.sessionMs(),
                requested.rebalanceMs() == 0 ? settings.rebalanceMsDefault() : requested.rebalanceMs());
    }
}
