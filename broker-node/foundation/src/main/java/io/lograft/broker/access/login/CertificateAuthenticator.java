package io.lograft.broker.access.login;

import io.lograft.access.Names;
import io.lograft.broker.access.CallCredential;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Clock;
import io.lograft.client.tls.Authorities;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.TlsFiles;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps the certificates of clients and other brokers to identities, by the CAs that the broker trusts now. Thread-safe. */
public final class CertificateAuthenticator {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateAuthenticator.class);
    /**
     * How long a certificate check is cached. A connection may stay open for months, while its certificate nears
     * expiry.
     */
    private static final Duration RECHECK_INTERVAL = Duration.ofHours(1);

    private static final long USERS_LOG_MS = 3_600_000;

    private final BrokerCertificates certificates;
    private final CertificateSubjectMapper subjectNames;
    private final Clock clock;
    private final UserCertificateExpiryTracker users = new UserCertificateExpiryTracker();
    private long usersQuietUntilMs = Long.MIN_VALUE;

    public CertificateAuthenticator(
            BrokerCertificates certificates, CertificateSubjectMapper subjectNames, Clock clock) {
        this.certificates = certificates;
        this.subjectNames = subjectNames;
        this.clock = clock;
    }

    /** Returns the peer's certificate chain, which is empty if it presented none. */
    private static List<X509Certificate> chainOf(SSLSession session) {
        try {
            return Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    /**
     * Verifies a chain and returns its identity. Only the CA of {@code lograft security} signs for this cluster alone,
     * so only its users are named by their common name. Those of other CAs are named by
     * {@link CertificateSubjectMapper}.
     *
     * @throws CertificateException with the cause, if the chain proves no identity
     */
    public CallerIdentity identify(List<X509Certificate> chain, String host) throws CertificateException {
        if (chain.isEmpty()) {
            return CallerIdentity.anonymous(host);
        }
        TlsFiles.Content now = certificates.content();
        X509Certificate leaf = chain.getFirst();
        Optional<Authorities> other = now.clientAuthorities()
                .filter(any -> now.authorities().namedBy(chain).isEmpty());
        other.orElse(now.authorities()).checkClient(chain);
        OptionalInt broker = Certificates.brokerId(leaf);
        if (other.isEmpty() && broker.isPresent()) {
            return CallerIdentity.broker(broker.getAsInt(), host);
        }
        try {
            String name = other.isEmpty() && isSignedByLograft(leaf, now)
                    ? Certificates.commonName(leaf)
                    : subjectNames.userOf(leaf.getSubjectX500Principal().getName());
            String user = Names.checkUser(name);
            users.record(user, leaf, now());
            return CallerIdentity.withoutExpiry(user, CallerIdentity.Proof.CERTIFICATE, host);
        } catch (IllegalArgumentException reserved) {
            throw new CertificateException("the certificate names no user: " + reserved.getMessage(), reserved);
        }
    }

    /** Returns the identity of a TLS session, or throws {@link RequestFailedException}. */
    public CallerIdentity identify(SSLSession session, String host) {
        try {
            return identify(chainOf(session), host);
        } catch (CertificateException refused) {
            throw RequestFailedException.unauthenticated(refused.getMessage());
        }
    }

    private static boolean isSignedByLograft(X509Certificate leaf, TlsFiles.Content now) {
        return now.authorities()
                .signerOf(leaf)
                .filter(Certificates::isLograftAuthority)
                .isPresent();
    }

    /**
     * Returns the current identity of a session, or empty if its certificate is no longer valid. Checks signatures only
     * after a reload, and once an hour.
     */
    public Optional<CallerIdentity> holder(SSLSession session) {
        return checkedChainOf(session).holder();
    }

    /** Returns the certificate that the client of a session has shown. */
    public CallCredential.Certificate certificateOf(SSLSession session) {
        return checkedChainOf(session);
    }

    private CheckedChain checkedChainOf(SSLSession session) {
        String key = CheckedChain.class.getName();
        if (session.getValue(key) instanceof CheckedChain known) {
            return known;
        }
        CheckedChain chain = new CheckedChain(chainOf(session));
        session.putValue(key, chain);
        return chain;
    }

    /** Returns a certificate whose validity is checked as that of a session is. */
    public CallCredential.Certificate watch(List<X509Certificate> chain) {
        return new CheckedChain(chain);
    }

    private final class CheckedChain implements CallCredential.Certificate {
        private record Judged(TlsFiles.Content by, Instant until, CallerIdentity holder) {}

        private final List<X509Certificate> chain;
        private volatile Judged last;

        private CheckedChain(List<X509Certificate> chain) {
            this.chain = chain;
        }

        @Override
        public List<X509Certificate> chain() {
            return chain;
        }

        @Override
        public boolean isValid() {
            return holder().isPresent();
        }

        private Optional<CallerIdentity> holder() {
            TlsFiles.Content now = certificates.content();
            Judged known = last;
            if (known != null && known.by().equals(now) && now().isBefore(known.until())) {
                return Optional.of(known.holder());
            }
            try {
                CallerIdentity holder = identify(chain, "");
                Instant until = chain.isEmpty()
                        ? Instant.MAX
                        : Collections.min(List.of(Certificates.expiry(chain), now().plus(RECHECK_INTERVAL)));
                last = new Judged(now, until, holder);
                return Optional.of(holder);
            } catch (CertificateException lapsed) {
                LOG.debug("a connection is no longer authenticated: {}", lapsed.getMessage());
                return Optional.empty();
            }
        }
    }

    public UserCertificateExpiryTracker users() {
        return users;
    }

    /** Forgets absent users, and logs those whose certificates expire soon, at most once an hour. */
    public synchronized void tick() {
        users.forgetAbsent(now());
        String note = clock.nowMs() < usersQuietUntilMs ? "" : users.note();
        if (!note.isEmpty()) {
            LOG.warn("{}", note);
            usersQuietUntilMs = clock.nowMs() + USERS_LOG_MS;
        }
    }

    private Instant now() {
        return Instant.ofEpochMilli(clock.wallMs());
    }
}
