package io.lograft.broker.kafka.security;

import io.lograft.broker.access.login.KerberosPrincipalMapper;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;

/**
 * Maps Kerberos principals to user names by {@code sasl.kerberos.principal.to.local.rules}. Uses Kafka's library, so
 * that imported ACLs name the same users.
 *
 * @param rules the rules, in the order in which they are tried
 */
public record KerberosPrincipalToUserRules(List<String> rules) implements KerberosPrincipalMapper {
    /** Throws IllegalArgumentException for a malformed rule. */
    public KerberosPrincipalToUserRules {
        rules = List.copyOf(rules);
        KerberosShortNamer.fromUnparsedRules("", rules);
    }

    /** As in Kafka, every comma separates two rules. */
    public static KerberosPrincipalToUserRules parse(String setting) {
        return new KerberosPrincipalToUserRules(List.of(setting.strip().split("\\s*,\\s*")));
    }

    @Override
    public String userOf(String principal, String defaultRealm) {
        try {
            return KerberosShortNamer.fromUnparsedRules(defaultRealm, rules).shortName(KerberosName.parse(principal));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException noName) {
            // The library's message repeats the principal, whose length the client chooses.
            throw new IllegalArgumentException(
                    "no rule matches, or its result is not a plain name (DEFAULT is for the realm " + defaultRealm
                            + ")",
                    noName);
        }
    }
}
