package io.lograft.broker.access.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.ErrorCode;
import io.lograft.testing.LoadBalancedServer;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JwtAuthenticatorTest {
    private ECKey key;
    private Path published;
    private JwtAuthenticator tokens;

    @BeforeEach
    void publishKey(@TempDir Path directory) throws Exception {
        key = new ECKeyGenerator(Curve.P_256).generate();
        published = Files.writeString(directory.resolve("keys.json"), new JWKSet(key).toString());
        tokens = new JwtAuthenticator(new JwtAuthenticator.Settings(
                published.toUri().toURL(),
                "issuer",
                Set.of("lograft"),
                new JwtAuthenticator.UserClaims("sub", Optional.empty(), ""),
                Optional.of("groups")));
    }

    @Test
    void aGoodTokenNamesItsUser() throws Exception {
        assertThat(tokens.identify(signed(good()), "host").name()).isEqualTo("alice");
    }

    @Test
    void theKeysAreFetchedAlthoughAConnectionCloses() throws Exception {
        try (LoadBalancedServer issuer = issuer()) {
            issuer.dropNext(".*");

            assertThat(withKeysOf(issuer).identify(signed(good()), "host").name())
                    .isEqualTo("alice");
        }
    }

    /** Only this machine may serve keys without TLS, and a redirect could lead to any other. */
    @Test
    void aRedirectWithoutTlsIsNamedAndNotFollowed() throws Exception {
        try (LoadBalancedServer issuer = issuer();
                LoadBalancedServer other = issuer()) {
            issuer.redirect(".*", 302, other.url());

            assertThatThrownBy(() -> withKeysOf(issuer).identify(signed(good()), "host"))
                    .hasMessageContaining("the keys of the token's issuer cannot be fetched")
                    .hasMessageContaining("HTTP 302");
        }
    }

    private LoadBalancedServer issuer() {
        return LoadBalancedServer.start(HttpHandlers.of(200, new Headers(), new JWKSet(key).toString()));
    }

    private static JwtAuthenticator withKeysOf(LoadBalancedServer issuer) throws Exception {
        return new JwtAuthenticator(new JwtAuthenticator.Settings(
                URI.create(issuer.url() + "/keys").toURL(),
                "issuer",
                Set.of("lograft"),
                new JwtAuthenticator.UserClaims("sub", Optional.empty(), ""),
                Optional.empty()));
    }

    @Test
    void itsGroupsCountOnlyIfTheirClaimIsNamed() throws Exception {
        String token = signed(good().claim("groups", List.of("/billing", 42)));
        JwtAuthenticator withoutGroups = new JwtAuthenticator(new JwtAuthenticator.Settings(
                published.toUri().toURL(),
                "issuer",
                Set.of("lograft"),
                new JwtAuthenticator.UserClaims("sub", Optional.empty(), ""),
                Optional.empty()));

        assertThat(tokens.identify(token, "host").groups().names()).containsExactly("/billing", "42");
        assertThat(withoutGroups.identify(token, "host").groups().names()).isEmpty();
    }

    @Test
    void aFallbackClaimNamesAnApplicationThatNoPersonCanPoseAs() throws Exception {
        JwtAuthenticator both = new JwtAuthenticator(new JwtAuthenticator.Settings(
                published.toUri().toURL(),
                "issuer",
                Set.of("lograft"),
                new JwtAuthenticator.UserClaims("login", Optional.of("sub"), "app-"),
                Optional.empty()));

        assertThat(both.identify(signed(good().claim("login", "ann")), "host").name())
                .isEqualTo("ann");
        assertThat(both.identify(signed(good()), "host").name()).isEqualTo("app-alice");
        assertThatThrownBy(() -> both.identify(signed(good().claim("login", "app-alice")), "host"))
                .hasMessageContaining("may begin with app-");
        assertThatThrownBy(() -> both.identify(signed(good().subject(null)), "host"))
                .hasMessageContaining("lacks login and sub");
    }

    @Test
    void anIdTokenCountsOnlyInTheBrowserThatAskedForIt() throws Exception {
        // The nonce is the hash of "abc".
        String token = signed(good().audience("console").claim("nonce", "ungWv48Bz-pBQUDeXa4iI7ADYaOWF3qctBD_YfIAFa0"));

        assertThat(byIdToken(token, "abc", Optional.empty())).isEqualTo("alice");
        assertThat(byIdToken(token, "", Optional.of("alice"))).isEqualTo("alice");
        assertThatThrownBy(() -> byIdToken(token, "other", Optional.empty())).hasMessageContaining("nonce");
        assertThatThrownBy(() -> byIdToken(token, "", Optional.of("eve"))).hasMessageContaining("nonce");
        assertThatThrownBy(() -> tokens.identify(token, "host")).hasMessageContaining("its aud is [console]");
        for (JWTClaimsSet.Builder foreign :
                List.of(good(), good().audience("console").claim("azp", "other"))) {
            assertThatThrownBy(() -> byIdToken(signed(foreign), "", Optional.of("alice")))
                    .hasMessageContaining("console.oidc.client.id is console");
        }
    }

    private String byIdToken(String token, String nonceSecret, Optional<String> renewedUser) {
        return tokens.identify(token, Optional.of(new IdTokenCheck("console", nonceSecret, renewedUser)), "host")
                .name();
    }

    @Test
    void anAccessTokenMayNameItsTypeInFull() throws Exception {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .type(new JOSEObjectType("application/at+jwt"))
                        .build(),
                good().build());
        token.sign(new ECDSASigner(key));

        assertThat(tokens.identify(token.serialize(), "host").name()).isEqualTo("alice");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Ed25519", "Ed448"})
    void edwardsCurvesSignToo(String curve) throws Exception {
        KeyPair issuer = KeyPairGenerator.getInstance(curve).generateKeyPair();
        byte[] encoded = issuer.getPublic().getEncoded();
        Base64URL point = Base64URL.encode(Arrays.copyOfRange(encoded, 12, encoded.length));
        Files.writeString(
                published, new JWKSet(new OctetKeyPair.Builder(Curve.parse(curve), point).build()).toString());
        String forged = signedByEdDsa(KeyPairGenerator.getInstance(curve).generateKeyPair());

        assertThat(tokens.identify(signedByEdDsa(issuer), "host").name()).isEqualTo("alice");
        assertThatThrownBy(() -> tokens.identify(forged, "host")).hasMessageContaining("signature");
    }

    private static String signedByEdDsa(KeyPair keys) throws Exception {
        String content = new JWSHeader(JWSAlgorithm.EdDSA).toBase64URL() + "."
                + Base64URL.encode(good().build().toString());
        Signature signature = Signature.getInstance("EdDSA");
        signature.initSign(keys.getPrivate());
        signature.update(content.getBytes(StandardCharsets.UTF_8));
        return content + "." + Base64URL.encode(signature.sign());
    }

    @Test
    void otherClaimsAreRefusedByName() {
        Map<JWTClaimsSet.Builder, String> causes = Map.of(
                good().issuer("other"),
                "its iss is other, but sasl.oauthbearer.expected.issuer is issuer",
                good().issuer(null),
                "iss",
                good().audience("other"),
                "aud",
                good().audience((String) null),
                "aud",
                good().expirationTime(null),
                "exp",
                good().expirationTime(inHours(-1)),
                "Expired",
                good().notBeforeTime(inHours(1)),
                "before",
                good().subject(null),
                "sub",
                good().subject("broker-1"),
                "reserved",
                good().subject("Group:billing"),
                "reserved");
        causes.forEach((claims, cause) -> assertThatThrownBy(() -> tokens.identify(signed(claims), "host"))
                .isInstanceOf(RequestFailedException.class)
                .hasMessageContaining(cause));
    }

    @Test
    void onlyTheIssuersPrivateKeySigns() throws Exception {
        List<String> forged = List.of(
                new PlainJWT(good().build()).serialize(),
                "no token",
                signed(
                        good(),
                        JWSAlgorithm.HS256,
                        new MACSigner(key.toPublicKey().getEncoded())),
                signed(good(), JWSAlgorithm.ES256, new ECDSASigner(new ECKeyGenerator(Curve.P_256).generate())));
        forged.forEach(token -> assertThat(
                        RequestFailedException.in(catchThrowable(() -> tokens.identify(token, "host")))
                                .code())
                .isEqualTo(ErrorCode.UNAUTHENTICATED));
    }

    @Test
    void clientsTryAgainWhileTheKeysCannotBeHad() throws Exception {
        Files.delete(published);
        assertThat(RequestFailedException.in(catchThrowable(() -> tokens.identify(signed(good()), "host")))
                        .code())
                .isEqualTo(ErrorCode.UNAVAILABLE);
    }

    private static JWTClaimsSet.Builder good() {
        return new JWTClaimsSet.Builder()
                .subject("alice")
                .issuer("issuer")
                .audience(List.of("other", "lograft"))
                .expirationTime(inHours(2));
    }

    private static Date inHours(int hours) {
        return Date.from(Instant.now().plus(Duration.ofHours(hours)));
    }

    private String signed(JWTClaimsSet.Builder claims) throws JOSEException {
        return signed(claims, JWSAlgorithm.ES256, new ECDSASigner(key));
    }

    private static String signed(JWTClaimsSet.Builder claims, JWSAlgorithm algorithm, JWSSigner signer)
            throws JOSEException {
        SignedJWT token = new SignedJWT(new JWSHeader(algorithm), claims.build());
        token.sign(signer);
        return token.serialize();
    }
}
