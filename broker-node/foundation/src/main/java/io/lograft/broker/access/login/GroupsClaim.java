package io.lograft.broker.access.login;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.TokenGroups;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a user's groups from the claims of a token. A role can deny as well as allow, so a token whose groups cannot all
 * be read is refused. Pure.
 *
 * @param path the name of the claim, with dots between the names of nested claims. A name may contain dots itself.
 */
record GroupsClaim(String path) {
    private static final int GROUPS_MAX = 1_000;

    /** Throws {@link RequestFailedException} with the cause. Issuers leave the claim out for a user without groups. */
    TokenGroups in(Map<String, Object> claims) {
        Optional<Object> claim = find(claims, path);
        if (claim.isEmpty() && areKeptElsewhere(claims)) {
            throw refusal("its issuer has left " + path + " out, as the user has too many groups."
                    + " Have it list only the groups that are assigned to this application");
        }
        List<?> values = claim.map(value -> value instanceof List<?> several ? several : List.of(value))
                .orElse(List.of());
        TokenGroups groups = TokenGroups.of(values.stream().map(this::name).toList());
        if (groups.names().size() > GROUPS_MAX || groups.text().length() > TokenGroups.TEXT_LENGTH_MAX) {
            throw refusal(path + " has " + groups.names().size() + " groups with "
                    + groups.text().length() + " characters when URL-encoded, and the limits are " + GROUPS_MAX
                    + " and " + TokenGroups.TEXT_LENGTH_MAX);
        }
        return groups;
    }

    private static Optional<Object> find(Map<?, ?> claims, String path) {
        Optional<Object> found = Optional.ofNullable(claims.get(path));
        for (int dot = path.lastIndexOf('.'); found.isEmpty() && dot > 0; dot = path.lastIndexOf('.', dot - 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                found = find(nested, path.substring(dot + 1));
            }
        }
        return found;
    }

    /** OpenID Connect lists the claims that another service has in _claim_names. Entra ID may send hasgroups instead. */
    private boolean areKeptElsewhere(Map<String, Object> claims) {
        return (claims.get("_claim_names") instanceof Map<?, ?> elsewhere && elsewhere.containsKey(path))
                || (path.equals("groups")
                        && String.valueOf(claims.get("hasgroups")).equals("true"));
    }

    private String name(Object value) {
        if (value instanceof String || value instanceof Long) {
            return value.toString();
        }
        throw refusal(path + " is neither the name of a group nor a list of such names");
    }

    private static RequestFailedException refusal(String why) {
        return RequestFailedException.unauthenticated("the token is refused: " + why);
    }
}
