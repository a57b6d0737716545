package io.lograft.client.tls;

import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/**
 * Reads names, broker ids and validity dates from X.509 certificates. It does not verify trust; {@link Authorities}
 * does.
 */
public final class Certificates {
    /** The prefix of the subject alternative name that marks a broker's certificate. The broker id follows. */
    public static final String BROKER_URI = "lograft://broker/";

    /** The prefix of the common name of a CA that {@code lograft security} creates. Eight hexadecimal digits follow. */
    public static final String AUTHORITY_NAME = "Lograft authority ";

    /** How long before a certificate's expiry the warnings start. */
    public static final Duration SOON = Duration.ofDays(30);

    private static final int DNS_NAME = 2;
    private static final int URI_NAME = 6;
    private static final int IP_ADDRESS = 7;

    private Certificates() {}

    /** Returns the broker id in a certificate, or empty for a user's certificate. */
    public static OptionalInt brokerId(X509Certificate certificate) {
        return names(certificate, URI_NAME)
                .filter(uri -> uri.matches(BROKER_URI + "[0-9]{1,10}"))
                .mapToLong(uri -> Long.parseLong(uri.substring(BROKER_URI.length())))
                .filter(id -> id <= Integer.MAX_VALUE)
                .mapToInt(Math::toIntExact)
                .findFirst();
    }

    /** Returns true if the certificate authority has a name of the form that {@code lograft security} generates. */
    public static boolean isLograftAuthority(X509Certificate authority) {
        return authority.getSubjectX500Principal().getName().matches("CN=" + AUTHORITY_NAME + "[0-9a-f]{8}");
    }

    /** Returns true if the certificate is valid for this host name, including by a wildcard. */
    public static boolean isFor(X509Certificate certificate, String host) {
        String wildcard = host.indexOf('.') > 0 ? "*" + host.substring(host.indexOf('.')) : host;
        return names(certificate, DNS_NAME)
                .anyMatch(name -> name.equalsIgnoreCase(host) || name.equalsIgnoreCase(wildcard));
    }

    /** Returns the DNS names and IP addresses that the certificate is valid for. */
    public static List<String> hosts(X509Certificate certificate) {
        return Stream.concat(names(certificate, DNS_NAME), names(certificate, IP_ADDRESS))
                .toList();
    }

    /** The common name, or the whole subject where it has none. */
    public static String commonName(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName();
        try {
            return new LdapName(subject)
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(part -> part.getValue().toString())
                            .reduce((outer, inner) -> inner)
                            .orElse(subject);
        } catch (InvalidNameException unusual) {
            return subject;
        }
    }

    /** Returns the earliest expiry in the chain. */
    public static Instant expiry(List<X509Certificate> chain) {
        return chain.stream()
                .map(each -> each.getNotAfter().toInstant())
                .min(Instant::compareTo)
                .orElseThrow();
    }

    /** Throws if a certificate of the chain is expired or not yet valid. The message has the date. */
    public static void checkDates(List<X509Certificate> chain, Instant now) throws CertificateException {
        for (X509Certificate certificate : chain) {
            Instant from = certificate.getNotBefore().toInstant();
            Instant until = certificate.getNotAfter().toInstant();
            if (now.isAfter(until)) {
                throw new CertificateExpiredException(title(certificate) + " expired at " + until + "; renew it");
            }
            if (now.isBefore(from)) {
                throw new CertificateNotYetValidException(
                        title(certificate) + " is not valid before " + from + "; check the clocks");
            }
        }
    }

    /** Returns the message of the CertificateException that caused a failure, if any. */
    public static Optional<String> complaint(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return Optional.ofNullable(cause.getMessage());
            }
        }
        return Optional.empty();
    }

    static String title(X509Certificate certificate) {
        return "the certificate of " + certificate.getSubjectX500Principal().getName();
    }

    private static Stream<String> names(X509Certificate certificate, int type) {
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            return all == null
                    ? Stream.empty()
                    : all.stream()
                            .filter(name -> name.get(0).equals(type))
                            .map(name -> name.get(1).toString());
        } catch (CertificateParsingException unreadable) {
            // Unreadable names grant no permissions.
            return Stream.empty();
        }
    }

    /**
     * Returns true in a certificate's last 30 days. Short-lived certificates are renewed often, so only their last
     * third counts.
     */
    public static boolean expiresSoon(X509Certificate certificate, Instant now) {
        Instant expiry = certificate.getNotAfter().toInstant();
        Duration life = Duration.between(certificate.getNotBefore().toInstant(), expiry);
        Duration left = Duration.between(now, expiry);
        return left.compareTo(SOON) < 0 && left.compareTo(life.dividedBy(3)) < 0;
    }
}
