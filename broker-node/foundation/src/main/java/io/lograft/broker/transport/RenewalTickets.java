package io.lograft.broker.transport;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.stub.MetadataUtils;
import io.lograft.broker.access.CallCredential;
import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.login.CredentialAuthenticator;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.RenewCredentialsRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Issues the tickets by which clients name their open streams in a renewal of credentials, and redeems them. A ticket
 * is the id of the stream's broker and a random text. It lasts as long as its stream, so the limits on calls bound their
 * number. Thread-safe.
 */
public final class RenewalTickets {
    private static final Pattern TICKET = Pattern.compile("([0-9]{1,10})\\.[0-9a-f]{1,64}");

    private final BrokerId self;
    private final Map<String, Consumer<CallCredential>> streams = new ConcurrentHashMap<>();

    public RenewalTickets(BrokerId self) {
        this.self = self;
    }

    /** Returns a ticket for a stream. The stream is offered the credential of any caller who shows that ticket. */
    public String issue(Consumer<CallCredential> stream) {
        String ticket = self.value() + "." + CredentialAuthenticator.randomText();
        streams.put(ticket, stream);
        return ticket;
    }

    public void revoke(String ticket) {
        streams.remove(ticket);
    }

    /** Returns a renewer that passes the tickets of other brokers on through these channels. */
    public CredentialRenewer renewerWith(PeerCalls peers) {
        return tickets -> renew(GrpcCallerContext.renewable().orElseThrow(), tickets, peers);
    }

    private CompletableFuture<Void> renew(RenewableCaller caller, List<String> tickets, PeerCalls peers) {
        CallCredential credential = caller.credential();
        if (!credential.isRenewable()) {
            return CompletableFuture.completedFuture(null);
        }
        // Another broker may have accepted the credential by another clock, or by other CAs.
        caller.current().authorizer().checkCredentials(credential.identity()).ifPresent(RequestFailedException::raise);
        if (credential.hasLapsedCertificate()) {
            throw new RequestFailedException(
                    ErrorCode.UNAUTHENTICATED,
                    "the certificate of " + credential.identity().principal() + " is not valid at broker " + self);
        }
        Map<BrokerId, List<String>> elsewhere = new HashMap<>();
        for (String ticket : tickets.stream().distinct().toList()) {
            Optional.ofNullable(streams.get(ticket)).ifPresent(stream -> stream.accept(credential));
            brokerOf(ticket)
                    .filter(broker -> !broker.equals(self))
                    .ifPresent(broker -> elsewhere
                            .computeIfAbsent(broker, first -> new ArrayList<>())
                            .add(ticket));
        }
        return CompletableFuture.allOf(elsewhere.entrySet().stream()
                .flatMap(theirs -> peers.channelTo(theirs.getKey()).stream()
                        .map(channel -> send(channel, theirs.getKey(), theirs.getValue())))
                .toArray(CompletableFuture[]::new));
    }

    private static Optional<BrokerId> brokerOf(String ticket) {
        Matcher parts = TICKET.matcher(ticket);
        return parts.matches() && Long.parseLong(parts.group(1)) <= Integer.MAX_VALUE
                ? Optional.of(new BrokerId(Integer.parseInt(parts.group(1))))
                : Optional.empty();
    }

    private static CompletableFuture<?> send(Channel channel, BrokerId broker, List<String> tickets) {
        Channel onBehalf = ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(GrpcCallerContext.onBehalfWithTerm()));
        PeerCalls calls = any -> Optional.of(onBehalf);
        return calls.call(
                broker,
                LogServiceGrpc.getRenewCredentialsMethod(),
                RenewCredentialsRequest.newBuilder().addAllTickets(tickets).build());
    }
}
