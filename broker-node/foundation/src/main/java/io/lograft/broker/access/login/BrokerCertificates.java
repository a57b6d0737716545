package io.lograft.broker.access.login;

import io.lograft.access.Names;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.CallCredential;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Clock;
import io.lograft.client.tls.Authorities;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.PublicFiles;
import io.lograft.client.tls.TlsFiles;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.Failure;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds and reloads a broker's TLS certificates, and maps the certificates of clients and other brokers to identities.
 * Thread-safe.
 */
public final class BrokerCertificates {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerCertificates.class);
    /**
     * How long a certificate check is cached. A connection may stay open for months, while its certificate nears
     * expiry.
     */
    private static final Duration RECHECK_INTERVAL = Duration.ofHours(1);

    private static final long USERS_LOG_MS = 3_600_000;
    private static final String CHOOSE_NAMES = "Set ssl.principal.mapping.rules on every broker: a rule such as"
            + " RULE:^CN=([^,]+),OU=Lograft,O=Shop$/$1/,DEFAULT keeps common names, and DEFAULT alone chooses whole subjects";

    private final TlsFiles files;
    private final PublicFiles publicFiles;
    private final CertificateSubjectMapper subjectNames;
    private final Supplier<ClusterImage> image;
    private final Clock clock;
    private final UserCertificateExpiryTracker users = new UserCertificateExpiryTracker();
    private final LongAdder reloadFailures = new LongAdder();
    private volatile String reloadError = "";
    private String lastError = "";
    private String loggedNote = "";
    private long usersQuietUntilMs = Long.MIN_VALUE;

    public BrokerCertificates(
            TlsFiles files,
            PublicFiles publicFiles,
            CertificateSubjectMapper subjectNames,
            Supplier<ClusterImage> image,
            Clock clock) {
        this.files = files;
        this.publicFiles = publicFiles;
        this.subjectNames = subjectNames;
        this.image = image;
        this.clock = clock;
    }

    /** The checks that a broker's files must pass for other brokers to recognise it. */
    public static TlsFiles.Demand requirementsFor(BrokerId broker) {
        return content -> {
            TlsFiles.Own own = content.own()
                    .filter(pair -> Certificates.brokerId(pair.certificate()).isPresent())
                    .orElseThrow(() -> new CertificateException(
                            "there is no tls.crt of broker " + broker + ", with the name " + Certificates.BROKER_URI
                                    + broker + "; \"lograft security add-broker " + broker + "@HOST\" issues one"));
            int owner = Certificates.brokerId(own.certificate()).orElseThrow();
            if (owner != broker.value()) {
                throw new CertificateException("tls.crt belongs to broker " + owner + ", and this is broker " + broker
                        + "; check broker.id, and give each broker its own directory as security.dir");
            }
            content.authorities().checkServer(own.chain());
            content.authorities().checkClient(own.chain());
        };
    }

    public TlsFiles.Content content() {
        return files.content();
    }

    /** The certificate that clients may be shown instead of the broker's own. */
    public Optional<TlsFiles.Own> publicPair() {
        return publicFiles.pair();
    }

    /** Returns a warning if {@code ca.crt} contains a custom CA and no principal mapping rules are set. */
    public Optional<String> adviceOnNames() {
        return authorityWithoutRules()
                .map(authority -> "users with a certificate of " + authority
                        + " are named by their common name at metadata version " + Feature.ACCESS_CONTROL.version()
                        + " (Lograft 0.2.0), and otherwise by their whole subject, such as User:CN=admin,O=Shop. "
                        + CHOOSE_NAMES);
    }

    /** Returns why the metadata version must not be raised yet, if that would change the names of certificate users. */
    public Optional<String> upgradeBlockedReason() {
        return authorityWithoutRules()
                .filter(any -> keepsCommonNames())
                .map(authority -> "users with a certificate of " + authority
                        + " would be named by their whole subject instead of their common name, and lose their rights. "
                        + CHOOSE_NAMES);
    }

    private Optional<String> authorityWithoutRules() {
        return content().authorities().certificates().stream()
                .filter(authority -> !hasRules() && !Certificates.isLograftAuthority(authority))
                .map(authority -> authority.getSubjectX500Principal().getName())
                .findFirst();
    }

    private boolean hasRules() {
        return !subjectNames.equals(CertificateSubjectMapper.WHOLE_SUBJECT);
    }

    /**
     * Lograft 0.2.0 knows all users of {@code ca.crt} by their common name. Earlier metadata versions do not count,
     * because every new cluster begins with the first one.
     */
    private boolean keepsCommonNames() {
        return !hasRules()
                && image.get().supports(Feature.ACCESS_CONTROL)
                && !image.get().supports(Feature.CERTIFICATE_SUBJECTS);
    }

    /** Returns the peer's certificate chain, which is empty if it presented none. */
    public static List<X509Certificate> chainOf(SSLSession session) {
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
     * {@link CertificateSubjectMapper}, but see {@link #keepsCommonNames}.
     *
     * @throws CertificateException with the cause, if the chain proves no identity
     */
    public CallerIdentity identify(List<X509Certificate> chain, String host) throws CertificateException {
        if (chain.isEmpty()) {
            return CallerIdentity.anonymous(host);
        }
        TlsFiles.Content now = files.content();
        X509Certificate leaf = chain.getFirst();
        Optional<Authorities> other = now.clientAuthorities()
                .filter(any -> now.authorities().namedBy(chain).isEmpty());
        other.orElse(now.authorities()).checkClient(chain);
        OptionalInt broker = Certificates.brokerId(leaf);
        if (other.isEmpty() && broker.isPresent()) {
            return CallerIdentity.broker(broker.getAsInt(), host);
        }
        try {
            String name = other.isEmpty() && (isSignedByLograft(leaf, now) || keepsCommonNames())
                    ? Certificates.commonName(leaf)
                    : subjectNames.userOf(leaf.getSubjectX500Principal().getName());
            String user = Names.checkUser(name);
            users.record(user, leaf, now());
            return new CallerIdentity(user, CallerIdentity.Proof.CERTIFICATE, host);
        } catch (IllegalArgumentException reserved) {
            throw new CertificateException("the certificate names no user: " + reserved.getMessage(), reserved);
        }
    }

    /**
     * Returns the identity of a TLS session, or throws {@link RequestFailedException}. A connection keeps its user
     * name, so a user whose name depends on the metadata version must retry until the first metadata has arrived.
     */
    public CallerIdentity identify(SSLSession session, String host) {
        // Checked first, because the metadata may arrive between the two steps.
        Optional<Failure> lackOfMetadata = BrokerAuthorizer.lackOfMetadata(image.get());
        try {
            List<X509Certificate> chain = chainOf(session);
            CallerIdentity who = identify(chain, host);
            lackOfMetadata
                    .filter(any -> !who.isBroker() && isNamedByVersion(chain))
                    .ifPresent(RequestFailedException::raise);
            return who;
        } catch (CertificateException refused) {
            throw RequestFailedException.unauthenticated(refused.getMessage());
        }
    }

    private boolean isNamedByVersion(List<X509Certificate> chain) {
        TlsFiles.Content now = files.content();
        return !hasRules()
                && !chain.isEmpty()
                && !now.authorities().namedBy(chain).isEmpty()
                && !isSignedByLograft(chain.getFirst(), now);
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
            TlsFiles.Content now = files.content();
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

    /** Returns the earliest expiry of the broker's certificate, its CAs and the public certificate. */
    public Instant expiry() {
        Instant own = ownExpiry();
        return publicExpiry().filter(own::isAfter).orElse(own);
    }

    private Optional<Instant> publicExpiry() {
        return publicPair().map(pair -> Certificates.expiry(pair.chain()));
    }

    private Instant ownExpiry() {
        TlsFiles.Content now = files.content();
        List<X509Certificate> chain = now.own().orElseThrow().chain();
        return Certificates.expiry(Stream.concat(chain.stream(), now.authorities().namedBy(chain).stream())
                .toList());
    }

    /** A note on expiring or unusable certificates; empty where all is well. */
    public String note() {
        return Stream.of(
                        authorityNote(),
                        expiring(
                                "the certificate",
                                Certificates.expiry(
                                        content().own().orElseThrow().chain()),
                                "lograft security renew"),
                        publicExpiry()
                                .map(time ->
                                        expiring("the public certificate", time, "replace " + PublicFiles.CERTIFICATE))
                                .orElse(""),
                        reloadError)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /** Warns about expiring CAs, for which renewing the broker's certificate does not help. */
    private String authorityNote() {
        TlsFiles.Content now = content();
        return Stream.concat(
                        now.authorities().namedBy(now.own().orElseThrow().chain()).stream(),
                        now.clientAuthorities().stream().flatMap(others -> others.certificates().stream()))
                .map(authority -> expiring(
                        "the CA " + authority.getSubjectX500Principal().getName(),
                        authority.getNotAfter().toInstant(),
                        Certificates.isLograftAuthority(authority)
                                ? "lograft security renew --ca begin"
                                : "replace it"))
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
    }

    public UserCertificateExpiryTracker users() {
        return users;
    }

    private String expiring(String which, Instant expiry, String remedy) {
        Duration left = Duration.between(now(), expiry);
        String when = left.isNegative() ? "has expired" : "expires within " + Amount.of(left.toDays() + 1, "day");
        return left.compareTo(Certificates.SOON) < 0 ? which + " " + when + ", at " + expiry + " (" + remedy + ")" : "";
    }

    public double reloadFailures() {
        return reloadFailures.doubleValue();
    }

    /**
     * Reloads changed certificate files from disk. Logs the warning whenever its text changes, which happens daily for
     * an expiry.
     */
    public synchronized void tick() {
        String error =
                Stream.of(reloadOwn(), reloadPublic()).flatMap(Optional::stream).collect(Collectors.joining("; "));
        // An error counts only if it persists, because files that are being copied will match by the next tick.
        String lasting = error.equals(lastError) ? error : "";
        lastError = error;
        if (!lasting.isEmpty() && reloadError.isEmpty()) {
            reloadFailures.increment();
        }
        reloadError = lasting;
        String note = note();
        if (!note.isEmpty() && !note.equals(loggedNote)) {
            LOG.warn("{}", note);
        }
        loggedNote = note;
        checkUserExpiry();
    }

    private void checkUserExpiry() {
        users.forgetAbsent(now());
        String note = clock.nowMs() < usersQuietUntilMs ? "" : users.note();
        if (!note.isEmpty()) {
            LOG.warn("{}", note);
            usersQuietUntilMs = clock.nowMs() + USERS_LOG_MS;
        }
    }

    /** Reloads the broker's certificate files, and returns the error, if any. */
    private Optional<String> reloadOwn() {
        try {
            if (files.reload()) {
                LOG.info("new certificates are in use; this broker's expires at {}", ownExpiry());
            }
            return Optional.empty();
        } catch (IOException unusable) {
            return Optional.of("new certificates are not used: " + unusable.getMessage());
        }
    }

    private Optional<String> reloadPublic() {
        try {
            if (publicFiles.reload()) {
                LOG.info(
                        "{}",
                        publicExpiry()
                                .map(time -> "a new public certificate is in use; it expires at " + time)
                                .orElse("the public certificate was removed"));
            }
            return Optional.empty();
        } catch (IOException unusable) {
            return Optional.of("the new public certificate is not used: " + unusable.getMessage());
        }
    }

    private Instant now() {
        return Instant.ofEpochMilli(clock.wallMs());
    }
}
