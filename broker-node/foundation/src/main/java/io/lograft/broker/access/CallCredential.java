package io.lograft.broker.access;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * What a gRPC call has proved its identity with, as far as that decides when its rights end. The identity has the expiry
 * of a token, and the stored password.
 *
 * @param certificate present if the identity is that of a certificate
 * @param isDelegated whether another broker calls on the user's behalf. That broker ends the call when the user's
 *     credential ends, so the identity has no end here.
 */
public record CallCredential(CallerIdentity identity, Optional<Certificate> certificate, boolean isDelegated) {
    /** A user's certificate, which may expire or lose its CA. Thread-safe. */
    public interface Certificate {
        List<X509Certificate> chain();

        boolean isValid();
    }

    /** Returns the credential of a caller who has signed in at this broker without a certificate. */
    public static CallCredential of(CallerIdentity identity) {
        return new CallCredential(identity, Optional.empty(), false);
    }

    public static CallCredential delegated(CallerIdentity identity) {
        return new CallCredential(identity, Optional.empty(), true);
    }

    /** Returns true for the credential of a user. */
    public boolean isRenewable() {
        return !identity.isAnonymous() && !identity.isBroker();
    }

    public boolean hasLapsedCertificate() {
        return certificate.isPresent() && !certificate.get().isValid();
    }
}
