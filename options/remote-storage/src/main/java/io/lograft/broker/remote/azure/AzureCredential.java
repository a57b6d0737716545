package io.lograft.broker.remote.azure;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The secret with which one request is authorized. */
record AzureCredential(Kind kind, String secret) {
    private static final String HIDDEN = "[hidden]";
    private static final Pattern SIGNATURE = Pattern.compile("(?:^|&)sig=([^&]+)");

    enum Kind {
        ACCOUNT_KEY("account key"),
        /** A shared access signature, which is a query without its question mark. */
        SAS("SAS"),
        /** An access token of Microsoft Entra ID. */
        TOKEN("identity");

        final String noun;

        Kind(String noun) {
            this.noun = noun;
        }
    }

    /** Hides the secret in a text, because a server may quote the request in its answer. */
    String redact(String text) {
        String rest = text.replace(secret, HIDDEN);
        Matcher signature = SIGNATURE.matcher(secret);
        if (kind != Kind.SAS || !signature.find()) {
            return rest;
        }
        return rest.replace(signature.group(1), HIDDEN)
                .replace(URLDecoder.decode(signature.group(1), StandardCharsets.UTF_8), HIDDEN);
    }

    @Override
    public String toString() {
        return kind.noun;
    }
}
