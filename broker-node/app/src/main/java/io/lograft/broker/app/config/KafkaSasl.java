package io.lograft.broker.app.config;

import static io.lograft.metadata.setting.SecuritySettingTable.KERBEROS_KEYTAB;
import static io.lograft.metadata.setting.SecuritySettingTable.KERBEROS_RULES;
import static io.lograft.metadata.setting.SecuritySettingTable.KERBEROS_SERVICE;
import static io.lograft.metadata.setting.SecuritySettingTable.PLAINTEXT_LISTENERS;
import static io.lograft.metadata.setting.SecuritySettingTable.PLAINTEXT_MECHANISMS;
import static io.lograft.metadata.setting.SecuritySettingTable.SECURITY_DIR;
import static io.lograft.metadata.setting.SecuritySettingTable.SECURITY_MODE;
import static io.lograft.metadata.setting.SecuritySettingTable.SUPER_USERS;
import static io.lograft.metadata.setting.SecuritySettingTable.TOKEN_KEYS;
import static io.lograft.metadata.setting.SecuritySettingTable.TOKEN_USER;

import io.lograft.broker.access.login.Mechanisms;
import io.lograft.broker.text.JaasEntry;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.Setting;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Translates the settings of a Kafka broker whose listeners use SASL. The same clients must get in under the same names.
 * Each line for which that would not hold is reported with its cure. Pure, and used once.
 */
final class KafkaSasl {
    /** Settings that have the same name here, and that say which user a ticket or a token is. */
    static final Set<String> USER_NAMING = Set.of(KERBEROS_SERVICE.key(), KERBEROS_RULES.key(), TOKEN_USER.key());

    private static final String ENABLED = "sasl.enabled.mechanisms";
    private static final String AUTHORIZER = "authorizer.class.name";
    private static final String STANDARD_AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    private static final String OPEN_WITHOUT_ACL = "allow.everyone.if.no.acl.found";
    private static final String SESSION_MAX = "connections.max.reauth.ms";
    private static final String ALLOW_ALL = "\"lograft security grant '*' all 'topic:*' --group '*'\"";

    /** Kafka's own classes, which do what Lograft does. */
    private static final String KAFKAS_CLASS = "(org\\.apache\\.)?kafka\\.[\\w.]+";

    /**
     * What follows from the settings.
     *
     * @param settings by the keys here
     * @param read Kafka's settings that need no further translation
     */
    record Outcome(Map<String, String> settings, Set<String> read, List<UnkeptLine> unkept, List<String> notes) {}

    private final Map<String, String> kafka;
    private final ListenerProtocols protocols;
    private final SortedMap<String, String> settings = new TreeMap<>();
    private final Set<String> read = new HashSet<>();
    private final List<UnkeptLine> unkept = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    private KafkaSasl(Map<String, String> kafka) {
        this.kafka = kafka;
        this.protocols = new ListenerProtocols(kafka);
    }

    /** Nothing follows for a broker without SASL. */
    static Outcome translate(Map<String, String> kafka) {
        KafkaSasl sasl = new KafkaSasl(kafka);
        if (sasl.protocols.hasSasl()) {
            sasl.listeners();
            sasl.mechanisms();
            sasl.rights();
            sasl.plugIns();
            sasl.users();
        }
        return new Outcome(sasl.settings, sasl.read, sasl.unkept, sasl.notes);
    }

    private void listeners() {
        String line =
                line(kafka.containsKey("listeners") ? "listeners" : NetworkSettingTable.ADVERTISED_LISTENERS.key());
        need(
                SECURITY_DIR,
                line,
                "brokers know each other by certificates; run \"lograft security init\", and set %s to this broker's"
                        + " directory (docs/operations/sasl.md)");
        for (String open : forClients(ListenerProtocols.PLAINTEXT)) {
            if (protocols.isBetweenBrokers(open)) {
                notes.add("the listener " + open + " admits no anonymous clients, and brokers do not use it");
            } else {
                need(
                        SECURITY_MODE,
                        line,
                        open + " admits anonymous clients, and a secure broker admits none; remove it, or set %s to"
                                + " required (they are refused) or to optional (every listener admits them, without TLS,"
                                + " and no ACL is enforced)");
            }
        }
        List<String> withoutTls = forClients(ListenerProtocols.SASL_PLAINTEXT);
        if (!withoutTls.isEmpty()) {
            settings.put(PLAINTEXT_LISTENERS.key(), String.join(",", withoutTls));
        }
        if (!forClients(ListenerProtocols.SASL_SSL).isEmpty()) {
            notes.add("clients of SASL_SSL get the certificate in security.dir; to keep the one that they trust, put it"
                    + " there as public.crt and public.key");
        }
        forClients(ListenerProtocols.SASL_SSL).forEach(this::checkClientCertificates);
        read.addAll(List.of(
                "security.inter.broker.protocol",
                "sasl.mechanism.inter.broker.protocol",
                "sasl.mechanism.controller.protocol"));
    }

    /** With SASL_SSL, Kafka heeds only the listener's own setting. */
    private void checkClientCertificates(String listener) {
        nameAt(listener, "ssl.client.auth")
                .filter(name -> kafka.get(name).equalsIgnoreCase("required"))
                .ifPresent(name -> refuse(
                        line(name), "a password, token or ticket is enough here, without a certificate; leave it out"));
    }

    private void mechanisms() {
        List<String> withoutTls = forClients(ListenerProtocols.SASL_PLAINTEXT);
        List<String> all = Stream.concat(withoutTls.stream(), forClients(ListenerProtocols.SASL_SSL).stream())
                .toList();
        all.forEach(this::checkMechanisms);
        if (!withoutTls.isEmpty()) {
            plaintextMechanisms(withoutTls);
        }
        List<String> withKerberos = enabling(Mechanisms.GSSAPI, all);
        if (!withKerberos.isEmpty()) {
            kerberos(withKerberos);
        }
        List<String> withTokens = enabling(Mechanisms.OAUTHBEARER, all);
        if (!withTokens.isEmpty()) {
            agree(TOKEN_USER, withTokens, this::userClaim);
        }
    }

    private List<String> enabling(String mechanism, List<String> listeners) {
        return listeners.stream()
                .filter(listener -> enabledAt(listener).contains(mechanism))
                .toList();
    }

    private Optional<String> userClaim(String listener) {
        return nameAt(listener, "oauthbearer." + TOKEN_USER.key())
                .map(this::take)
                .or(() -> valueAt(listener, TOKEN_USER.key()));
    }

    private void checkMechanisms(String listener) {
        for (String mechanism : enabledAt(listener)) {
            if (!SaslKeys.isMechanism(mechanism)) {
                refuse(enabledLine(listener), "Lograft does not have " + mechanism + "; leave it out");
            } else if (mechanism.equals(Mechanisms.OAUTHBEARER)) {
                need(TOKEN_KEYS, enabledLine(listener), "all listeners accept the tokens of one issuer; set %s");
            }
        }
    }

    private void plaintextMechanisms(List<String> listeners) {
        List<String> enabled = enabledAt(listeners.getFirst());
        for (String listener : listeners) {
            if (enabledAt(listener).stream().anyMatch(Mechanisms::sendsSecret)) {
                need(
                        PLAINTEXT_MECHANISMS,
                        enabledLine(listener),
                        "without TLS, PLAIN and OAUTHBEARER show the secret to the network, and it also opens gRPC and"
                                + " the console; leave them out, or accept that by setting %s to "
                                + String.join(",", enabledAt(listener)));
                return;
            }
            if (!Set.copyOf(enabledAt(listener)).equals(Set.copyOf(enabled))) {
                need(
                        PLAINTEXT_MECHANISMS,
                        enabledLine(listener),
                        "all listeners without TLS have the same mechanisms; name them in %s");
                return;
            }
        }
        if (enabled.stream().allMatch(SaslKeys::isMechanism)) {
            settings.put(PLAINTEXT_MECHANISMS.key(), String.join(",", enabled));
        }
    }

    private void kerberos(List<String> listeners) {
        agree(KERBEROS_KEYTAB, listeners, listener -> kerberosOption(listener, "keyTab"));
        if (!settings.containsKey(KERBEROS_KEYTAB.key())) {
            need(
                    KERBEROS_KEYTAB,
                    enabledLine(listeners.getFirst()),
                    "GSSAPI needs one keytab with the principals of all listeners, and Lograft reads no JAAS file; set %s"
                            + " to the keyTab of the entry KafkaServer, or leave GSSAPI out of " + ENABLED);
        }
        agree(
                KERBEROS_SERVICE,
                listeners,
                listener -> valueAt(listener, KERBEROS_SERVICE.key())
                        .or(() -> kerberosOption(listener, "serviceName"))
                        .or(() -> kerberosOption(listener, "principal").map(name -> name.replaceFirst("[/@].*", ""))));
        agree(KERBEROS_RULES, listeners, listener -> valueAt(listener, KERBEROS_RULES.key()));
        listeners.forEach(this::checkSessionLimit);
    }

    /** By this limit, Kafka ends the connections of a principal that the KDC has disabled. */
    private void checkSessionLimit(String listener) {
        nameAt(listener, "gssapi." + SESSION_MAX)
                .or(() -> nameFor(listener, SESSION_MAX))
                .filter(name -> !kafka.get(name).equals("0"))
                .ifPresent(name -> refuse(
                        line(name),
                        "a connection outlives its ticket; leave it out, and end a user's connections with"
                                + " \"lograft security block USER\""));
    }

    /** Kafka has these for each listener, and Lograft for the broker. */
    private void agree(Setting<?> setting, List<String> listeners, Function<String, Optional<String>> valueAt) {
        List<Optional<String>> values =
                listeners.stream().map(valueAt).distinct().toList();
        if (values.size() == 1) {
            values.getFirst().ifPresent(value -> settings.put(setting.key(), value));
        } else if (USER_NAMING.contains(setting.key())) {
            refuse(
                    "listener.name.*." + setting.key(),
                    "it differs between " + String.join(" and ", listeners) + "; set only " + setting.key());
        }
    }

    private Optional<String> kerberosOption(String listener, String option) {
        return nameAt(listener, "gssapi.sasl.jaas.config").stream()
                .flatMap(name -> entries(name).stream())
                .filter(JaasEntry::isKerberos)
                .flatMap(entry -> entry.option(option).stream())
                .findFirst();
    }

    private void rights() {
        read.addAll(List.of(AUTHORIZER, OPEN_WITHOUT_ACL));
        if (!kafka.containsKey(AUTHORIZER)) {
            refuse(
                    AUTHORIZER + " (not set)",
                    "every user who signs in may do everything in Kafka, and needs ACLs here; set it to "
                            + STANDARD_AUTHORIZER + ", and add ACLs after the start, as by " + ALLOW_ALL);
        } else if (!kafka.get(AUTHORIZER).matches(KAFKAS_CLASS)) {
            refuse(line(AUTHORIZER), "there are no plug-ins; set it to " + STANDARD_AUTHORIZER + ", and add ACLs");
        }
        if (Boolean.parseBoolean(kafka.get(OPEN_WITHOUT_ACL))) {
            refuse(
                    line(OPEN_WITHOUT_ACL),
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

    /** A class of the operator's own decides who gets in, or under which name. */
    private void plugIns() {
        kafka.forEach((name, value) -> {
            if (name.matches("(.*\\.)?(sasl\\.server\\.callback\\.handler|principal\\.builder)\\.class")
                    && !value.matches(KAFKAS_CLASS)) {
                refuse(line(name), "there are no plug-ins; leave it out, and create the users in Lograft");
            }
        });
    }

    private void users() {
        for (String name : kafka.keySet()) {
            if (JaasEntry.isSetting(name)
                    && entries(name).stream()
                            .anyMatch(entry -> !entry.passwords().isEmpty())) {
                notes.add("the users in " + name
                        + " can sign in once you have run \"lograft security user import FILE\"");
            }
        }
    }

    private List<JaasEntry> entries(String name) {
        read.add(name);
        try {
            return JaasEntry.parse(kafka.get(name));
        } catch (IllegalArgumentException malformed) {
            refuse(name, malformed.getMessage());
            return List.of();
        }
    }

    private List<String> forClients(String protocol) {
        return protocols.all().keySet().stream()
                .filter(listener -> !protocols.isController(listener)
                        && protocols.of(listener).equals(protocol))
                .toList();
    }

    private List<String> enabledAt(String listener) {
        return SaslKeys.words(valueAt(listener, ENABLED).orElse(Mechanisms.GSSAPI));
    }

    private String enabledLine(String listener) {
        return nameFor(listener, ENABLED).map(this::line).orElse(ENABLED + "=GSSAPI (the default)");
    }

    private Optional<String> valueAt(String listener, String setting) {
        return nameFor(listener, setting).map(this::take);
    }

    private String take(String name) {
        read.add(name);
        return kafka.get(name);
    }

    /** The listener's own setting, or else the broker's. */
    private Optional<String> nameFor(String listener, String setting) {
        return nameAt(listener, setting).or(() -> Optional.of(setting).filter(kafka::containsKey));
    }

    /** A variable's name does not keep the underscore in a listener's name apart from a dot. */
    private Optional<String> nameAt(String listener, String setting) {
        String wanted = dotted("listener.name." + listener + "." + setting);
        return kafka.keySet().stream()
                .filter(name -> dotted(name).equals(wanted))
                .findFirst();
    }

    private static String dotted(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._-]+", ".");
    }

    private String line(String name) {
        return name + "=" + kafka.get(name);
    }

    /** The cure has {@code %s} for the setting. */
    private void need(Setting<?> setting, String line, String cure) {
        String variable = ConfigLoader.ENVIRONMENT_PREFIX
                + setting.key().toUpperCase(Locale.ROOT).replace('.', '_');
        String named = cure.replace("%s", setting.key() + " (" + variable + ")");
        report(new UnkeptLine(line, named, Optional.of(setting.key())));
    }

    private void refuse(String line, String cure) {
        report(new UnkeptLine(line, cure, Optional.empty()));
    }

    private void report(UnkeptLine line) {
        if (!unkept.contains(line)) {
            unkept.add(line);
        }
    }
}
