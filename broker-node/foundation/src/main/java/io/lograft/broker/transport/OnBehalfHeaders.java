package io.lograft.broker.transport;

import io.grpc.Metadata;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.TokenGroups;
import io.lograft.wire.CallHeaders;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Writes and reads the gRPC headers with which a broker calls on behalf of a user. The groups of the user's token have a
 * header of their own.
 */
public final class OnBehalfHeaders {
    private OnBehalfHeaders() {}

    /** Returns the values by the names of their headers. */
    public static Map<String, String> of(CallerIdentity user) {
        String withoutGroups = user.with(TokenGroups.NONE).text();
        return user.groups().isEmpty()
                ? Map.of(CallHeaders.ON_BEHALF_OF.name(), withoutGroups)
                : Map.of(
                        CallHeaders.ON_BEHALF_OF.name(),
                        withoutGroups,
                        CallHeaders.CALLERS_GROUPS.name(),
                        user.groups().text());
    }

    /** Returns the user whom these headers name, if any. Trust that only if a broker has sent them. */
    public static Optional<CallerIdentity> userIn(Metadata headers) {
        return Optional.ofNullable(headers.get(CallHeaders.ON_BEHALF_OF))
                .map(text -> CallerIdentity.parse(text)
                        .with(TokenGroups.parse(Objects.toString(headers.get(CallHeaders.CALLERS_GROUPS), ""))));
    }
}
