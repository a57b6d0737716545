package io.lograft.broker.remote.config;

import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.Setting;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How buckets and containers are reached: the values of the settings that accompany an {@code s3://} or
 * {@code azure://} URL.
 *
 * @param endpoint empty for Amazon's S3, or for Azure's public cloud
 * @param region may be empty if there is an endpoint; Azure ignores it
 * @param credentials where the keys come from, never the keys themselves
 * @param isVirtualHosted whether requests to the endpoint name the bucket in the host name, and not in the path
 * @param proxy empty to connect directly
 * @param names what error messages call these settings
 */
public record CloudStoreSettings(
        Optional<String> endpoint,
        Optional<String> region,
        Optional<String> credentials,
        boolean isVirtualHosted,
        Optional<String> proxy,
        CloudStoreSettingNames names) {
    public static final String S3_SCHEME = "s3://";

    /** The source of a store that has no keys of its own, because a catalog hands them out for each Iceberg table. */
    public static final String BY_CATALOG = "catalog";

    public static final CloudStoreSettings NONE =
            CloudStoreSettings.pathStyle(Optional.empty(), Optional.empty(), Optional.empty());

    private static final Pattern SECRET_ROUTE =
            Pattern.compile("https://.*|http://(localhost|127(\\.\\d{1,3}){3}|\\[::1])([:/].*)?");

    /** Uses path-style addressing and no proxy. */
    public static CloudStoreSettings pathStyle(
            Optional<String> endpoint, Optional<String> region, Optional<String> credentials) {
        return new CloudStoreSettings(
                endpoint, region, credentials, false, Optional.empty(), CloudStoreSettingNames.BROKER);
    }

    /** Returns true if the URL is one that these settings apply to. */
    public static boolean isCloudUrl(String url) {
        return url.startsWith(S3_SCHEME) || url.startsWith(AzureLocation.SCHEME);
    }

    /** Returns true if this is a value of {@code remote.storage.credentials}. */
    public static boolean isSourceOfKeys(String credentials) {
        return fault("", RemoteStorageSettingTable.REMOTE_CREDENTIALS, Optional.of(credentials))
                .isEmpty();
    }

    public boolean isByCatalog() {
        return credentials.equals(Optional.of(BY_CATALOG));
    }

    /** Turns the path after a bucket or container into a prefix of keys, which is empty or ends with a slash. */
    public static String keyPrefix(String path) {
        return Stream.of(path.split("/", -1))
                .filter(part -> !part.isEmpty())
                .map(part -> part + "/")
                .collect(Collectors.joining());
    }

    /** Returns true if a token that is sent to this address is encrypted, or does not leave the machine. */
    public static boolean keepsTokensSecret(String address) {
        return SECRET_ROUTE.matcher(address).matches();
    }

    public CloudStoreSettings withNames(CloudStoreSettingNames other) {
        return new CloudStoreSettings(endpoint, region, credentials, isVirtualHosted, proxy, other);
    }

    /** As {@link #faultWith}, but for a table's store, whose keys may come from its catalog. */
    public Optional<String> faultWithTableAt(String url) {
        Optional<String> source = isByCatalog() ? Optional.of("environment") : credentials;
        return new CloudStoreSettings(endpoint, region, source, isVirtualHosted, proxy, names).faultWith(url);
    }

    /** Why the store at this URL cannot be opened, in one line. It repeats no value, as a wrong one may be a secret. */
    public Optional<String> faultWith(String url) {
        return fault(names.url(), RemoteStorageSettingTable.REMOTE_URL, Optional.of(url))
                .or(() -> fault(names.of("endpoint"), RemoteStorageSettingTable.REMOTE_ENDPOINT, endpoint))
                .or(() -> endpoint.filter(CloudStoreSettings::hasNoHost)
                        .map(wrong -> names.of("endpoint") + " has no valid host"))
                .or(() -> fault(names.of("proxy"), RemoteStorageSettingTable.REMOTE_PROXY, proxy))
                .or(() -> proxy.filter(CloudStoreSettings::hasNoHost)
                        .map(wrong -> names.of("proxy") + " has no valid host"))
                .or(() -> fault(names.of("region"), RemoteStorageSettingTable.REMOTE_REGION, region))
                .or(() -> fault(names.of("credentials"), RemoteStorageSettingTable.REMOTE_CREDENTIALS, credentials))
                .or(() -> isCloudUrl(url) ? missingFor(url) : Optional.empty());
    }

    private static Optional<String> fault(String name, Setting<String> setting, Optional<String> value) {
        try {
            value.ifPresent(setting::read);
            return Optional.empty();
        } catch (IllegalArgumentException refused) {
            return Optional.of(name + " must be " + setting.allowed());
        }
    }

    private static boolean hasNoHost(String endpoint) {
        try {
            return new URI(endpoint).getHost() == null;
        } catch (URISyntaxException malformed) {
            return true;
        }
    }

    private Optional<String> missingFor(String url) {
        if (credentials.isEmpty()) {
            return Optional.of(url + " needs " + names.of("credentials") + ": "
                    + RemoteStorageSettingTable.REMOTE_CREDENTIALS.allowed());
        }
        if (url.startsWith(AzureLocation.SCHEME)) {
            return endpoint.flatMap(address -> faultWithAzureEndpoint(AzureLocation.of(url), address));
        }
        if (endpoint.isEmpty() && region.isEmpty()) {
            return Optional.of(url + " needs " + names.of("region") + " for Amazon S3, or " + names.of("endpoint")
                    + " for another store");
        }
        return Optional.empty();
    }

    private Optional<String> faultWithAzureEndpoint(AzureLocation location, String address) {
        if (location.isServedElsewhereThan(address)) {
            return Optional.of(names.of("endpoint") + " must be the address of the blobs of the account "
                    + location.account() + ", such as " + location.accountUrl(Optional.empty()));
        }
        // Unlike a signature, a token that is overheard opens every account on which its identity has a role.
        if (credentials.orElseThrow().matches("web-identity|container|instance") && !keepsTokensSecret(address)) {
            return Optional.of(names.of("endpoint") + " must begin with https://, because " + names.of("credentials")
                    + "=" + credentials.get() + " sends a token");
        }
        return Optional.empty();
    }
}
