package io.lograft.broker.mirror.check;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.broker.mirror.SourceClusterClient;
import java.util.List;
import java.util.Optional;

/**
 * What a mirror's source tells about who may do what there.
 *
 * @param entries its ACLs, and for a mirror that copies users, also its passwords and members of roles
 * @param hasUsers true if the entries include those
 * @param isOpenWithoutAcl true if it lets everybody use a topic that has no ACL, as a source without an authorizer does
 * @param mayHaveOtherLogins true if its users may have certificates, tokens or tickets in place of passwords
 * @param mirrorUser the principal as which the mirror signs in, if that is known. It needs nothing here
 */
public record SourceAccess(
        List<AccessEntry> entries,
        boolean hasUsers,
        boolean isOpenWithoutAcl,
        boolean mayHaveOtherLogins,
        Optional<String> mirrorUser) {
    private static final String OPEN_WITHOUT_ACL = "allow.everyone.if.no.acl.found";

    /** Kafka shows that this setting is made, but not its value. Its default is false, so it is taken for true. */
    public static boolean isOpenWithoutAcl(SourceClusterClient.Settings broker) {
        return broker.values().containsKey(OPEN_WITHOUT_ACL)
                && !broker.values().get(OPEN_WITHOUT_ACL).equalsIgnoreCase("false");
    }

    /** The settings may have a listener's name before them. */
    public static boolean hasOtherLogins(SourceClusterClient.Settings broker) {
        return broker.values().entrySet().stream()
                .filter(setting -> !broker.defaults().contains(setting.getKey()))
                .anyMatch(setting -> setting.getKey().endsWith("sasl.enabled.mechanisms")
                        ? setting.getValue().matches(".*(OAUTHBEARER|GSSAPI).*")
                        : setting.getKey().endsWith("ssl.client.auth")
                                && !setting.getValue().equalsIgnoreCase("none"));
    }

    public List<AccessRule> rules() {
        return entries.stream()
                .filter(AccessRule.class::isInstance)
                .map(AccessRule.class::cast)
                .toList();
    }
}
