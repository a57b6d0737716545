package io.lograft.broker.http;

import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.ConsoleSessionUser;
import io.lograft.proto.v1.SecurityServiceGrpc;
import io.lograft.proto.v1.UseConsoleSessionRequest;
import io.lograft.proto.v1.UseConsoleSessionResponse;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The console's sessions in the whole cluster. A session's id names the broker that has begun it, and the other brokers
 * ask that one for each request. So a sign-in and a sign-out count at every broker at once, and a session ends with its
 * broker. Calls block, and fail with {@link RequestFailedException}. Thread-safe.
 */
public final class ConsoleSessions {
    private static final Pattern ID = Pattern.compile("(?<broker>[0-9]{1,9})\\.(?<key>[0-9a-f]{64})");

    private final BrokerId self;
    private final BrokerAuthorizer authorizer;
    private final PeerCalls peers;
    private final ConsoleSessionTable own;

    public ConsoleSessions(BrokerId self, BrokerAuthorizer authorizer, PeerCalls peers) {
        this.self = self;
        this.authorizer = authorizer;
        this.peers = peers;
        this.own = new ConsoleSessionTable(authorizer);
    }

    /** Throws for a session that has lost its credentials, so that the user and the audit log learn the cause. */
    Optional<CallerIdentity> find(String id) {
        UseConsoleSessionResponse response = ask(id, UseConsoleSessionRequest.newBuilder());
        if (!response.getRefusal().isEmpty()) {
            throw RequestFailedException.unauthenticated(response.getRefusal());
        }
        return userOf(response);
    }

    /** Returns the user of a session that a new sign-in could renew. A sign-in must work whatever became of that. */
    Optional<CallerIdentity> findRenewable(String id) {
        return userOf(askIfReachable(id, UseConsoleSessionRequest.newBuilder()))
                .filter(who -> who.proof() == CallerIdentity.Proof.TOKEN);
    }

    /**
     * Returns the id of the session after a sign-in. A new token of the same user continues the former session, whose
     * cookie other requests may be carrying just now.
     */
    String signIn(Optional<String> formerId, CallerIdentity who) {
        if (formerId.isPresent()) {
            if (askIfReachable(
                            formerId.get(),
                            UseConsoleSessionRequest.newBuilder().setRenew(message(who)))
                    .hasUser()) {
                return formerId.get();
            }
            askIfReachable(formerId.get(), UseConsoleSessionRequest.newBuilder().setEnd(true));
        }
        return self.value() + "." + own.begin(who);
    }

    void end(String id) {
        ask(id, UseConsoleSessionRequest.newBuilder().setEnd(true));
    }

    private UseConsoleSessionResponse askIfReachable(String id, UseConsoleSessionRequest.Builder request) {
        try {
            return ask(id, request);
        } catch (RequestFailedException unreachable) {
            return UseConsoleSessionResponse.getDefaultInstance();
        }
    }

    private UseConsoleSessionResponse ask(String id, UseConsoleSessionRequest.Builder request) {
        Matcher parts = ID.matcher(id);
        if (!parts.matches()) {
            return UseConsoleSessionResponse.getDefaultInstance();
        }
        request.setKey(parts.group("key"));
        BrokerId broker = new BrokerId(Integer.parseInt(parts.group("broker")));
        if (broker.equals(self)) {
            return serve(request.build());
        }
        // A fenced broker may not have learned of a changed password.
        boolean isLive =
                authorizer.image().broker(broker).filter(BrokerImage::isLive).isPresent();
        if (!isLive && !request.getEnd()) {
            return UseConsoleSessionResponse.getDefaultInstance();
        }
        try {
            return peers.call(broker, SecurityServiceGrpc.getUseConsoleSessionMethod(), request.build())
                    .join();
        } catch (CompletionException silent) {
            if (!isLive) {
                return UseConsoleSessionResponse.getDefaultInstance();
            }
            throw new RequestFailedException(
                    new Failure(
                            ErrorCode.UNAVAILABLE,
                            "broker " + broker + " has your session, and does not answer; try again in some seconds"),
                    silent);
        }
    }

    /** Serves a request about a session that this broker has begun. It does not block. */
    public UseConsoleSessionResponse serve(UseConsoleSessionRequest request) {
        String key = request.getKey();
        if (request.getEnd()) {
            own.end(key);
        }
        UseConsoleSessionResponse.Builder response = UseConsoleSessionResponse.newBuilder();
        if (!request.hasRenew() || own.renew(key, identity(request.getRenew()))) {
            own.find(key)
                    .ifPresent(who -> authorizer
                            .checkCredentials(who)
                            .ifPresentOrElse(
                                    why -> response.setRefusal(why.message()), () -> response.setUser(message(who))));
        }
        return response.build();
    }

    private static Optional<CallerIdentity> userOf(UseConsoleSessionResponse response) {
        return response.hasUser() ? Optional.of(identity(response.getUser())) : Optional.empty();
    }

    private static ConsoleSessionUser message(CallerIdentity who) {
        return ConsoleSessionUser.newBuilder()
                .setIdentity(who.text())
                .setExpiresMs(who.expiresMs())
                .build();
    }

    private static CallerIdentity identity(ConsoleSessionUser user) {
        CallerIdentity who = CallerIdentity.parse(user.getIdentity());
        return new CallerIdentity(
                who.name(), who.proof(), who.host(), user.getExpiresMs(), Optional.empty(), who.groups());
    }
}
