package io.lograft.broker.access.login;

import io.lograft.broker.concurrent.Clock;
import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.PublicFiles;
import io.lograft.client.tls.TlsFiles;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Holds and reloads a broker's TLS certificates, and reports those that expire or cannot be used. Thread-safe. */
public final class BrokerCertificates {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerCertificates.class);

    private final TlsFiles files;
    private final PublicFiles publicFiles;
    private final Clock clock;
    private final LongAdder reloadFailures = new LongAdder();
    private volatile String reloadError = "";
    private String lastError = "";
    private String loggedNote = "";

    public BrokerCertificates(TlsFiles files, PublicFiles publicFiles, Clock clock) {
        this.files = files;
        this.publicFiles = publicFiles;
        this.clock = clock;
    }

    /** The checks that a broker's files must pass for other brokers to recognise it. */
    public static TlsFiles.Demand requirementsFor(BrokerId broker) {
        return content -> {
            int owner = content.own()
                    .map(own -> Certificates.brokerId(own.certificate()))
                    .orElse(OptionalInt.empty())
                    .orElseThrow(() -> new CertificateException(
                            "there is no tls.crt of broker " + broker + ", with the name " + Certificates.BROKER_URI
                                    + broker + "; \"lograft security add-broker " + broker + "@HOST\" issues one"));
            if (owner != broker.value()) {
                throw new CertificateException("tls.crt belongs to broker " + owner + ", and this is broker " + broker
                        + "; check broker.id, and give each broker its own directory as security.dir");
            }
            List<X509Certificate> chain = content.own().orElseThrow().chain();
            content.authorities().checkServer(chain);
            content.authorities().checkClient(chain);
        };
    }

    public TlsFiles.Content content() {
        return files.content();
    }

    /** The certificate that clients may be shown instead of the broker's own. */
    public Optional<TlsFiles.Own> publicPair() {
        return publicFiles.pair();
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
