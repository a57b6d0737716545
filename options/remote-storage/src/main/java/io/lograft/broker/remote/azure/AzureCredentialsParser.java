package io.lograft.broker.remote.azure;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses one value as Azure's portal shows it: an account key, a SAS or a connection string. The addresses in a
 * connection string are ignored, because only the settings say where requests go.
 */
final class AzureCredentialsParser {
    /** Azure's keys have 88 characters. The least length keeps a word from being taken for one. */
    private static final Pattern KEY = Pattern.compile("[A-Za-z0-9+/]{22,}={0,2}");

    private static final Pattern SAS = Pattern.compile("\\??((?:[a-z]+=[^?&=;\\s]*&)*sig=[^&\\s]+\\S*)");
    private static final Pattern CONNECTION_STRING = Pattern.compile("(?:[A-Za-z]+=[^;\\s]*(?:;|$))+");
    private static final Pattern UNSAFE_IN_A_QUERY = Pattern.compile("[^\\w=&%:/+.,~-]|%(?!\\p{XDigit}{2})");

    private static final String FORMS = "it must have an account key, a SAS or a connection string with one of them, on"
            + " one line, and without quotes, a comment or the name of a variable";

    private AzureCredentialsParser() {}

    /** Returns the only credential in these values, which must not be that of another account. */
    static AzureCredential parse(Collection<String> values, String account) throws AzureCredentialException {
        Set<AzureCredential> found = new HashSet<>();
        for (String value : values) {
            for (String secret : secretsIn(value.strip(), account)) {
                found.add(credentialIn(secret).orElseThrow(() -> new AzureCredentialException(FORMS)));
            }
        }
        if (found.size() != 1) {
            throw new AzureCredentialException(
                    found.isEmpty() ? FORMS : "it has several different keys or SAS, and must have only one");
        }
        return found.iterator().next();
    }

    /** Returns the keys and SAS of a connection string, or else the value itself. */
    private static List<String> secretsIn(String value, String account) throws AzureCredentialException {
        if (!value.matches("(?i)(.*;)?(AccountKey|SharedAccessSignature)=.*")
                || !CONNECTION_STRING.matcher(value).matches()) {
            return List.of(value);
        }
        List<String> secrets = new ArrayList<>();
        for (String part : value.split(";", -1)) {
            String[] pair = part.split("=", 2);
            if (pair[0].equalsIgnoreCase("AccountName") && !pair[1].equals(account)) {
                throw new AzureCredentialException("it names another account than " + account);
            }
            if (pair[0].matches("(?i)AccountKey|SharedAccessSignature")) {
                secrets.add(pair[1]);
            }
        }
        return secrets;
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
