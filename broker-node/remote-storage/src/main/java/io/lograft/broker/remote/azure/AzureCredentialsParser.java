package io.lograft.broker.remote.azure;

import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses an account key or a SAS from the forms that Azure's portal and tools show: the value alone, a URL with a SAS,
 * a connection string, or shell variables. The addresses in them are ignored, because only the settings say where
 * requests go.
 */
final class AzureCredentialsParser {
    private static final Pattern ASSIGNMENT =
            Pattern.compile("(?i:export\\s+|set\\s+|\\$env:)?+([\\w.-]+)\\s*=\\s*(.+)");
    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*)\\1");

    /** Azure's keys have 88 characters. The least length keeps a word from being taken for one. */
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{22,}={0,2}");

    /** A key that {@code base64} or an editor has broken after 64 or 76 characters. */
    private static final Pattern WRAPPED_KEY =
            Pattern.compile("(?m)^([A-Za-z0-9+/]{64,76})\\R([A-Za-z0-9+/]{10,22}==)$");

    private static final Pattern SAS = Pattern.compile("(?:https?://[^?\\s]*)?\\??((?:[^?\\s]*&)?sig=[^&\\s]+\\S*)");
    private static final Pattern UNSAFE_IN_A_QUERY = Pattern.compile("[^\\w=&%:/+.,~-]|%(?!\\p{XDigit}{2})");

    private AzureCredentialsParser() {}

    /** Returns true for the names that tools give to a key, a SAS or a connection string. */
    static boolean namesASecret(String name) {
        return simplified(name).matches("(account)?key|(account)?sastoken|sharedaccesssignature|connectionstring");
    }

    /** Ignores case, punctuation and a leading "azure" and "storage". */
    private static String simplified(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "").replaceFirst("^(azure)?(storage)?", "");
    }

    /** Returns the only credential in the text, which must not be that of another account. */
    static AzureCredential parse(String text, String account) throws AzureCredentialException {
        Set<AzureCredential> found = new HashSet<>();
        for (String line : WRAPPED_KEY
                .matcher(text)
                .replaceAll("$1$2")
                .lines()
                .map(String::strip)
                .toList()) {
            if (line.startsWith("#")) {
                continue;
            }
            // A connection string has several parts, and may itself be the value of a variable.
            for (String part : withoutSecretsName(line).split(";", -1)) {
                requireAccount(part.strip(), account);
                credentialIn(withoutSecretsName(part.strip())).ifPresent(found::add);
            }
        }
        if (found.size() != 1) {
            throw new AzureCredentialException(
                    found.isEmpty()
                            ? "it must have an account key, a SAS or a connection string with one of them"
                            : "it has several different keys or SAS, and must have only one");
        }
        return found.iterator().next();
    }

    private static String withoutSecretsName(String text) {
        Matcher assignment = ASSIGNMENT.matcher(text);
        return unquoted(assignment.matches() && namesASecret(assignment.group(1)) ? assignment.group(2) : text);
    }

    private static String unquoted(String value) {
        Matcher quoted = QUOTED.matcher(value);
        return quoted.matches() ? quoted.group(2) : value;
    }

    private static void requireAccount(String part, String account) throws AzureCredentialException {
        Matcher assignment = ASSIGNMENT.matcher(part);
        if (assignment.matches()
                && simplified(assignment.group(1)).matches("account(name)?")
                && !unquoted(assignment.group(2)).equals(account)) {
            throw new AzureCredentialException("it names another account than " + account);
        }
    }

    private static Optional<AzureCredential> credentialIn(String value) throws AzureCredentialException {
        if (KEY.matcher(value).matches() && value.length() % 4 == 0) {
            return Optional.of(new AzureCredential(AzureCredential.Kind.ACCOUNT_KEY, value));
        }
        Matcher sas = SAS.matcher(value);
        if (!sas.matches()) {
            return Optional.empty();
        }
        if (UNSAFE_IN_A_QUERY.matcher(sas.group(1)).find()) {
            throw new AzureCredentialException("its SAS has a character that a URL must not have");
        }
        // A server would read a plus sign of the signature as a space.
        return Optional.of(
                new AzureCredential(AzureCredential.Kind.SAS, sas.group(1).replace("+", "%2B")));
    }
}
