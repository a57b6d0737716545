package io.lograft.broker.access;

import io.lograft.access.Names;
import io.lograft.access.StoredPassword;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The user or broker at the other end of a connection or call.
 *
 * @param host their IP address
 * @param password what they have signed in against, so that a change of it ends the sign-in
 */
public record Identity(String name, Proof proof, String host, long expiresMs, Optional<StoredPassword> password) {
    public static final long NEVER = Long.MAX_VALUE;

    /** The means of authentication. The names are stored with the patterns of groups. */
    public enum Proof {
        NONE,
        CERTIFICATE,
        PASSWORD,
        TOKEN,
        /** Of Kerberos. */
        TICKET,
        /** A broker's certificate; where plaintext is served, its word. */
        BROKER
    }

    public Identity(String name, Proof proof, String host) {
        this(name, proof, host, NEVER, Optional.empty());
    }

    public static Identity anonymous(String host) {
        return new Identity(Names.ANONYMOUS, Proof.NONE, host);
    }

    public static Identity broker(int id, String host) {
        return new Identity("broker-" + id, Proof.BROKER, host);
    }

    public static Identity of(StoredPassword password, String host) {
        return new Identity(password.user(), Proof.PASSWORD, host, NEVER, Optional.of(password));
    }

    /** Reads what {@link #text} wrote; throws IllegalArgumentException. */
    public static Identity parse(String text) {
        String[] parts = text.split(" ", -1);
        if (parts.length != 3) {
            throw new IllegalArgumentException("'" + text + "' is not a valid identity");
        }
        return new Identity(URLDecoder.decode(parts[2], StandardCharsets.UTF_8), Proof.valueOf(parts[0]), parts[1]);
    }

    /** The fields that rights depend on, in ASCII, for another broker. */
    public String text() {
        // A ticket has the rights of a token, and brokers of version 0.3.0 know only that word.
        return (proof == Proof.TICKET ? Proof.TOKEN : proof) + " " + host + " "
                + URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    public String principal() {
        return Names.USER + name;
    }

    public boolean isAnonymous() {
        return proof == Proof.NONE;
    }

    public boolean isBroker() {
        return proof == Proof.BROKER;
    }

    public boolean isBroker(int id) {
        return equals(broker(id, host));
    }

    /** The same from another address. */
    public Identity at(String address) {
        return new Identity(name, proof, address, expiresMs, password);
    }
}
