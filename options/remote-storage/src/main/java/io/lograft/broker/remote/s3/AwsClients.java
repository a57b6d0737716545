package io.lograft.broker.remote.s3;

import io.lograft.broker.remote.cloud.CloudCallLimits;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.endpoints.S3EndpointProvider;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.StsClientBuilder;

/** Builds AWS SDK clients that depend only on the broker's settings, and also work with S3-compatible stores. */
final class AwsClients {
    /** Stands in for the files in {@code ~/.aws}. */
    static final ProfileFile NO_PROFILES = ProfileFile.aggregator().build();

    private static final String NO_FILE = "/dev/null";

    /** Amazon closes a connection after some 20 idle seconds. A call on a closed one would fail. */
    private static final Duration IDLE_MAX = Duration.ofSeconds(5);

    private AwsClients() {}

    static SdkHttpClient http(Optional<String> proxy) {
        return Apache5HttpClient.builder()
                // Without a planner, HttpClient would use the proxy in Java's properties.
                .httpRoutePlanner(proxy.isPresent() ? null : new DefaultRoutePlanner(null))
                .maxConnections(CloudCallLimits.CONNECTIONS_MAX)
                .connectionTimeout(CloudCallLimits.CONNECT_MAX)
                .socketTimeout(CloudCallLimits.CALL_MAX)
                .connectionMaxIdleTime(IDLE_MAX)
                .proxyConfiguration(ProxyConfiguration.builder()
                        .endpoint(proxy.map(URI::create).orElse(null))
                        .useEnvironmentVariableValues(false)
                        .useSystemPropertyValues(false)
                        .build())
                .build();
    }

    /** Builds an S3 client without credentials; each request supplies them. */
    static S3Client s3(BucketAddress bucket, SdkHttpClient http) {
        // Google's store, Ceph and older versions of MinIO refuse the SDK's checksums in trailers. All know
        // Content-MD5.
        S3ClientBuilder builder = isolated(S3Client.builder(), bucket.region())
                .httpClient(http)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .addPlugin(LegacyMd5Plugin.create())
                .serviceConfiguration(service -> service.chunkedEncodingEnabled(false));
        if (bucket.endpoint().isPresent()) {
            return builder.endpointOverride(bucket.endpoint().get())
                    .forcePathStyle(!bucket.isVirtualHosted())
                    .build();
        }
        // Otherwise a variable AWS_ENDPOINT_URL that was meant for another program would divert the records.
        S3EndpointProvider amazon = S3EndpointProvider.defaultProvider();
        return builder.endpointProvider(requested -> amazon.resolveEndpoint(
                        requested.toBuilder().endpoint(null).build()))
                .build();
    }

    static StsClient sts(String region, Optional<URI> endpoint, SdkHttpClient http) {
        StsClientBuilder builder = isolated(StsClient.builder(), region).httpClient(http);
        endpoint.ifPresent(builder::endpointOverride);
        return builder.build();
    }

    private static <B extends AwsClientBuilder<B, ?>> B isolated(B builder, String region) {
        // The SDK parses the files in ~/.aws even for a client that has other profiles, and fails if they are
        // malformed.
        System.setProperty(ProfileFileSystemSetting.AWS_CONFIG_FILE.property(), NO_FILE);
        System.setProperty(ProfileFileSystemSetting.AWS_SHARED_CREDENTIALS_FILE.property(), NO_FILE);
        // Without a mode, AWS_DEFAULTS_MODE=auto would make the SDK ask the instance's metadata service.
        return builder.region(Region.of(region))
                .defaultsMode(DefaultsMode.STANDARD)
                .dualstackEnabled(false)
                .fipsEnabled(false)
                .credentialsProvider(AnonymousCredentialsProvider.create())
                .overrideConfiguration(client -> client.defaultProfileFile(NO_PROFILES)
                        .apiCallTimeout(CloudCallLimits.CALL_MAX)
                        .retryStrategy(AwsRetryStrategy.doNotRetry()));
    }
}
