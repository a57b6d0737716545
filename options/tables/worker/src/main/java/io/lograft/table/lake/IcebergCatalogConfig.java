package io.lograft.table.lake;

import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.cli.CliFailure;
import io.lograft.cli.table.IcebergExportParameters.StoreAccess;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.apache.iceberg.rest.auth.AuthProperties;

/** The properties of Iceberg's client for a REST catalog, from {@code --catalog-config} and the worker's other options. */
public record IcebergCatalogConfig(Map<String, String> properties) {
    private static final String LEGACY_SIGV4 = "rest.sigv4-enabled";

    /**
     * Checks the operator's properties, and adds what the options ask for.
     *
     * @param credentials the option {@code --catalog-credentials}
     */
    public static IcebergCatalogConfig of(
            Map<String, String> ofFile, Optional<String> credentials, StoreAccess s3, StoreAccess azure) {
        Map<String, String> properties = new HashMap<>(ofFile);
        // Iceberg mixes these with a table's own properties, where they would pass for keys of the catalog.
        properties.keySet().removeIf(name -> name.startsWith("s3.") || name.startsWith("adls."));
        String authType = Boolean.parseBoolean(properties.remove(LEGACY_SIGV4))
                ? AuthProperties.AUTH_TYPE_SIGV4
                : properties
                        .getOrDefault(AuthProperties.AUTH_TYPE, "none")
                        .strip()
                        .toLowerCase(Locale.ROOT);
        require(
                authType.matches("none|basic|oauth2|sigv4"),
                "--catalog-config asks for " + authType + ", but a worker signs in only with basic, oauth2 or sigv4");
        if (authType.equals(AuthProperties.AUTH_TYPE_SIGV4)) {
            addSigning(properties, credentials, s3);
        } else {
            require(credentials.isEmpty(), "--catalog-credentials needs rest.auth.type=sigv4 in --catalog-config");
        }
        if (s3.isByCatalog() || azure.isByCatalog()) {
            properties.put("header.X-Iceberg-Access-Delegation", "vended-credentials");
        }
        return new IcebergCatalogConfig(Map.copyOf(properties));
    }

    private static void addSigning(Map<String, String> properties, Optional<String> credentials, StoreAccess s3) {
        // Spaces at the end of a line belong to its value, and would spoil the signature.
        properties.replaceAll((name, value) -> name.startsWith("rest.") ? value.strip() : value);
        require(
                !properties.containsKey("token") && !properties.containsKey("credential"),
                "--catalog-config asks for sigv4, and a worker cannot send a token with it; remove token and credential");
        properties.put(AuthProperties.AUTH_TYPE, SigV4AuthManager.class.getName());
        s3.region().ifPresent(region -> properties.putIfAbsent(SigV4AuthManager.REGION, region));
        require(
                properties.getOrDefault(SigV4AuthManager.REGION, "").matches("[\\w-]+"),
                "sigv4 needs a region such as eu-west-1, in --s3-region or as rest.signing-region in --catalog-config");
        boolean hasKeys = properties.containsKey(SigV4AuthManager.KEY_ID);
        require(
                hasKeys == properties.containsKey(SigV4AuthManager.SECRET_KEY),
                "--catalog-config needs both rest.access-key-id and rest.secret-access-key, or neither");
        require(
                !hasKeys || credentials.isEmpty(),
                "give either --catalog-credentials, or rest.access-key-id in --catalog-config");
        if (!hasKeys) {
            String source = credentials.orElse(s3.isByCatalog() ? "environment" : s3.credentials());
            require(
                    CloudStoreSettings.isSourceOfKeys(source),
                    (credentials.isPresent() ? "--catalog-credentials" : "--s3-credentials")
                            + " must be environment, file:PATH, web-identity, container or instance");
            properties.put(SigV4AuthManager.CREDENTIALS, source);
        }
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new CliFailure("INVALID_CONFIG", otherwise);
        }
    }

    /** Returns true for Amazon S3 Tables, which merges and deletes files itself, and lets no client list them. */
    public boolean maintainsTables() {
        return IcebergTableHost.of(properties) == IcebergTableHost.S3_TABLES;
    }

    /** The properties may have secrets. */
    @Override
    public String toString() {
        return "a catalog's properties " + properties.keySet();
    }
}
