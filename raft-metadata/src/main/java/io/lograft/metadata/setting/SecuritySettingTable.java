package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.flag;
import static io.lograft.metadata.setting.AllowedSettingValues.list;
import static io.lograft.metadata.setting.AllowedSettingValues.oneOf;
import static io.lograft.metadata.setting.AllowedSettingValues.text;

/** Defines the settings for TLS, authentication and auditing. */
public final class SecuritySettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.SECURITY);

    private static final String MECHANISMS =
            "SCRAM-SHA-256, SCRAM-SHA-512, GSSAPI, PLAIN or OAUTHBEARER, several with commas";

    public static final Setting<String> SECURITY_DIR = ROWS.broker("security.dir", text("a directory"))
            .described("This broker's directory from \"lograft security init\", with ca.crt, tls.crt and tls.key. The"
                    + " broker reloads renewed files without a restart.");

    public static final Setting<String> SECURITY_MODE = ROWS.broker(
                    "security.mode", oneOf("open", "optional", "required"))
            .described(
                    "With open, every client may do everything. With required, a client needs TLS, an identity and an"
                            + " ACL. The mode optional is the step between them: it serves both kinds of client and enforces"
                            + " nothing. The default is required if security.dir is set. Otherwise it is open, and the broker"
                            + " may listen on loopback only.");

    public static final Setting<String> SUPER_USERS = ROWS.broker(
                    "super.users", text("User:NAME, several with semicolons"))
            .byDefault("User:admin")
            .described("The users who may do everything without an ACL.");

    public static final Setting<String> PRINCIPAL_RULES = ROWS.broker(
                    "ssl.principal.mapping.rules",
                    text("RULE:PATTERN/REPLACEMENT/[LU] or DEFAULT, several with commas"))
            .described("Kafka's rules that turn the subject of a certificate into a user's name. By default the"
                    + " name is the whole subject. Certificates of the CA from \"lograft security init\" are"
                    + " always named by their common name.");

    public static final Setting<String> TLS_VERSIONS = ROWS.broker(
                    "ssl.enabled.protocols", list("TLSv1.2, TLSv1.3, or both with a comma"))
            .byDefault("TLSv1.2,TLSv1.3")
            .described("The TLS versions that all listeners accept. Older versions are never accepted.");

    public static final Setting<String> TLS_SUITES = ROWS.broker(
                    "ssl.cipher.suites", list("Java's names of cipher suites, several with commas"))
            .described(
                    "Limits all listeners to these cipher suites. Only those of TLS 1.3, and ECDHE with GCM or ChaCha20,"
                            + " are ever accepted. If it is set, Java does the encryption, which takes more CPU.");

    public static final Setting<String> AUDIT_FILE = ROWS.broker("security.audit.file", text("a file"))
            .described("The file for the audit log. Ten files of 100 MB are kept. The default is audit.jsonl in"
                    + " the first log directory. With /dev/stdout the lines go to standard output.");

    public static final Setting<String> TOKEN_KEYS = ROWS.broker(
                    "sasl.oauthbearer.jwks.endpoint.url", text("https://…, file:/…, or http://localhost…"))
            .described(
                    "Where the issuer of tokens publishes its keys. If it is set, clients can sign in with a token.");

    public static final Setting<String> TOKEN_ISSUER = ROWS.broker(
                    "sasl.oauthbearer.expected.issuer", text("the iss of the tokens"))
            .described("The issuer that a token must name.");

    public static final Setting<String> TOKEN_AUDIENCES = ROWS.broker(
                    "sasl.oauthbearer.expected.audience", list("the aud of the tokens, several with commas"))
            .described("A token must name one of these audiences.");

    public static final Setting<String> TOKEN_USER = ROWS.broker(
                    "sasl.oauthbearer.sub.claim.name", text("the name of a claim"))
            .byDefault("sub")
            .described("The claim of a token that names the user.");

    public static final Setting<String> TOKEN_USER_FALLBACK = ROWS.broker(
                    "sasl.oauthbearer.fallback.sub.claim.name", text("the name of a claim"))
            .described(
                    "The claim that names the user if a token lacks sasl.oauthbearer.sub.claim.name, as the token of an"
                            + " application may.");

    public static final Setting<String> TOKEN_USER_FALLBACK_PREFIX = ROWS.broker(
                    "sasl.oauthbearer.fallback.sub.prefix", text("a text, such as app-"))
            .described(
                    "Stands before each name from the fallback claim. No other token may have a name that begins with"
                            + " it, so a person cannot pose as an application.");

    public static final Setting<String> TOKEN_GROUPS = ROWS.broker(
                    "sasl.oauthbearer.groups.claim.name",
                    text("the name of a claim, or a path such as realm_access.roles"))
            .described("The claim of a token that lists the user's groups. A role can then have Group:NAME as a member."
                    + " By default the groups are ignored.");

    public static final Setting<String> CONSOLE_CLIENT_ID = ROWS.broker(
                    "console.oidc.client.id", text("the id of a public client at the issuer of tokens"))
            .described("If it is set, the console offers single sign-on at the issuer in"
                    + " sasl.oauthbearer.expected.issuer.");

    public static final Setting<String> CONSOLE_SCOPES = ROWS.broker(
                    "console.oidc.scopes", list("scopes, several with commas"))
            .byDefault("openid,profile")
            .described("The scopes that the console asks for. Some issuers renew a token only with offline_access.");

    public static final Setting<Boolean> CONSOLE_USES_ID_TOKEN = ROWS.broker("console.oidc.id.token.enable", flag())
            .byDefault(false)
            .described(
                    "If true, the console signs in with the issuer's ID token instead of its access token. Nothing else"
                            + " accepts that token.");

    public static final Setting<String> CONSOLE_AUTHORIZATION_URL = ROWS.broker(
                    "console.oidc.authorization.endpoint.url", text("https://…, or http://localhost…"))
            .described(
                    "The issuer's page for signing in. By default the browser asks the issuer for it. Set it together"
                            + " with console.oidc.token.endpoint.url.");

    public static final Setting<String> CONSOLE_TOKEN_URL = ROWS.broker(
                    "console.oidc.token.endpoint.url", text("https://…, or http://localhost…"))
            .described("Where the browser gets its tokens. Set it if that is another host than the issuer's, or if the"
                    + " issuer has no discovery document.");

    public static final Setting<String> TLS_MECHANISMS = ROWS.broker("sasl.tls.mechanisms", list(MECHANISMS))
            .byDefault("SCRAM-SHA-256,SCRAM-SHA-512,GSSAPI,PLAIN,OAUTHBEARER")
            .described("The mechanisms that Kafka listeners accept over TLS (SASL_SSL). A mechanism that a listener"
                    + " accepts without TLS works there over TLS too. Certificates, gRPC and HTTP are not affected.");

    public static final Setting<String> PLAINTEXT_LISTENERS = ROWS.broker(
                    "sasl.plaintext.listeners", list("names from kafka.listener.names, or ports, several with commas"))
            .described("The Kafka listeners at which clients may sign in without TLS (SASL_PLAINTEXT). Their records"
                    + " cross the network unencrypted. These listeners still accept TLS too.");

    public static final Setting<String> PLAINTEXT_MECHANISMS = ROWS.broker(
                    "sasl.plaintext.mechanisms", list(MECHANISMS))
            .byDefault("SCRAM-SHA-256,SCRAM-SHA-512,GSSAPI")
            .described("The mechanisms that those listeners accept without TLS. PLAIN and OAUTHBEARER send the secret"
                    + " itself, so anyone who reads the traffic can sign in with it, also to gRPC and the console.");

    public static final Setting<String> KERBEROS_KEYTAB = ROWS.broker("sasl.kerberos.keytab", text("a file"))
            .described("The broker's Kerberos keys. If it is set, Kafka clients can sign in with GSSAPI. The broker"
                    + " reloads a changed file without a restart.");

    public static final Setting<String> KERBEROS_SERVICE = ROWS.broker(
                    "sasl.kerberos.service.name", text("the first component of the broker's principals"))
            .byDefault("kafka")
            .described("The broker accepts tickets for each principal of this service in its keytab.");

    public static final Setting<String> KERBEROS_RULES = ROWS.broker(
                    "sasl.kerberos.principal.to.local.rules",
                    list("DEFAULT, or a rule like RULE:[1:$1]s/FROM/TO/, several with commas"))
            .byDefault("DEFAULT")
            .described("Kafka's rules that turn a Kerberos principal into a user's name. DEFAULT takes the first"
                    + " component of a principal in the default realm. A principal that matches no rule is refused.");

    private SecuritySettingTable() {}
}
