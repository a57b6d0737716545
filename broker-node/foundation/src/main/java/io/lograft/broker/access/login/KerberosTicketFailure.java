package io.lograft.broker.access.login;

import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Diagnoses why a Kerberos ticket is rejected, with a message that names the fix. Pure. */
record KerberosTicketFailure(Cause cause, String reason) {
    /** What has to be fixed. */
    enum Cause {
        MALFORMED,
        HOST_NAME,
        CIPHER,
        KEY_VERSION,
        KEY,
        CLOCK,
        EXPIRED,
        NAME,
        /** The next attempt is likely to succeed. */
        TEMPORARY
    }

    static final KerberosTicketFailure NO_TICKET =
            new KerberosTicketFailure(Cause.MALFORMED, "the first message is not a Kerberos ticket");

    /** The encryption types that Java knows and that are still in use, by their numbers. */
    private static final Map<Integer, String> CIPHERS = Map.of(
            16, "des3-cbc-sha1",
            17, "aes128-cts-hmac-sha1-96",
            18, "aes256-cts-hmac-sha1-96",
            19, "aes128-cts-hmac-sha256-128",
            20, "aes256-cts-hmac-sha384-192",
            23, "rc4-hmac");

    private static final Set<Integer> WEAK_CIPHERS = Set.of(16, 23);
    private static final int PRINCIPALS_SHOWN_MAX = 5;

    /** Returns a failure that can be detected without decrypting the ticket. */
    static Optional<KerberosTicketFailure> precheck(KerberosTicketHeader ticket, Keytab keytab, String service) {
        String target = "the ticket is for "
                + TopicNameAndConfigValidator.abbreviate(ticket.server().toString());
        if (!ticket.server().isOf(service)) {
            return fault(Cause.HOST_NAME, target + ", but sasl.kerberos.service.name is " + service);
        }
        List<Keytab.Key> keys = keytab.keysOf(ticket.server());
        if (keys.isEmpty()) {
            String known = keytab.principals().stream()
                    .filter(principal -> principal.isOf(service))
                    .limit(PRINCIPALS_SHOWN_MAX)
                    .map(KerberosServicePrincipal::toString)
                    .collect(Collectors.joining(", "));
            return fault(
                    Cause.HOST_NAME,
                    target + ", which the keytab lacks; add that principal, or connect by the host name of " + known);
        }
        if (!CIPHERS.containsKey(ticket.cipher())) {
            return fault(
                    Cause.CIPHER,
                    target + ", with the encryption type " + ticket.cipher()
                            + ", which Java does not support; give that principal AES keys");
        }
        if (keys.stream().noneMatch(key -> key.cipher() == ticket.cipher())) {
            return fault(
                    Cause.CIPHER,
                    target + ", with the encryption type " + CIPHERS.get(ticket.cipher())
                            + ", for which the keytab has no key");
        }
        return Optional.empty();
    }

    /** Describes a weak encryption type and how to fix it. Empty for any other type. */
    static Optional<String> weakness(int cipher) {
        return Optional.of(cipher)
                .filter(WEAK_CIPHERS::contains)
                .map(weak -> "the encryption type " + CIPHERS.get(weak)
                        + ", which Java refuses by default; give that principal AES keys, or set allow_weak_crypto = true"
                        + " in the broker's krb5.conf");
    }

    private static Optional<KerberosTicketFailure> fault(Cause cause, String reason) {
        return Optional.of(new KerberosTicketFailure(cause, reason));
    }

    /** The fault for a failure of the JDK, which tells Kerberos' error code only in its message. */
    static KerberosTicketFailure of(Throwable failure, KerberosTicketHeader ticket, Keytab keytab) {
        List<String> causes = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .map(Throwable::getMessage)
                .filter(Objects::nonNull)
                .toList();
        String message = String.join(": ", causes);
        Optional<String> weakness = weakness(ticket.cipher());
        if (message.contains("not supported/enabled") && weakness.isPresent()) {
            return new KerberosTicketFailure(
                    Cause.CIPHER, "the ticket for " + ticket.server() + " has " + weakness.get());
        }
        if (message.contains("(37)")) {
            return new KerberosTicketFailure(
                    Cause.CLOCK,
                    "the clocks of the client and the broker differ by more than Kerberos allows, which is 5 minutes"
                            + " by default");
        }
        if (message.contains("(34)")) {
            return new KerberosTicketFailure(Cause.TEMPORARY, "the ticket looks like a replay of an earlier sign-in");
        }
        if (message.contains("(33)") || message.contains("(21)")) {
            return new KerberosTicketFailure(
                    Cause.TEMPORARY, "the ticket is not yet valid; compare the clocks of the KDC and the broker");
        }
        if (message.contains("(32)")) {
            return new KerberosTicketFailure(Cause.EXPIRED, "the ticket has expired by the broker's clock");
        }
        if (message.contains("permitted_enctypes")) {
            return new KerberosTicketFailure(
                    Cause.CIPHER, "the encryption type of the session key is not among permitted_enctypes; use AES");
        }
        if (message.contains("Checksum failed")) {
            return ofWrongKey(ticket, keytab);
        }
        // The outer causes only say that authentication failed, and would use up the length limit.
        String innermost =
                causes.isEmpty() ? message : causes.getLast().replaceFirst(".*\\(Mechanism level: (.*)\\)", "$1");
        return new KerberosTicketFailure(
                Cause.MALFORMED, "a message is not valid: " + TopicNameAndConfigValidator.abbreviate(innermost));
    }

    /** The JDK tries the newest key if the ticket's version is missing, because ktpass often writes a wrong version. */
    private static KerberosTicketFailure ofWrongKey(KerberosTicketHeader ticket, Keytab keytab) {
        List<Integer> versions = keytab.keysOf(ticket.server()).stream()
                .filter(key -> key.cipher() == ticket.cipher())
                .map(Keytab.Key::version)
                .distinct()
                .sorted()
                .toList();
        return ticket.keyVersion() == 0 || versions.contains(ticket.keyVersion())
                ? new KerberosTicketFailure(
                        Cause.KEY,
                        "the keytab's key of " + ticket.server() + " does not open the ticket; if all clients fail,"
                                + " export the keytab again")
                : new KerberosTicketFailure(
                        Cause.KEY_VERSION,
                        "the ticket needs key version " + ticket.keyVersion() + " of " + ticket.server()
                                + ", and the keytab has " + versions);
    }

    /** Clients give up at an authentication error, so a temporary fault gets a code that only ends the connection. */
    Failure refusal() {
        return new Failure(
                cause == Cause.TEMPORARY ? ErrorCode.UNAVAILABLE : ErrorCode.UNAUTHENTICATED, "Kerberos: " + reason);
    }
}
