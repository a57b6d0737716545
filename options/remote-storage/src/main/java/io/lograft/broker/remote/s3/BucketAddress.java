package io.lograft.broker.remote.s3;

import io.lograft.broker.remote.config.CloudStoreSettingNames;
import io.lograft.broker.remote.config.CloudStoreSettings;
import java.net.URI;
import java.util.Optional;

/**
 * An S3 bucket and key prefix, parsed from a URL, with the endpoint, region and source of credentials for reaching it.
 *
 * @param prefix empty, or ends with a slash
 * @param endpoint empty for Amazon's S3
 * @param credentials the value of {@code remote.storage.credentials}
 */
record BucketAddress(
        String name,
        String prefix,
        Optional<URI> endpoint,
        String region,
        String credentials,
        boolean isVirtualHosted,
        CloudStoreSettingNames names) {
    /** Stores that have no regions expect this one in signatures. */
    private static final String USUAL_REGION = "us-east-1";

    /** The URL and the access must have passed {@link CloudStoreSettings#faultWith}. */
    static BucketAddress at(String url, CloudStoreSettings access) {
        String[] parts = (url.substring(CloudStoreSettings.S3_SCHEME.length()) + "/").split("/", 2);
        return new BucketAddress(
                parts[0],
                CloudStoreSettings.keyPrefix(parts[1]),
                access.endpoint().map(URI::create),
                access.region().orElse(USUAL_REGION),
                access.credentials().orElseThrow(),
                access.isVirtualHosted(),
                access.names());
    }

    @Override
    public String toString() {
        return CloudStoreSettings.S3_SCHEME + name + "/" + prefix
                + endpoint.map(address -> " at " + address).orElse(" in " + region);
    }
}
