package io.lograft.broker.transport;

import io.grpc.Metadata;
import io.lograft.access.StoredPassword;
import io.lograft.broker.access.CallCredential;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.ErrorCode;
import io.lograft.wire.CallHeaders;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Writes and reads the header with which a broker passes a renewal on. It tells the stream's broker when the new
 * credential ends, and contains no secret:
 *
 * <pre>EXPIRES_MS PASSWORD_FINGERPRINT CERTIFICATE…</pre>
 *
 * <p>The fingerprint is "-" without a password. The fingerprint and the certificates are Base64.
 */
public final class CredentialTermHeader {
    private static final Metadata.Key<String> KEY = CallHeaders.key("lograft-credential-term");
    private static final String NO_PASSWORD = "-";

    private CredentialTermHeader() {}

    /** Adds nothing for a delegated credential, whose end this broker does not know. */
    static void write(CallCredential credential, Metadata headers) {
        if (credential.isDelegated()) {
            return;
        }
        List<String> words = new ArrayList<>(List.of(
                Long.toString(credential.identity().expiresMs()),
                credential
                        .identity()
                        .password()
                        .map(CredentialTermHeader::fingerprint)
                        .orElse(NO_PASSWORD)));
        credential.certificate().ifPresent(shown -> shown.chain().forEach(each -> words.add(encode(each))));
        headers.put(KEY, String.join(" ", words));
    }

    /**
     * Returns the credential of the user on whose behalf a broker calls. Throws {@link RequestFailedException} if this
     * broker does not know its password, which may be newer than the metadata here.
     *
     * @param passwords returns the stored passwords of a user
     */
    public static CallCredential read(
            Metadata headers,
            CallerIdentity user,
            Function<String, List<StoredPassword>> passwords,
            Function<List<X509Certificate>, CallCredential.Certificate> certificates) {
        if (!headers.containsKey(KEY)) {
            return CallCredential.delegated(user);
        }
        List<String> words = List.of(headers.get(KEY).split(" ", -1));
        Optional<StoredPassword> password = passwords.apply(user.name()).stream()
                .filter(stored -> fingerprint(stored).equals(words.get(1)))
                .findFirst();
        if (password.isEmpty() && !words.get(1).equals(NO_PASSWORD)) {
            throw new RequestFailedException(
                    ErrorCode.UNAVAILABLE, "the stream's broker does not know this password of " + user.principal());
        }
        List<X509Certificate> chain =
                words.stream().skip(2).map(CredentialTermHeader::decode).toList();
        return new CallCredential(
                new CallerIdentity(
                        user.name(), user.proof(), user.host(), Long.parseLong(words.get(0)), password, user.groups()),
                Optional.of(chain).filter(any -> !chain.isEmpty()).map(certificates),
                false);
    }

    private static String fingerprint(StoredPassword password) {
        return Base64.getEncoder()
                .encodeToString(password.scram().hash(password.storedKey().getBytes(StandardCharsets.UTF_8)));
    }

    private static String encode(X509Certificate certificate) {
        try {
            return Base64.getEncoder().encodeToString(certificate.getEncoded());
        } catch (CertificateException e) {
            throw new IllegalStateException("a verified certificate cannot be encoded", e);
        }
    }

    private static X509Certificate decode(String text) {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(
                            new ByteArrayInputStream(Base64.getDecoder().decode(text)));
        } catch (CertificateException e) {
            throw new IllegalArgumentException(KEY.name() + " has a malformed certificate", e);
        }
    }
}
