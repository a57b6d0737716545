package io.lograft.client.tls;

import io.lograft.model.NotUtf8Exception;
import io.lograft.model.Utf8Text;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads and writes PEM. Bad content causes an IOException that names the file and the cause. */
public final class Pem {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 0x04;
    private static final byte[] VERSION_0 = {2, 1, 0};

    private Pem() {}

    /** Reads a small text file. */
    public static String text(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return Utf8Text.decode(in.readNBytes(FILE_BYTES_MAX));
        } catch (NoSuchFileException missing) {
            throw new IOException("there is no file " + file, missing);
        } catch (AccessDeniedException denied) {
            throw new IOException("this user may not read " + file, denied);
        } catch (NotUtf8Exception binary) {
            throw new IOException(
                    file + " is not a PEM file in UTF-8; save it as UTF-8. openssl converts DER and PKCS#12 to PEM",
                    binary);
        }
    }

    /** Reads the certificates in file order. Throws if there is none. */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        try {
            for (Matcher block = BLOCK.matcher(text(file)); block.find(); ) {
                if (block.group(1).equals("CERTIFICATE")) {
                    found.add((X509Certificate) CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(content(block))));
                }
            }
        } catch (CertificateException | IllegalArgumentException damaged) {
            throw new IOException(file + " has a damaged certificate: " + damaged.getMessage(), damaged);
        }
        if (found.isEmpty()) {
            throw new IOException(file + " has no certificate between BEGIN CERTIFICATE and END CERTIFICATE");
        }
        return List.copyOf(found);
    }

    /** Reads the EC or RSA private key of a certificate, in PKCS#8 or OpenSSL's older formats. */
    public static PrivateKey key(Path file, X509Certificate of) throws IOException {
        for (Matcher block = BLOCK.matcher(text(file)); block.find(); ) {
            if (!block.group(1).endsWith("PRIVATE KEY")) {
                continue;
            }
            if (block.group().contains("ENCRYPTED")) {
                throw new IOException(file + " has a password; write it without one: openssl pkey -in " + file);
            }
            try {
                byte[] encoded = block.group(1).equals("PRIVATE KEY")
                        ? content(block)
                        : asPkcs8(content(block), of.getPublicKey());
                PrivateKey key = KeyFactory.getInstance(of.getPublicKey().getAlgorithm())
                        .generatePrivate(new PKCS8EncodedKeySpec(encoded));
                checkPair(key, of.getPublicKey());
                return key;
            } catch (GeneralSecurityException | IllegalArgumentException other) {
                throw new IOException(
                        file + " is not the EC or RSA key of the certificate of " + of.getSubjectX500Principal(),
                        other);
            }
        }
        throw new IOException(file + " has no key between BEGIN PRIVATE KEY and END PRIVATE KEY");
    }

    /** Encodes one PEM block. */
    public static String block(String label, byte[] content) {
        return "-----BEGIN " + label + "-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content) + "\n-----END " + label
                + "-----\n";
    }

    /** The JDK's name for a signature by this key. */
    public static String signatureOf(PrivateKey key) {
        return key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA";
    }

    private static byte[] content(Matcher block) {
        return Base64.getMimeDecoder().decode(block.group(2));
    }

    private static void checkPair(PrivateKey key, PublicKey known) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(signatureOf(key));
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(known);
        if (!signature.verify(signed)) {
            throw new InvalidKeyException("the keys do not match");
        }
    }

    /**
     * Wraps a key of an older format in PKCS#8, the only one that the JDK reads. The algorithm identifier is copied
     * from the public key.
     */
    private static byte[] asPkcs8(byte[] older, PublicKey known) {
        byte[] info = known.getEncoded();
        int start = 2 + (info[1] < 0 ? info[1] & 0x7F : 0);
        byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + info[start + 1]);
        return der(SEQUENCE, VERSION_0, algorithm, der(OCTETS, older));
    }

    private static byte[] der(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xFF) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 0x7F) {
            out.write(0x81);
        }
        out.write(length);
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
