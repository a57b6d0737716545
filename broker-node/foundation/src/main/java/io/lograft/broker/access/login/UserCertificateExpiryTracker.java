package io.lograft.broker.access.login;

import io.lograft.client.tls.Certificates;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tracks the users who connect to this broker with a certificate that expires soon. Thread-safe. */
public final class UserCertificateExpiryTracker {

    /** Users are dropped after this absence. They may have left, or may present a new certificate to another broker. */
    private static final Duration ABSENCE_MAX = Duration.ofDays(7);

    private static final int USERS_MAX = 1_000;
    private static final int NAMED_MAX = 10;

    private record Sighting(Instant expiry, Instant time) {}

    private final Map<String, Sighting> byUser = new HashMap<>();

    /** Records the certificate that a user has presented, replacing any earlier one. */
    synchronized void record(String user, X509Certificate certificate, Instant now) {
        if (!Certificates.expiresSoon(certificate, now)) {
            byUser.remove(user);
        } else if (byUser.size() < USERS_MAX || byUser.containsKey(user)) {
            byUser.put(user, new Sighting(certificate.getNotAfter().toInstant(), now));
        }
    }

    synchronized void forgetAbsent(Instant now) {
        byUser.values().removeIf(last -> last.time().plus(ABSENCE_MAX).isBefore(now));
    }

    /** Returns the users, earliest expiry first. */
    public synchronized List<String> names() {
        return byUser.keySet().stream()
                .sorted(Comparator.comparing((String user) -> byUser.get(user).expiry())
                        .thenComparing(Comparator.naturalOrder()))
                .toList();
    }

    /** Returns when the user's certificate expires, or empty unless that is soon. */
    public synchronized Optional<Instant> expiryOf(String user) {
        return Optional.ofNullable(byUser.get(user)).map(Sighting::expiry);
    }

    /** A note for operators; empty where all is well. */
    public synchronized String note() {
        if (byUser.isEmpty()) {
            return "";
        }
        return "a user's certificate expires: "
                + names().stream()
                        .limit(NAMED_MAX)
                        .map(user -> user + " at " + byUser.get(user).expiry())
                        .collect(Collectors.joining(", "))
                + (byUser.size() > NAMED_MAX ? ", and " + (byUser.size() - NAMED_MAX) + " more" : "")
                + " (renew it, and give the user the new files)";
    }
}
