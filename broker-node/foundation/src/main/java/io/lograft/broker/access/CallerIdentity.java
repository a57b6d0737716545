package io.lograft.broker.access;

import io.lograft.access.Names;
import io.lograft.access.StoredPassword;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The principal (a user or a broker) at the other end of a connection or call, and how it authenticated.
 *
 * @param host its IP address
 * @param password the stored password that it authenticated with, so that changing the password ends the session
 * @param groups those of its token. They belong to this sign-in, so another token of the same user may have others.
 */
public record CallerIdentity(
        String name, Proof proof, String host, long expiresMs, Optional<StoredPassword> password, TokenGroups groups) {
    public static final long NEVER = Long.MAX_VALUE;

    /** The means of authentication. The names are stored with the patterns of groups. */
    public enum Proof {
        NONE,
        CERTIFICATE,
        PASSWORD,
        TOKEN,
        /** A Kerberos ticket. */
        TICKET,
        /** A broker's certificate, or its unverified claim where plaintext is allowed. */
        BROKER
    }

    /** Creates an identity that never expires, and has no groups. */
    public static CallerIdentity withoutExpiry(String name, Proof proof, String host) {
        return new CallerIdentity(name, proof, host, NEVER, Optional.empty(), TokenGroups.NONE);
    }

    public static CallerIdentity anonymous(String host) {
        return CallerIdentity.withoutExpiry(Names.ANONYMOUS, Proof.NONE, host);
    }

    public static CallerIdentity broker(int id, String host) {
        return CallerIdentity.withoutExpiry("broker-" + id, Proof.BROKER, host);
    }

    public static CallerIdentity of(StoredPassword password, String host) {
        return new CallerIdentity(
                password.user(), Proof.PASSWORD, host, NEVER, Optional.of(password), TokenGroups.NONE);
    }

    public static CallerIdentity ofToken(String user, TokenGroups groups, String host, long expiresMs) {
        return new CallerIdentity(user, Proof.TOKEN, host, expiresMs, Optional.empty(), groups);
    }

    /** Returns a member of these groups who has no ACL or role of their own. */
    public static CallerIdentity anyMemberOf(TokenGroups groups, String host) {
        return ofToken("", groups, host, NEVER);
    }

    /** Reads what {@link #text} wrote; throws IllegalArgumentException. */
    public static CallerIdentity parse(String text) {
        String[] parts = text.split(" ", -1);
        if (parts.length != 3) {
            throw new IllegalArgumentException("'" + text + "' is not a valid identity");
        }
        String[] names = parts[2].split(",", 2);
        return CallerIdentity.withoutExpiry(
                        URLDecoder.decode(names[0], StandardCharsets.UTF_8), Proof.valueOf(parts[0]), parts[1])
                .with(TokenGroups.parse(names.length == 2 ? names[1] : ""));
    }

    /** Encodes the fields that authorization depends on as ASCII. To store them, use {@link Caller#storedIdentity}. */
    public String text() {
        // A ticket has the permissions of a token.
        return (proof == Proof.TICKET ? Proof.TOKEN : proof) + " " + host + " "
                + URLEncoder.encode(name, StandardCharsets.UTF_8) + (groups.isEmpty() ? "" : "," + groups.text());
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

    /** Returns this identity with another host address. */
    public CallerIdentity at(String address) {
        return new CallerIdentity(name, proof, address, expiresMs, password, groups);
    }

    /** Returns this identity with other groups. */
    public CallerIdentity with(TokenGroups others) {
        return new CallerIdentity(name, proof, host, expiresMs, password, others);
    }
}
