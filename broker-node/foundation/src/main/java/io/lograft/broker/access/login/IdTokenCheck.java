package io.lograft.broker.access.login;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Optional;

/**
 * What an OpenID Connect ID token must satisfy to sign a browser in at the console. Such a token is no secret, because
 * a sign-out puts it into a URL. So it counts only together with the text whose hash is its nonce, which never leaves
 * that browser for the issuer. A renewed token may have no nonce, and only continues a session of the same user.
 *
 * @param renewedUser the user of the session that the browser has already
 */
public record IdTokenCheck(String clientId, String nonceSecret, Optional<String> renewedUser) {
    void requireMeantForConsole(JWTClaimsSet claims) throws BadJWTException {
        Object party = claims.getClaim("azp");
        if (!claims.getAudience().contains(clientId) || (party != null && !clientId.equals(party))) {
            throw new BadJWTException("its aud is " + claims.getAudience()
                    + (party == null ? "" : " and its azp " + party) + ", but console.oidc.client.id is " + clientId);
        }
    }

    void requireSameBrowser(JWTClaimsSet claims, String user) throws BadJWTException {
        if (!renewedUser.equals(Optional.of(user))
                && (nonceSecret.isEmpty() || !nonce().equals(claims.getClaim("nonce")))) {
            throw new BadJWTException("its nonce is not that of this sign-in");
        }
    }

    private String nonce() {
        try {
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(
                            MessageDigest.getInstance("SHA-256").digest(nonceSecret.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java has SHA-256", impossible);
        }
    }
}
