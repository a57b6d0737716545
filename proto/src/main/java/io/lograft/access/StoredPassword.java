package io.lograft.access;

import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/**
 * A user's SCRAM credential. The password itself is never stored. The salt and keys are Base64, and are empty in
 * responses to clients.
 */
public record StoredPassword(String user, Scram scram, int iterations, String salt, String storedKey, String serverKey)
        implements AccessEntry {
    /** The minimum iteration count. The allowed range is Kafka's. */
    public static final int ITERATIONS_MIN = 4_096;

    public static final int ITERATIONS_MAX = 16_384;
    public static final int SALT_BYTES = 24;

    private static final int SALT_LENGTH_MAX = 1_024;
    private static final SecureRandom RANDOM = new SecureRandom();

    public StoredPassword {
        Names.checkUser(user);
        if (iterations < ITERATIONS_MIN || iterations > ITERATIONS_MAX) {
            throw new IllegalArgumentException(
                    iterations + " iterations; allowed are " + ITERATIONS_MIN + " to " + ITERATIONS_MAX);
        }
    }

    /** Creates a credential from the result of {@link Scram#salted}. */
    public static StoredPassword of(String user, Scram scram, int iterations, byte[] salt, byte[] salted) {
        Base64.Encoder text = Base64.getEncoder();
        return new StoredPassword(
                user,
                scram,
                iterations,
                text.encodeToString(salt),
                text.encodeToString(scram.hash(scram.hmac(salted, "Client Key"))),
                text.encodeToString(scram.hmac(salted, "Server Key")));
    }

    /** Hashes a password for every SCRAM mechanism. */
    public static List<StoredPassword> ofEachMechanism(String user, String password) {
        List<StoredPassword> hashed = new ArrayList<>();
        for (Scram scram : Scram.values()) {
            byte[] salt = new byte[SALT_BYTES];
            RANDOM.nextBytes(salt);
            hashed.add(of(user, scram, ITERATIONS_MIN, salt, scram.salted(password, salt, ITERATIONS_MIN)));
        }
        return hashed;
    }

    /**
     * Returns true if a user's hashes have the form that {@link #ofEachMechanism} gives them, and so stand for one
     * password. Kafka's tools store one hash at a time, with a longer salt.
     */
    public static boolean areOfOnePassword(List<StoredPassword> hashes) {
        return hashes.size() == Scram.values().length
                && hashes.stream()
                        .allMatch(hash -> hash.iterations == ITERATIONS_MIN && bytes(hash.salt).length == SALT_BYTES);
    }

    /** Returns false if the secrets are missing or have invalid lengths. */
    public boolean isComplete() {
        return !salt.isEmpty()
                && salt.length() <= SALT_LENGTH_MAX
                && bytes(storedKey).length == scram.keyBytes()
                && bytes(serverKey).length == scram.keyBytes();
    }

    public StoredPassword withoutSecrets() {
        return new StoredPassword(user, scram, iterations, "", "", "");
    }

    /** Returns true if the password matches. Slow by design. */
    public boolean isOf(String password) {
        return isClientKey(scram.hmac(scram.salted(password, bytes(salt), iterations), "Client Key"));
    }

    /**
     * Returns true if the client's proof, for a SCRAM exchange with these messages, shows that the client knows the
     * password.
     */
    public boolean isProvedBy(byte[] proof, String messages) {
        byte[] clientKey = scram.hmac(bytes(storedKey), messages);
        if (proof.length != clientKey.length) {
            return false;
        }
        for (int i = 0; i < proof.length; i++) {
            clientKey[i] ^= proof[i];
        }
        return isClientKey(clientKey);
    }

    /** Returns the SCRAM server signature, which proves to the client that the broker has its keys. */
    public byte[] signature(String messages) {
        return scram.hmac(bytes(serverKey), messages);
    }

    private boolean isClientKey(byte[] clientKey) {
        return MessageDigest.isEqual(scram.hash(clientKey), bytes(storedKey));
    }

    private static byte[] bytes(String base64) {
        return Base64.getDecoder().decode(base64);
    }

    @Override
    public String key() {
        return Names.key("password", user, scram);
    }

    /** Logs and dumps print this, so it has no secret. */
    @Override
    public String toString() {
        return "password of " + Names.USER + user + " for " + scram.mechanism();
    }
}
