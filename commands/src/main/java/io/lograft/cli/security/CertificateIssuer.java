package io.lograft.cli.security;

import io.lograft.client.tls.Certificates;
import io.lograft.client.tls.Pem;
import io.lograft.client.tls.TlsFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.bc.BcX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/**
 * Issues TLS certificates for brokers and users, signed with a CA's key. New keys are P-256, which every client
 * supports.
 */
public record CertificateIssuer(TlsFiles.Own authority) {
    private static final Duration AUTHORITY_VALIDITY = Duration.ofDays(3_650);
    private static final Duration CLOCK_SLACK = Duration.ofHours(1);
    private static final int SERIAL_BITS = 127;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** When a certificate is valid. */
    public record Validity(Instant from, Instant until) {
        /** Begins a little before now, for machines whose clocks are behind. */
        public static Validity lasting(Duration lifetime) {
            Instant now = Instant.now();
            return new Validity(now.minus(CLOCK_SLACK), now.plus(lifetime));
        }
    }

    /** Creates a CA. Its name is unique, because two CAs are trusted at once during a rotation. */
    public static CertificateIssuer create() throws IOException {
        KeyPair keys = newKeys();
        X500Name name = name(Certificates.AUTHORITY_NAME + HexFormat.of().toHexDigits(RANDOM.nextInt()));
        X509v3CertificateBuilder builder = newBuilder(name, name, keys, Validity.lasting(AUTHORITY_VALIDITY))
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        return new CertificateIssuer(signed(builder, keys, keys.getPrivate()));
    }

    public static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("this JDK cannot generate P-256 keys", missing);
        }
    }

    /** Issues a broker's certificate, valid as a server at these hosts and as a client of other brokers. */
    public TlsFiles.Own broker(int id, Collection<String> hosts, KeyPair keys, Validity validity) throws IOException {
        List<GeneralName> names = new ArrayList<>();
        hosts.forEach(host -> names.add(
                new GeneralName(IPAddress.isValid(host) ? GeneralName.iPAddress : GeneralName.dNSName, host)));
        names.add(new GeneralName(GeneralName.uniformResourceIdentifier, Certificates.BROKER_URI + id));
        return signed(
                leaf("broker-" + id, keys, validity, KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth)
                        .addExtension(
                                Extension.subjectAlternativeName,
                                false,
                                new GeneralNames(names.toArray(GeneralName[]::new))),
                keys,
                authority.key());
    }

    /** Issues a user's certificate, valid only for client authentication. */
    public TlsFiles.Own user(String user, KeyPair keys, Validity validity) throws IOException {
        return signed(leaf(user, keys, validity, KeyPurposeId.id_kp_clientAuth), keys, authority.key());
    }

    private X509v3CertificateBuilder leaf(String subject, KeyPair keys, Validity validity, KeyPurposeId... purposes)
            throws IOException {
        X509Certificate signer = authority.certificate();
        return newBuilder(
                        X500Name.getInstance(signer.getSubjectX500Principal().getEncoded()),
                        name(subject),
                        keys,
                        validity)
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                .addExtension(
                        Extension.authorityKeyIdentifier,
                        false,
                        new BcX509ExtensionUtils().createAuthorityKeyIdentifier(info(signer.getPublicKey())));
    }

    private static X509v3CertificateBuilder newBuilder(
            X500Name issuer, X500Name subject, KeyPair keys, Validity validity) throws IOException {
        SubjectPublicKeyInfo key = info(keys.getPublic());
        return new X509v3CertificateBuilder(
                        issuer,
                        new BigInteger(SERIAL_BITS, RANDOM),
                        Date.from(validity.from()),
                        Date.from(validity.until()),
                        Locale.ROOT,
                        subject,
                        key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new BcX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static TlsFiles.Own signed(X509v3CertificateBuilder builder, KeyPair keys, PrivateKey signer) {
        try {
            return new TlsFiles.Own(
                    List.of(new JcaX509CertificateConverter()
                            .getCertificate(
                                    builder.build(new JcaContentSignerBuilder(Pem.signatureOf(signer)).build(signer)))),
                    keys.getPrivate());
        } catch (CertificateException | OperatorCreationException failed) {
            throw new IllegalStateException("a certificate cannot be signed", failed);
        }
    }

    private static SubjectPublicKeyInfo info(PublicKey key) {
        return SubjectPublicKeyInfo.getInstance(key.getEncoded());
    }

    private static X500Name name(String common) {
        return new X500NameBuilder()
                .addRDN(BCStyle.CN, new DERUTF8String(common))
                .build();
    }
}
