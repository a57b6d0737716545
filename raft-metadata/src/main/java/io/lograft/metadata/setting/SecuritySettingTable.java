package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedValues.list;
import static io.lograft.metadata.setting.AllowedValues.oneOf;
import static io.lograft.metadata.setting.AllowedValues.text;

/** The settings of TLS, signing in and auditing. */
public final class SecuritySettingTable {
    static final SettingRows ROWS = new SettingRows(SettingSection.SECURITY);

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

    private SecuritySettingTable() {}
}
