package io.lograft.table.lake;

import io.lograft.broker.remote.config.CloudStoreSettings;
import io.lograft.broker.remote.s3.AwsKeys;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.iceberg.io.StorageCredential;

/**
 * The keys that a REST catalog has handed out for the files of one table. They expire, and each load of the table
 * replaces them. A store uses them only if the operator has named the catalog as the source of its keys. Thread-safe.
 */
public final class VendedKeys {
    private volatile Map<String, String> config = Map.of();
    private volatile List<StorageCredential> byPrefix = List.of();

    /** Takes the properties of a table that is being loaded, in which older catalogs have the keys. */
    void replace(Map<String, String> tableConfig) {
        config = tableConfig;
        byPrefix = List.of();
    }

    /** Adds the keys that the same answer has for the files with certain prefixes. */
    void add(List<StorageCredential> credentials) {
        byPrefix = List.copyOf(credentials);
    }

    List<StorageCredential> byPrefix() {
        return byPrefix;
    }

    Optional<AwsKeys> inS3(String url) {
        Map<String, String> keys = longestMatch(url).orElse(config);
        return keys.containsKey("s3.access-key-id") && keys.containsKey("s3.secret-access-key")
                ? Optional.of(new AwsKeys(
                        keys.get("s3.access-key-id"),
                        keys.get("s3.secret-access-key"),
                        Optional.ofNullable(keys.get("s3.session-token"))))
                : Optional.empty();
    }

    /** Returns the settings with the catalog's endpoint and region, where the operator has given none. */
    CloudStoreSettings completed(CloudStoreSettings s3, String url) {
        return CloudStoreSettings.pathStyle(
                        s3.endpoint().or(() -> property(url, "s3.endpoint")),
                        s3.region().or(() -> property(url, "client.region")).or(() -> property(url, "s3.region")),
                        s3.credentials())
                .withNames(s3.names());
    }

    /** Catalogs name the account by one of its hosts, or by its name alone. */
    Optional<String> sasTokenFor(String url, AbfsUrl parts) {
        return Stream.of(".dfs." + parts.domain(), ".blob." + parts.domain(), "")
                .flatMap(host -> property(url, "adls.sas-token." + parts.account() + host).stream())
                .findFirst();
    }

    private Optional<String> property(String url, String name) {
        return longestMatch(url).map(keys -> keys.get(name)).or(() -> Optional.ofNullable(config.get(name)));
    }

    private Optional<Map<String, String>> longestMatch(String url) {
        return byPrefix.stream()
                .filter(credential -> url.startsWith(credential.prefix()))
                .max(Comparator.comparingInt(credential -> credential.prefix().length()))
                .map(StorageCredential::config);
    }
}
