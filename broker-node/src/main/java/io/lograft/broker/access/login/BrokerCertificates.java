package io.lograft.broker.access.login;

import io.lograft.access.Names;
import io.lograft.broker.access.Identity;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.concurrent.Clock;
import io.lograft.client.tls.Authorities;
import io.lograft.client.tls.Certificates;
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
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A broker's own certificate, and whom those of others stand for. Safe for use by several threads. */
public final class BrokerCertificates {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerCertificates.class);
    private static final Duration SOON = Duration.ofDays(30);

    private final TlsFiles files;
    private final Clock clock;
    private final LongAdder reloadFailures = new LongAdder();
    private volatile String reloadTrouble = "";
    private String lastTrouble = "";
    private String loggedNote = "";

    public BrokerCertificates(TlsFiles files, Clock clock) {
        this.files = files;
        this.clock = clock;
    }

    /** The checks that a broker's files must pass for other brokers to recognise it. */
    public static TlsFiles.Demand demandOf(BrokerId broker) {
        return content -> {
            TlsFiles.Own own = content.own()
                    .filter(pair -> Certificates.brokerId(pair.certificate()).equals(OptionalInt.of(broker.value())))
                    .orElseThrow(() -> new CertificateException(
                            "there is no tls.crt of broker " + broker + ", with the name " + Certificates.BROKER_URI
                                    + broker + "; \"lograft security add-broker " + broker + "@HOST\" issues one"));
            content.authorities().checkServer(own.chain());
            content.authorities().checkClient(own.chain());
        };
    }

    public TlsFiles.Content content() {
        return files.content();
    }

    /** Empty where the other side has shown no certificate. */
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
     * Whose a chain is. Other authorities choose their common names freely, so their users are known by the whole
     * subject.
     *
     * @throws CertificateException with the cause, where the chain proves no identity
     */
    public Identity identify(List<X509Certificate> chain, String host) throws CertificateException {
        if (chain.isEmpty()) {
            return Identity.anonymous(host);
        }
        TlsFiles.Content now = files.content();
        X509Certificate leaf = chain.getFirst();
        Optional<Authorities> other = now.clientAuthorities()
                .filter(any -> now.authorities().namedBy(chain).isEmpty());
        other.orElse(now.authorities()).checkClient(chain);
        OptionalInt broker = Certificates.brokerId(leaf);
        if (other.isEmpty() && broker.isPresent()) {
            return Identity.broker(broker.getAsInt(), host);
        }
        try {
            String name = other.isPresent() ? leaf.getSubjectX500Principal().getName() : Certificates.commonName(leaf);
            return new Identity(Names.checkUser(name), Identity.Proof.CERTIFICATE, host);
        } catch (IllegalArgumentException reserved) {
            throw new CertificateException("the certificate names no user: " + reserved.getMessage(), reserved);
        }
    }

    /** The same for a session, with {@link RefusedException}. */
    public Identity identify(SSLSession session, String host) {
        try {
            return identify(chainOf(session), host);
        } catch (CertificateException refused) {
            throw RefusedException.unauthenticated(refused.getMessage());
        }
    }

    /**
     * Whose a session is by now; empty where its certificate counts no longer. Checks signatures only after a reload.
     */
    public Optional<Identity> holder(SSLSession session) {
        record Judged(TlsFiles.Content by, Instant until, Identity holder) {}
        TlsFiles.Content now = files.content();
        if (session.getValue(Judged.class.getName()) instanceof Judged last
                && last.by().equals(now)
                && now().isBefore(last.until())) {
            return Optional.of(last.holder());
        }
        try {
            List<X509Certificate> chain = chainOf(session);
            Identity holder = identify(chain, "");
            session.putValue(
                    Judged.class.getName(),
                    new Judged(now, chain.isEmpty() ? Instant.MAX : Certificates.expiry(chain), holder));
            return Optional.of(holder);
        } catch (CertificateException lapsed) {
            LOG.debug("a connection counts no longer: {}", lapsed.getMessage());
            return Optional.empty();
        }
    }

    /** Of the own certificate, or of an authority behind it. */
    public Instant expiry() {
        TlsFiles.Content now = files.content();
        List<X509Certificate> chain = now.own().orElseThrow().chain();
        return Certificates.expiry(Stream.concat(chain.stream(), now.authorities().namedBy(chain).stream())
                .toList());
    }

    /** A note on expiring or unusable certificates; empty where all is well. */
    public String note() {
        Duration left = Duration.between(now(), expiry());
        String when = left.isNegative() ? "has expired" : "expires within " + Amount.of(left.toDays() + 1, "day");
        String expiring = left.compareTo(SOON) < 0
                ? "the certificate " + when + ", at " + expiry() + " (lograft security renew)"
                : "";
        return Stream.of(expiring, reloadTrouble)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
    }

    public double reloadFailures() {
        return reloadFailures.doubleValue();
    }

    /** Takes renewed files, and logs the note when it changes, which that about expiry does daily. Reads from disk. */
    public synchronized void look() {
        String trouble = "";
        try {
            if (files.reload()) {
                LOG.info("new certificates are in use; this broker's expires at {}", expiry());
            }
        } catch (IOException unusable) {
            trouble = "new certificates are not used: " + unusable.getMessage();
        }
        // Files that are being copied fit each other by the next look.
        String lasting = trouble.equals(lastTrouble) ? trouble : "";
        lastTrouble = trouble;
        if (!lasting.isEmpty() && reloadTrouble.isEmpty()) {
            reloadFailures.increment();
        }
        reloadTrouble = lasting;
        String note = note();
        if (!note.isEmpty() && !note.equals(loggedNote)) {
            LOG.warn("{}", note);
        }
        loggedNote = note;
    }

    private Instant now() {
        return Instant.ofEpochMilli(clock.wallMs());
    }
}
