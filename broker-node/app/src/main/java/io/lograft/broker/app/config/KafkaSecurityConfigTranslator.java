package io.lograft.broker.app.config;

import static io.lograft.metadata.setting.SecuritySettingTable.KERBEROS_RULES;
import static io.lograft.metadata.setting.SecuritySettingTable.KERBEROS_SERVICE;
import static io.lograft.metadata.setting.SecuritySettingTable.PRINCIPAL_RULES;
import static io.lograft.metadata.setting.SecuritySettingTable.SECURITY_DIR;
import static io.lograft.metadata.setting.SecuritySettingTable.SECURITY_MODE;
import static io.lograft.metadata.setting.SecuritySettingTable.SUPER_USERS;
import static io.lograft.metadata.setting.SecuritySettingTable.TOKEN_AUDIENCES;
import static io.lograft.metadata.setting.SecuritySettingTable.TOKEN_ISSUER;
import static io.lograft.metadata.setting.SecuritySettingTable.TOKEN_KEYS;
import static io.lograft.metadata.setting.SecuritySettingTable.TOKEN_USER;

import io.lograft.broker.text.JaasEntry;
import io.lograft.metadata.setting.SecuritySettingTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Translates the security settings of a Kafka broker with SASL listeners into Lograft's settings. The goal is that
 * Lograft authenticates the same clients, with the same principals and permissions. Each Kafka setting that conflicts
 * with this goal is reported, with a suggested fix. {@link KafkaSaslConfigTranslator} translates the SASL mechanisms.
 * Does no I/O. Each instance translates one configuration.
 */
final class KafkaSecurityConfigTranslator {
    /** The security settings that have the same name in Kafka. */
    static final Set<String> SAME_NAMES = Set.of(
            SUPER_USERS.key(),
            PRINCIPAL_RULES.key(),
            SecuritySettingTable.TLS_VERSIONS.key(),
            SecuritySettingTable.TLS_SUITES.key(),
            KERBEROS_SERVICE.key(),
            KERBEROS_RULES.key(),
            TOKEN_KEYS.key(),
            TOKEN_ISSUER.key(),
            TOKEN_AUDIENCES.key(),
            TOKEN_USER.key());

    static final String AUTHORIZER = "authorizer.class.name";

    private static final String STANDARD_AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final String OPEN_WITHOUT_ACL = "allow.everyone.if.no.acl.found";
    private static final String ALLOW_ALL =
            "\"lograft security grant '*' all 'topic:*' --group '*' --transactional-id '*'\"";
    private static final String CERTIFICATES = "brokers know each other by certificates; run \"lograft security init\","
            + " and set %s to this broker's directory (docs/sign-in/sasl.md)";

    /** Kafka's own classes, which do what Lograft does. */
    private static final String KAFKAS_CLASS = "(org\\.apache\\.)?kafka\\.[\\w.]+";

    /** Matches the plug-in settings that decide who is authenticated, or as which principal. */
    private static final String USER_PLUG_IN =
            "(.*\\.)?(sasl\\.server\\.callback\\.handler|principal\\.builder|jwt\\.validator)\\.class";

    private static final String TLS_PLUG_IN = "(.*\\.)?(ssl\\.engine\\.factory\\.class|security\\.providers)";

    /**
     * The result of the translation.
     *
     * @param settings the settings under Lograft's keys
     * @param read the Kafka settings that need no further translation
     */
    record Outcome(
            Map<String, String> settings,
            Set<String> read,
            List<UnsupportedKafkaSetting> unsupported,
            List<String> notes) {}

    private final Map<String, String> kafka;
    private final ListenerSecurityProtocols protocols;
    private final KafkaConfigTranslationState lines;
    private final List<String> notes = new ArrayList<>();

    private KafkaSecurityConfigTranslator(Map<String, String> kafka) {
        this.kafka = kafka;
        this.protocols = new ListenerSecurityProtocols(kafka);
        this.lines = new KafkaConfigTranslationState(kafka);
    }

    static Outcome translate(Map<String, String> kafka) {
        return new KafkaSecurityConfigTranslator(kafka).outcome();
    }

    private Outcome outcome() {
        Map<String, String> settings = Map.of();
        if (protocols.asksForSecurity()) {
            lines.refuseUnlessSet(SECURITY_DIR, protocols.line(), CERTIFICATES);
        }
        if (protocols.hasSasl()) {
            listeners();
            settings = KafkaSaslConfigTranslator.translate(protocols, lines);
            checkAuthorization();
            kafka.forEach(this::checkFeature);
            users();
        }
        return new Outcome(settings, lines.read(), lines.unsupported(), notes);
    }

    private void listeners() {
        // Kafka lets clients use the listener between its brokers too, so that one is no exception.
        for (String open : protocols.forClients(ListenerSecurityProtocols.PLAINTEXT)) {
            lines.refuseUnlessSet(
                    SECURITY_MODE,
                    protocols.line(),
                    open + " admits anonymous clients, and a secure broker admits none; remove it, as brokers do not"
                            + " need it, or set %s to required (they are refused) or to optional (every listener admits"
                            + " them, without TLS, and no ACL is enforced)");
        }
        List<String> withTls = protocols.forClients(ListenerSecurityProtocols.SASL_SSL);
        if (!withTls.isEmpty()) {
            notes.add("clients of SASL_SSL get the certificate in security.dir; to keep the one that they trust, put it"
                    + " there as public.crt and public.key");
        }
        withTls.forEach(this::checkTls);
        List.of(
                        "security.inter.broker.protocol",
                        "sasl.mechanism.inter.broker.protocol",
                        "sasl.mechanism.controller.protocol")
                .forEach(lines::take);
    }

    private void checkTls(String listener) {
        // With SASL_SSL, Kafka heeds only the listener's own setting.
        lines.nameAt(listener, "ssl.client.auth")
                .filter(name -> kafka.get(name).equalsIgnoreCase("required"))
                .ifPresent(name -> refuse(
                        name, "a password, token or ticket is enough here, without a certificate; leave it out"));
        for (String key : List.of(SecuritySettingTable.TLS_VERSIONS.key(), SecuritySettingTable.TLS_SUITES.key())) {
            lines.nameAt(listener, key)
                    .filter(name -> !lines.take(name).equals(kafka.get(key)))
                    .ifPresent(name -> refuse(name, "all listeners have the same value; set " + key + " instead"));
        }
    }

    private void checkAuthorization() {
        String authorizer = lines.take(AUTHORIZER);
        if (authorizer == null) {
            lines.refuse(
                    AUTHORIZER + " (not set)",
                    "every user who signs in may do everything in Kafka, and needs ACLs here; set it to "
                            + STANDARD_AUTHORIZER + ", and add ACLs after the start, as by " + ALLOW_ALL);
        } else if (!authorizer.matches(KAFKAS_CLASS)) {
            refuse(AUTHORIZER, "there are no plug-ins; set it to " + STANDARD_AUTHORIZER + ", and add ACLs");
        }
        if (Boolean.parseBoolean(lines.take(OPEN_WITHOUT_ACL))) {
            refuse(
                    OPEN_WITHOUT_ACL,
                    "what no ACL allows is denied; leave it out, and add ACLs after the start, as by " + ALLOW_ALL);
        }
        Optional.ofNullable(kafka.get(SUPER_USERS.key())).ifPresent(this::superUsers);
    }

    private void superUsers(String names) {
        notes.add("super.users count only over TLS, with a password or a certificate; give the others the role admin");
        String administrator = SUPER_USERS.defaultText().orElseThrow();
        if (!List.of(names.split(" *; *")).contains(administrator)) {
            notes.add(
                    "super.users lacks " + administrator + ", so the certificate from \"lograft security init\" cannot"
                            + " add users and ACLs; add that name");
        }
    }

    /** Refuses what Lograft does not have. */
    private void checkFeature(String name, String value) {
        if (name.matches(USER_PLUG_IN) && !value.matches(KAFKAS_CLASS)) {
            refuse(name, "there are no plug-ins; leave it out, and create the users in Lograft");
        } else if (name.matches(TLS_PLUG_IN) && !value.matches(KAFKAS_CLASS)) {
            refuse(name, "there are no plug-ins; leave it out");
        } else if (name.matches("delegation\\.token\\.(secret|master)\\.key")) {
            lines.refuse(
                    name, "there are no delegation tokens; leave it out, and give their users passwords or keytabs");
        } else if (name.equals(KafkaSaslConfigTranslator.ENABLED + ".file")) {
            refuse(
                    name,
                    "Lograft does not read that file; set " + KafkaSaslConfigTranslator.ENABLED + " to its content");
        }
    }

    private void users() {
        for (String name : kafka.keySet()) {
            if (JaasEntry.isSetting(name)
                    && lines.takeJaas(name).stream()
                            .anyMatch(entry -> !entry.passwords().isEmpty())) {
                notes.add(importNote(name));
            }
        }
    }

    /** Returns the note on how to import the users that a setting or variable lists. */
    static String importNote(String name) {
        return "the users in " + name + " can sign in once you have run \"lograft security user import FILE\"";
    }

    private void refuse(String name, String fix) {
        lines.refuse(lines.line(name), fix);
    }
}
