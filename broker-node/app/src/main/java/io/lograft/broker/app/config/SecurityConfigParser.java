package io.lograft.broker.app.config;

import io.lograft.access.Names;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.login.CertificateSubjectMapper;
import io.lograft.broker.access.login.JwtAuthenticator;
import io.lograft.broker.console.ConsoleSignOn;
import io.lograft.broker.kafka.security.SslPrincipalRules;
import io.lograft.broker.transport.TlsVersionsAndCiphers;
import io.lograft.metadata.setting.SecuritySettingTable;
import io.lograft.metadata.setting.Setting;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses and validates the broker's security settings into a {@link SecurityConfig}. */
final class SecurityConfigParser {
    static final Setting<Path> DIRECTORY = SecuritySettingTable.SECURITY_DIR.readAs(Path::of);
    static final Setting<SecurityMode> MODE = SecuritySettingTable.SECURITY_MODE.readAs(SecurityConfigParser::mode);
    static final Setting<Set<String>> SUPER_USERS =
            SecuritySettingTable.SUPER_USERS.readAs(SecurityConfigParser::users);
    static final Setting<CertificateSubjectMapper> PRINCIPAL_RULES =
            SecuritySettingTable.PRINCIPAL_RULES.readAs(SslPrincipalRules::new);
    static final Setting<Path> AUDIT_FILE = SecuritySettingTable.AUDIT_FILE.readAs(Path::of);
    static final Setting<URL> TOKEN_KEYS = SecuritySettingTable.TOKEN_KEYS.readAs(SecurityConfigParser::url);
    static final Setting<Set<String>> TOKEN_AUDIENCES =
            SecuritySettingTable.TOKEN_AUDIENCES.readAs(text -> Set.copyOf(List.of(text.split(" *, *"))));

    static final Setting<String> CONSOLE_AUTHORIZATION_URL =
            SecuritySettingTable.CONSOLE_AUTHORIZATION_URL.readAs(SecurityConfigParser::browserUrl);
    static final Setting<String> CONSOLE_TOKEN_URL =
            SecuritySettingTable.CONSOLE_TOKEN_URL.readAs(SecurityConfigParser::browserUrl);

    static final Setting<List<String>> TLS_VERSIONS =
            SecuritySettingTable.TLS_VERSIONS.readAs(TlsVersionsAndCiphers::versionsIn);
    static final Setting<List<String>> TLS_SUITES =
            SecuritySettingTable.TLS_SUITES.readAs(TlsVersionsAndCiphers::suitesIn);

    private SecurityConfigParser() {}

    /** Builds the configuration from all these keys. */
    static SecurityConfig read(BrokerConfigValues settings, KafkaListenerConfig kafka, boolean isPlaintextMeant)
            throws ConfigException {
        Optional<Path> directory = settings.optional(DIRECTORY);
        Optional<SecurityMode> configured = settings.optional(MODE);
        SecurityMode mode = configured.orElse(directory.isPresent() ? SecurityMode.REQUIRED : SecurityMode.OPEN);
        settings.require(
                (mode == SecurityMode.OPEN) == directory.isEmpty(),
                MODE,
                "open without security.dir; optional or required with a security.dir from \"lograft security init\"");
        return new SecurityConfig(
                mode,
                configured.isPresent() || directory.isPresent(),
                isPlaintextMeant,
                directory,
                settings.value(SUPER_USERS),
                settings.optional(PRINCIPAL_RULES).orElse(CertificateSubjectMapper.WHOLE_SUBJECT),
                settings.optional(AUDIT_FILE),
                tokens(settings),
                consoleSignOn(settings),
                SaslConfigParser.read(settings, mode, kafka),
                new TlsVersionsAndCiphers(
                        settings.value(TLS_VERSIONS),
                        settings.optional(TLS_SUITES).orElse(List.of())));
    }

    private static Optional<JwtAuthenticator.Settings> tokens(BrokerConfigValues settings) throws ConfigException {
        Optional<URL> keys = settings.optional(TOKEN_KEYS);
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        for (Setting<?> needed : List.of(SecuritySettingTable.TOKEN_ISSUER, TOKEN_AUDIENCES)) {
            settings.require(
                    settings.optional(needed).isPresent(),
                    needed,
                    needed.allowed() + ", or tokens for other services would count here");
        }
        return Optional.of(new JwtAuthenticator.Settings(
                keys.get(),
                settings.value(SecuritySettingTable.TOKEN_ISSUER),
                settings.value(TOKEN_AUDIENCES),
                new JwtAuthenticator.UserClaims(
                        settings.value(SecuritySettingTable.TOKEN_USER),
                        settings.optional(SecuritySettingTable.TOKEN_USER_FALLBACK),
                        settings.optional(SecuritySettingTable.TOKEN_USER_FALLBACK_PREFIX)
                                .orElse("")),
                settings.optional(SecuritySettingTable.TOKEN_GROUPS)));
    }

    private static Optional<ConsoleSignOn> consoleSignOn(BrokerConfigValues settings) throws ConfigException {
        Optional<String> clientId = settings.optional(SecuritySettingTable.CONSOLE_CLIENT_ID);
        if (clientId.isEmpty()) {
            return Optional.empty();
        }
        settings.require(
                settings.optional(TOKEN_KEYS).isPresent(),
                TOKEN_KEYS,
                TOKEN_KEYS.allowed() + ", as console.oidc.client.id is set");
        Optional<String> authorization = settings.optional(CONSOLE_AUTHORIZATION_URL);
        Optional<String> token = settings.optional(CONSOLE_TOKEN_URL);
        settings.require(
                authorization.isPresent() == token.isPresent(),
                token.isEmpty() ? CONSOLE_TOKEN_URL : CONSOLE_AUTHORIZATION_URL,
                "a URL, as the console needs both of the issuer's endpoints or neither");
        String issuer = settings.value(SecuritySettingTable.TOKEN_ISSUER);
        settings.require(
                token.isPresent() || ConsoleSignOn.isSafeForBrowser(issuer),
                SecuritySettingTable.TOKEN_ISSUER,
                "https://… or http://localhost…, where the console finds its endpoints; for another issuer, set "
                        + CONSOLE_AUTHORIZATION_URL.key() + " and " + CONSOLE_TOKEN_URL.key());
        return Optional.of(new ConsoleSignOn(
                issuer,
                clientId.get(),
                settings.value(SecuritySettingTable.CONSOLE_SCOPES).strip().replaceAll("[, ]+", " "),
                authorization.orElse(""),
                token.orElse(""),
                settings.value(SecuritySettingTable.CONSOLE_USES_ID_TOKEN)));
    }

    private static String browserUrl(String text) {
        if (!ConsoleSignOn.isSafeForBrowser(text)) {
            throw new IllegalArgumentException("tokens from another machine need TLS");
        }
        return text;
    }

    private static SecurityMode mode(String text) {
        return Stream.of(SecurityMode.values())
                .filter(mode -> mode.word().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(IllegalArgumentException::new);
    }

    private static Set<String> users(String text) {
        if (text.matches(".*, *" + Names.USER + ".*")) {
            throw new IllegalArgumentException("a comma would be part of a name");
        }
        return Stream.of(text.split(" *; *")).map(Names::user).collect(Collectors.toUnmodifiableSet());
    }

    /**
     * Parses the JWKS URL, which must use TLS unless it is local. An attacker who can change the keys in transit can
     * authenticate as any user.
     */
    private static URL url(String text) {
        try {
            URL url = URI.create(text).toURL();
            boolean isLocal = Set.of("", "localhost", "127.0.0.1", "[::1]").contains(url.getHost());
            if (!url.getProtocol().equals("https")
                    && !(isLocal && url.getProtocol().matches("http|file"))) {
                throw new IllegalArgumentException("keys from another machine need TLS");
            }
            return url;
        } catch (MalformedURLException wrong) {
            throw new IllegalArgumentException(wrong.getMessage(), wrong);
        }
    }
}
