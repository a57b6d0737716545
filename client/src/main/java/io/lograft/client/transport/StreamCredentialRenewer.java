package io.lograft.client.transport;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.lograft.model.Failure;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.RenewCredentialsRequest;
import java.security.cert.Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a client's new credentials to its open streams, so that they outlive the token or certificate that they began
 * with. It looks for a change once a second while there are streams, and repeats a failed renewal as often.
 *
 * <p>The streams of a proxy that acts for a caller are cancelled instead if they cannot be renewed. They do not expire,
 * so they would keep the caller's former rights. Owned by: client loop, except for {@link #acceptedHeaders}.
 */
final class StreamCredentialRenewer {
    private static final Logger LOG = LoggerFactory.getLogger(StreamCredentialRenewer.class);
    private static final long CHECK_EVERY_MS = 1_000;
    private static final long TIMEOUT_MS = 5_000;

    /** What a broker identifies a call by: its headers, and the certificate of its connection. */
    record Credential(Map<String, String> headers, Optional<Certificate> certificate) {
        /** Stands for the credential of a stream whose renewal may or may not have taken effect. */
        static final Credential UNKNOWN = new Credential(Map.of("", ""), Optional.empty());
    }

    /**
     * The way to a stream's broker.
     *
     * @param channel adds none of this client's headers
     * @param reconnect opens another connection, which shows the current certificate
     */
    record Route(Channel channel, Supplier<ManagedChannel> reconnect) {}

    /** An open stream. */
    static final class Stream {
        private final Route route;
        private final Runnable cancel;
        private Credential credential;
        /** Null until the broker has sent one. */
        private String ticket;

        private boolean isRenewing;

        Stream(Route route, Map<String, String> headers, Runnable cancel) {
            this.route = route;
            this.credential = new Credential(headers, Optional.empty());
            this.cancel = cancel;
        }
    }

    private final ClientLoop loop;
    private final ClientChannelSecurity security;
    private final Set<Stream> streams = new HashSet<>();
    private final Set<ManagedChannel> extraConnections = new HashSet<>();
    private boolean isCheckScheduled;
    private boolean isFailing;
    private volatile Optional<Map<String, String>> acceptedHeaders = Optional.empty();

    StreamCredentialRenewer(ClientLoop loop, ClientChannelSecurity security) {
        this.loop = loop;
        this.security = security;
    }

    /** Returns the headers that a broker has accepted last, as long as a stream is open. Thread-safe. */
    Optional<Map<String, String>> acceptedHeaders() {
        return acceptedHeaders;
    }

    void opened(Stream stream) {
        if (security.isDelegated()) {
            watch(stream);
        }
    }

    /** Takes a stream's ticket, and the certificate that its connection has shown. */
    void ticketReceived(Stream stream, String ticket, Optional<Certificate> certificate) {
        stream.ticket = ticket;
        if (!security.isDelegated()) {
            stream.credential = new Credential(stream.credential.headers(), certificate);
            watch(stream);
            accepted(stream.credential);
        }
    }

    void closed(Stream stream) {
        streams.remove(stream);
        if (streams.isEmpty()) {
            acceptedHeaders = Optional.empty();
        }
    }

    private void watch(Stream stream) {
        streams.add(stream);
        scheduleCheck();
    }

    private void accepted(Credential credential) {
        if (!streams.isEmpty() && !security.isDelegated()) {
            acceptedHeaders = Optional.of(credential.headers());
        }
    }

    private void scheduleCheck() {
        if (!isCheckScheduled && !streams.isEmpty()) {
            isCheckScheduled = true;
            loop.schedule(
                    () -> {
                        isCheckScheduled = false;
                        scheduleCheck();
                        renewOutdated();
                    },
                    CHECK_EVERY_MS);
        }
    }

    /** Begins to renew the streams whose credential is not the current one. */
    void renewOutdated() {
        if (streams.isEmpty()) {
            return;
        }
        Credential current = new Credential(security.headers(), security.certificate());
        List<Stream> outdated = streams.stream()
                .filter(stream -> !stream.isRenewing && !stream.credential.equals(current))
                .toList();
        outdated.stream().filter(stream -> stream.ticket == null).forEach(this::cancel);
        outdated.stream()
                .filter(stream -> stream.ticket != null)
                .collect(Collectors.groupingBy(stream -> stream.route))
                .forEach((route, theirs) -> renew(route, theirs, current));
    }

    private void renew(Route route, List<Stream> outdated, Credential current) {
        Optional<ManagedChannel> extra = outdated.stream()
                        .allMatch(stream -> stream.credential.certificate().equals(current.certificate()))
                ? Optional.empty()
                : Optional.of(route.reconnect().get());
        extra.ifPresent(extraConnections::add);
        outdated.forEach(stream -> stream.isRenewing = true);
        ClientRpcSender.unary(
                ClientCredentialInterceptor.withHeaders(
                        extra.isPresent() ? extra.get() : route.channel(), current.headers()),
                LogServiceGrpc.getRenewCredentialsMethod(),
                RenewCredentialsRequest.newBuilder()
                        .addAllTickets(
                                outdated.stream().map(stream -> stream.ticket).toList())
                        .build(),
                TIMEOUT_MS,
                reply -> loop.execute(() -> {
                    extra.ifPresent(used -> extraConnections.remove(used.shutdownNow()));
                    outdated.forEach(stream -> stream.isRenewing = false);
                    if (reply.failure() == null) {
                        renewed(outdated, current);
                    } else {
                        failed(outdated, reply.failure());
                    }
                }));
    }

    private void renewed(List<Stream> outdated, Credential current) {
        outdated.forEach(stream -> stream.credential = current);
        accepted(current);
        isFailing = false;
    }

    private void failed(List<Stream> outdated, Failure failure) {
        if (security.isDelegated()) {
            outdated.forEach(this::cancel);
            return;
        }
        outdated.forEach(stream -> stream.credential = Credential.UNKNOWN);
        if (!isFailing && outdated.stream().anyMatch(streams::contains)) {
            isFailing = true;
            LOG.warn("open streams have not taken the new credentials, trying again: {}", failure);
        }
    }

    private void cancel(Stream stream) {
        if (streams.remove(stream)) {
            stream.cancel.run();
        }
    }

    void close() {
        streams.clear();
        List.copyOf(extraConnections).forEach(ManagedChannel::shutdownNow);
    }
}
