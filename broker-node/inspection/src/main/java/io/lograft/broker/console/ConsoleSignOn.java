package io.lograft.broker.console;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Set;

/**
 * What a browser needs to know for single sign-on at the console. The browser runs OAuth's authorization code flow with
 * PKCE as a public client, and signs in with the access token. So the broker has no client secret and no callback, and
 * checks that token like any other. Nothing here is secret.
 *
 * @param scope the scopes, separated by spaces
 * @param authorizationUrl empty if the browser finds it in the issuer's discovery document
 * @param tokenUrl empty in the same case
 * @param usesIdToken true if it signs in with the ID token, for an issuer whose access tokens the broker cannot use
 */
public record ConsoleSignOn(
        String issuer, String clientId, String scope, String authorizationUrl, String tokenUrl, boolean usesIdToken) {
    /** Returns whether this is a URL with TLS, or one on the browser's own machine. */
    public static boolean isSafeForBrowser(String url) {
        try {
            URI parsed = new URI(url);
            return parsed.getHost() != null
                    && ("https".equals(parsed.getScheme())
                            || ("http".equals(parsed.getScheme())
                                    && Set.of("localhost", "127.0.0.1").contains(parsed.getHost())));
        } catch (URISyntaxException noUrl) {
            return false;
        }
    }

    /** Returns the one other site that the console's scripts may send requests to. */
    String origin() {
        URI url = URI.create(tokenUrl.isEmpty() ? issuer : tokenUrl);
        return url.getScheme() + "://" + url.getHost() + (url.getPort() < 0 ? "" : ":" + url.getPort());
    }
}
