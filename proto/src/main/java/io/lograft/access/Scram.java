package io.lograft.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The SASL mechanisms SCRAM-SHA-256 and SCRAM-SHA-512 (RFC 5802), with their hash functions. */
public enum Scram {
    SHA_256(256),
    SHA_512(512);

    private final int bits;

    Scram(int bits) {
        this.bits = bits;
    }

    /** Returns the SASL mechanism name. */
    public String mechanism() {
        return "SCRAM-SHA-" + bits;
    }

    public int keyBytes() {
        return bits / Byte.SIZE;
    }

    /**
     * Derives the salted password with PBKDF2, which is slow by design. As in Kafka, the password is UTF-8 without
     * SASLprep.
     */
    public byte[] salted(String password, byte[] salt, int iterations) {
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bits))
                    .getEncoded();
        } catch (GeneralSecurityException missing) {
            throw lacking(missing);
        }
    }

    public byte[] hmac(byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + bits);
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException missing) {
            throw lacking(missing);
        }
    }

    public byte[] hash(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-" + bits).digest(bytes);
        } catch (GeneralSecurityException missing) {
            throw lacking(missing);
        }
    }

    private IllegalStateException lacking(GeneralSecurityException cause) {
        return new IllegalStateException("this JDK lacks what " + mechanism() + " needs", cause);
    }
}
