package io.lograft.broker.report;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Redacts secrets from the texts of a debug bundle. It recognizes them by pattern, such as {@code password=…} or a URL
 * with credentials, and by the values of the secret settings that it was given. Immutable.
 */
public final class SecretRedactor {
    public static final String HIDDEN = "[hidden]";

    /** A redactor that knows no setting values, and uses only the patterns. */
    public static final SecretRedactor PATTERNS_ONLY = new SecretRedactor(Map.of());

    /** A shorter value would be found in many words that have nothing to do with it. */
    private static final int VALUE_LENGTH_MIN = 4;

    /** Matches the suffixes of secret settings' names. */
    private static final String NAME =
            "(?:password|passphrase|secret|token|credentials?|user\\.info|jaas\\.config|(?:secret|access|api|private|account|storage)[._-]?key(?:[._-]?id)?|SharedAccessSignature|identity[_-]header)";

    private static final Pattern SECRET_SETTING = Pattern.compile("(?i)" + NAME + "$");

    /** The values of {@code remote.storage.credentials}, which say where the secrets are. */
    private static final String SOURCE = "(?:file:|(?:environment|web-identity|container|instance)\\b)";

    private static final Pattern NAMES_A_SOURCE = Pattern.compile("remote\\.storage\\.credentials=" + SOURCE);

    /** In each of them the first group stays, and the rest is hidden. */
    private static final List<Pattern> PATTERNS = Stream.of(
                    "(?s)(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----).*?(?:-----END [A-Z ]{0,20}PRIVATE KEY-----|\\z)",
                    "(?i)(jaas\\.config ?= ?).+",
                    "(://)[^\\s/\":]{1,200}:(?!\\d{1,5}[/,])[^\\s\"]{1,1000}(?=@)",
                    "(://)[^\\s/\"]{1,1000}(?=@)",
                    "(://[^\\s?\"]{1,1000}\\?)[^\\s\",]+",
                    "(?i)(" + NAME + "(?: ?= ?|\": ?)\\\\?\")[^\"\\\\\\n]*",
                    "(?i)(" + NAME + " ?= ?')[^'\\n]*",
                    "(?i)(" + NAME + "=)(?!(?<=storage[._]credentials=)" + SOURCE + ")[^\\s\"'\\\\,;]+",
                    "(?i)(aws_(?:secret_access_key|access_key_id|session_token) += *)\\S+",
                    "(?i)((?:x-amz-security-token|x-aws-ec2-metadata-token)\"?: ?\\[?)[\\w+/.=~-]+",
                    "(?i)(\\bsig=)[\\w%+/=]{16,}",
                    "(?i)(\\bSharedKey \\w{1,24}:|x-identity-header\"?: ?\\[?)[\\w+/=-]+",
                    "(?i)(\\bSignature=)\\p{XDigit}{16,}",
                    "(<(?:\\w{0,20}AccessKey(?:Id)?|SessionToken|Token-\\d)>)[^<]+",
                    "(\\b(?:Bearer|Basic) )[\\w+/.=~-]{8,}",
                    "()\\beyJ[\\w-]{8,}+\\.[\\w-]++\\.[\\w-]*")
            .map(Pattern::compile)
            .toList();

    /** The longest first, as one may contain another. */
    private final List<String> values;

    /** Creates a redactor that also hides the values of the secret ones among these settings. */
    public SecretRedactor(Map<String, String> settings) {
        values = settings.entrySet().stream()
                .filter(setting -> isSecret(setting.getKey(), setting.getValue()))
                .map(Map.Entry::getValue)
                .filter(value -> value.length() >= VALUE_LENGTH_MIN)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    private static boolean isSecret(String setting, String value) {
        return SECRET_SETTING.matcher(setting).find()
                && !NAMES_A_SOURCE.matcher(setting + "=" + value).lookingAt();
    }

    /** The value of a setting as it may be shown. */
    public String ofSetting(String name, String value) {
        return isSecret(name, value) && !value.isEmpty() ? HIDDEN : redact(value);
    }

    public String redact(String text) {
        String rest = text;
        for (String value : values) {
            rest = rest.replace(value, HIDDEN);
        }
        for (Pattern form : PATTERNS) {
            rest = form.matcher(rest).replaceAll("$1" + HIDDEN);
        }
        return rest;
    }
}
