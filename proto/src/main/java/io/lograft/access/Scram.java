package io.lograft.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The two kinds of SCRAM (RFC 5802), and their arithmetic. */
public enum Scram {
    SHA_256(256),
    SHA_512(512);

    private final int bits;

    Scram(int bits) {
        this.bits = bits;
    }

    /** Its name in SASL. */
    public String mechanism() {
        return "SCRAM-SHA-" + bits;
    }

    public int keyBytes() {
        return bits / Byte.SIZE;
    }

    /** Slow by design. Passwords are taken as UTF-8 without SASLprep, as Kafka takes them. */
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
