package io.lograft.broker.remote.s3;

import io.lograft.broker.remote.store.S3ConnectionSettings;
import io.lograft.broker.remote.store.S3SettingNames;
import java.net.URI;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
        S3SettingNames names) {
    /** Stores that have no regions expect this one in signatures. */
    private static final String USUAL_REGION = "us-east-1";

    /** The URL and the access must have passed {@link S3ConnectionSettings#faultWith}. */
    static BucketAddress at(String url, S3ConnectionSettings access) {
        String[] parts = url.substring(S3ConnectionSettings.SCHEME.length()).split("/", -1);
        String prefix = Stream.of(parts)
                .skip(1)
                .filter(part -> !part.isEmpty())
                .map(part -> part + "/")
                .collect(Collectors.joining());
        return new BucketAddress(
                parts[0],
                prefix,
                access.endpoint().map(URI::create),
                access.region().orElse(USUAL_REGION),
                access.credentials().orElseThrow(),
                access.isVirtualHosted(),
                access.names());
    }

    @Override
    public String toString() {
        return S3ConnectionSettings.SCHEME + name + "/" + prefix
                + endpoint.map(address -> " at " + address).orElse(" in " + region);
    }
}
