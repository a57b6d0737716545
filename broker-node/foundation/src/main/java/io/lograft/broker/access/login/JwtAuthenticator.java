package io.lograft.broker.access.login;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.jwk.source.RateLimitReachedException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSKeySelector;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.lograft.access.Names;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.TokenGroups;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URL;
import java.text.ParseException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Validates OAuth JSON Web Tokens against their issuer's published keys (JWKS), and returns the user with their
 * groups. Blocks while it fetches the keys. Thread-safe.
 */
public final class JwtAuthenticator {
    /**
     * The validation settings. Issuer and audience are required, so that a token for another service is not accepted.
     */
    public record Settings(
            URL keys, String issuer, Set<String> audiences, UserClaims user, Optional<String> groupsClaim) {}

    /**
     * Where a token names its user.
     *
     * @param fallback the claim that counts if a token lacks the first, as those of applications often do
     * @param fallbackPrefix stands before a name from the fallback, so that no person can have that name
     */
    public record UserClaims(String claim, Optional<String> fallback, String fallbackPrefix) {

        private String userIn(JWTClaimsSet claims) throws ParseException, BadJWTException {
            String user = claims.getStringClaim(claim);
            if (user != null && !fallbackPrefix.isEmpty() && user.startsWith(fallbackPrefix)) {
                throw new BadJWTException("only a name from the fallback claim may begin with " + fallbackPrefix);
            }
            String other = user == null && fallback.isPresent() ? claims.getStringClaim(fallback.get()) : null;
            if (user == null && other == null) {
                throw new BadJWTException("it lacks " + claim
                        + fallback.map(name -> " and " + name).orElse(""));
            }
            return user == null ? fallbackPrefix + other : user;
        }
    }

    /** Tells the library's checks that the token is an ID token. */
    private record OfIdToken(IdTokenCheck check) implements SecurityContext {}

    /** Follows redirects only from TLS to TLS. Keys without TLS must come from this machine. */
    private static final class KeyRetriever extends DefaultResourceRetriever {
        KeyRetriever() {
            super(FETCH_MS_MAX, FETCH_MS_MAX, KEYS_BYTES_MAX);
        }

        @Override
        protected HttpURLConnection openHTTPConnection(URL url) throws IOException {
            HttpURLConnection connection = super.openHTTPConnection(url);
            // The JDK follows no redirect to another scheme.
            connection.setInstanceFollowRedirects(url.getProtocol().equals("https"));
            return connection;
        }
    }

    private static final int FETCH_MS_MAX = 3_000;
    private static final int KEYS_BYTES_MAX = 1 << 20;
    private static final long OUTAGE_MS_MAX = 3_600_000;

    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
    private final UserClaims userClaims;
    private final Optional<GroupsClaim> groupsClaim;

    public JwtAuthenticator(Settings settings) {
        userClaims = settings.user();
        groupsClaim = settings.groupsClaim().map(GroupsClaim::new);
        // Public keys only: with HS256 any client could sign by the published key.
        Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.RSA);
        algorithms.addAll(JWSAlgorithm.Family.EC);
        JWKSource<SecurityContext> published = JWKSourceBuilder.create(settings.keys(), new KeyRetriever())
                .refreshAheadCache(false)
                .outageTolerant(OUTAGE_MS_MAX)
                .build();
        JWSKeySelector<SecurityContext> usual = new JWSVerificationKeySelector<>(algorithms, published);
        processor.setJWSKeySelector((header, context) -> EdDsaTokenVerifier.isUsedBy(header)
                ? EdDsaTokenVerifier.keys(published, header)
                : usual.selectJWSKeys(header, context));
        processor.setJWSVerifierFactory(new EdDsaTokenVerifier());
        processor.setJWSTypeVerifier(new DefaultJOSEObjectTypeVerifier<>(
                JOSEObjectType.JWT,
                new JOSEObjectType("application/jwt"),
                new JOSEObjectType("at+jwt"),
                new JOSEObjectType("application/at+jwt"),
                null));
        DefaultJWTClaimsVerifier<SecurityContext> times =
                new DefaultJWTClaimsVerifier<>(null, new HashSet<>(List.of("exp")));
        processor.setJWTClaimsSetVerifier((claims, context) -> {
            requireMeantForThisCluster(claims, settings, context);
            times.verify(claims, context);
        });
    }

    /** The library's own check would name neither the values nor the settings. */
    private static void requireMeantForThisCluster(JWTClaimsSet claims, Settings settings, SecurityContext context)
            throws BadJWTException {
        if (!settings.issuer().equals(claims.getIssuer())) {
            throw new BadJWTException("its iss is " + claims.getIssuer() + ", but sasl.oauthbearer.expected.issuer is "
                    + settings.issuer());
        }
        if (context instanceof OfIdToken(IdTokenCheck check)) {
            check.requireMeantForConsole(claims);
        } else if (claims.getAudience().stream().filter(Objects::nonNull).noneMatch(settings.audiences()::contains)) {
            throw new BadJWTException("its aud is " + claims.getAudience()
                    + ", but sasl.oauthbearer.expected.audience is " + new TreeSet<>(settings.audiences()));
        }
    }

    /** Throws {@link RequestFailedException} with the cause. */
    CallerIdentity identify(String token, String host) {
        return identify(token, Optional.empty(), host);
    }

    /** Takes the token for an ID token if there is a check for one. */
    CallerIdentity identify(String token, Optional<IdTokenCheck> asIdToken, String host) {
        try {
            JWTClaimsSet claims =
                    processor.process(token, asIdToken.map(OfIdToken::new).orElse(null));
            if (claims.getExpirationTime() == null) {
                throw new BadJWTException("it lacks exp");
            }
            String user = userClaims.userIn(claims);
            if (asIdToken.isPresent()) {
                asIdToken.get().requireSameBrowser(claims, user);
            }
            if (user.startsWith(Names.GROUP) || user.startsWith(Names.ROLE)) {
                // An operator could not block such a user.
                throw RequestFailedException.unauthenticated("the token is refused: names that begin with "
                        + Names.GROUP + " or " + Names.ROLE + " are reserved");
            }
            return CallerIdentity.ofToken(
                    Names.checkUser(user),
                    groupsClaim.map(claim -> claim.in(claims.getClaims())).orElse(TokenGroups.NONE),
                    host,
                    claims.getExpirationTime().toInstant().toEpochMilli());
        } catch (RateLimitReachedException askedJustNow) {
            throw new RequestFailedException(
                    new Failure(
                            ErrorCode.UNAVAILABLE,
                            "the token's key is not among those that its issuer has named; the issuer is asked again within 30 s"));
        } catch (KeySourceException outOfReach) {
            throw new RequestFailedException(new Failure(
                    ErrorCode.UNAVAILABLE,
                    "the keys of the token's issuer cannot be fetched: " + outOfReach.getMessage()));
        } catch (ParseException malformed) {
            throw RequestFailedException.unauthenticated(
                    "the token is not a JSON Web Token with a string in " + userClaims.claim());
        } catch (BadJOSEException | JOSEException | IllegalArgumentException refused) {
            throw RequestFailedException.unauthenticated("the token is refused: " + refused.getMessage());
        }
    }
}
