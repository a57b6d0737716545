package io.lograft.broker.remote.store;

import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.Setting;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;

/**
 * How buckets are reached: the values of the settings that accompany an {@code s3://} URL.
 *
 * @param endpoint empty for Amazon's S3
 * @param region may be empty if there is an endpoint
 * @param credentials where the keys come from, never the keys themselves
 * @param isVirtualHosted whether requests to the endpoint name the bucket in the host name, and not in the path
 * @param proxy empty to connect directly
 * @param names what error messages call these settings
 */
public record S3ConnectionSettings(
        Optional<String> endpoint,
        Optional<String> region,
        Optional<String> credentials,
        boolean isVirtualHosted,
        Optional<String> proxy,
        S3SettingNames names) {
    public static final String SCHEME = "s3://";
    public static final S3ConnectionSettings NONE =
            new S3ConnectionSettings(Optional.empty(), Optional.empty(), Optional.empty());

    /** Uses path-style addressing and no proxy. */
    public S3ConnectionSettings(Optional<String> endpoint, Optional<String> region, Optional<String> credentials) {
        this(endpoint, region, credentials, false, Optional.empty());
    }

    /** Creates an access whose error messages name a broker's settings. */
    public S3ConnectionSettings(
            Optional<String> endpoint,
            Optional<String> region,
            Optional<String> credentials,
            boolean isVirtualHosted,
            Optional<String> proxy) {
        this(endpoint, region, credentials, isVirtualHosted, proxy, S3SettingNames.BROKER);
    }

    public S3ConnectionSettings withNames(S3SettingNames other) {
        return new S3ConnectionSettings(endpoint, region, credentials, isVirtualHosted, proxy, other);
    }

    /** Why the store at this URL cannot be opened, in one line. It repeats no value, as a wrong one may be a secret. */
    public Optional<String> faultWith(String url) {
        return fault(names.url(), RemoteStorageSettingTable.REMOTE_URL, Optional.of(url))
                .or(() -> fault(names.of("endpoint"), RemoteStorageSettingTable.REMOTE_ENDPOINT, endpoint))
                .or(() -> endpoint.filter(S3ConnectionSettings::hasNoHost)
                        .map(wrong -> names.of("endpoint") + " has no valid host"))
                .or(() -> fault(names.of("proxy"), RemoteStorageSettingTable.REMOTE_PROXY, proxy))
                .or(() -> proxy.filter(S3ConnectionSettings::hasNoHost)
                        .map(wrong -> names.of("proxy") + " has no valid host"))
                .or(() -> fault(names.of("region"), RemoteStorageSettingTable.REMOTE_REGION, region))
                .or(() -> fault(names.of("credentials"), RemoteStorageSettingTable.REMOTE_CREDENTIALS, credentials))
                .or(() -> url.startsWith(SCHEME) ? missingFor(url) : Optional.empty());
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
        if (endpoint.isEmpty() && region.isEmpty()) {
            return Optional.of(url + " needs " + names.of("region") + " for Amazon S3, or " + names.of("endpoint")
                    + " for another store");
        }
        return Optional.empty();
    }
}
