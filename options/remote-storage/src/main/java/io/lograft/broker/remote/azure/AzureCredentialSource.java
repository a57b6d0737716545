package io.lograft.broker.remote.azure;

import io.lograft.broker.remote.cloud.CloudSecretReader;
import io.lograft.broker.remote.config.CloudStoreSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Provides credentials from the one source that {@code remote.storage.credentials} names, with no fallback. Nothing is
 * read or requested before the first use.
 */
interface AzureCredentialSource extends AutoCloseable {
    /** The variables of Azure's own command line. */
    List<String> VARIABLES = List.of("AZURE_STORAGE_KEY", "AZURE_STORAGE_SAS_TOKEN", "AZURE_STORAGE_CONNECTION_STRING");

    /** Returns the credential for one request. */
    AzureCredential resolve() throws AzureCredentialException;

    /** Reports that the account has refused this credential. A source that reads each one afresh needs no report. */
    default void refused(AzureCredential credential) {}

    @Override
    default void close() {}

    static AzureCredentialSource of(
            CloudStoreSettings access, String account, Map<String, String> environment, InstantSource clock) {
        String source = access.credentials().orElseThrow();
        // The services of a managed identity are on the machine itself, where a proxy could not reach them.
        return switch (source) {
            case "environment" -> () -> fromVariables(environment, account);
            case CloudStoreSettings.BY_CATALOG ->
                () -> {
                    throw new AzureCredentialException("the catalog has handed out no token for this file");
                };
            case "web-identity" ->
                new AzureTokenCache(
                        new AzureTokenClient(AzureTokenIssuer.WEB_IDENTITY, environment, access.proxy()), clock);
            case "container" ->
                new AzureTokenCache(
                        new AzureTokenClient(AzureTokenIssuer.CONTAINER, environment, Optional.empty()), clock);
            case "instance" ->
                new AzureTokenCache(
                        new AzureTokenClient(AzureTokenIssuer.INSTANCE, environment, Optional.empty()), clock);
            default -> () -> fromFile(Path.of(source.substring("file:".length())), account);
        };
    }

    private static AzureCredential fromVariables(Map<String, String> environment, String account)
            throws AzureCredentialException {
        List<String> values = VARIABLES.stream()
                .flatMap(name -> CloudSecretReader.variable(environment, name).stream())
                .toList();
        if (values.isEmpty()) {
            throw new AzureCredentialException("none of the variables " + String.join(", ", VARIABLES) + " is set");
        }
        return AzureCredentialsParser.parse(values, account);
    }

    /** The file is read for each request, which is comparatively cheap, so a rotated key applies at once. */
    private static AzureCredential fromFile(Path path, String account) throws AzureCredentialException {
        try {
            if (!Files.isDirectory(path)) {
                return AzureCredentialsParser.parse(List.of(CloudSecretReader.read(path)), account);
            }
            List<String> names = new ArrayList<>(VARIABLES);
            names.add("azurestorageaccountkey");
            List<String> values = CloudSecretReader.readDirectory(path, names).values().stream()
                    .filter(value -> !value.isEmpty())
                    .toList();
            if (values.isEmpty()) {
                throw new AzureCredentialException("it has none of the files " + String.join(", ", VARIABLES));
            }
            return AzureCredentialsParser.parse(values, account);
        } catch (IOException failed) {
            throw new AzureCredentialException(CloudSecretReader.whyUnreadable(path, failed));
        }
    }
}
